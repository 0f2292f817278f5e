import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { stringify } from "yaml";
import { formerNames } from "../../config/apps/schema";
import type { Config } from "../../config/schema";
import { stackRegistrations } from "../plan/plan";
import { projectName, readStackConfig } from "../lib/stackFile/read";
import { renderTable } from "../lib/table";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { appObjects } from "./appObjects";
import { repositoryOf } from "../lib/git";
import { type GitObject, gitObjects } from "./objects";
import { deliveries } from "../../components/gitops/settings";

function yaml(stack: string, value: unknown): string {
  const header = `# Written by \`bramble gitops render --stack ${stack}\`: change the stack file instead.\n`;
  return header + stringify(value, { aliasDuplicateObjects: false, lineWidth: 0 });
}

/**
 * Returns the file for an object, such as `radarr/service.yaml`. Objects without an app are in
 * `shared`.
 */
function fileOf({ kind, metadata }: GitObject, apps: ReadonlySet<string>): string {
  const app = metadata.labels["app.kubernetes.io/name"] ?? "";
  const lower = kind.toLowerCase();
  if (!apps.has(app)) return `shared/${lower}-${metadata.name}.yaml`;
  return metadata.name === app ? `${app}/${lower}.yaml` : `${app}/${lower}-${metadata.name}.yaml`;
}

/**
 * Renders the files of a stack: one per object, in a folder per app, and a kustomization that lists
 * them.
 *
 * @returns file contents by path in the stack's folder, sorted.
 * @throws Error if two objects have the same path.
 */
export function gitFiles(stack: string, objects: readonly GitObject[]): Map<string, string> {
  const deployments = objects.filter(({ kind }) => kind === "Deployment");
  const apps = new Set(deployments.map(({ metadata }) => metadata.name));
  return filesWithList(stack, objects, (object) => fileOf(object, apps));
}

/** Renders the files of the user's apps: a folder for each, with a kustomization of its own. */
function appFiles(stack: string, byApp: ReadonlyMap<string, readonly GitObject[]>) {
  const nameOf = ({ kind, metadata }: GitObject) => `${kind.toLowerCase()}-${metadata.name}.yaml`;
  return new Map(
    [...byApp].flatMap(([app, objects]) =>
      [...filesWithList(stack, objects, nameOf)].map(([file, text]) => [`${app}/${file}`, text]),
    ),
  );
}

function filesWithList(
  stack: string,
  objects: readonly GitObject[],
  pathOf: (object: GitObject) => string,
): Map<string, string> {
  const named = objects.map((object) => [pathOf(object), object] as const);
  const files = new Map<string, string>();
  for (const [path, object] of named.sort(([left], [right]) => (left < right ? -1 : 1))) {
    if (files.has(path)) throw new Error(`two objects would be ${path}`);
    files.set(path, yaml(stack, object));
  }
  const kustomization = {
    apiVersion: "kustomize.config.k8s.io/v1beta1",
    kind: "Kustomization",
    resources: [...files.keys()],
  };
  return new Map([["kustomization.yaml", yaml(stack, kustomization)], ...files]);
}

export interface Rendered {
  /** Folder of the files, relative to the repository. */
  readonly folder: string;
  /** File contents by path in the folder. */
  readonly files: ReadonlyMap<string, string>;
  readonly objects: readonly GitObject[];
}

/**
 * Sets the delivery to Pulumi, because only then does the program register the objects for Argo CD.
 */
function deliveredByPulumi(config: Record<string, string>): Record<string, string> {
  const { [`${projectName}:delivery`]: _delivery, ...rest } = config;
  return rest;
}

/** The media stack or the user's own apps, by their key in `delivery`. */
type Part = keyof ReturnType<typeof deliveries>;

/**
 * Runs the program of a stack once, without CLI, cluster or secrets.
 *
 * @param directory folder of the stack file.
 * @returns a function that renders the manifests of a part for Argo CD.
 */
async function renderer(stack: string, directory: string): Promise<(part: Part) => Rendered> {
  const config = readStackConfig(stack, directory);
  const registrations = await stackRegistrations(stack, directory, undefined, deliveredByPulumi);
  return (part) => {
    const { path: folder, namespace } = deliveries(config)[part];
    if (part === "apps") {
      const byApp = appObjects(registrations);
      return { folder, files: appFiles(stack, byApp), objects: [...byApp.values()].flat() };
    }
    const objects = gitObjects(registrations, namespace);
    if (objects.length > 0) return { folder, files: gitFiles(stack, objects), objects };
    throw new Error(
      `Pulumi.${stack}.yaml asks for no workloads: there is nothing to deliver${Object.keys(config.apps).length > 0 ? "; for your own apps, add --apps" : ""}`,
    );
  };
}

