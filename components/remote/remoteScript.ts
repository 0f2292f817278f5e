import { createHash } from "node:crypto";
import { remote } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { outside, valueOf, withHook } from "../engine/outside";
import { Task } from "../engine/Task";
import { scriptBundle, scriptRevision } from "./scripts";
import { connectionOf, type HostTarget } from "./connection";
import {
  renderCall,
  renderCleanup,
  renderInstall,
  renderInstalled,
  withSudoPassword,
  type ScriptCall,
} from "./render";
import { send } from "./send";
import { withAnswerCheck } from "./silence";

/** `timeoutSeconds` is 300 by default. */
type ScriptRun = Pick<ScriptCall, "script" | "args"> & Partial<Pick<ScriptCall, "timeoutSeconds">>;

interface RemoteScriptArgs {
  readonly host: HostTarget;
  /** Runs on creation, and on every change unless `update` is set. Must be idempotent. */
  readonly create: ScriptRun;
  /** Runs instead of `create` when an input has changed. */
  readonly update?: ScriptRun;
  /**
   * Runs on deletion. Succeeds if the script is missing, because a wiped host has nothing to clean
   * up.
   */
  readonly delete?: ScriptRun;
  /** Standard input. Secrets must only be passed here. */
  readonly stdin?: pulumi.Input<string>;
  /**
   * Set if `stdin` or the script's output is secret: disables logging and encrypts the values in
   * the state.
   */
  readonly secret?: boolean;
  /** Set if only the program reads the script's output: disables logging. */
  readonly quiet?: boolean;
  /** Other inputs that must trigger a run, such as a digest of the files that the script reads. */
  readonly revision?: string;
  /**
   * Set to keep the inputs unchanged when the script's text changes. For outputs that everything
   * depends on: with an unknown kubeconfig, a preview shows the whole cluster as changed.
   */
  readonly constant?: boolean;
  /** Maximum number of connection attempts; see `patience`. Default: `patience.firstContact`. */
  readonly dialErrorLimit?: number;
}

function commonInputs(host: HostTarget, secret: boolean, dialErrorLimit?: number) {
  return {
    connection: connectionOf(host, dialErrorLimit),
    // If the host has a sudo password, the standard input of every command contains it.
    logging: secret || host.sudoPassword ? remote.Logging.None : remote.Logging.StdoutAndStderr,
    addPreviousOutputInEnv: false,
  };
}

interface Commands {
  readonly create: string;
  readonly update?: string;
  readonly delete?: string;
  readonly stdin?: pulumi.Input<string>;
}

/** Adds the host's sudo password, if it has one, to standard input, which then is a secret. */
function withPassword(host: HostTarget, commands: Commands): Commands {
  if (host.sudoPassword === undefined) return commands;
  const { create, update, delete: removal, stdin = "" } = commands;
  return {
    create: withSudoPassword(create, host),
    ...(update !== undefined && { update: withSudoPassword(update, host) }),
    ...(removal !== undefined && { delete: withSudoPassword(removal, host) }),
    stdin: pulumi.secret(pulumi.interpolate`${host.sudoPassword}\n${stdin}`),
  };
}

/**
 * Runs one idempotent script on a host.
 *
 * It uses no `triggers`: a trigger replaces the resource, and the `delete` command of the old one
 * would then tear down what the new one has just set up.
 *
 * @see https://www.pulumi.com/registry/packages/command/api-docs/remote/command/
 */
export function remoteScript(
  name: string,
  args: RemoteScriptArgs,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const { host, secret = false } = args;
  const reasons = (run: ScriptRun) => [
    ...(args.constant === true ? [] : [scriptRevision(run.script)]),
    ...(host.generation > 1 ? [`generation-${String(host.generation)}`] : []),
    ...(args.revision === undefined ? [] : [args.revision]),
  ];
  const call = ({ timeoutSeconds = 300, ...run }: ScriptRun) => ({
    ...run,
    timeoutSeconds,
    user: host.user,
  });
  return new remote.Command(
    name,
    {
      ...commonInputs(host, secret || args.quiet === true, args.dialErrorLimit),
      ...withPassword(host, {
        create: renderCall(call(args.create), reasons(args.create)),
        update: args.update && renderCall(call(args.update), reasons(args.update)),
        delete: args.delete && renderCleanup(call(args.delete), host.name),
        stdin: secret && args.stdin !== undefined ? pulumi.secret(args.stdin) : args.stdin,
      }),
    },
    {
      ...withAnswerCheck(host, opts, args.dialErrorLimit),
      ...(secret ? { additionalSecretOutputs: ["stdout", "stderr"] } : {}),
    },
  );
}

