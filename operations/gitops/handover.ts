import { join } from "node:path";
import { revertedAnnotation } from "../../components/cluster/resume/objects";
import type { StateResource } from "../../components/engine/state";
import { deliveryProblems } from "../../config/sections/delivery";
import type { Config } from "../../config/schema";
import { problemLine } from "../../config/problems/problems";
import {
  type Kubectl,
  listObjects,
  type StoredObject,
  requireCluster,
  withKubectl,
} from "../lib/kubectl/kubectl";
import { pulumiCli, runPulumi, stackState, takeOver } from "../lib/pulumi/cli";
import { recordRun, type RunRecorder } from "../lib/records/records";
import { readStackConfig } from "../lib/stackFile/read";
import { editStackFile, filesFor } from "../lib/stackFile/edit";
import { dismissApps, resumeApps } from "./applications";
import { isKeptByPulumi } from "./appObjects";
import { git, repositoryOf } from "../lib/git";
import type { GitObject } from "./objects";
import { changes, readFiles, renderApps, renderStack } from "./render";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { appsNamespace } from "../../catalogue/network";
import { fullStackName } from "../lib/pulumi/stackName";

export interface HandoverOptions extends StackTarget {
  /** The tool that deploys the workloads after the handover. */
  readonly to: "pulumi" | "argocd";
  /** Whether the workloads are the user's own apps. Default: the media stack. */
  readonly apps?: boolean;
}

/** What differs between the media stack and the user's own apps. */
function partOf({ apps }: HandoverOptions) {
  return apps === true
    ? ({
        key: "apps",
        flag: " --apps",
        owner: "OwnApps$bramble:workload:App",
        render: renderApps,
      } as const)
    : ({ key: "by", flag: "", owner: "MediaStack", render: renderStack } as const);
}

/** Tools that a handover uses; tests replace them. */
export interface HandoverTools {
  /** Runs the Pulumi CLI and returns its output. */
  readonly read: typeof pulumiCli;
  /** Runs the Pulumi CLI attached to the terminal. */
  readonly engine: typeof runPulumi;
  /** kubectl for the stack's cluster. Default: with the stack's kubeconfig. */
  readonly kubectl?: Kubectl;
}

async function stateResources({ stack, directory }: HandoverOptions, { read }: HandoverTools) {
  return (await stackState(stack, directory, read)).resources;
}

/** Kinds that Pulumi always manages. */
const keptByPulumi = ["kubernetes:core/v1:Namespace", "kubernetes:core/v1:Secret"];

/**
 * Returns the workload objects that Pulumi would delete from the cluster if they were removed from
 * the program.
 */
function unprotected(inState: readonly StateResource[], options: HandoverOptions): string[] {
  const owner = `bramble:workload:${partOf(options).owner}$`;
  return inState
    .filter(({ urn, type }) => urn.includes(owner) && type.startsWith("kubernetes:"))
    .filter(({ type }) => !keptByPulumi.includes(type))
    .filter(({ type }) => options.apps !== true || !isKeptByPulumi(type))
    .filter(({ deletedWith = "" }) => !deletedWith.includes("bramble:workload:DeliveredByPulumi"))
    .map(({ urn }) => urn.split("::").at(-1) ?? urn);
}

/** Why Argo CD cannot take over yet, one line each with the fix. */
async function obstacles(
  options: HandoverOptions,
  tools: HandoverTools,
  config: Config,
): Promise<string[]> {
  const { stack, directory } = options;
  const { key, flag, render } = partOf(options);
  const wanted: Config = { ...config, delivery: { ...config.delivery, [key]: "argocd" } };
  const problems = [...deliveryProblems(wanted)].map(problemLine);
  if (problems.length > 0) return problems;
  const root = await repositoryOf(directory);
  const { folder, files } = await render(stack, directory);
  if (files.size === 0) return [`Pulumi.${stack}.yaml has no apps of your own`];
  if (changes(files, readFiles(join(root, folder))).length > 0) {
    return [
      `${folder} is out of date: run bramble gitops render --stack ${stack}${flag}, then commit and push it`,
    ];
  }
  const unpublished = await publicationProblem(root, folder, config);
  if (unpublished !== undefined) return [unpublished];
  const atRisk = unprotected(await stateResources(options, tools), options);
  return atRisk.length === 0
    ? []
    : [
        `the state does not protect ${atRisk.join(", ")} yet: run pulumi up --stack ${fullStackName(stack)}, then hand over`,
      ];
}

