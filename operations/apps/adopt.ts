import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import type { apps } from "@pulumi/kubernetes/types/output";
import { isOverseerr } from "../../catalogue/media/apps/overseerr";
import { type AdoptedKind, adoptedKinds } from "../../config/sections/media";
import type { MediaConfig } from "../../config/schema";
import {
  comparable,
  compareCluster,
  differencesOf,
  keyOf,
  labelOf,
  type LiveObject,
} from "../drift/cluster";
import { askCluster } from "../drift/drift";
import { type WantedCluster, wantedCluster } from "../drift/wanted";
import { type Kubectl, kubectlWith, listObjects, withKubeconfig } from "../lib/kubectl/kubectl";
import { stackState, runPulumi, takeOver } from "../lib/pulumi/cli";
import { recordRun } from "../lib/records/records";
import { readStackConfig } from "../lib/stackFile/read";
import { editStackFile, inShortLines } from "../lib/stackFile/edit";
import { renderTable } from "../lib/table";
import { typedWord } from "../lib/terminal";
import { stackRegistrations } from "../plan/plan";
import { importSecrets } from "../secrets/import";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import type { Sparse } from "../../components/shared/sparse";

export interface AdoptAppsOptions extends StackTarget {
  readonly yes: boolean;
}

type Workload = LiveObject & Sparse<Pick<apps.v1.Deployment, "spec">>;

/** Folder of each claim that a workload mounts, with its path in the container. */
function claimsOf({ spec }: Workload) {
  const { containers = [], volumes = [] } = spec?.template?.spec ?? {};
  return containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .flatMap(({ name, mountPath = "", subPath }) => {
      const claim = volumes.find((one) => one.name === name)?.persistentVolumeClaim?.claimName;
      return claim === undefined ? [] : [{ mountPath, claim, folder: subPath }];
    });
}

/** Seerr has in `/app/config` the folder that the other apps have in `/config`. */
const mounts = (workload: Workload): string[] =>
  claimsOf(workload).map(
    ({ mountPath, claim, folder }) =>
      `${mountPath.replace(/^\/app\/config/, "/config")} in ${claim}${folder ? `/${folder}` : ""}`,
  );

/**
 * Finds the claim and folder in which each adopted app has its settings, so that they are backed
 * up.
 */
function settingsOf(unchanged: readonly Workload[], { apps }: MediaConfig) {
  return unchanged.flatMap((live) => {
    const { kind, metadata: { name = "" } = {}, spec } = live;
    if (kind !== "Deployment" || !(name in apps)) return [];
    const { claim, folder } =
      claimsOf(live).find(({ mountPath }) => /\/config\/?$/.test(mountPath)) ?? {};
    return [{ name, found: { claim, folder, labels: spec?.selector?.matchLabels ?? {} } }];
  });
}

/** Names of the images of a workload, without registry, tag and digest. */
const imagesOf = ({ spec }: Workload): string[] =>
  (spec?.template?.spec?.containers ?? []).map(
    ({ image = "" }) => image.split("@")[0]?.split("/").at(-1)?.split(":")[0] ?? "",
  );

/** Whether two workloads run the same program. Overseerr and Seerr count as one. */
export function runSameProgram(one: Workload, other: Workload): boolean {
  const programsOf = (workload: Workload) =>
    imagesOf(workload).map((name) => (isOverseerr(name) ? "seerr" : name));
  return programsOf(one).some((name) => programsOf(other).includes(name));
}

/** The setting with which an adopted request manager stays the program that it is. */
export function requestManagerOf(unchanged: readonly Workload[], media: MediaConfig) {
  const live = unchanged.find(
    ({ kind, metadata }) => kind === "Deployment" && metadata?.name === "overseerr",
  );
  if (live === undefined || media.requestManager !== undefined) return {};
  const isSeerr = imagesOf(live).some((name) => name.includes("seerr") && !isOverseerr(name));
  return { "media.requestManager": isSeerr ? "seerr" : "overseerr" };
}

/** An object that exists, but that the stack does not manage yet. */
interface Foreign {
  readonly live: Workload;
  /** What Bramble's settings would change; `undefined`: nothing. */
  readonly change: string | undefined;
}

/** @param applied the object after a dry run with Bramble's settings; `undefined` if refused. */
function foreign(live: Workload, desired: Workload, applied: LiveObject | undefined): Foreign {
  const differences = applied && differencesOf(comparable({ ...live }), comparable({ ...applied }));
  const [first] = (differences ?? [])
    // Labels and annotations change nothing that runs, except those of a namespace.
    .filter(({ path }) => live.kind === "Namespace" || !path.startsWith("metadata."));
  if (differences !== undefined && first === undefined) return { live, change: undefined };
  const now = mounts(live);
  const moved = mounts(desired).filter((one) => !now.includes(one));
  if (moved.length > 0) return { live, change: `other volumes: ${moved.join(", ")}` };
  // The API refuses some changes, for example of a Deployment's selector.
  const change = first && `${first.path}: ${first.found} → ${first.wanted}`;
  return { live, change: change ?? "is made anew" };
}

