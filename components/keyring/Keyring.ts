import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { PrivateKey } from "@pulumi/tls/privateKey";
import { outside, stackForCli } from "../engine/outside";
import { projectRoot } from "../engine/project";
import { runsOf } from "../engine/Task";
import type { Inputs } from "../engine/past";
import { presentEdition } from "../../config/edition";
import { keepVariable } from "../../config/secrets/copiedKeys";
import {
  exportedKeys,
  keyInUse,
  type KeyringKey,
  readKeyring,
  writeKeyring,
} from "../../config/stored/keyring";
import { shortStackName, stackFileIn } from "../../config/read/stackFile";
import { backupNameEntry, backupNameOf } from "../../config/stored/backupName";
import { isRehearsal } from "../../config/stored/records";
import { encryptionOf, findKeysFile, givenKeyring, type KeysFile } from "./keysFile";
import { checksum } from "../shared/checksum";

type GivenKeys = Readonly<
  Record<(typeof exportedKeys)[number] | "keyring", pulumi.Output<string> | undefined>
>;

/** What was known of the present destination when it was set. The state keeps this as JSON. */
export interface Standing {
  readonly name: string;
  /**
   * It had backups before this cluster or before another destination. If it has no repository now,
   * its disk is not mounted, and a new repository would let the apps start empty.
   */
  readonly hasRepository: boolean;
  /** Set if it was new: a checksum of the proofs in the state at that time; see backup/standing.ts. */
  readonly trace?: string;
}

const type = "bramble:backup:Keyring";

const stackIdEntry = "stackId";

/**
 * Whether the stack was last deployed by a release with other defaults. The first release had no
 * keyring. Without a state, as in a plan or after a destroy, only the keys tell that the stack has
 * been deployed; today's releases write the edition into the stack file with them.
 */
export function isOfEarlierEdition(): boolean {
  const run = outside();
  const recorded = run?.recorded(type, "keys");
  if (recorded) return recorded.inputs?.edition !== presentEdition;
  const hasObjects = run?.past?.resources.some((one) => one.type.startsWith("kubernetes:"));
  return hasObjects === true || givenKeyring() !== undefined;
}

/** Name of the resource that writes the keys into the stack file. */
export const keyringResource = "keyring";

/**
 * Keeps the generated keys and passwords without which stored data is useless, and those that
 * people have typed into their devices. `pulumi destroy`
 * deletes the resources that generated them, so they go into the stack file, encrypted. From then
 * on, the value in the stack file wins over a newly generated one.
 */
export class Keyring extends pulumi.ComponentResource {
  private readonly keys: Record<string, pulumi.Output<KeyringKey>> = {};
  private readonly dropped: string[] = [];
  private readonly inStackFile: pulumi.Output<Record<string, KeyringKey>>;
  private readonly resolve: (source: pulumi.Output<unknown>) => void;
  /** Resolves once the keys are written to the stack file. */
  readonly stored: pulumi.Output<unknown>;
  /** Whether the stack file has no key yet, so that no earlier cluster can have left backups. */
  readonly isNew: boolean;
  /** The name under which the stack files its backups. `pulumi stack rename` does not change it. */
  readonly backupName: string;
  readonly file = findKeysFile();

  /** The state keeps it with the keys, so that both change in one step. */
  standing = recordedStanding();

  constructor(private readonly given: GivenKeys) {
    super(type, "keys", { edition: presentEdition });
    [this.stored, this.resolve] = pulumi.deferredOutput();
    this.inStackFile = pulumi.output(given.keyring).apply(readKeyring);
    // Unsaved keys outlast a destroy in the state, and so do the backups that were made with them.
    const hasUnsavedKeys = !this.file.isRead && recordedCommand() !== undefined;
    this.isNew =
      given.keyring === undefined && given.appBackupPassword === undefined && !hasUnsavedKeys;
    const stack = pulumi.getStack();
    const kept = readKeyring(givenKeyring())[backupNameEntry];
    this.backupName = backupNameOf(stack, kept, earlierBackupName(kept));
    // A file that cannot be written must not count as lacking keys only for the name of its stack.
    const isOnlyName = !this.file.isRead && given.keyring !== undefined && kept === undefined;
    if (!isOnlyName || this.backupName !== stack)
      this.keep(backupNameEntry, stack, pulumi.output(this.backupName));
  }

