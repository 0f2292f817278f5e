// Reads, compares and reverts the version of an app: its pod, files, secrets and `before`.
import { isDeepStrictEqual } from "node:util";
import { type Api, change, create, read } from "../cluster/api";
import { revertedAnnotation } from "../cluster/resume/objects";
import { sourcesNote } from "../app/renderMetadata";
import { pathOf, type Stored } from "../cluster/kinds.ts";
import {
  type Cluster,
  containersIn,
  type Controller,
  controllerPath,
  podTemplate,
  storageOf,
  type Template,
  withTemplate,
} from "./deployed";
import { annotated } from "./Stops";
import { hostsOfVolumes } from "../cluster/rollout/hosts";

type Texts = Readonly<Record<string, string | undefined>>;

export interface ConfigMapOrSecret extends Stored {
  readonly data?: Texts;
}

/**
 * Users' clusters store this type as JSON: add fields, but never rename or remove one. Earlier
 * releases stored neither `secrets` nor `before`.
 */
export interface Version {
  /** The name of the app's Deployment or CronJob, and also of its ConfigMap and its Secret. */
  readonly name: string;
  readonly namespace: string;
  readonly template: Template;
  /** The data of its ConfigMap. */
  readonly files?: Texts | undefined;
  /** For each key of its Secret, the secret of the stack file that it comes from, or else "". */
  readonly secrets?: Texts | undefined;
  /** The app's `before` command. Empty if it has none. */
  readonly before?: readonly string[] | undefined;
}

/**
 * Images, commands and variables, which decide how an app treats its data. The result is the same
 * before and after the API server adds its defaults.
 */
const programOf = (template: Template) =>
  containersIn(template).map(({ image, command = [], args = [], env = [] }) => [
    image,
    command,
    args,
    env
      .map(({ name, value = "", valueFrom }) => [name, value, valueFrom?.secretKeyRef?.key])
      .sort(),
  ]);

const checksumOf = (of: "config" | "secrets") => (template: Template) =>
  template.metadata?.annotations?.[`checksum/${of}`];

const parts = {
  program: programOf,
  files: checksumOf("config"),
  secrets: checksumOf("secrets"),
  pod: ({ spec }: Template) => spec,
};

/**
 * Whether two pod templates are of different versions.
 *
 * @param compared default: every part that can change what the app does to its data. `pod` includes
 *   limits and probes. For that part, both templates must come from the API server, which adds
 *   defaults.
 */
export function differs(
  one: Template,
  other: Template,
  compared: readonly (keyof typeof parts)[] = ["program", "files", "secrets"],
): boolean {
  // Ignore the order of keys: kubectl sorts them, and the API server does not.
  return compared.some((part) => !isDeepStrictEqual(parts[part](one), parts[part](other)));
}

/**
 * Whether a step to the `wanted` template needs a backup first: it brings another version, or other
 * volumes. The last writes to one that leaves would otherwise be in no backup, and one that comes back
 * would have none from the same moment as the app's other data.
 */
export function needsBackup(wanted: Template, live: Template): boolean {
  const writesMore = (one: Template, other: Template) => {
    const known = storageOf(other).folders.map(({ claim }) => claim);
    return storageOf(one).folders.some(
      ({ claim, readOnly }) => !readOnly && !known.includes(claim),
    );
  };
  return differs(wanted, live) || writesMore(live, wanted) || writesMore(wanted, live);
}

export const imageOf = ({ template }: Pick<Version, "template">): string =>
  containersIn(template)[0]?.image ?? "";

