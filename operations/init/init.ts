import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { parseDocument } from "yaml";
import { shellQuote } from "../../components/remote/render";
import { type DestinationConfig, destinationKinds } from "../../config/sections/destination";
import { dnsLabel } from "../../config/values/fields";
import { ownProgram } from "../../config/stored/ownCode";
import { projectFileIn } from "../../config/read/stackFile";
import { neighboursOf } from "../../config/read/neighbours";
import { lackingValues, openRecovery } from "../../config/stored/recoveryFile";
import { sshKeyMistakes } from "../../config/secrets/values";
import { ownNetwork } from "../lib/ownNetwork";
import { ownPackage as own, projectDirectory } from "../lib/ownPackage";
import { packageManagerOf } from "../lib/packageManager";
import { pulumiCli } from "../lib/pulumi/cli";
import { fullStackName, hasOrganization, useStack } from "../lib/pulumi/stackName";
import { refuseOutdatedPulumi } from "../lib/pulumi/version";
import { outputOf, run } from "../../components/shared/run";
import { projectName, readStackConfig, stackFilePath } from "../lib/stackFile/read";
import { editStackFile, inShortLines, stackValue } from "../lib/stackFile/edit";
import { answerTo } from "../lib/terminal";
import { readConfigSecret } from "../lib/secrets/read";
import { messageOf } from "../lib/messageOf";
import { askForBackups, backupEdits, backupKey, backupNote, backupPlace } from "./backups";
import { installPulumi } from "./installPulumi";
import { askForReceiver } from "./receiver";
import { linkRunbooks } from "./linkRunbooks";
import { recoveredFiles, recoveryNote } from "./recoveredCode";
import { type Ask, stackTextFrom } from "./stackText";

/** Pulumi takes `~` from the user's account, not from HOME. Some containers have no account. */
function accountHome(): string | undefined {
  try {
    return userInfo().homedir;
  } catch {
    return undefined;
  }
}

const portableState = "file://~/bramble-state";