  /**
   * Adds a key to the keyring. Returns the value to use, and the values that it has replaced.
   *
   * @param revision a change of the revision rotates the key.
   * @param generated the value for this revision, then the state's values for earlier ones.
   */
  keep(
    name: string,
    revision: pulumi.Input<string | undefined>,
    ...generated: pulumi.Output<string>[]
  ): pulumi.Output<KeyringKey> {
    const secretName = exportedKeys.find((one) => one === name);
    const parts = pulumi.all([
      this.inStackFile,
      pulumi.output(secretName && this.given[secretName]),
      pulumi.all(generated),
      pulumi.output(revision),
    ]);
    const key = parts.apply(([inStackFile, given, values, current = ""]) =>
      keyInUse(inStackFile[name], given, current, values),
    );
    return (this.keys[name] = pulumi.secret(key));
  }

  /** Like {@link keep}, for a login. Its earlier values open no data, so they are not kept. */
  keepCurrent(
    name: string,
    revision: string | undefined,
    generated: pulumi.Output<string>,
  ): pulumi.Output<string> {
    const { value } = this.keep(name, revision, generated);
    this.forget(name, () => true);
    return value;
  }

  /**
   * What tells this stack from all others, also from one of the same name. It is no secret. It is first
   * derived and not drawn, so that it also outlasts a first run that fails before it saves the keys. From
   * then on the keyring has it, because a new passphrase changes what it was derived from.
   */
  stackId(): string {
    const kept = readKeyring(givenKeyring())[stackIdEntry]?.value;
    const parts = {
      organization: outside() ? pulumi.getOrganization() : "",
      name: this.backupName,
      encryption: encryptionOf(this.file),
    };
    const id = kept ?? checksum(parts).slice(0, 16);
    // A file that cannot be written must not count as lacking keys only for this.
    if (this.file.isRead) this.keep(stackIdEntry, undefined, pulumi.output(id));
    return id;
  }

  /** Removes the keys that begin with a prefix from the stack file, except those that this run adds. */
  dropUnused(prefix: string): void {
    this.dropped.push(prefix);
  }

  /** Drops earlier values of a key that has been added. */
  forget(name: string, isUseless: (value: string) => boolean): void {
    const key = this.keys[name];
    if (key === undefined) return;
    this.keys[name] = key.apply((one) => ({
      ...one,
      former: one.former.filter((value) => !isUseless(value)),
    }));
  }

  /**
   * Writes the keys to the stack file. A destroy writes them once more, because the last `up` may
   * have run in another checkout.
   */
  store(): void {
    const line = (name: string, value: string) =>
      `${name} ${Buffer.from(value.trimEnd()).toString("base64")}\n`;
    const all = pulumi.all([this.inStackFile, pulumi.all(this.keys)]);
    const wanted = (inStackFile: Record<string, KeyringKey>, keys: Record<string, KeyringKey>) => {
      const staying = Object.entries(inStackFile).filter(
        ([name]) => !this.dropped.some((prefix) => name.startsWith(prefix)),
      );
      return writeKeyring({ ...Object.fromEntries(staying), ...keys });
    };
    const stdin = all.apply(([inStackFile, keys]) =>
      [
        line("keyring", wanted(inStackFile, keys)),
        ...exportedKeys.flatMap((name) => (keys[name] ? line(name, keys[name].value) : [])),
        // By this line, a destroy recognises the file that this run has read.
        this.file.isRead ? "" : line("given", givenKeyring() ?? ""),
      ].join(""),
    );
    const { file } = this;
    const isLacking = all.apply(
      ([inStackFile, keys]) =>
        !isRehearsal() &&
        (!file.isRead || existsSync(file.path)) &&
        wanted(inStackFile, keys) !== writeKeyring(inStackFile),
    );
    const stack = pulumi.getStack();
    const environment = {
      STACK: outside() ? stackForCli() : stack,
      ...(this.backupName !== stack && { BACKUP_NAME: this.backupName }),
      // Relative paths are the same in every checkout.
      ...(outside() && {
        PROJECT_FOLDER: relative(process.cwd(), projectRoot()) || ".",
        STACK_FILE: shown(stackFile()),
        EDITION: String(presentEdition),
        ...(file.named !== undefined && { CONFIG_FILE: file.named }),
        // A destroy does not run the program, so the state must say whether the keys are saved.
        ...(!file.isRead && {
          UNKNOWN_FILE: pulumi.unsecret(isLacking.apply((is) => (is ? "lacks-keys" : "has-keys"))),
        }),
        ...(this.standing && { DESTINATION: JSON.stringify(this.standing) }),
      }),
    };
    // `RUNS` goes up, and the command runs again, in each checkout that lacks the keys, as on CI.
    const recorded = recordedCommand();
    const runs =
      recorded && runsOf(recorded.inputs?.environment?.["RUNS"], file.isRead && isLacking);
    const script = readFileSync(join(__dirname, "store-keys.sh"), "utf8");
    const command = new local.Command(
      keyringResource,
      {
        interpreter: ["bash", "-c"],
        create: `${script}store_keys`,
        delete: `${script}store_before_destroy`,
        environment:
          runs?.apply((count) => ({ ...environment, ...(count > 0 && { RUNS: String(count) }) })) ??
          environment,
        stdin: pulumi.secret(stdin),
        logging: local.Logging.None,
        addPreviousOutputInEnv: false,
      },
      { parent: this, additionalSecretOutputs: ["stdout", "stderr"] },
    );
    if (outside()?.isPreview === false)
      pulumi.all([isLacking, command.stdout]).apply(async ([wasLacking, stdout]) => {
        if (wasLacking) await reportWrittenKeys(file, stdout);
      });
    this.resolve(command.stdout);
    this.registerOutputs();
  }
}

