import type { apps, core } from "@pulumi/kubernetes/types/output";
import { registriesOf } from "../../../components/k3s/plainCluster";
import { nearest } from "../../../config/problems/problems";
import type { Config } from "../../../config/schema";
import { readRegistryCredentials } from "../../../config/secrets/values";
import { isTainted } from "../../../config/rules/sites";
import { getObjects, type StoredObject, withKubectl } from "../../lib/kubectl/kubectl";
import { readStackConfig, stackLayers } from "../../lib/stackFile/read";
import { editStackFile, filesFor } from "../../lib/stackFile/edit";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { renderTable } from "../../lib/table";
import { answerTo, typedWord } from "../../lib/terminal";
import { normalImage, partsOf } from "../../../components/registry/imageName";
import { readConfigSecret } from "../../lib/secrets/read";
import { repositoriesOf } from "../../../components/registry/mirrors";
import { type Offers, offersFor } from "./offers";
import type { ImageRequirements } from "./steps";
import { type ImageUse, usesOf } from "./uses";

export interface UpdateAppsOptions extends StackTarget {
  readonly app?: string | undefined;
  /** Asks nothing, and takes the newest image of the current major version. */
  readonly yes: boolean;
  /** With `yes`, takes the next major version too. */
  readonly major: boolean;
}

/** An image, with all containers that have it: an app and its worker stay at one version. */
interface Row extends Offers {
  readonly image: string;
  readonly uses: readonly ImageUse[];
  readonly hasFailed?: boolean;
}

const lineOf = (error: unknown) => String(error).replace(/^Error: |\n.*/gs, "");
const short = (image: string) => image.replace(/^:/, "").replace(/(@sha256:.{12}).*/, "$1");
const namesOf = ({ uses }: Row) => uses.map(({ name }) => name).join(", ");

/** The nodes and Deployments of the cluster. A list is empty if the cluster does not answer. */
async function readObjects({ stack, directory, print }: StackTarget, config: Config) {
  let nodes: StoredObject<core.v1.Node>[] = [];
  let deployments: StoredObject<apps.v1.Deployment>[] = [];
  await withKubectl(stack, config, directory, async (kubectl) => {
    nodes = await getObjects<(typeof nodes)[number]>(kubectl, "nodes");
    deployments = await getObjects<(typeof deployments)[number]>(
      kubectl,
      "deployments",
      "--all-namespaces",
    );
  }).catch((error: unknown) => {
    const unknown = nodes.length > 0 ? "versions that run" : "hosts' architectures";
    print(
      `The ${unknown} are unknown, so Bramble goes by the images in the stack file (${lineOf(error)})\n`,
    );
  });
  return { nodes, deployments };
}

/** Returns a function that tells what the containers with an image require of a newer one. */
async function readNeeds(target: StackTarget, config: Config) {
  const { nodes, deployments } = await readObjects(target, config);
  const tainted = config.hosts.filter(isTainted).map(({ name }) => name);
  const architecturesOf = ({ node }: ImageUse) =>
    nodes
      .filter(({ metadata: { name } }) => (node ? name === node : !tainted.includes(name)))
      .flatMap(({ status }) => status?.nodeInfo?.architecture ?? []);
  function deployedFor({ app, namespace, image }: ImageUse) {
    const pod = deployments.find(
      ({ metadata }) => metadata.name === app && metadata.namespace === namespace,
    )?.spec?.template?.spec;
    const images = [...(pod?.containers ?? []), ...(pod?.initContainers ?? [])].map((one) =>
      normalImage(one.image ?? ""),
    );
    if (images.includes(normalImage(image))) return undefined;
    return images.find((one) => partsOf(one)?.repository === partsOf(image)?.repository);
  }
  return (uses: readonly ImageUse[]): ImageRequirements => ({
    architectures: [...new Set(uses.flatMap(architecturesOf))],
    isPostgres: uses.some((use) => use.isPostgres),
    deployed: uses.map(deployedFor).find(Boolean),
  });
}

