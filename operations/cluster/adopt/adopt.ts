import { pulumiCli, runPulumi, takeOver } from "../../lib/pulumi/cli";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { HostConfig } from "../../../config/schema";
import type { Registration } from "../../lib/program/inProcess";
import { stackRegistrations } from "../../plan/plan";
import { withPrivateFolder } from "../../../components/remote/privateFolder";
import { authorityResource } from "../../../components/platform/cert-manager/authority";
import { recordRun } from "../../lib/records/records";
import { readState } from "../../../components/engine/state";
import { presentHosts, presentServers, problemOf, runOnHosts, namesOf } from "../../lib/ssh/run";
import { readHostConfig, readStackConfig } from "../../lib/stackFile/read";
import { renderTable } from "../../lib/table";
import { lookAtHosts } from "../../lib/inspect/hostStates";
import { isGenerated, knownValues, marked, secretPlaces, secretsToRead } from "./generated";
import { agreedFacts, type ObservedHost, parseObserved } from "./observed";
import { urnsBefore, existingReleases, importFile, unknownJobs } from "./releases";
import { adoptedState } from "./state";
import type { StackTargetWithIdentity } from "../../lib/pulumi/stackTarget";
import { tidyKey } from "../../../config/stored/keyring";
import { fullStackName } from "../../lib/pulumi/stackName";
import { newestVersion } from "../../../components/k3s/recordedVersion";
import { keepVersion } from "../keepVersion";
import { keepRunningValues } from "./keyring";

export interface AdoptOptions extends StackTargetWithIdentity {
  /** File with the recovery key of the backups. Default: a new key. */
  readonly recoveryKey?: string | undefined;
  /** Only prints what can be taken over. */
  readonly dryRun: boolean;
  /** The cluster comes from a snapshot, which may be older than the last rotation. */
  readonly isRestored?: boolean;
  /** Stops before anything changes on a host. */
  readonly stateOnly?: boolean;
  /** Runs the Pulumi CLI and returns its output. */
  readonly cli?: (args: readonly string[]) => Promise<string>;
  /** Runs the Pulumi CLI attached to the terminal. */
  readonly watch?: (
    args: readonly string[],
    environment?: Readonly<Record<string, string>>,
  ) => Promise<void>;
  /** Reads the state of the hosts. Default: over SSH. */
  readonly askHosts?: AskHosts;
}

/**
 * Reads the state of the hosts, and the given Secrets (`namespace/name`).
 *
 * If `jobs` is given, even empty, it also prepares the cluster for a new state. It deletes each Job
 * (`namespace/name`) or Helm's records of a release (`release:namespace/name`), and releases the
 * fields that the old state owned.
 */
type AskHosts = (secrets: readonly string[], jobs?: readonly string[]) => Promise<ObservedHost[]>;

const script = "host-adopt.sh";

async function askOverSsh(
  options: AdoptOptions,
  secrets: readonly string[],
  jobs?: readonly string[],
): Promise<ObservedHost[]> {
  const { stack, directory, identity } = options;
  const config = readStackConfig(stack, directory);
  const [firstServer] = presentServers(config);
  const ofFirstServer = [
    "--secrets",
    secrets.join(" "),
    "--prepare",
    jobs ? "yes" : "no",
    "--delete-jobs",
    (jobs ?? []).join(" "),
  ];
  const argsOf = (host: HostConfig) => [
    "--role",
    host.role,
    ...(host === firstServer ? ofFirstServer : []),
  ];
  const access = { stack, directory, config, identity };
  const answers = await runOnHosts(
    { ...access, scripts: { [script]: readFileSync(join(__dirname, script), "utf8") } },
    presentHosts(config).map((host) => ({ host, script, args: argsOf(host), timeoutSeconds: 600 })),
  );
  // Keep standard output out of the message: it contains secrets.
  const failures = answers.flatMap((answer) => problemOf({ ...answer, stdout: "" }) ?? []);
  if (failures.length > 0) {
    const { states, lost } = await lookAtHosts(access);
    if (lost.length === 0 && states.every(({ role }) => role === "none")) {
      throw new Error(
        `nothing to adopt, since no host has k3s: run pulumi up -s ${fullStackName(stack)}`,
      );
    }
    throw new Error(
      ["nothing was adopted: every present host must answer", ...failures].join("\n"),
    );
  }
  return answers.map(({ host, stdout }) => parseObserved(host, stdout));
}

function table(hosts: readonly ObservedHost[]): string {
  return renderTable([
    ["HOST", "ROLE", "K3S", "CLUSTER"],
    ...hosts.map(({ name, role, running, clusterId }) => [
      name,
      role,
      running ? "running" : "stopped",
      clusterId ?? "none",
    ]),
  ]);
}

/** Reads an existing cluster, and the program's resources for it. */
async function readCluster(options: AdoptOptions, askHosts: AskHosts) {
  const { stack, directory } = options;
  readHostConfig(stack, directory);
  const registrations = await stackRegistrations(stack, directory, marked);
  const places = secretPlaces(registrations);
  const hosts = await askHosts(secretsToRead(places));
  options.print(table(hosts));
  const facts = agreedFacts(hosts);
  const secrets = new Map(
    hosts.flatMap((host) =>
      host.secrets.flatMap(({ name, data }) =>
        Object.entries(data).map(([key, value]) => [
          `${name}/${key}`,
          Buffer.from(value, "base64").toString("utf8"),
        ]),
      ),
    ),
  );
  const { recoveryKey } = options;
  const values = new Map([
    ...knownValues(registrations, places, facts, secrets),
    ...(recoveryKey === undefined
      ? []
      : [["recovery-key", tidyKey(readFileSync(recoveryKey, "utf8"))] as const]),
  ]);
  return { hosts, registrations, values, releases: hosts.flatMap(({ releases }) => releases) };
}

