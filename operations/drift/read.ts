import { gunzipSync, gzipSync } from "node:zlib";
import { parseAllDocuments } from "yaml";
import { z } from "zod";
import type { Finished } from "../../components/shared/run";
import type { ClusterParts, Compared, LiveObject, LiveRelease } from "./cluster";
import type { WantedCluster, WantedRelease, WantedSecret } from "./wanted";

/** Runs drift-cluster.sh where the cluster's kubectl is, and returns its parsed output. */
export type Send = (input: string) => Promise<unknown>;

type Kubectl = (args: readonly string[], input?: string, seconds?: number) => Promise<Finished>;

const unpacked = (text: string): string => gunzipSync(Buffer.from(text, "base64")).toString();
const packedText = z.string().transform(unpacked);
const answers = z.array(z.object({ code: z.number(), stdout: packedText, stderr: packedText }));

/**
 * Returns a kubectl that sends all calls from one turn of the event loop as one batch, because each
 * batch to a host takes an SSH session.
 */
function kubectlThrough(send: Send): Kubectl {
  let batch: { readonly lines: string[]; readonly sent: Promise<Finished[]> } | undefined;
  const flush = async () => {
    const input = batch?.lines.join("") ?? "";
    batch = undefined;
    return answers.parse(await send(input));
  };
  return async (args, input = "", seconds = 300) => {
    batch ??= { lines: [], sent: new Promise((next) => setImmediate(next)).then(flush) };
    const words = [String(seconds), gzipSync(input).toString("base64"), ...args];
    const count = batch.lines.push(`${words.join("\t")}\n`);
    const answer = (await batch.sent)[count - 1];
    if (answer === undefined) throw new Error("drift-cluster.sh has not run all calls of kubectl");
    return answer;
  };
}

/** One part of the cluster could not be read. The other parts are still compared. */
class ReadError extends Error {}

/** kubectl's error lines, without warnings and log lines. */
const errorsOf = ({ stderr }: Finished): string[] =>
  stderr.split("\n").filter((line) => !/^(Warning: |[EIW]\d{4} |$)/.test(line));

const reasonOf = (finished: Finished): string =>
  errorsOf(finished)[0] ?? "the API server did not answer in time";

function outputOf(finished: Finished): string {
  if (finished.code !== 0) throw new ReadError(reasonOf(finished));
  return finished.stdout;
}

/**
 * An object with its text for kubectl. A chart's YAML is passed on unchanged, because the YAML
 * parsers of Go and JavaScript read some values differently.
 */
interface Manifest {
  readonly object: LiveObject;
  readonly text: string;
}

const inputOf = (manifests: readonly Manifest[]) => manifests.map(({ text }) => text).join("\n");

/** kubectl prints nothing, one object, or a List. */
function objectsIn(text: string): readonly LiveObject[] {
  if (text.trim() === "") return [];
  const object = JSON.parse(text) as LiveObject;
  return object.items ?? [object];
}

/** A webhook that does not answer delays each object, so the search for refused ones has limits. */
const dryRuns = { seconds: 40, searchSeconds: 80, searchCalls: 60 };

/** Reads objects as they are, and as they would be once applied. */
async function compareWith(
  kubectl: Kubectl,
  manifests: readonly Manifest[],
  options: readonly string[],
): Promise<Compared> {
  const common = [...options, "--filename=-", "--output=json"];
  const apply = ["apply", "--server-side", "--dry-run=server", "--force-conflicts", ...common];
  let calls = 0;
  let deadline: number | undefined;
  // If the API server refuses one object, kubectl prints no object at all. So find the refused one
  // by bisection.
  const dryRun = async (group: readonly Manifest[]): Promise<Omit<Compared, "live">[]> => {
    calls += 1;
    const args = [...apply, "--field-manager=bramble-drift"];
    const finished = await kubectl(args, inputOf(group), dryRuns.seconds);
    if (finished.code === 0) return [{ wanted: objectsIn(finished.stdout), refused: [] }];
    deadline ??= Date.now() + dryRuns.searchSeconds * 1000;
    if (group.length === 1 || calls > dryRuns.searchCalls || Date.now() > deadline) {
      const reason = reasonOf(finished);
      return [{ wanted: [], refused: group.map(({ object }) => ({ object, reason })) }];
    }
    const half = Math.floor(group.length / 2);
    return (await Promise.all([dryRun(group.slice(0, half)), dryRun(group.slice(half))])).flat();
  };
  const [read, applied] = await Promise.all([
    kubectl(["get", "--ignore-not-found", ...common], inputOf(manifests)),
    dryRun(manifests),
  ]);
  // After an unknown kind, kubectl still prints the other objects. After any other error its output
  // is incomplete, and objects would wrongly count as missing.
  const error = errorsOf(read).find((line) => !/no matches for kind|^ensure CRDs/.test(line));
  if (read.code !== 0 && (error !== undefined || read.code > 1)) {
    throw new ReadError(error ?? reasonOf(read));
  }
  return {
    live: objectsIn(read.stdout),
    wanted: applied.flatMap(({ wanted }) => wanted),
    refused: applied.flatMap(({ refused }) => refused),
  };
}

/**
 * Compares manifests in two groups, because kubectl with `--namespace` refuses the objects of other
 * namespaces.
 *
 * @param namespace the namespace for objects that name none.
 */