async function lookUp(options: UpdateAppsOptions, config: Config): Promise<Row[]> {
  const { app, stack, directory, print } = options;
  const all = usesOf(config);
  const wanted = all.filter((use) => use.app === (app ?? use.app));
  if (app !== undefined && wanted.length === 0) {
    const hint = nearest(app, [...new Set(all.map((use) => use.app))]);
    throw new Error(`Pulumi.${stack}.yaml has no app ${app}${hint}`);
  }
  const needsOf = await readNeeds(options, config);
  const reading = { stack, directory, reason: "to look for newer images" };
  const repositories = repositoriesOf(registriesOf(config), () =>
    readConfigSecret("registryCredentials", reading).then(readRegistryCredentials),
  );
  const images = new Map(wanted.map(({ image }) => [normalImage(image), image]));
  const rows: Row[] = [];
  // One at a time, because of rate limits.
  for (const [normal, image] of images) {
    if (process.stdout.isTTY) print(`Image ${rows.length + 1} of ${images.size}\r`);
    const uses = all.filter((use) => normalImage(use.image) === normal);
    const notes = uses.flatMap(({ held }) => (held ? `left as it is: ${held}` : []));
    const failed = (error: unknown) => ({ notes: [lineOf(error)], hasFailed: true });
    const offers =
      notes.length > 0
        ? { notes }
        : await offersFor(image, needsOf(uses), repositories).catch(failed);
    rows.push({ image, uses, ...offers });
  }
  return rows;
}

function render(rows: readonly Row[]): string {
  const cells = rows.map((row) => {
    const { image, minor, major, notes, hasFailed } = row;
    const none = hasFailed ? "unknown" : (major ?? notes[0]) ? "-" : "up to date";
    return [namesOf(row), short(image), short(minor ?? none), short(major ?? "")];
  });
  // A registry that is down is one problem, however many images it has.
  const notes = [...new Set(rows.flatMap((row) => row.notes))].map((note) => {
    const concerned = rows.filter((row) => row.notes.includes(note));
    return `${concerned.map(namesOf).join(", ")}: ${note}\n`;
  });
  const table = renderTable([["APP", "IMAGE", "NEWER", "MAJOR"], ...cells]);
  return notes.length > 0 ? `${table}\n${notes.join("")}` : table;
}

async function choose(row: Row, options: UpdateAppsOptions): Promise<string | undefined> {
  const { minor, major } = row;
  if (options.yes) return options.major ? (major ?? minor) : minor;
  if (!process.stdin.isTTY) return undefined;
  const question = (to: string) => `Update ${namesOf(row)} to ${short(to)}?`;
  const warning = "A major version may need changes: read its release notes.";
  if (major && (await typedWord(`${question(major)} ${warning}`, "major"))) return major;
  return minor && /^y(es)?$/i.test(await answerTo(`${question(minor)} [y/N] `)) ? minor : undefined;
}

/**
 * Lists newer versions of the apps' images, and writes the chosen ones to the stack file.
 *
 * @returns the exit code: 1 if an image could not be checked.
 */
export async function updateApps(options: UpdateAppsOptions): Promise<number> {
  const { stack, directory, yes, major, print } = options;
  const config = readStackConfig(stack, directory);
  const rows = await lookUp(options, config);
  print(rows.length > 0 ? `${render(rows)}\n` : `Pulumi.${stack}.yaml has no apps.\n`);
  const changed: ImageUse[] = [];
  for (const row of rows) {
    const chosen = await choose(row, options);
    if (chosen === undefined) continue;
    for (const use of row.uses)
      changed.push({ ...use, image: use.image.replace(/(:[\w.-]+)?(@.*)?$/, chosen) });
  }
  editStackFile(stack, Object.fromEntries(changed.map((use) => [use.path, use.image])), directory);
  const hasIncludes = stackLayers(stack, directory).length > 1;
  for (const { path, image, isShipped } of changed) {
    const cost = isShipped ? " (Bramble updates it again once you remove that line)" : "";
    const file = hasIncludes ? ` to ${filesFor(stack, [path], directory)}` : "";
    print(`Wrote ${path}${file}: ${short(image)}${cost}\n`);
  }
  const isUnasked = yes || !process.stdin.isTTY;
  if (isUnasked && !yes && rows.some((row) => row.minor))
    print("No changes made. To write the newer versions, add --yes.\n");
  if (isUnasked && !(yes && major) && rows.some((row) => row.major))
    print("To write a major version: bramble apps update <app> --yes --major\n");
  const steps = changed.map(({ path }) => {
    const [by, command] = path.startsWith("apps.")
      ? [config.delivery.apps, "bramble gitops render --apps"]
      : [config.delivery.by, "bramble gitops render"];
    return by === "argocd" ? `${command}, commit and push` : "pulumi up";
  });
  for (const step of new Set(steps)) print(`Next: ${step}\n`);
  return Number(rows.some((row) => row.hasFailed));
}