function generatedValuesText(
  registrations: readonly Registration[],
  known: ReadonlyMap<string, string>,
) {
  // The program itself takes the private authority over, so it is not generated again.
  const names = registrations
    .filter(isGenerated)
    .map(({ name }) => name)
    .filter((name) => !name.startsWith(authorityResource));
  const listed = (isKnown: boolean) =>
    names.filter((name) => known.has(name) === isKnown).join(", ") || "nothing";
  return `taken over: ${listed(true)}\nfrom the keyring, or else generated again: ${listed(false)}\n`;
}

/** Writes a secret to a private temporary file for the CLI. */
function withSecretFile<T>(text: string, use: (path: string) => Promise<T>): Promise<T> {
  return withPrivateFolder((folder) => {
    const path = join(folder, "state.json");
    writeFileSync(path, text, { mode: 0o600 });
    return use(path);
  });
}

function versionOf(provider: "random" | "tls"): string {
  const path = require.resolve(`@pulumi/${provider}/package.json`);
  return (JSON.parse(readFileSync(path, "utf8")) as { version: string }).version;
}

/**
 * `bramble cluster adopt`: takes over a running cluster. It writes the cluster ID, the k3s tokens and
 * other generated values into the empty state of a stack, so that the next `up` does not create a
 * second cluster. Then it converges the hosts and adopts the objects and Helm releases. After an
 * interruption, the same command goes on.
 *
 * @returns the exit code: 1 if k3s restarted on a host.
 * @throws Error if the hosts disagree, or the state has resources of another cluster. Nothing is
 * changed in that case.
 */
export async function adopt(options: AdoptOptions): Promise<number> {
  const { stack, directory, dryRun, print } = options;
  const { cli = (args) => pulumiCli(args, directory) } = options;
  const { watch = (args, environment) => runPulumi(args, directory, environment) } = options;
  const { askHosts = askOverSsh.bind(undefined, options) } = options;
  const { hosts, registrations, values, releases } = await readCluster(options, askHosts);
  print(generatedValuesText(registrations, values));
  if (dryRun) return 0;
  const exported = await readState(cli, stack);
  const isKnown = exported.text.includes(agreedFacts(hosts).clusterId);
  if (isKnown && registrations.every(({ urn }) => exported.text.includes(urn))) {
    print("Pulumi manages this cluster already: run pulumi up.\n");
    return 0;
  }
  const versions = { random: versionOf("random"), tls: versionOf("tls") };
  const state = isKnown
    ? exported.text
    : adoptedState({ stack, exported, registrations, values, versions });
  const existing = existingReleases(registrations, releases);
  // `pulumi import` would put a release's secret values into the state as plain text. So Helm's
  // record of such a release is deleted instead, and the new installation takes its objects over.
  const wanted = existing.filter(({ registration }) => registration.secretInputs.length === 0);
  const recordsToDelete = existing
    .filter((one) => !wanted.includes(one) && !state.includes(`${one.registration.urn}"`))
    .map(({ id }) => `release:${id}`);
  const common = ["--stack", stack, "--yes", "--skip-preview"];
  const nodes = hosts.map(({ name }) => name);
  return recordRun({ stack, kind: "adopt", nodes, directory }, async (recorder) => {
    if (!isKnown) {
      keepVersion(options, newestVersion(hosts.flatMap(({ version }) => version || [])));
      if (!options.isRestored) await keepRunningValues(options, values);
      const load = (file: string) => cli(["stack", "import", "--file", file, "--stack", stack]);
      await recorder.phase("state", () => withSecretFile(state, load));
    }
    if (options.stateOnly) {
      print(`next: bramble cluster adopt --stack ${fullStackName(stack)}\n`);
      return 0;
    }
    await recorder.phase("objects", () =>
      askHosts([], [...unknownJobs(registrations, state), ...recordsToDelete]),
    );
    const missing = wanted.filter(({ registration }) => !state.includes(registration.urn));
    if (missing.length > 0) {
      await recorder.phase("hosts and objects", async () => {
        const later = wanted.map(({ registration }) => registration);
        const targets = urnsBefore(registrations, later).flatMap((urn) => ["--target", urn]);
        await watch(["up", ...common, ...targets], takeOver);
      });
      await recorder.phase("releases", () =>
        withSecretFile(importFile(missing), (file) =>
          watch(["import", "--file", file, ...common, "--generate-code=false", "--protect=false"]),
        ),
      );
    }
    await recorder.phase("everything", () => watch(["up", ...common], takeOver));
    const after = await recorder.phase("compare", () => askHosts([]));
    const restarted = hosts.filter(
      ({ name, since }) => after.find((host) => host.name === name)?.since !== since,
    );
    recorder.measure("restarted", restarted.map(({ name }) => name).join(" "));
    if (restarted.length > 0) {
      print(
        `adopted, but k3s was restarted on ${namesOf(restarted)}: its configuration was different\n`,
      );
      return 1;
    }
    print(`adopted; no k3s was restarted on ${nodes.join(", ")}\n`);
    return 0;
  });
}