async function compare(
  kubectl: Kubectl,
  manifests: readonly Manifest[],
  namespace: string,
): Promise<Compared> {
  const isInside = ({ object }: Manifest) =>
    [namespace, ""].includes(object.metadata?.namespace ?? "");
  const calls = [
    [manifests.filter(isInside), [`--namespace=${namespace}`]],
    [manifests.filter((one) => !isInside(one)), []],
  ] as const;
  const parts = await Promise.all(
    calls.flatMap(([group, options]) =>
      group.length > 0 ? compareWith(kubectl, group, options) : [],
    ),
  );
  return {
    live: parts.flatMap(({ live }) => live),
    wanted: parts.flatMap(({ wanted }) => wanted),
    refused: parts.flatMap(({ refused }) => refused),
  };
}

/** Prints the keys of each Secret as JSON, one Secret in each line, and no value. */
const keysTemplate = [
  '{{define "keys"}}["{{.metadata.namespace}}/{{.metadata.name}}"',
  '{{range $key, $value := .data}},"{{$key}}"{{end}}]{{"\\n"}}{{end}}',
  '{{if .items}}{{range .items}}{{template "keys" .}}{{end}}',
  '{{else if .metadata.name}}{{template "keys" .}}{{end}}',
].join("");

const jsonLines = (text: string): unknown[] =>
  text.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line) as unknown]));

async function readSecrets(kubectl: Kubectl, wanted: readonly WantedSecret[]) {
  if (wanted.length === 0) return [];
  const input = wanted.map(({ name, namespace }) =>
    JSON.stringify({ apiVersion: "v1", kind: "Secret", metadata: { name, namespace } }),
  );
  const args = [
    "get",
    "--filename=-",
    "--ignore-not-found",
    `--output=go-template=${keysTemplate}`,
  ];
  const rows = jsonLines(outputOf(await kubectl(args, input.join("\n"))));
  return z
    .array(z.tuple([z.string()], z.string()))
    .parse(rows)
    .map(([name, ...keys]) => ({ name, keys }));
}

const revisions = z.array(
  z.object({
    name: z.string(),
    labels: z.object({ status: z.string(), version: z.coerce.number() }),
  }),
);

const helmRecord = z.object({
  manifest: z.string().default(""),
  chart: z.object({ metadata: z.object({ version: z.string() }) }),
});

/** Helm keeps a release as JSON, packed with gzip and base64, in a Secret that adds base64 again. */
function openRecord(data: string, secret: string) {
  try {
    return helmRecord.parse(JSON.parse(unpacked(Buffer.from(data, "base64").toString())));
  } catch {
    // The error would quote the record, which is secret.
    throw new ReadError(`Secret ${secret} is no record of Helm`);
  }
}

/** The objects of a release, without Secrets and without lists, which may contain Secrets. */
function manifestsIn(text: string): Manifest[] {
  // Some charts repeat keys, which Helm accepts.
  return parseAllDocuments(text, { uniqueKeys: false, schema: "failsafe" }).flatMap((document) => {
    const object = (document.toJS({ maxAliasCount: -1 }) ?? {}) as LiveObject;
    if (object.kind === undefined || ["Secret", "SecretList", "List"].includes(object.kind))
      return [];
    // Begin with `---`: kubectl would parse a stream that begins with a brace as JSON.
    return { object, text: `---\n${text.slice(document.range[0], document.range[2])}` };
  });
}

async function readRelease(
  kubectl: Kubectl,
  { name, namespace }: WantedRelease,
): Promise<LiveRelease> {
  const get = async (...words: string[]) =>
    outputOf(await kubectl(["get", "secrets", `--namespace=${namespace}`, ...words]));
  const metadata = '--output=jsonpath={range .items[*]}{.metadata}{"\\n"}{end}';
  const [newest] = revisions
    .parse(jsonLines(await get(`--selector=owner=helm,name=${name}`, metadata)))
    .sort((left, right) => right.labels.version - left.labels.version);
  const { status = "missing", version: revision = 0 } = newest?.labels ?? {};
  const state = { name: `${namespace}/${name}`, status, revision };
  if (newest === undefined || status !== "deployed") {
    return { ...state, version: "", live: [], wanted: [], refused: [] };
  }
  const data = await get(newest.name, "--output=jsonpath={.data.release}");
  const { chart, manifest } = openRecord(data, `${namespace}/${newest.name}`);
  const compared = await compare(kubectl, manifestsIn(manifest), namespace);
  return { ...state, version: chart.metadata.version, ...compared };
}

/**
 * Reads what a cluster has of the program's resources. Changes nothing: objects are applied as a dry
 * run on the server.
 */
export async function readCluster(wanted: WantedCluster, send: Send): Promise<ClusterParts> {
  const kubectl = kubectlThrough(send);
  const failures: string[] = [];
  const failed = (error: unknown) => {
    if (!(error instanceof ReadError)) throw error;
    failures.push(error.message);
    return undefined;
  };
  const manifests = wanted.objects.map((object) => ({ object, text: JSON.stringify(object.body) }));
  const [objects, secrets, releases] = await Promise.all([
    compare(kubectl, manifests, "default").catch(failed),
    readSecrets(kubectl, wanted.secrets).catch(failed),
    Promise.all(wanted.releases.map((one) => readRelease(kubectl, one).catch(failed))),
  ]);
  return { objects, secrets, releases: releases.filter((one) => one !== undefined), failures };
}
