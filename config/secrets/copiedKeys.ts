// Keys belong to one cluster, but Pulumi copies them with a stack's other settings.
import { isDeepStrictEqual } from "node:util";
import type { Problem } from "../problems/problems";
import { stackFiles } from "../read/otherStacks";
import { backupNameEntry } from "../stored/backupName";
import { exportedKeys, keyringMistakes, readKeyring, tidyKey } from "../stored/keyring";

/** With a stack's name as its value, this variable says that the keys in its file are its own. */
export const keepVariable = "BRAMBLE_KEEP_KEYS";

const writtenByUp: readonly string[] = ["keyring", ...exportedKeys];
const manual = "docs/runbooks/key-custody.md#copy-a-stack";

/** The decrypted secrets of a stack, by their key without the namespace. */
export type PlainSecrets = Readonly<Record<string, string>>;

/** Another stack of the project, whose secrets this run can decrypt. */
export interface OpenStack {
  readonly name: string;
  readonly secrets: PlainSecrets;
  readonly hasSamePassphrase: boolean;
  /** Whether it had this stack's name at its last `up`. */
  readonly hadThisName: () => boolean;
}

/** What a run can find out about the keys in its stack file. Functions are slow. */
export interface KeysEvidence {
  readonly stack: string;
  /** The stack's name in commands. */
  readonly fullName: string;
  readonly secrets: PlainSecrets;
  readonly others: readonly OpenStack[];
  /** The stacks whose file cannot be read. */
  readonly unread: readonly string[];
  /** Whether {@link keepVariable} names the stack. */
  readonly isClaimed: boolean;
  /** Whether the keyring remembers another destination for backups than the configured one. */
  readonly hasOtherDestination: boolean;
  /** Unset if the state has no keys, as in a new stack and after a destroy. */
  readonly lastRun?:
    | {
        readonly backupName: string | undefined;
        /** The keyring that it has made. Undefined if the state cannot be decrypted. */
        readonly keyring: () => string | undefined;
      }
    | undefined;
}

/** The present and earlier keys of the backups. Every keyring has some, so they identify it. */
function backupKeys(secrets: PlainSecrets): string[] {
  const { keyring = "" } = secrets;
  const kept = keyringMistakes(keyring).length > 0 ? {} : readKeyring(keyring);
  return exportedKeys
    .flatMap((name) => [secrets[name], kept[name]?.value, ...(kept[name]?.former ?? [])])
    .flatMap((key) => (key ? tidyKey(key) : []));
}

const holds = (keyring: string | undefined, keys: readonly string[]): boolean =>
  keyring !== undefined && keys.every((key) => backupKeys({ keyring }).includes(key));

const sharedKeys = ({ secrets }: KeysEvidence, other: OpenStack): string[] =>
  backupKeys(secrets).filter((key) => backupKeys(other.secrets).includes(key));

const ownerIn = ({ secrets }: KeysEvidence) => readKeyring(secrets["keyring"])[backupNameEntry];

/** Whether the last run has used this keyring. A rename takes the state along, and a copy has none. */
function isRenamed(evidence: KeysEvidence): boolean {
  const { secrets, lastRun } = evidence;
  const used = lastRun?.keyring();
  if (used === undefined) return ownerIn(evidence)?.value === lastRun?.backupName;
  return backupKeys({ keyring: secrets["keyring"] ?? "" }).some((key) => holds(used, [key]));
}

/** Whether the keys may be another stack's, and that stack's name if it is known. */
function foreignKeys(evidence: KeysEvidence): { readonly of?: string } | undefined {
  const { stack, secrets, others, lastRun } = evidence;
  if (evidence.isClaimed) return undefined;
  const owner = ownerIn(evidence);
  if (owner && owner.revision !== stack && !isRenamed(evidence)) return { of: owner.revision };
  const source = others.find((other) => {
    const shared = sharedKeys(evidence, other);
    if (shared.length === 0) return false;
    if (owner && holds(secrets["keyring"], shared)) return !lastRun && other.hadThisName();
    // A copy that runs with these keys already needs them for its own backups.
    return !lastRun || !holds(lastRun.keyring() ?? secrets["keyring"], shared);
  });
  if (source) return { of: source.name };
  return !owner && !lastRun && evidence.hasOtherDestination ? {} : undefined;
}