/**
 * Custom resources are not adopted: their CRDs may only come with a chart that is not installed
 * yet.
 */
const isBuiltIn = ({ apiVersion }: { readonly apiVersion: string }): boolean =>
  /^(v1|apps\/|batch\/|policy\/|autoscaling\/|[a-z.]+\.k8s\.io\/)/.test(apiVersion);

/** How the objects of the program compare with those in the cluster. */
interface Inventory {
  readonly foreign: readonly Foreign[];
  /** Names of existing Secrets in the namespace of the stack that the program creates too. */
  readonly secrets: readonly string[];
  /** Objects of the namespace that Bramble leaves alone. */
  readonly left: readonly string[];
  /** The reasons to refuse the adoption, one line each. */
  readonly problems: readonly string[];
}

/** Arguments for kubectl that list the installed Helm releases. */
const listReleases = [
  ...["get", "secrets", "--all-namespaces", "--selector", "owner=helm", "--output"],
  'jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.labels.name}{"\\n"}{end}',
];

/**
 * @param all the objects of the program.
 * @param state the exported state of the stack.
 */
async function takeInventory(
  all: WantedCluster,
  { namespace, apps }: MediaConfig,
  state: string,
  kubeconfig: string,
  context: string | undefined,
): Promise<Inventory> {
  const kubectl = kubectlWith(kubeconfig, context);
  const present = (await kubectl(["get", "namespaces", "--output", "name"])).split("\n");
  const isNew = ({ urn }: { readonly urn: string }) => !state.includes(`"${urn}"`);
  const objects = all.objects
    .filter((one) => isNew(one) && isBuiltIn(one))
    .filter(
      ({ metadata }) =>
        metadata.namespace === undefined || present.includes(`namespace/${metadata.namespace}`),
    );
  const secrets = all.secrets.filter((one) => isNew(one) && one.namespace === namespace);
  const wanted = { objects, secrets, releases: [] };
  const parts = await askCluster(wanted, kubeconfig, context);
  const { failures } = compareCluster(parts, wanted);
  if (failures.length > 0) throw new Error(["no changes made", ...failures].join("\n"));
  const compared = parts.objects;
  const found = objects.flatMap(({ body }) => {
    const isSame = (one: LiveObject) => keyOf(one) === keyOf(body);
    const live = compared?.live.find(isSame);
    return live === undefined ? [] : [foreign(live, body, compared?.wanted.find(isSame))];
  });

  const known = new Set([
    ...all.objects.map(({ body }) => keyOf(body)),
    ...all.secrets.map((secret) => keyOf({ kind: "Secret", metadata: secret })),
  ]);
  const kinds = "deployments,statefulsets,daemonsets,cronjobs,services,ingresses,pvc,secrets";
  const inNamespace: readonly Workload[] = await listObjects(kubectl, kinds, namespace);
  const left = inNamespace.filter((one) => !known.has(keyOf(one)));
  const created = objects.filter(
    ({ kind, metadata, body }) =>
      kind === "Deployment" &&
      metadata.name in apps &&
      !found.some(({ live }) => keyOf(live) === keyOf(body)),
  );
  const installed = (await kubectl(listReleases)).split("\n");
  return {
    foreign: found,
    secrets: (parts.secrets ?? []).flatMap(({ name }) => name.split("/")[1] ?? []),
    left: left.map(labelOf),
    problems: [
      ...all.releases
        .filter(isNew)
        .map((release) => `${release.namespace}/${release.name}`)
        .filter((name) => installed.includes(name))
        .map((name) => `Helm has installed ${name} already: turn it off under bramble:platform`),
      ...found
        .filter(({ live, change }) => live.kind === "PersistentVolumeClaim" && change !== undefined)
        .map(
          ({ live, change = "" }) =>
            `${labelOf(live)}: ${change}: set its class and size at media.storage`,
        ),
      // The app already runs under another name. A second Deployment would use the same database.
      ...created.flatMap(({ metadata: { name }, body }) =>
        left
          .filter((one) => runSameProgram(one, body))
          .map(
            (one) => `${labelOf(one)} runs ${name} already: set media.apps.${name}.enabled: false`,
          ),
      ),
    ],
  };
}

/** Kinds by name, as in `media.adopted`. */
type Adopted = MediaConfig["adopted"];

/**
 * The objects in the media namespace that stay as they are. Claims are not among them: they must
 * already match Bramble's.
 */
function unchangedObjects(found: readonly Foreign[], own: string): readonly LiveObject[] {
  return found
    .map(({ live }) => live)
    .filter(({ kind }) => adoptedKinds.some((one) => one === kind))
    .filter(
      ({ kind, metadata }) => (kind === "Namespace" ? metadata?.name : metadata?.namespace) === own,
    );
}

function withAdopted(before: Adopted, unchanged: readonly LiveObject[]): Adopted {
  const all = { ...before };
  for (const { kind, metadata: { name = "" } = {} } of unchanged) {
    all[name] = [...new Set([...(all[name] ?? []), kind as AdoptedKind])];
  }
  return all;
}

/**
 * Writes the objects of each name to a file, as they are. `kubectl replace --force` brings them
 * back. Claims and namespaces are left out: replacing them would delete data. Git ignores the files:
 * variables of a container may hold passwords.
 */