/** Renders the manifests of the media stack for Argo CD. */
export async function renderStack(stack: string, directory: string): Promise<Rendered> {
  return (await renderer(stack, directory))("by");
}

/** Like {@link renderStack}, for the user's own apps. */
export async function renderApps(stack: string, directory: string): Promise<Rendered> {
  return (await renderer(stack, directory))("apps");
}

/**
 * Refuses to render a renamed app while its old folder exists. Argo CD would run the old and the
 * new app at once, and two processes on one volume damage its files.
 */
function refuseRenames({ apps, delivery }: Config, place: string): void {
  if (delivery.apps === "pulumi") return;
  const has = (app: string) => existsSync(join(place, app, "kustomization.yaml"));
  for (const [app, row] of Object.entries(apps)) {
    const former = formerNames(row).find((name) => !Object.hasOwn(apps, name) && has(name));
    if (former === undefined) continue;
    throw new Error(
      `bramble:apps.${app}.formerly: ${former} must stop before ${app} starts: delete ${join(place, former)}, commit and push, wait until its pods are gone, then render again; its data stays`,
    );
  }
}

/** Reads the existing files, in the format of {@link Rendered.files}. */
export function readFiles(folder: string): Map<string, string> {
  if (!existsSync(folder)) return new Map();
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  const paths = entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  return new Map(paths.map((path) => [relative(folder, path), readFileSync(path, "utf8")]));
}

export interface FileChange {
  readonly path: string;
  readonly change: "new" | "changed" | "gone";
}

export function changes(
  wanted: ReadonlyMap<string, string>,
  present: ReadonlyMap<string, string>,
): FileChange[] {
  const written = [...wanted].flatMap(([path, text]): FileChange[] => {
    const old = present.get(path);
    return old === text ? [] : [{ path, change: old === undefined ? "new" : "changed" }];
  });
  const gone = [...present.keys()]
    .filter((path) => !wanted.has(path))
    .map((path): FileChange => ({ path, change: "gone" }));
  return [...written, ...gone];
}

/** Writes the files to a folder and deletes all others in it. */
export function writeFiles(folder: string, files: ReadonlyMap<string, string>): FileChange[] {
  const all = changes(files, readFiles(folder));
  for (const { path, change } of all) {
    const file = join(folder, path);
    if (change === "gone") {
      rmSync(file);
      continue;
    }
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, files.get(path) ?? "");
  }
  return all;
}

/**
 * Writes the manifests for Argo CD, or only compares them.
 *
 * @returns the exit code: 2 if `check` finds a difference, else 0.
 */
export async function render(
  options: StackTarget & {
    readonly check: boolean;
    /** Renders the user's own apps, and the media stack only if it is already in Git. */
    readonly apps?: boolean;
  },
): Promise<number> {
  const { stack, directory, check, print } = options;
  const config = readStackConfig(stack, directory);
  const root = await repositoryOf(directory);
  const folderOf = (part: Part) => join(root, deliveries(config)[part].path);
  const isInGit = (part: Part) => config.delivery[part] === "argocd" || existsSync(folderOf(part));
  const hasApps = options.apps === true || isInGit("apps");
  const wantsMedia = options.apps !== true && !check && (config.media.enabled || !hasApps);
  const hasMedia = wantsMedia || isInGit("by");
  if (!hasApps && !hasMedia) {
    print(`Pulumi delivers ${stack}: there are no rendered files\n`);
    return 0;
  }
  if (hasApps) refuseRenames(config, folderOf("apps"));
  const rendered = await renderer(stack, directory);
  const parts = [...(hasMedia ? [rendered("by")] : []), ...(hasApps ? [rendered("apps")] : [])];
  const rows = parts.flatMap(({ folder, files }) => {
    const place = join(root, folder);
    const found = check ? changes(files, readFiles(place)) : writeFiles(place, files);
    if (found.length === 0) print(`${folder}: ${String(files.size)} files are up to date\n`);
    return found.map((one) => [one.change, join(folder, one.path)]);
  });
  if (rows.length === 0) return 0;
  print(renderTable([["CHANGE", "FILE"], ...rows]));
  if (!check) return 0;
  print(`run bramble gitops render --stack ${stack} to write them\n`);
  return 2;
}