export const secretPath = (namespace: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/secrets/${name}`;

/** For each key of a Secret, the secret of the stack file that it comes from, or else "". */
export function sourcesOf(secret: Pick<ConfigMapOrSecret, "data" | "metadata"> | undefined): Texts {
  const sources = JSON.parse(secret?.metadata.annotations?.[sourcesNote] ?? "{}") as Texts;
  return Object.fromEntries(
    Object.keys(secret?.data ?? {}).map((key) => [key, sources[key] ?? ""]),
  );
}

/**
 * @param before the app's `before` in Pulumi's state. After a revert the state is outdated, and the
 *   controller's annotation has the right one.
 */
export async function readVersion(
  api: Api,
  live: Controller,
  before?: readonly string[],
): Promise<Version> {
  const { name, namespace, annotations } = live.metadata;
  const reverted = JSON.parse(
    annotations?.[revertedAnnotation] ?? "null",
  ) as Partial<Version> | null;
  return {
    name,
    namespace,
    template: podTemplate(live),
    files: (await read<ConfigMapOrSecret>(api, pathOf("configmaps", namespace, name)))?.data,
    secrets: sourcesOf(await read<ConfigMapOrSecret>(api, secretPath(namespace, name))),
    before: reverted ? reverted.before : before,
  };
}

/** The name of the ConfigMap and the Secret, in the restorer's namespace, with an app's history. */
export const historyName = (app: string): string => `before-update-${app}`;

/** The key under which the history's Secret keeps a value that the app's own Secret has lost. */
export const historyKey = (key: string, source = ""): string => (source ? `${key}.${source}` : key);

/**
 * The keys that a version needs and that the app's Secret lacks, with their values. A value that
 * any Secret in the namespace still has wins over the history, so that a revert undoes no rotation.
 *
 * @throws Error with one line if a value is gone.
 */
async function lostKeys({ api, restorer }: Cluster, version: Version): Promise<Texts> {
  const { name, namespace, template } = version;
  const referenced = containersIn(template)
    .flatMap(({ env = [] }) => env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []))
    .flatMap((one) => (one.name === name && !one.optional ? [[one.key ?? "", ""] as const] : []));
  const present = sourcesOf(await read<ConfigMapOrSecret>(api, secretPath(namespace, name)));
  const lacking = Object.entries(version.secrets ?? Object.fromEntries(referenced)).filter(
    ([key, source]) => present[key] === undefined || (source && present[key] !== source),
  );
  if (lacking.length === 0) return {};
  const { items = [] } =
    (await read<{ items?: ConfigMapOrSecret[] }>(api, `/api/v1/namespaces/${namespace}/secrets`)) ??
    {};
  const saved = await read<ConfigMapOrSecret>(api, secretPath(restorer, historyName(name)));
  const entries = lacking.map(([key, source]) => {
    const [current] = items.flatMap((one) =>
      Object.entries(sourcesOf(one)).flatMap(([other, from]) =>
        source && from === source ? (one.data?.[other] ?? []) : [],
      ),
    );
    const value = current ?? saved?.data?.[historyKey(key, source)];
    if (value !== undefined) return [key, value] as const;
    throw new Error(
      `the earlier version of ${name} needs the secret ${key}, which the cluster no longer has: add it to the app's \`secrets\` again, and run pulumi up`,
    );
  });
  return Object.fromEntries(entries);
}

/** @throws Error with one line if a version's secrets or files are gone. It changes nothing. */
export async function checkRevert(cluster: Cluster, version: Version, live: Controller) {
  await lostKeys(cluster, version);
  if (version.files === undefined && differs(version.template, podTemplate(live), ["files"])) {
    const hasFiles = version.template.spec?.volumes?.some(
      (one) => one.configMap?.name === version.name,
    );
    if (hasFiles)
      throw new Error(
        `the files of ${version.name} changed too, and the cluster has only the new ones: change its settings back and run pulumi up`,
      );
  }
}

/**
 * Changes a ConfigMap or a Secret, or creates it. A new one gets {@link revertedAnnotation}, which
 * lets Pulumi take it over later.
 */
export async function upsert(
  cluster: Cluster,
  path: string,
  edit: (live: ConfigMapOrSecret) => ConfigMapOrSecret,
) {
  if (await change(cluster, path, edit)) return true;
  const [, namespace = "", plural, name = ""] = /namespaces\/(.+)\/(.+)\/(.+)/.exec(path) ?? [];
  const kind = plural === "secrets" ? "Secret" : "ConfigMap";
  const metadata = { name, namespace, annotations: { [revertedAnnotation]: "{}" } };
  const object = { apiVersion: "v1", kind, ...edit({ metadata }) };
  return create(cluster.api, path.slice(0, -name.length - 1), object);
}

/** Gives an app's Secret the keys that a version needs, and keeps its other keys. */
async function revertSecrets(cluster: Cluster, version: Version): Promise<void> {
  const lost = await lostKeys(cluster, version);
  if (Object.keys(lost).length === 0) return;
  await upsert(cluster, secretPath(version.namespace, version.name), (live) => {
    const sources = JSON.stringify({ ...sourcesOf(live), ...version.secrets });
    return { ...annotated(live, sourcesNote, sources), data: { ...live.data, ...lost } };
  });
}