/** Why Argo CD would not see the local files: they must be committed and pushed. */
async function publicationProblem(
  root: string,
  folder: string,
  { delivery: { repository = "", revision } }: Config,
): Promise<string | undefined> {
  const status = await git(root, "status", "--porcelain", "--", folder);
  if (status === undefined) {
    return "this is no Git repository: Argo CD delivers only what is pushed to one";
  }
  if (status !== "") return `${folder} has changes that are not committed: commit and push them`;
  const refs =
    revision === "HEAD" ? [revision] : [`refs/tags/${revision}`, `refs/heads/${revision}`];
  const names = await git(root, "ls-remote", repository, ...refs);
  if (names === undefined) return `git ls-remote ${repository} fails`;
  const commit = names.split("\n").at(-1)?.split("\t")[0] ?? "";
  if (commit === "") return `${repository} has no branch or tag ${revision}`;
  const treeOf = (name: string) =>
    git(root, "rev-parse", "--verify", "--quiet", `${name}:${folder}`);
  return (await treeOf(commit)) === (await treeOf("HEAD"))
    ? undefined
    : `${revision} of ${repository} has other files in ${folder}: push or pull, then try again`;
}

const up = (stack: string) => ["up", "--stack", stack, "--yes", "--skip-preview"];

function inCluster(
  { stack, directory }: HandoverOptions,
  { kubectl }: HandoverTools,
  work: (argo: { config: Config; kubectl: Kubectl }) => Promise<void>,
): Promise<void> {
  const config = readStackConfig(stack, directory);
  if (kubectl !== undefined) return work({ config, kubectl });
  return withKubectl(stack, config, directory, (kubectl) => work({ config, kubectl }));
}

async function toArgoCd(
  options: HandoverOptions,
  tools: HandoverTools,
  recorder: RunRecorder,
): Promise<void> {
  const { stack, directory, print } = options;
  const { key } = partOf(options);
  if (key === "apps" && readStackConfig(stack, directory).delivery.apps === "argocd") {
    // An interrupted handover may not have installed Argo CD yet.
    const hasSet = (await stateResources(options, tools)).some(({ type }) =>
      type.endsWith("ApplicationSet"),
    );
    if (hasSet) await recorder.phase("resume", () => inCluster(options, tools, resumeApps));
  } else {
    editStackFile(stack, { [`delivery.${key}`]: "argocd" }, directory);
    print("the engine lists the workloads as deleted: it forgets them, and deletes none\n");
  }
  await recorder.phase("hand over", () => tools.engine(up(stack), directory));
}

/** Removes the Applications first: otherwise Argo CD would revert the changes that Pulumi makes. */
async function toPulumi(
  options: HandoverOptions,
  tools: HandoverTools,
  recorder: RunRecorder,
): Promise<void> {
  const { stack, directory, apps = false } = options;
  const { engine } = tools;
  const { key, render } = partOf(options);
  const kind = apps ? "ApplicationSet::apps" : "Application::";
  const applications = (await stateResources(options, tools))
    .map(({ urn }) => urn)
    .filter((urn) => urn.includes(`kubernetes:argoproj.io/v1alpha1:${kind}`));
  if (applications.length > 0) {
    const targets = applications.flatMap((urn) => ["--target", urn]);
    await recorder.phase("remove the Application", async () => {
      if (apps) await inCluster(options, tools, dismissApps);
      await engine(["destroy", "--stack", stack, "--yes", "--skip-preview", ...targets], directory);
    });
  }
  await recorder.phase("release fields", async () => {
    const { objects } = await render(stack, directory);
    await inCluster(options, tools, ({ config, kubectl }) =>
      releaseFields(kubectl, apps ? appsNamespace : config.media.namespace, objects),
    );
  });
  editStackFile(stack, { [`delivery.${key}`]: "pulumi" }, directory);
  await recorder.phase("take over", () => engine(up(stack), directory, takeOver));
}