const removal = (stack: string) => `pulumi config rm-all ${writtenByUp.join(" ")} --stack ${stack}`;

const setByUser = (secrets: PlainSecrets): string[] =>
  Object.keys(secrets)
    .filter((name) => !writtenByUp.includes(name))
    .sort();

/** What else of this stack opens another one. */
function sharedSecrets({ secrets }: KeysEvidence, other: OpenStack): string[] {
  const same = setByUser(secrets).filter(
    (name) => secrets[name]?.trim() === other.secrets[name]?.trim(),
  );
  return [...same, ...(other.hasSamePassphrase ? ["the passphrase"] : [])];
}

/**
 * Why a stack must not run with the keys in its file, with both ways out. Only the user can tell a
 * copy from a stack that was renamed after a destroy, whose backups need the keys.
 */
export function keysRefusal(evidence: KeysEvidence): string | undefined {
  const foreign = foreignKeys(evidence);
  if (foreign === undefined) return undefined;
  const { stack, fullName, secrets, others, lastRun } = evidence;
  const original = others.find(({ name }) => name === foreign.of);
  const copied = original
    ? sharedSecrets(evidence, original)
    : [...setByUser(secrets), "the passphrase"];
  const what = foreign.of
    ? `the keys of stack ${foreign.of}`
    : "keys that were last used with another destination for backups";
  return [
    `Pulumi.${stack}.yaml has ${what}; no changes made`,
    lastRun
      ? `If they were copied over this stack's own, take these back from an earlier version of the file: ${writtenByUp.join(", ")}`
      : `If ${stack} is a copy, give it keys of its own: ${removal(fullName)}`,
    `A copy also needs its own hosts, folder on the NAS and destination for backups${copied.length > 0 ? `, and its own values for: ${copied.join(", ")}` : ""} (${manual})`,
    `If ${stack} is the original, or was renamed, its backups need these keys: repeat the command once with ${keepVariable}=${stack}`,
  ].join("\n");
}

const notCompared = (other: string) =>
  `the file of stack ${other} cannot be read, so it is unknown whether it has the same keys: bramble plan --stack ${other} says why`;

/** What a stack that may run still shares with others, and what could not be found out. */
export function keysWarnings(evidence: KeysEvidence): string[] {
  const { stack, fullName, secrets, others, lastRun, isClaimed } = evidence;
  const lines = others.flatMap((other) => {
    const hasKeys = sharedKeys(evidence, other).length > 0;
    const shared = [...(hasKeys ? ["the keyring"] : []), ...sharedSecrets(evidence, other)];
    if (shared.length === 0) return [];
    return `Stacks ${stack} and ${other.name} share ${shared.join(", ")}, so the cluster or the recovery file of one opens what belongs to the other: see ${manual}`;
  });
  const isUnknown = !isClaimed && !lastRun && !ownerIn(evidence) && backupKeys(secrets).length > 0;
  if (isUnknown)
    lines.push(
      `Pulumi.${stack}.yaml does not say whose keys it has, so they count as this stack's. Only if you have copied them from another stack, stop and run ${removal(fullName)}`,
    );
  return [...lines, ...(backupKeys(secrets).length > 0 ? evidence.unread.map(notCompared) : [])];
}

/** For a run without secrets. It sees only a plain copy of a file, and not which is the original. */
export function copiedFileWarnings(stack: string, directory: string): Problem[] {
  const { own: file, others, unread } = stackFiles(stack, directory);
  const own = file?.encrypted ?? {};
  const keys = writtenByUp.map((name) => `bramble:${name}`).filter((key) => key in own);
  if (keys.length === 0) return [];
  const copies = others
    .filter(({ encrypted }) => keys.some((key) => isDeepStrictEqual(own[key], encrypted[key])))
    .map(
      (other) =>
        `stack ${other.stack} has the same keys: before the first pulumi up of the copy, run ${removal("<the copy>")} (${manual})`,
    );
  return [...copies, ...unread.map(notCompared)].map((message) => ({ path: "keyring", message }));
}