/** The URL of Pulumi's state. It uses `~` if possible, so that it also works on another machine. */
function stateUrl(): string {
  // Pulumi parses the URL after it has replaced `~`, and escapes nothing.
  const home = resolve(homedir()).replaceAll(/[%#?]/g, (sign) => encodeURIComponent(sign));
  return accountHome() === home ? portableState : `file://${join(home, "bramble-state")}`;
}

/**
 * Refuses a folder whose Pulumi.yaml names the state with `~`, if Pulumi would resolve that to a
 * home without the state.
 */
function refuseOtherHome(directory: string): void {
  const project = projectFileIn(directory);
  if (!readFileSync(project, "utf8").includes(portableState)) return;
  const home = accountHome();
  if (home !== undefined && existsSync(join(home, "bramble-state"))) return;
  throw new Error(
    `${project}: for Pulumi, ~ in ${portableState} is not your HOME: write ${stateUrl()}`,
  );
}

const backendLines = (url: string): string =>
  `# This overrides \`pulumi login\`: change it when you move the state.
backend: { url: ${JSON.stringify(url)} }
`;

/** Files that are the same in every folder. Without a URL, `pulumi login` chooses the backend. */
const files = (url: string | undefined): Readonly<Record<string, string>> => ({
  "Pulumi.yaml": `# The name is part of every resource's identity: keep it.
name: ${projectName}
runtime: { name: nodejs, options: { typescript: false } }
${url === undefined ? "" : backendLines(url)}`,
  "package.json": `${JSON.stringify({ private: true }, null, 2)}\n`,
  ".gitignore": "node_modules/\n",
});

const plainProgram = `module.exports = require("${own.name}");\n`;

/** Lets editors with the YAML language server complete and check a stack file. */
const schemaLine = `# yaml-language-server: $schema=node_modules/${own.name}/stack.schema.json\n`;

function writeMissing(path: string, text: string | Buffer, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  if (!existsSync(path)) writeFileSync(path, text, { mode, flag: "wx" });
}

/**
 * Runs npm or pnpm. An error quotes all that it has printed, because npm's last line only names a log
 * file, and pnpm prints its errors to standard output.
 */
async function manage(manager: string, directory: string, args: readonly string[]) {
  const { code, stdout, stderr } = await run(manager, [...args, "--loglevel=error"], {
    cwd: directory,
  });
  if (code !== 0)
    throw new Error(`${manager} ${args[0] ?? ""} failed:\n${(stderr + stdout).trim()}`);
  return stdout.trim();
}

/**
 * Returns the argument for `npm install` that installs this version of Bramble: its name in the
 * registry if it came from there, otherwise a tarball that is packed into the folder.
 */
async function packageSource(directory: string): Promise<string> {
  const lock = resolve(projectDirectory, "..", "..", ".package-lock.json");
  const { packages = {} } = (existsSync(lock) ? JSON.parse(readFileSync(lock, "utf8")) : {}) as {
    packages?: Record<string, { resolved?: string } | undefined>;
  };
  const resolved = packages[`node_modules/${own.name}`]?.resolved ?? "";
  if (resolved.startsWith("https:")) return `${own.name}@${own.version}`;
  // A clone is compiled by an npm script. In the foreground, that script's output would precede the
  // name of the tarball.
  const flags = ["--ignore-scripts=false", "--foreground-scripts=false"];
  const pack = ["pack", projectDirectory, ...flags, "--pack-destination", directory];
  return `./${await manage("npm", directory, pack)}`;
}

const sdk = "@pulumi/pulumi";

/**
 * Installs Bramble in the folder. Install scripts are skipped: they would only download plugins
 * that Pulumi downloads by itself.
 */
async function installPackage(directory: string, print: (text: string) => void): Promise<void> {
  const { name: manager, install, add } = packageManagerOf(directory);
  // Pulumi starts the program with the folder's SDK, and pnpm puts only listed packages there.
  const wanted = manager === "pnpm" ? [own.name, sdk] : [own.name];
  const missing = wanted.filter((name) => !existsSync(join(directory, "node_modules", name)));
  if (missing.length === 0) return;
  print(`installing ${missing.join(" and ")} in ${directory} …\n`);
  const manifest = readFileSync(join(directory, "package.json"), "utf8");
  const sources: string[] = [];
  for (const name of missing.filter((one) => !manifest.includes(`"${one}"`))) {
    sources.push(name === sdk ? `${sdk}@${own.dependencies[sdk]}` : await packageSource(directory));
  }
  const words = sources.length === 0 ? install : [...add, ...sources];
  await manage(manager, directory, [...words, "--ignore-scripts"]);
}

/** Whether an SSH key has a passphrase. Pulumi cannot use such a key. */
const hasPassphrase = (sshKey: string): boolean =>
  existsSync(sshKey) && sshKeyMistakes(readFileSync(sshKey, "utf8")).length > 0;

const hasHosts = (stack: string, directory: string): boolean =>
  stackValue(stack, "cluster.source", directory) !== "existing";

const environmentWith = (passphraseFile: string) => ({
  PULUMI_CONFIG_PASSPHRASE: readFileSync(passphraseFile, "utf8").trim(),
});

/**
 * Creates the stack in Pulumi's state, and stores the user's SSH key in the stack file. On a new
 * machine without that key, it writes the key from the stack file to disk instead.
 */
async function prepareStack(stack: string, directory: string, passphrase: string, sshKey: string) {
  const environment = environmentWith(passphrase);
  const name = fullStackName(stack);
  // Pulumi Cloud would use a key of its own, which the recovery file cannot hold.
  const secrets = hasOrganization(name) ? ["--secrets-provider", "passphrase"] : [];
  await pulumiCli(["stack", "select", name, "--create", ...secrets], directory, environment);
  if (!hasHosts(stack, directory)) return;
  const isInStackFile = stackValue(stack, "sshPrivateKey", directory) !== undefined;
  if (!existsSync(sshKey) && isInStackFile) {
    const reason = "to put it on a new machine";
    const reading = { stack, directory, reason, environment };
    const key = await readConfigSecret("sshPrivateKey", reading);
    writeMissing(sshKey, `${key.trimEnd()}\n`, 0o600);
  } else if (!existsSync(sshKey)) {
    await outputOf("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", sshKey]);
  }
  if (isInStackFile) return;
  const set = ["config", "set", "--secret", "sshPrivateKey", "--stack", stack];
  await pulumiCli(set, directory, environment, readFileSync(sshKey, "utf8"));
}

interface InitOptions {
  readonly directory: string;
  /** Default: the name of the folder. */
  readonly stack?: string;
  /** Take the default of every question. */
  readonly yes: boolean;
  /** The destination of the backups. If it is set, `init` does not ask for one. */
  readonly backups?: string;
  /**
   * A recovery file from the destination of the backups. If it is set, `init` asks no questions.
   */
  readonly from?: string;
  /** File with the key that opens the recovery file. */
  readonly recoveryKey?: string;
  readonly print: (text: string) => void;
}

const asker =
  ({ yes, print }: InitOptions): Ask =>
  async (question, fallback, form) => {
    for (;;) {
      const answer = yes ? "" : await answerTo(`${question} [${fallback}]: `);
      const { success, data, error } = form.safeParse(answer === "" ? fallback : answer);
      if (success) return data;
      print(`${error.issues[0]?.message ?? ""}\n`);
    }
  };

async function askForStack(options: InitOptions, stack: string): Promise<string> {
  const network = await ownNetwork();
  if (network === undefined) {
    options.print("Found no network with a router: the addresses are examples, so use your own.\n");
  }
  const { directory, print } = options;
  const others = existsSync(directory) ? neighboursOf(stack, directory) : [];
  return schemaLine + (await stackTextFrom(asker(options), stack, network, print, others));
}

/**
 * Asks who gets alerts. The secret is written before the receiver that needs it, so that an
 * interrupted run leaves a valid stack.
 */
async function offerReceiver(options: InitOptions, stack: string, passphrase: string) {
  const { directory } = options;
  if (stackValue(stack, "platform.monitoring", directory) !== undefined) return;
  const receiver = await askForReceiver(asker(options));
  if (receiver === undefined) return;
  const set = ["config", "set", "--secret", "alertReceivers", "--stack", stack];
  await pulumiCli(set, directory, environmentWith(passphrase), receiver.secret);
  editStackFile(
    stack,
    { "platform.monitoring.receivers": inShortLines([receiver.row]) },
    directory,
  );
}

/** Parses `--backups`: undefined without that flag, and null for `later`. */
function namedBackups({ backups }: InitOptions): DestinationConfig | null | undefined {
  const { data, error } = backupPlace.optional().safeParse(backups);
  if (error !== undefined) throw new Error(`--backups: ${error.issues[0]?.message ?? ""}`);
  return data;
}

/** Gives a stack without a destination for backups the one that is named, or else asks for one. */
async function offerBackups(options: InitOptions, stack: string, named?: DestinationConfig) {
  const { directory, print } = options;
  const config = readStackConfig(stack, directory);
  const key = backupKey(config);
  if (
    destinationKinds.some((kind) => stackValue(stack, `${key}.${kind}`, directory) !== undefined)
  ) {
    if (named) print(`Pulumi.${stack}.yaml keeps its destination for backups, at ${key}.\n`);
    return;
  }
  const place = named ?? (await askForBackups(asker(options), config));
  if (place === null) return;
  editStackFile(stack, backupEdits(config, place), directory);
  print(backupNote(config, place));
}

/** Opens the recovery file of a lost machine. */
function recoveredFrom({ from, recoveryKey }: InitOptions, stack: string) {
  if (from === undefined) return undefined;
  if (recoveryKey === undefined) throw new Error("--from needs --recovery-key <file>");
  const recovered = openRecovery(readFileSync(from, "utf8"), readFileSync(recoveryKey, "utf8"));
  if (recovered.stack === stack) return recovered;
  throw new Error(
    `${from} is of stack ${recovered.stack}: add --stack ${recovered.stack}; if that stack was renamed, first look for a newer recovery file among the backups`,
  );
}

/**
 * Refuses a name that the state has already. All folders share one state, so the new stack file
 * would take over the cluster of another folder.
 */
function refuseTakenName(stack: string, isNamed: boolean): void {
  const state = join(homedir(), "bramble-state", ".pulumi", "stacks", projectName, `${stack}.json`);
  if (!existsSync(state)) return;
  if (isNamed) {
    throw new Error(
      `--stack ${stack}: ~/bramble-state has this stack already: choose another name`,
    );
  }
  const { checkpoint } = JSON.parse(readFileSync(state, "utf8")) as {
    checkpoint?: { latest?: { resources?: unknown[] } };
  };
  // The first resource is the stack itself.
  if ((checkpoint?.latest?.resources?.length ?? 0) > 1) {
    throw new Error(
      `the folder's name: ~/bramble-state has a deployed stack ${stack}: copy its Pulumi.${stack}.yaml into the folder, or name a new one with --stack`,
    );
  }
}

/** Refuses a stack of Pulumi Cloud in a folder that keeps its state on this machine. */
function refuseLocalState(name: string, directory: string): void {
  const project = projectFileIn(directory);
  if (process.env["PULUMI_BACKEND_URL"] || !existsSync(project)) return;
  const url = parseDocument(readFileSync(project, "utf8")).getIn(["backend", "url"]);
  if (typeof url !== "string" || !url.startsWith("file:")) return;
  throw new Error(
    `--stack ${name}: ${project} keeps the state in ${url}, which has no organizations: leave the organization out, or use another folder`,
  );
}

/** Derives a stack's name from that of its folder: `My_Lab` gives `my-lab`. */
export function stackNameFor(directory: string): string {
  const folder = basename(directory);
  const name = folder
    .normalize("NFKD")
    .replaceAll(/\p{Mark}/gu, "")
    .toLowerCase()
    .replaceAll(/[^a-z0-9-]+/g, "-")
    .slice(0, 63)
    .replaceAll(/^-+|-+$/g, "");
  if (name !== "") return name;
  throw new Error(
    `the folder's name: ${JSON.stringify(folder)} gives no name for the stack: add one, such as --stack home`,
  );
}

/**
 * Makes a folder for the user's own cluster, which has Bramble as a dependency, or adds a stack
 * to one. What exists stays as it is, so a second run completes an interrupted one.
 *
 * @returns the exit code: 1 if npm, the Pulumi CLI or its download failed.
 */
export async function init(options: InitOptions): Promise<number> {
  const { directory, print } = options;
  if (directory === projectDirectory) {
    throw new Error("this is Bramble itself: name a folder of your own, such as ~/home");
  }
  const stack = useStack(options.stack ?? stackNameFor(directory));
  const { error } = dnsLabel.safeParse(stack);
  if (error !== undefined) throw new Error(`--stack: ${error.issues[0]?.message ?? ""}`);
  await refuseOutdatedPulumi();
  const isInCloud = hasOrganization(fullStackName(stack));
  if (isInCloud) refuseLocalState(fullStackName(stack), directory);
  const stackFile = stackFilePath(stack, directory);
  const backups = namedBackups(options);
  const recovered = recoveredFrom(options, stack);
  const isNew = recovered === undefined && !existsSync(stackFile);
  if (isNew && !isInCloud) refuseTakenName(stack, options.stack !== undefined);
  const text = isNew ? await askForStack(options, stack) : (recovered?.stackFile ?? "");

  writeMissing(stackFile, text);
  const url = isInCloud ? undefined : stateUrl();
  const wanted = { ...files(url), ...recoveredFiles(recovered?.code ?? {}, url) };
  for (const [name, content] of Object.entries(wanted))
    writeMissing(
      name === "Pulumi.yaml" ? projectFileIn(directory) : join(directory, name),
      content,
    );
  // Node.js would load a new index.js instead of the user's index.ts.
  if (ownProgram(directory) === undefined) writeMissing(join(directory, "index.js"), plainProgram);
  if (recovered !== undefined) {
    for (const what of lackingValues(recovered)) print(`NOT restored: ${what}\n`);
    print(recoveryNote(recovered.code, directory));
  }
  const inHome = (path: string) => join(homedir(), path);
  const passphrase = `.config/bramble/${stack}.passphrase`;
  const sshKey = hasPassphrase(inHome(".ssh/id_ed25519")) ? ".ssh/bramble" : ".ssh/id_ed25519";
  for (const folder of ["bramble-state", dirname(passphrase), dirname(sshKey)]) {
    mkdirSync(inHome(folder), { recursive: true, mode: 0o700 });
  }
  const secret = recovered?.passphrase ?? randomBytes(32).toString("base64");
  writeMissing(inHome(passphrase), secret, 0o600);
  let isOnPath: boolean;
  try {
    if (!process.env["PULUMI_BACKEND_URL"]) refuseOtherHome(directory);
    await installPackage(directory, print);
    linkRunbooks(directory, print);
    isOnPath = await installPulumi(print);
    const written = readFileSync(stackFile, "utf8");
    // Pulumi adds this key when it creates the stack.
    const isFirst = recovered === undefined && !/^encryptionsalt:/m.test(written);
    await prepareStack(stack, directory, inHome(passphrase), inHome(sshKey));
    if (isFirst) await offerReceiver(options, stack, inHome(passphrase));
    // This question comes last, so that scripts which pipe in the earlier answers keep working. It
    // is not asked for a stack file that the user has brought along.
    const asksForBackups = isFirst && written.startsWith(schemaLine);
    if (backups !== null && (backups || asksForBackups))
      await offerBackups(options, stack, backups);
  } catch (problem) {
    print(`${messageOf(problem)}\n`);
    print("Fix this, then run the same command again: it completes what is missing.\n");
    return 1;
  }
  if (options.stack !== undefined) {
    print(
      `\nStack ${stack} is selected. For another: pulumi stack select, and export its passphrase.`,
    );
  }
  const [next, command] = hasHosts(stack, directory)
    ? [
        `write the card of each host. Hosts that run already, and know your key ~/${sshKey}.pub, need\n\`npx bramble hosts trust\` instead`,
        "npx bramble hosts card pi-1",
      ]
    : [`turn off in Pulumi.${stack}.yaml what the cluster has already`, "pulumi preview"];
  print(`
Keep copies of ${isInCloud ? "" : "~/bramble-state and "}~/${passphrase}, in different places.
Next, ${next}. Add what is exported to the profile of your shell, too.

  cd ${shellQuote(directory)}
${isOnPath ? "" : `  export PATH="$HOME/.pulumi/bin:$PATH"\n`}  export PULUMI_CONFIG_PASSPHRASE_FILE=~/${passphrase} PULUMI_OPTION_SUPPRESS_OUTPUTS=true
${sshKey === ".ssh/bramble" ? `  export BRAMBLE_IDENTITY=~/${sshKey}\n` : ""}  ${command}
${recovered === undefined ? "" : `  npx bramble migrate\n  npx bramble cluster restore --everything --recovery-key ${shellQuote(resolve(options.recoveryKey ?? ""))}\n`}`);
  return 0;
}