const tracking = "argocd.argoproj.io/tracking-id";
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";

/** Returns a kind in kubectl syntax: `Deployment.v1.apps`. */
function kindName({ apiVersion, kind }: Pick<GitObject, "apiVersion" | "kind">): string {
  const [group = "", version] = apiVersion.split("/");
  return version === undefined ? kind : `${kind}.${version}.${group}`;
}

/**
 * Removes the Argo CD annotations and `managedFields`. The annotation of a rollback goes too: Argo CD
 * leaves it, and it would make the run after the handover repeat the app's `before`.
 */
function releasePatch({ metadata: { annotations = {} } }: StoredObject): object[] {
  const pointer = (key: string) => `/metadata/annotations/${key.replaceAll("/", "~1")}`;
  return [
    ...[tracking, lastApplied, revertedAnnotation]
      .filter((key) => annotations[key] !== undefined)
      .map((key) => ({ op: "remove", path: pointer(key) })),
    { op: "replace", path: "/metadata/managedFields", value: [{}] },
  ];
}

/**
 * Clears Argo CD's field ownership of these objects. Otherwise a field that Argo CD owns would stay
 * after it is removed from the configuration.
 *
 * @see https://kubernetes.io/docs/reference/using-api/server-side-apply/#clearing-managedfields
 */
async function releaseFields(
  kubectl: Kubectl,
  namespace: string,
  objects: readonly GitObject[],
): Promise<void> {
  const kinds = [...new Set(objects.map(kindName))];
  const stored = await listObjects(kubectl, kinds.join(), namespace);
  const names = new Map(objects.map((object) => [object.kind, kindName(object)]));
  for (const object of stored) {
    if (object.metadata.annotations?.[tracking] === undefined) continue;
    const what = [names.get(object.kind) ?? object.kind, object.metadata.name];
    await kubectl([
      ...["patch", ...what, "--namespace", namespace, "--type", "json"],
      ...["--patch", JSON.stringify(releasePatch(object))],
    ]);
  }
}

/**
 * Hands the workloads of a stack over to Argo CD, or back to Pulumi. No object is deleted or
 * recreated. After an interruption, the same command resumes the handover.
 *
 * @throws Error with one line per obstacle. Nothing is changed in that case.
 */
export async function handover(
  options: HandoverOptions,
  tools: HandoverTools = { read: pulumiCli, engine: runPulumi },
): Promise<number> {
  const { stack, directory, to, print } = options;
  if (tools.kubectl === undefined) await requireCluster(stack, directory);
  if (to === "argocd") {
    const reasons = await obstacles(options, tools, readStackConfig(stack, directory));
    if (reasons.length > 0) throw new Error(["no changes made", ...reasons].join("\n"));
  }
  await recordRun({ stack, kind: "handover", nodes: [], directory }, (recorder) =>
    (to === "argocd" ? toArgoCd : toPulumi)(options, tools, recorder),
  );
  const what = options.apps === true ? `the apps of ${stack}` : stack;
  const watch = options.apps === true ? "" : ", and watch the Application media-stack";
  const file = filesFor(
    stack,
    [options.apps === true ? "delivery.apps" : "delivery.by"],
    directory,
  );
  print(
    to === "argocd"
      ? `Argo CD delivers ${what} now: commit and push ${file}${watch}\n`
      : `Pulumi delivers ${what} again: commit ${file}\n`,
  );
  return 0;
}
