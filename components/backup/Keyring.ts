import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { PrivateKey } from "@pulumi/tls/privateKey";
import { outside } from "../engine/outside";
import { runsOf } from "../engine/Task";
import { keyInUse, type KeptKey, readKeyring, writeKeyring } from "../../config/stored/keyring";

/** The keys that people keep a copy of, and can set again under these names. */
const named = ["recoveryKey", "appBackupPassword"] as const;

type Given = Readonly<
  Record<(typeof named)[number] | "keyring", pulumi.Output<string> | undefined>
>;

/** Name of the resource that writes the keys into the stack file. */
export const keyringResource = "keyring";

/**
 * The generated values without which stored data is useless. `pulumi destroy` deletes the resources
 * that made them, so they are kept in the stack's encrypted config, which counts from then on.
 */
export class Keyring extends pulumi.ComponentResource {
  private readonly keys: Record<string, pulumi.Output<KeptKey>> = {};
  private readonly kept: pulumi.Output<Record<string, KeptKey>>;
  private readonly resolve: (source: pulumi.Output<unknown>) => void;
  /** Known once the stack file has the keys. */
  readonly stored: pulumi.Output<unknown>;
  /** Whether the stack file has no key of earlier backups. */
  readonly isNew: boolean;

  constructor(private readonly given: Given) {
    super("bramble:backup:Keyring", "keys");
    [this.stored, this.resolve] = pulumi.deferredOutput();
    this.kept = pulumi.output(given.keyring).apply(readKeyring);
    this.isNew = given.keyring === undefined && given.appBackupPassword === undefined;
  }

  /**
   * The value to use, and those that it has replaced.
   *
   * @param revision a change of it rotates the key.
   * @param generated the value for this revision, then those of earlier ones that the state has.
   */
  keep(
    name: string,
    revision: pulumi.Input<string | undefined>,
    ...generated: pulumi.Output<string>[]
  ): pulumi.Output<KeptKey> {
    const own = named.find((one) => one === name);
    const parts = pulumi.all([
      this.kept,
      pulumi.output(own && this.given[own]),
      pulumi.all(generated),
      pulumi.output(revision),
    ]);
    const key = parts.apply(([kept, given, values, current = ""]) =>
      keyInUse(kept[name], given, current, values),
    );
    return (this.keys[name] = pulumi.secret(key));
  }

  /** Writes the keys, and once more before a destroy: the last `up` may have run in another checkout. */
  store(): void {
    const line = (name: string, value: string) =>
      `${name} ${Buffer.from(value.trimEnd()).toString("base64")}\n`;
    const all = pulumi.all([this.kept, pulumi.all(this.keys)]);
    const stdin = all.apply(([kept, keys]) =>
      [
        line("keyring", writeKeyring({ ...kept, ...keys })),
        ...named.flatMap((name) => (keys[name] ? line(name, keys[name].value) : [])),
      ].join(""),
    );
    const isLacking = all.apply(
      ([kept, keys]) =>
        existsSync(stackFile()) && writeKeyring({ ...kept, ...keys }) !== writeKeyring(kept),
    );
    const environment = { STACK: pulumi.getStack() };
    // It runs again in each checkout that lacks the keys, such as that of a CI runner.
    const last = outside()?.recorded("command:local:Command", keyringResource);
    const runs = last && runsOf(last.inputs?.environment?.["RUNS"], isLacking);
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
    if (outside()?.isPreview === false) pulumi.all([isLacking, command.stdout]).apply(tell);
    this.resolve(command.stdout);
    this.registerOutputs();
  }
}

const stackFile = () => `Pulumi.${pulumi.getStack()}.yaml`;

/** Says what has become of keys that the stack file lacked when the run began. */
async function tell([wasLacking, said]: readonly [boolean, string]): Promise<void> {
  if (!wasLacking) return;
  const file = stackFile();
  if (said === "not written" || !readFileSync(file, "utf8").includes("bramble:keyring")) {
    await pulumi.log.warn(
      `${file} lacks keys of the backups: with PULUMI_CONFIG_PASSPHRASE_FILE set, run pulumi up again, and commit the file`,
    );
  } else if (process.env["CI"]) {
    await pulumi.log.warn(
      `The keys of the backups were added to ${file}, which a CI runner throws away: commit it, or run pulumi up once in your own checkout and commit that file`,
    );
  } else {
    await pulumi.log.info(`The keys of the backups were added to ${file}, encrypted: commit it.`);
  }
}

/** A new SSH key pair for each date of a rotation: the resource has no input that would replace it. */
export function datedKey(
  name: string,
  since: string | undefined,
  parent: pulumi.Resource,
): PrivateKey {
  const dated = since === undefined ? name : `${name}-${since.replaceAll(/\D/g, "")}`;
  return new PrivateKey(dated, { algorithm: "ED25519" }, { parent });
}
