import { type Api, read } from "../api";
import { type Wait, waitUntil } from "../waiting";
import type { Inputs, Metadata } from "../../engine/past";

interface ApiResource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

/** Finds, creates and deletes objects of any kind, with the help of API discovery. */
export class Objects {
  private readonly served = new Map<string, Promise<readonly ApiResource[]>>();

  constructor(readonly api: Api) {}

  /** The path of an object's list; undefined if the cluster does not know its kind. */
  private async listOf({ apiVersion = "", kind, metadata }: Inputs): Promise<string | undefined> {
    const group = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const among = async (kinds: Promise<readonly ApiResource[]> | undefined) =>
      (await kinds)?.find((one) => one.kind === kind && !one.name.includes("/"));
    let found = await among(this.served.get(group)?.catch(() => []));
    // Ask again: a chart of this run may have defined the kind since.
    if (found === undefined) {
      const kinds = read<{ resources: ApiResource[] }>(this.api, group).then(
        (all) => all?.resources ?? [],
      );
      this.served.set(group, kinds);
      found = await among(kinds);
    }
    const scope = found?.namespaced ? `/namespaces/${metadata?.namespace ?? "default"}` : "";
    return found && `${group}${scope}/${found.name}`;
  }

  async find(object: Inputs): Promise<Metadata | undefined> {
    const list = await this.listOf(object);
    if (list === undefined) return undefined;
    const path = `${list}/${object.metadata?.name ?? ""}`;
    return (await read<{ metadata: Metadata }>(this.api, path))?.metadata;
  }

  /**
   * Lets the provider take over the fields that an interrupted run has applied. The state lacks the
   * name of that run's field manager, so the fields would otherwise stay when the program drops
   * them.
   */
  async releaseFields(object: Inputs): Promise<void> {
    const list = await this.listOf(object);
    if (list === undefined) return;
    const path = `${list}/${object.metadata?.name ?? ""}`;
    const isApplied = (one: { manager?: string; operation?: string }) =>
      one.operation === "Apply" && one.manager?.startsWith(manager) === true;
    const [late] = await waitUntil(async () => {
      const live = await read<{ metadata: Metadata }>(this.api, path);
      if (!live?.metadata.managedFields?.some(isApplied)) return [];
      const managedFields = live.metadata.managedFields.map((one) =>
        isApplied(one) ? { ...one, operation: "Update" } : one,
      );
      const released = { ...live, metadata: { ...live.metadata, managedFields } };
      const isSaved = (await this.api(path, "PUT", released)) !== undefined;
      return isSaved ? [] : [{ line: `${path} keeps changing: run pulumi up again`, patience: 30 }];
    });
    if (late) throw new Error(late.line);
  }

  /**
   * Creates an object by POST. The provider takes its fields over at its next update.
   *
   * @returns a wait if the cluster lacks its kind or its namespace, or has such an object.
   */
  async create(object: Inputs): Promise<Wait[]> {
    const list = await this.listOf(object);
    const created = list && (await this.api(`${list}?fieldManager=${manager}`, "POST", object));
    const line = `${object.kind ?? ""} cannot be created yet: run pulumi up again`;
    return created === undefined ? [{ line, patience: 120 }] : [];
  }

  /** @returns whether the object existed. */
  async remove(object: Inputs): Promise<boolean> {
    const list = await this.listOf(object);
    if (list === undefined) return false;
    // By default, a Job leaves its pods running.
    const path = `${list}/${object.metadata?.name ?? ""}?propagationPolicy=Foreground`;
    return (await this.api(path, "DELETE")) !== undefined;
  }
}

const manager = "pulumi-kubernetes";

/**
 * Annotation of an object that Bramble has written without Pulumi, to revert an app. On the app's
 * controller, its value has the `before` of the reverted version.
 */
export const revertedAnnotation = "bramble.dev/returned";

const writersOf = ({ managedFields = [] }: Metadata) =>
  managedFields.filter(({ subresource }) => !subresource);

/** When Pulumi last changed an object; undefined if it never has. */
export function writtenAt(metadata: Metadata = {}): string | undefined {
  return writersOf(metadata)
    .flatMap((one) => (one.manager?.startsWith(manager) ? (one.time ?? []) : []))
    .sort()
    .at(-1);
}

/**
 * Whether some fields still belong to the manager of a POST, or to an owner from before Pulumi. The
 * provider takes such fields over in an update, but not in the preview of that update.
 *
 * @see https://github.com/pulumi/pulumi-kubernetes/blob/v4.29.0/provider/pkg/await/await.go
 *   (fixCSAFieldManagers)
 */
export const awaitsHandOver = (metadata: Metadata = {}): boolean =>
  writersOf(metadata).some(
    ({ manager: name = "", operation }) =>
      operation === "Update" && (name.startsWith(manager) || name === "before-first-apply"),
  );

export const isOnlyOfPulumi = (metadata: Metadata): boolean =>
  writersOf(metadata).every((one) => one.manager?.startsWith(manager));

/**
 * The API groups that Bramble knows. With an object of another group, an operator may delete a
 * database.
 */
const knownGroups =
  /^([^.]+$|(?!snapshot\.)[\w.]+\.k8s\.io\/|(traefik|metallb|cert-manager|argoproj)\.io\/|monitoring\.coreos\.com\/)/;

/** Whether deleting an object may delete data. */
export function holdsData({ apiVersion = "", kind = "", metadata, spec }: Inputs): boolean {
  return (
    /^(Namespace|PersistentVolume(Claim)?|Secret|CustomResourceDefinition|Application)$/.test(
      kind,
    ) ||
    !knownGroups.test(apiVersion) ||
    spec?.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete" ||
    metadata?.annotations?.["helm.sh/resource-policy"] === "keep"
  );
}
