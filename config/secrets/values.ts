import { z } from "zod";
import { jsonAs, parseQuietly } from "../read/parseQuietly";
import { receiverSecretKeys, type ReceiverLogin } from "../sections/receivers";

/** Placeholder for an encrypted value that cannot be decrypted, as in `bramble plan`. */
export const encryptedPlaceholder = "[encrypted]";

/** Start of an OpenSSH private key without a passphrase: its cipher is `none`. */
const unencryptedKey = /-----BEGIN OPENSSH PRIVATE KEY-----\s+b3BlbnNzaC1rZXktdjEAAAAABG5vbmU/;

const encryptedPem = /-----BEGIN ENCRYPTED PRIVATE KEY-----|Proc-Type: 4,ENCRYPTED/;

/**
 * Finds definite errors in an SSH private key, without quoting the key. Otherwise, the connection
 * to every host would fail with a less helpful message.
 *
 * @see https://cvsweb.openbsd.org/src/usr.bin/ssh/PROTOCOL.key
 */
export function sshKeyMistakes(text: string): readonly string[] {
  if (/^\s*(ssh|ecdsa|sk)-[\w@.-]+ AAAA/.test(text)) {
    return ["is a public key: the private one is in the file of that name without .pub"];
  }
  const hasPassphrase = text.includes("-----BEGIN OPENSSH PRIVATE KEY-----")
    ? !unencryptedKey.test(text)
    : encryptedPem.test(text);
  return hasPassphrase
    ? [
        "has a passphrase, and nobody is there to type it: make a key of its own with ssh-keygen -N ''",
      ]
    : [];
}

const named = z.array(z.looseObject({ name: z.string() })).min(1);

/** The parts of a kubeconfig that the Kubernetes provider needs. */
const kubeconfigSchema = z.looseObject({
  clusters: named,
  contexts: named,
  "current-context": z.string().optional(),
});

/** The names of the contexts in a kubeconfig that has no mistakes. */
export const contextsIn = (text: string): string[] =>
  kubeconfigSchema.parse(parseQuietly(text, "it")).contexts.map(({ name }) => name);

/** Files with relative paths, which cannot be resolved because the kubeconfig is passed as text. */
const relativeFile =
  /["']?(?:certificate-authority|client-certificate|client-key|tokenFile)["']?: +["']?[^"'\s/~][^"'\s]*/;

/**
 * Finds errors in a kubeconfig, without quoting anything except context names. Otherwise, the
 * provider would treat the cluster as unreachable.
 *
 * @param context name of the context to use. Default: the current context.
 */
export function kubeconfigMistakes(text: string, context?: string): readonly string[] {
  if (text === encryptedPlaceholder) return [];
  let content: unknown;
  try {
    content = parseQuietly(text, "it");
  } catch (error) {
    return [`is no kubeconfig: ${error instanceof Error ? error.message : "it cannot be read"}`];
  }
  const { data, error } = kubeconfigSchema.safeParse(content);
  if (data === undefined) {
    const parts = [...new Set(error.issues.map(({ path }) => String(path[0] ?? "")))].sort();
    const lacks = parts.filter((part) => part !== "").join(", ");
    return [`is no kubeconfig: it has no ${lacks === "" ? "clusters, contexts" : lacks}`];
  }
  const contexts = data.contexts.map(({ name }) => name);
  const wanted = context ?? data["current-context"] ?? "";
  const known = contexts.join(", ");
  if (wanted === "") return [`has no current context: name one of ${known} as cluster.context`];
  if (!contexts.includes(wanted)) return [`has no context ${wanted}, but ${known}`];
  return relativeFile.test(text)
    ? ["names files relative to itself: print it with kubectl config view --raw --flatten"]
    : [];
}

const login = z.strictObject({ username: z.string().min(1), password: z.string().min(1) });

/** Username and password by registry. */
const credentials = z.record(z.string(), login);

/** Parses the secret `registryCredentials`. Returns no credentials if the format is invalid. */
export const readRegistryCredentials = (text: string) => jsonAs(credentials, text) ?? {};

/**
 * Finds errors in the secret `registryCredentials`, without quoting it.
 *
 * @param wanted registries that need credentials.
 */
export function registryCredentialMistakes(text: string, wanted: readonly string[]): string[] {
  if (text === encryptedPlaceholder) return [];
  const given = jsonAs(credentials, text);
  if (given === undefined) {
    return ['is not JSON of the form {"<registry>": {"username": "…", "password": "…"}}'];
  }
  return wanted
    .filter((registry) => !Object.hasOwn(given, registry))
    .map((registry) => `has no entry "${registry}", as k3s.registries.configs wants it`);
}

/** The secret `sudoPassword` by host; undefined if it is one password for all. */
const sudoPasswords = (text: string) => jsonAs(z.record(z.string(), z.string()), text);

/**
 * A host's password from the secret `sudoPassword`. A host that the secret omits needs no password,
 * and gets a placeholder.
 */
export function sudoPasswordOf(text: string, host: string): string {
  const byHost = sudoPasswords(text);
  const own = byHost === undefined ? text : (new Map(Object.entries(byHost)).get(host) ?? "");
  return own.replace(/\r?\n$/, "") || "none";
}

export function sudoPasswordMistakes(text: string, hosts: readonly string[]): string[] {
  if (/^\s*\{\s*"/.test(text) && sudoPasswords(text) === undefined)
    return ['is not JSON of the form {"<host>": "…"}'];
  const isBroken = hosts.some((host) => /[\r\n]/.test(sudoPasswordOf(text, host)));
  return isBroken ? ["has more than one line"] : [];
}

/** URLs, tokens and passwords by receiver. */
const entries = z.record(z.string(), z.record(z.string(), z.string().min(1)));

/** Parses the secret `alertReceivers`. Returns no secrets if the format is invalid. */
export const readReceiverSecrets = (text: string) => jsonAs(entries, text) ?? {};

/**
 * Finds errors in the secret `alertReceivers`, without quoting it.
 *
 * @param wanted the configured receivers.
 */
export function receiverSecretMistakes(text: string, wanted: readonly ReceiverLogin[]): string[] {
  if (text === encryptedPlaceholder) return [];
  const given = jsonAs(entries, text);
  if (given === undefined) {
    return ['is not JSON of the form {"<receiver>": {"url": "…", "token": "…", "password": "…"}}'];
  }
  return wanted.flatMap((receiver) => {
    const keys = receiverSecretKeys(receiver);
    const entry = given[receiver.name] ?? {};
    const missing = keys.filter((key) => entry[key] === undefined);
    const unexpected = Object.keys(entry).filter((key) => !keys.some((known) => known === key));
    const wrongUrl = entry["url"] !== undefined && !/^https?:\/\/[^\s]+$/.test(entry["url"]);
    return [
      ...missing.map((key) => `lacks "${key}" of the receiver ${receiver.name}`),
      ...unexpected.map(
        (key) =>
          `has "${key}" for the receiver ${receiver.name}, which a ${receiver.type} does not take`,
      ),
      ...(wrongUrl ? [`has a "url" of the receiver ${receiver.name} that is no http(s) URL`] : []),
    ];
  });
}
