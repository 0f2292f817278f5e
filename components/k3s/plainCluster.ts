import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import type { host } from "../../config/sections/hosts";
import type { k3s } from "../../config/sections/k3s";
import { localFileProblems, localPath } from "../../config/rules/localFiles";
import { parseConfig } from "../../config/read/parse";
import { type Problem, problemLine } from "../../config/problems/problems";
import type { Config, configSchema } from "../../config/schema";
import type { ssh } from "../../config/sections/ssh";
import type { Registries, RegistryLogins } from "./registries";

/** A cluster in plain values. The sections have the same names and defaults as in a stack file. */
export interface K3sClusterArgs {
  /** At least one host must be a server. */
  readonly hosts: readonly z.input<typeof host>[];
  readonly ssh?: Omit<z.input<typeof ssh>, "auth" | "userCa"> | undefined;
  /** `snapshots.offHost` is not supported here. */
  readonly k3s?: z.input<typeof k3s> | undefined;
  readonly updates?: z.input<typeof configSchema>["updates"];
  /** Private SSH key for the hosts; kept secret. Default: the running ssh-agent. */
  readonly privateKey?: pulumi.Input<string> | undefined;
  /** Username and password by registry; kept secret. */
  readonly registryLogins?: pulumi.Input<RegistryLogins> | undefined;
}

/** Finds settings that a standalone `K3sCluster` does not support, or whose secret is missing. */
function unmetSettings({ k3s, ssh }: Config, hasLogins: boolean): Problem[] {
  const unsupported = "needs the whole of Bramble: remove it, or use a folder of bramble init";
  const needsLogins = Object.values(k3s.registries.configs).some(({ auth }) => auth);
  return [
    ...(k3s.snapshots.offHost ? [{ path: "k3s.snapshots.offHost", message: unsupported }] : []),
    ...(ssh.sudo === "password" ? [{ path: "ssh.sudo", message: unsupported }] : []),
    ...(ssh.userCa.enabled ? [{ path: "ssh.userCa", message: unsupported }] : []),
    ...(needsLogins && !hasLogins
      ? [{ path: "registryLogins", message: "is missing: set it for each registry with `auth`" }]
      : []),
  ];
}

/**
 * Checks the arguments by the rules of a stack file.
 *
 * @throws pulumi.RunError with one line per problem.
 */
export function configOf(name: string, args: K3sClusterArgs): Config {
  const { privateKey, registryLogins, ...sections } = args;
  const off = { enabled: false };
  const { config, problems } = parseConfig({
    ...sections,
    cluster: { name },
    ssh: { ...args.ssh, auth: privateKey === undefined ? "agent" : "key" },
    platform: { metallb: off },
    media: off,
  });
  const found = config
    ? [...localFileProblems(config), ...unmetSettings(config, registryLogins !== undefined)]
    : problems;
  if (config !== undefined && found.length === 0) return config;
  const lines = found.map((problem) =>
    problemLine(problem).replace(/^bramble:/, () => `K3sCluster ${name}: `),
  );
  throw new pulumi.RunError(lines.join("\n").replaceAll("<stack>", pulumi.getStack()));
}

/** The registry settings, with CA files read from the local machine. */
export function registriesOf({ k3s }: Config): Registries {
  const configs = Object.entries(k3s.registries.configs).map(([name, { tls, auth }]) => {
    const ca = tls.caFile === undefined ? {} : { ca: readFileSync(localPath(tls.caFile), "utf8") };
    return [name, { ...ca, insecureSkipVerify: tls.insecureSkipVerify, auth }] as const;
  });
  return { mirrors: k3s.registries.mirrors, configs: Object.fromEntries(configs) };
}
