import { isIPv6 } from "node:net";
import { z } from "zod";
import { canonicalCidr, parseAddress, parseRange } from "./addresses";

/** Formats a rejected value for an error message: strings as they are, everything else as JSON. */
export function shown(value: unknown): string {
  if (typeof value === "string") return value === "" ? '""' : value;
  return JSON.stringify(value);
}

/** Zod's option for a message that begins with the rejected value. */
export const complaint = (text: string) => ({
  error: ({ input }: { readonly input?: unknown }) => `${shown(input)} ${text}`,
});

/**
 * A string that matches a pattern; any other gets the {@link complaint}. Unlike with `.regex()`,
 * the pattern does not appear in stack.schema.json.
 */
export const matching = (pattern: RegExp, otherwise: string) =>
  z.string().refine((text) => pattern.test(text), complaint(otherwise));

const dnsLabelPattern = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

const dnsNamePattern = /^([a-z0-9]([-a-z0-9]*[a-z0-9])?\.)+[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;

/**
 * A string that must pass `test`. `expected` completes the message "<value> is not …" and is also
 * the type name in the documentation.
 */
export function checkedString(test: (text: string) => boolean, expected: string) {
  return z
    .string()
    .refine(test, complaint(`is not ${expected}`))
    .meta({ expected });
}

/** Like {@link checkedString}, and says so if the value is IPv6. */
function ipv4String(test: (text: string) => boolean, expected: string) {
  const error = ({ input }: { readonly input?: unknown }) =>
    shown(input)
      .split(/[-/,[\] ]/)
      .some((part) => isIPv6(part))
      ? `${shown(input)} is IPv6, which is not supported: it must be ${expected}`
      : `${shown(input)} is not ${expected}`;
  return z.string().refine(test, { error }).meta({ expected });
}

export const address = ipv4String(
  (text) => parseAddress(text) !== undefined,
  "an IPv4 address (four numbers from 0 to 255, such as 192.168.1.20)",
);

export const addressRange = ipv4String(
  (text) => parseRange(text) !== undefined,
  "an address range (write 192.168.1.150-192.168.1.180 or 192.168.1.160/28)",
);

/** A CIDR block such as `10.42.0.0/16`. Host bits are cleared: k3s ignores them, the API refuses them. */
export const cidr = ipv4String(
  (text) => text.includes("/") && parseRange(text) !== undefined,
  "a CIDR block (such as 10.42.0.0/16)",
).overwrite(canonicalCidr);

/** An RFC 1123 label, as required for the names of nodes, namespaces and Services. */
export const dnsLabel = checkedString(
  (text) => dnsLabelPattern.test(text),
  "a Kubernetes name (lower-case letters, digits and '-', at most 63, such as pi-1)",
);

export const dnsName = checkedString(
  (text) => dnsNamePattern.test(text),
  "a DNS name (such as home.example.org)",
);

const isMachine = (text: string) =>
  /^[0-9.]+$/.test(text)
    ? parseAddress(text) !== undefined
    : dnsLabelPattern.test(text) || dnsNamePattern.test(text);

export const machine = ipv4String(
  isMachine,
  "an address or name of a machine (such as 192.168.1.20 or gate.example.org)",
);

export const machineWithPort = ipv4String((text) => {
  const [, name = "", number = "22"] = /^([^:]*)(?::([1-9]\d{0,4}))?$/.exec(text) ?? [];
  return isMachine(name) && Number(number) <= 65535;
}, "an address or name, perhaps with a port (such as pi-1.example.org or 203.0.113.7:2201)");

export const email = checkedString(
  (text) => z.email().safeParse(text).success,
  "an e-mail address (such as me@example.org)",
);

export const absolutePath = checkedString(
  (text) => /^\/[^\0]*$/.test(text),
  "an absolute path (such as /srv/media)",
);

/** A Kubernetes quantity for storage or memory. */
export const quantity = checkedString(
  (text) => /^\d+(\.\d+)?(Ki|Mi|Gi|Ti|k|M|G|T)?$/.test(text),
  "a Kubernetes quantity (such as 512Mi, 50Gi, 10Ti)",
);

/** A value that may have several types; otherwise like `checkedString`. */
export function checkedValue<T>(test: (text: string) => boolean, expected: string) {
  return z
    .custom<T>(
      (value) => typeof value !== "object" && test(shown(value)),
      complaint(`is not ${expected}`),
    )
    .meta({ expected });
}

export const cpuQuantity = checkedValue<string | number>(
  (text) => /^(\d+m|\d+(\.\d+)?)$/.test(text),
  "an amount of CPU (such as 250m or 2)",
);

/** Name of an app, of its objects and of its DNS entry. Names of its Jobs have to fit as well. */
export const appName = checkedString(
  (text) => /^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$/.test(text),
  "an app's name (lower-case letters, digits and '-', at most 40, the first a letter)",
);

export const imageName = checkedString(
  (text) =>
    /^[a-z0-9][a-z0-9.:/_-]*?(:(?!latest\b)\w[\w.-]*|(:\w[\w.-]*)?@sha256:[0-9a-f]{64})$/.test(
      text,
    ),
  "an image with a fixed tag or digest (such as ghcr.io/acme/backend:1.8.0; `latest` is not fixed)",
);

/** Names of images with their registry, as containerd writes them. */
export const imagePattern = checkedString(
  (text) => /^[a-z0-9-]+([.:][a-z0-9-]+)+(\/[a-z0-9._*-]+)+$/.test(text),
  "images with their registry and without a tag (such as ghcr.io/me/* or docker.io/library/redis)",
);

export const variableName = checkedString(
  (text) => /^[A-Za-z_][A-Za-z0-9_.]*$/.test(text),
  "an environment variable (letters, digits, '_' and '.', such as LOG_LEVEL)",
);

export const sha256 = checkedString(
  (text) => /^[0-9a-f]{64}$/.test(text),
  "a SHA-256 digest (64 hexadecimal digits, as in sha256sum-<arch>.txt of the release)",
);

export const url = checkedString(
  (text) => /^(https?|oci):\/\/[^\s]+$/.test(text),
  "a URL (such as https://mirror.example.org/k3s)",
);

/** Location of charts: a URL, or a directory on the local machine. */
export const chartSource = checkedString(
  (text) => /^(https?|oci):\/\/[^\s]+$/.test(text) || /^(\/|~\/)[^\0]*$/.test(text),
  "a URL or an absolute path (such as oci://registry.lan/charts or /srv/charts)",
);

/** An HTTP or HTTPS URL without credentials, such as a registry endpoint. */
export const httpUrl = checkedString(
  (text) => /^https?:\/\/[^\s/@]+(\/[^\s@]*)?$/.test(text),
  "an http or https URL (such as https://registry.lan:5000, user and password apart)",
);

/** URL of a Git repository, without username and password. */
export const gitRepository = checkedString(
  (text) =>
    /^https?:\/\/[^\s/@]+\/[^\s@]+$/.test(text) ||
    /^ssh:\/\/([^\s/@:]+@)?[^\s/@]+\/\S+$/.test(text) ||
    /^[^\s/@:]+@[^\s/@:]+:\S+$/.test(text),
  "a Git repository (such as https://github.com/me/home.git or git@github.com:me/home.git)",
);

export const relativePath = checkedString(
  (text) => text.split("/").every((part) => /^[\w.-]+$/.test(part) && !/^\.+$/.test(part)),
  "a folder inside the repository (such as gitops/home)",
);

export const registryName = checkedString(
  (text) => /^(\*|[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:[0-9]{1,5})?)$/.test(text),
  'a registry (such as docker.io, registry.lan:5000, or "*" for every one)',
);

const labelName = /^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;

export const labelKey = checkedString((text) => {
  const [name = "", prefix, ...more] = text.split("/").reverse();
  const domain =
    prefix === undefined || dnsNamePattern.test(prefix) || dnsLabelPattern.test(prefix);
  return more.length === 0 && domain && labelName.test(name);
}, "a label key (such as disk or example.org/rack)");

export const labelValue = checkedString(
  (text) => text === "" || labelName.test(text),
  "a label value (letters, digits, '-', '_' and '.', at most 63)",
);

/** The expected format of a value, if its schema defines one: "an IPv4 address (such as …)". */
export function expectedForm(schema: z.core.$ZodType): string | undefined {
  const expected = z.globalRegistry.get(schema)?.["expected"];
  return typeof expected === "string" ? expected : undefined;
}

export const nameserver = checkedString((text) => {
  const [host = "", port = "", ...more] = text.split(":");
  return more.length === 0 && parseAddress(host) !== undefined && /^\d{1,5}$/.test(port);
}, "a DNS server with its port (such as 1.1.1.1:53)");

const noPort = complaint("is not a port (1 to 65535)");

export const port = z.number(noPort).int().min(1, noPort).max(65535, noPort);

/**
 * A k3s version. The suffix `+k3sN` is required.
 *
 * @see https://github.com/k3s-io/k3s/releases
 */
export const k3sVersion = checkedString(
  (text) => /^v1\.\d+\.\d+(-rc\d+)?\+k3s\d+$/.test(text),
  "a k3s version (such as v1.37.4+k3s1; take the tag of a release)",
);

/**
 * A pinned SSH host key, `<type> <base64>`. RSA keys are rejected: the SSH client of Pulumi's
 * command provider only supports `ssh-rsa` signatures, which current versions of sshd no longer
 * accept.
 */
export const hostKey = z.string().superRefine((text, context) => {
  const [type = "", body = ""] = text.trim().split(/\s+/);
  const fix = "run `bramble hosts trust` to read and pin it";
  if (type === "ssh-rsa" || type.startsWith("rsa-")) {
    context.addIssue(
      `an RSA host key cannot be pinned (today's sshd refuses ssh-rsa): pin the host's ed25519 or ecdsa key; ${fix}`,
    );
  } else if (
    !/^(ssh-ed25519|ecdsa-sha2-nistp(256|384|521))$/.test(type) ||
    !/^[A-Za-z0-9+/]{40,}={0,2}$/.test(body)
  ) {
    context.addIssue(`${shown(text)} is not a host key (such as "ssh-ed25519 AAAAC3Nz…"); ${fix}`);
  }
});

const hoursIn: Readonly<Record<string, number>> = { h: 1, d: 24, w: 168 };

const example = "such as 72h, 10d or 4w, at least 24h";

/** A retention period in hours, days or weeks. Loki requires at least one day. */
export const retentionPeriod = z
  .string()
  .refine(
    (text) => {
      const [, number, unit = ""] = /^(\d+)([hdw])$/.exec(text) ?? [];
      return Number(number) * (hoursIn[unit] ?? 0) >= 24;
    },
    complaint(`is not how long to keep data (${example})`),
  )
  .meta({ expected: `a time (${example})` });

export const atLeast = (least: number) => z.number().int().min(least);

export const between = (least: number, most: number) => atLeast(least).max(most);

export const nonEmpty = z.string().min(1);

/** Keys and values that Bramble passes on without knowing them. */
export const freeForm = z.record(z.string(), z.unknown());

export const podSecurityLevel = z.enum(["privileged", "baseline", "restricted"]);

/** A path or name that needs no quoting in a shell or a URL. */
export const plain = (expected: string) =>
  z
    .string()
    .regex(/^[A-Za-z0-9][A-Za-z0-9._/-]*$/, {
      error: (issue) => `${String(issue.input)} is not ${expected}`,
    })
    .meta({ expected });

export const claimNames = z
  .array(z.string().regex(/^[^/]+\/[^/]+$/, "is not <namespace>/<claim>"))
  .default([]);