/**
 * Edits an app's live Secret if it has keys that the wanted one lacks. Does nothing if no Secret is
 * wanted: Pulumi then deletes the live one.
 */
async function withUnusedKeys(
  cluster: Cluster,
  wanted: ConfigMapOrSecret | undefined,
  edit: (live: ConfigMapOrSecret, unused: readonly string[]) => ConfigMapOrSecret,
): Promise<void> {
  if (wanted === undefined) return;
  const path = secretPath(wanted.metadata.namespace, wanted.metadata.name);
  const unusedIn = (live?: ConfigMapOrSecret) =>
    Object.keys(live?.data ?? {}).filter((key) => !(key in (wanted.data ?? {})));
  if (unusedIn(await read<ConfigMapOrSecret>(cluster.api, path)).length > 0)
    await change<ConfigMapOrSecret>(cluster, path, (live) => edit(live, unusedIn(live)));
}

/**
 * Keeps the keys that the running version needs in its Secret, until {@link dropSecrets}. It makes
 * Bramble a second manager of those keys, so that Pulumi's server-side apply does not remove them.
 *
 * @see https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management
 */
export const keepSecrets = (cluster: Cluster, wanted: ConfigMapOrSecret | undefined) =>
  withUnusedKeys(cluster, wanted, (live, unused) => {
    const fieldsV1 = { "f:data": Object.fromEntries(unused.map((key) => [`f:${key}`, {}])) };
    const entry = {
      manager: "bramble",
      operation: "Update",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1,
    };
    const others = (live.metadata.managedFields ?? []).filter(
      ({ manager }) => manager !== entry.manager,
    );
    return { ...live, metadata: { ...live.metadata, managedFields: [...others, entry] } };
  });

/** Removes the keys that only earlier versions have needed. */
export const dropSecrets = (cluster: Cluster, wanted: ConfigMapOrSecret | undefined) =>
  withUnusedKeys(cluster, wanted, (live, unused) => ({
    ...live,
    data: Object.fromEntries(
      Object.entries(live.data ?? {}).filter(([key]) => !unused.includes(key)),
    ),
  }));

/** The values that a version needs and its Secret is about to lose, by {@link historyKey}. */
export async function leavingSecrets(
  api: Api,
  version: Version,
  next: ConfigMapOrSecret | undefined,
) {
  const live = await read<ConfigMapOrSecret>(api, secretPath(version.namespace, version.name));
  const [present, staying] = [sourcesOf(live), sourcesOf(next)];
  const leaving = Object.entries(version.secrets ?? {}).filter(
    ([key, source]) =>
      live?.data?.[key] !== undefined &&
      [source, ""].includes(present[key]) &&
      (staying[key] === undefined || (source !== "" && staying[key] !== source)),
  );
  return Object.fromEntries(leaving.map((one) => [historyKey(...one), live?.data?.[one[0]]]));
}

/** An earlier pod on the hosts where its app runs now. The host of that time may be gone. */
export function placedLike(live: Controller, earlier: Template): Template {
  const { nodeSelector, tolerations } = podTemplate(live).spec ?? {};
  return { ...earlier, spec: { ...earlier.spec, nodeSelector, tolerations } };
}

/**
 * Gives an app an earlier version without Pulumi. {@link revertedAnnotation} makes the next
 * `pulumi up` apply the stack file again, and run `before` again.
 */
export async function revertTo(cluster: Cluster, version: Version, app: Controller): Promise<void> {
  const { name, namespace, template, files, before } = version;
  const withAnnotation = (live: Controller) =>
    annotated(live, revertedAnnotation, JSON.stringify({ before }));
  await change(cluster, controllerPath(app), withAnnotation);
  await revertSecrets(cluster, version);
  const path = pathOf("configmaps", namespace, name);
  if (files) await upsert(cluster, path, (live) => ({ ...live, data: files }));
  // The app's volumes may have moved to another host since, and they do not move back.
  const hosts = await hostsOfVolumes(cluster.api, { metadata: { namespace }, spec: template.spec });
  await change<Controller>(cluster, controllerPath(app), (live) =>
    withTemplate(live, hosts.length > 0 ? placedLike(live, template) : template),
  );
}