const stackFile = (stack = pulumi.getStack()) => stackFileIn(stack, projectRoot());

const shown = (file: string) => relative(projectRoot(), file);

export const recordedCommand = () => outside()?.recorded("command:local:Command", keyringResource);

/** Whether the user says that the keys in the stack file are this stack's. */
export const areKeysClaimed = (): boolean => process.env[keepVariable] === pulumi.getStack();

/** The names of a stack and of its backups in its last run. A rename changes URNs, but no inputs. */
export function namesIn(inputs: Inputs | undefined) {
  const { STACK: fullName, BACKUP_NAME: backupName } = inputs?.environment ?? {};
  const stack = fullName && shortStackName(fullName);
  return { stack, backupName: backupName ?? stack };
}

function recordedStanding(): Standing | undefined {
  const text = recordedCommand()?.inputs?.environment?.["DESTINATION"];
  return text === undefined ? undefined : (JSON.parse(text) as Standing);
}

/** The name of the backups so far. After a destroy, only the keyring knows it. */
function earlierBackupName(kept: KeyringKey | undefined): string | undefined {
  const { stack: before, backupName: name } =
    kept && areKeysClaimed()
      ? { stack: kept.revision, backupName: kept.value }
      : namesIn(recordedCommand()?.inputs);
  const stack = pulumi.getStack();
  if (before === undefined || before === stack || !existsSync(stackFile(before))) return name;
  // A rename moves the file. So the state was copied, or another stack has taken the old name.
  outside()?.warn(
    `This stack was named ${before}, and ${shown(stackFile(before))} still exists, so the earlier backups are left to that stack. Only if no stack ${before} exists any more, remove that file before this update`,
  );
  return undefined;
}

/** Tells the user whether the keys that the stack file lacked have been written to it. */
async function reportWrittenKeys({ path, isRead }: KeysFile, stdout: string): Promise<void> {
  const file = shown(path);
  if (!isRead) {
    await pulumi.log.warn(
      "Keys of the backups are only in Pulumi's state, and pulumi destroy will refuse to delete them: run pulumi up with PULUMI_OPTION_CONFIG_FILE set, and commit that file",
    );
  } else if (stdout === "not written" || !readFileSync(path, "utf8").includes("bramble:keyring")) {
    await pulumi.log.warn(
      `${file} lacks keys of the backups: with PULUMI_CONFIG_PASSPHRASE_FILE set, run pulumi up again, and commit the file`,
    );
  } else if (process.env["CI"]) {
    await pulumi.log.warn(
      `Keys and passwords were written to ${file}, which a CI runner throws away: commit it, or run pulumi up once in your own checkout and commit that file`,
    );
  } else {
    await pulumi.log.info(`Keys and passwords were written to ${file}, encrypted: commit it.`);
  }
}

/**
 * An SSH key pair. `PrivateKey` has no input that would rotate it, so the date of the rotation is
 * part of the resource's name.
 */
export function datedKey(
  name: string,
  since: string | undefined,
  parent: pulumi.Resource,
): PrivateKey {
  const dated = since === undefined ? name : `${name}-${since.replaceAll(/\D/g, "")}`;
  return new PrivateKey(dated, { algorithm: "ED25519" }, { parent });
}