/**
 * Installs all scripts on a host. Every other command on the host depends on it.
 *
 * As an input, the scripts would be in the state twice for each host. So a hook uploads them before
 * Pulumi runs this command, and the command only checks that they have arrived.
 *
 * @see https://www.pulumi.com/docs/iac/concepts/options/hooks/
 */
export function installScripts(
  name: string,
  host: HostTarget,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const check = renderInstalled(host.user, host.name);
  const command = renderInstall(host.user, host.name);
  const hook = outside()?.hook(`${host.name} gets the scripts`, async () => {
    await send(host, { what: "the scripts", command, stdin: scriptBundle() });
  });
  return new remote.Command(
    name,
    {
      ...commonInputs(host, false),
      ...withPassword(host, {
        create: host.generation > 1 ? `${check}\n# generation-${String(host.generation)}` : check,
      }),
    },
    withHook(withAnswerCheck(host, opts), "before", hook),
  );
}

interface RemoteFileArgs {
  readonly host: HostTarget;
  /** Absolute path on the host. */
  readonly path: string;
  readonly content: pulumi.Input<string>;
  /** Octal file mode. Default: `0600`. The owner is root. */
  readonly mode?: string;
  /** Set if the content is secret: disables logging and encrypts the content in the state. */
  readonly secret?: boolean;
}

function writeFile(path: string, mode: string, ...more: string[]) {
  const args = ["converge", "--path", path, "--mode", mode, ...more];
  // The script may wait five minutes for another writer, and then for a busy SD card.
  return { script: "file.sh", args, timeoutSeconds: 600 } as const;
}

/**
 * Writes a file on a host atomically, owned by root. The content is passed on standard input. A
 * preview shows its changes unless it is secret.
 */
export function remoteFile(
  name: string,
  { host, path, content, mode = "0600", secret }: RemoteFileArgs,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  return remoteScript(name, { host, create: writeFile(path, mode), stdin: content, secret }, opts);
}

interface SentFileArgs extends Pick<RemoteFileArgs, "host" | "path"> {
  /** Description of the file, for the warning about a failed upload. */
  readonly what: string;
  /** The first line must change whenever the host can no longer work with the previous content. */
  readonly content: pulumi.Output<string>;
  /** The command that prepares the host for the file. */
  readonly after: remote.Command;
}

/**
 * Like a secret {@link remoteFile}, for a file that changes with every edit of the stack file. Only
 * the file's first line is an input of the command. A task uploads all other changes, so they do
 * not fail the run while the host is unreachable.
 */
export function sentFile(
  name: string,
  { host, path, what, content, after }: SentFileArgs,
  opts: pulumi.CustomResourceOptions,
): remote.Command {
  const run = (...more: string[]) => writeFile(path, "0600", ...more);
  const digest = content.apply((text) => createHash("sha256").update(text).digest("hex"));
  const upload = async () => {
    const [stdin = "", sum = ""] = (await valueOf([content, digest])) ?? [];
    const command = renderCall({ ...run("--sha256", sum), user: host.user }, []);
    return (await send(host, { what, command, stdin })) ? sum : undefined;
  };
  let uploaded: Promise<string | undefined> | undefined;
  const uploadOnce = () => (uploaded ??= upload());
  const hook = outside()?.hook(name, async () => {
    await uploadOnce();
  });
  const stdin = content.apply((text) => text.split("\n", 1).join(""));
  const file = remoteScript(
    name,
    { host, create: run("--sent", "yes"), stdin, secret: true },
    withHook(pulumi.mergeOptions(opts, { dependsOn: [after] }), "before", hook),
  );
  const isDue = (last: string | undefined) => digest.apply((sum) => sum !== last);
  new Task(
    `${name}-upload`,
    { isDue, run: uploadOnce },
    { parent: opts.parent, dependsOn: [file] },
  );
  return file;
}
