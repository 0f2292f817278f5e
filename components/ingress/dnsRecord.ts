import { readFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import { type Input, type Resource, secret } from "@pulumi/pulumi";

interface DnsRecord {
  readonly domain: string;
  /** Traefik's address. */
  readonly address: string;
  /** Name of the cluster. It marks the record as Bramble's, so that no other record is changed. */
  readonly cluster: string;
}

/** The program for Node.js that sets or deletes the record `*.<domain>`. */
export function recordProgram(verb: "set" | "delete", record: DnsRecord): string {
  const program = readFileSync(join(__dirname, "cloudflare-record.mjs"), "utf8");
  return `const wanted = ${JSON.stringify({ verb, ...record })};\n${program}`;
}

/**
 * Keeps the record `*.<domain>` at Cloudflare. The address is plain configuration, so `pulumi up` can
 * set it, and delete it with the setting. external-dns would need a pod and access to the Kubernetes
 * API for one record, and would leave it behind; Pulumi's Cloudflare provider is a download for
 * everyone, used or not.
 */
export function createDnsRecord(record: DnsRecord, token: Input<string>): Resource {
  return new local.Command(
    // The name includes the domain, so that changing the domain deletes the old record.
    `dns-record-${record.domain}`,
    {
      interpreter: ["node", "--input-type=module", "--eval"],
      create: recordProgram("set", record),
      delete: recordProgram("delete", record),
      stdin: secret(token),
      logging: local.Logging.None,
      addPreviousOutputInEnv: false,
    },
    { additionalSecretOutputs: ["stdout", "stderr"] },
  );
}