function save(objects: readonly LiveObject[], folder: string): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, ".gitignore"), "*\n");
  const files = new Map<string, string>();
  for (const object of objects) {
    const { kind = "", metadata: { name = "", namespace = "cluster" } = {} } = object;
    if (["Namespace", "PersistentVolumeClaim"].includes(kind)) continue;
    const file = join(folder, `${namespace}.${name}.yaml`);
    files.set(file, `${files.get(file) ?? ""}---\n${stringify(comparable({ ...object }))}`);
  }
  for (const [file, text] of files) {
    // Keep a file from an interrupted run: it has the objects as they were before any change.
    if (!existsSync(file)) writeFileSync(file, text, { mode: 0o600 });
  }
}

/** Names of the pods by their unique ID. */
async function podsIn(kubectl: Kubectl, namespace: string): Promise<Map<string, string>> {
  const pods = await listObjects(kubectl, "pods", namespace);
  return new Map(pods.map(({ metadata }) => [metadata.uid ?? "", metadata.name]));
}

/** The values of Secrets in the cluster, for the encrypted config. */
async function secretsOf(kubectl: Kubectl, names: readonly string[], namespace: string) {
  if (names.length === 0) return undefined;
  const words = ["get", "secrets", ...names, "--namespace", namespace, "--output", "json"];
  return kubectl(words);
}

/**
 * `bramble apps adopt`: takes over a media stack that already runs. Shows what becomes of each
 * object, asks, and runs `pulumi up`. No pod restarts: what Bramble's settings would change stays as
 * it is until its line in `media.adopted` is removed.
 *
 * @returns the exit code: 1 if the user did not confirm.
 * @throws Error with one line per problem, before anything changes.
 */
export async function adoptApps(options: AdoptAppsOptions): Promise<number> {
  const { stack, directory, yes, print } = options;
  const config = readStackConfig(stack, directory);
  const { namespace, adopted } = config.media;
  const wanted = wantedCluster(await stackRegistrations(stack, directory));
  const state = (await stackState(stack, directory)).text;
  return withKubeconfig(stack, config, directory, async (kubeconfig, context, kubectl) => {
    const found = await takeInventory(wanted, config.media, state, kubeconfig, context);
    if (found.problems.length > 0) {
      throw new Error(["no changes made", ...found.problems].join("\n"));
    }
    if (found.foreign.length + found.secrets.length === 0) {
      print("nothing to adopt: run pulumi up\n");
      return 0;
    }
    const unchanged = unchangedObjects(found.foreign, namespace);
    const fate = ({ live, change }: Foreign) =>
      unchanged.includes(live)
        ? "stays as it is"
        : change === undefined
          ? "is the same"
          : "changes";
    print(
      renderTable([
        ["OBJECT", "NOW", "WITH BRAMBLE'S SETTINGS"],
        ...found.foreign.map((one) => [labelOf(one.live), fate(one), one.change ?? ""]),
        ...found.secrets.map((name) => [`Secret ${namespace}/${name}`, "keeps its values", ""]),
        ...found.left.map((name) => [name, "is left alone", ""]),
      ]),
    );
    const settings = settingsOf(unchanged, config.media);
    for (const { name, found: where } of settings) {
      if (where.claim === undefined)
        print(`${name} has no claim at /config, so it is not backed up\n`);
    }
    const document = await secretsOf(kubectl, found.secrets, namespace);
    const takeSecrets = async (dryRun: boolean) =>
      document === undefined
        ? 0
        : importSecrets({ stack, directory, document, replace: false, dryRun, print });
    if ((await takeSecrets(true)) !== 0) throw new Error("no changes made: secrets were refused");
    if (!yes && !(await typedWord("Take them over? This runs pulumi up.", "yes"))) return 1;

    const folder = join(directory, "before-bramble");
    save(
      found.foreign.map(({ live }) => live),
      folder,
    );
    await takeSecrets(false);
    const edits = {
      "media.adopted": inShortLines(withAdopted(adopted, unchanged)),
      ...requestManagerOf(unchanged, config.media),
    };
    const settingsEdits = settings.map(
      ({ name, found: where }) =>
        [`media.apps.${name}.adoptedSettings`, inShortLines(where)] as const,
    );
    editStackFile(stack, { ...edits, ...Object.fromEntries(settingsEdits) }, directory);
    const before = await podsIn(kubectl, namespace);
    const up = ["up", "--stack", stack, "--yes", "--skip-preview"];
    const run = { stack, kind: "adopt", nodes: [], directory } as const;
    await recordRun(run, async ({ phase }) => {
      await phase("take over", () => runPulumi(up, directory, takeOver));
    });
    const after = await podsIn(kubectl, namespace);
    const gone = [...before].filter(([uid]) => !after.has(uid)).map(([, name]) => name);
    if (gone.length > 0) throw new Error(`adopted, but these pods are gone: ${gone.join(", ")}`);
    print(`adopted; all ${String(before.size)} pods run on. As it was: ${folder}\n`);
    return 0;
  });
}
