import type { Api } from "../../backup/restorer/api.ts";
import { read } from "../api";
import type { Inputs, Metadata } from "./state";

interface Served {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
}

/** Objects of any kind in a cluster. */
export class Objects {
  private readonly served = new Map<string, readonly Served[]>();

  constructor(readonly api: Api) {}

  /** The path of an object's list; undefined if the cluster does not know its kind. */
  private async listOf({ apiVersion = "", kind, metadata }: Inputs): Promise<string | undefined> {
    const group = `/${apiVersion.includes("/") ? "apis" : "api"}/${apiVersion}`;
    const kinds =
      this.served.get(group) ??
      (await read<{ resources: Served[] }>(this.api, group))?.resources ??
      [];
    this.served.set(group, kinds);
    const found = kinds.find((one) => one.kind === kind && !one.name.includes("/"));
    const place = found?.namespaced ? `/namespaces/${metadata?.namespace ?? "default"}` : "";
    return found && `${group}${place}/${found.name}`;
  }

  async find(object: Inputs): Promise<Metadata | undefined> {
    const list = await this.listOf(object);
    if (list === undefined) return undefined;
    const path = `${list}/${object.metadata?.name ?? ""}`;
    return (await read<{ metadata: Metadata }>(this.api, path))?.metadata;
  }

  /** Creates it as the provider does, which takes the fields over at its next update. */
  async create(object: Inputs): Promise<void> {
    const list = await this.listOf(object);
    const made = list && (await this.api(`${list}?fieldManager=${manager}`, "POST", object));
    if (made === undefined) throw new Error(`${object.kind ?? ""} cannot be created yet`);
  }

  /** @returns whether it was there. */
  async remove(object: Inputs): Promise<boolean> {
    const list = await this.listOf(object);
    if (list === undefined) return false;
    // By default, a Job leaves its pods running.
    const path = `${list}/${object.metadata?.name ?? ""}?propagationPolicy=Foreground`;
    return (await this.api(path, "DELETE")) !== undefined;
  }
}

const manager = "pulumi-kubernetes";

const writersOf = ({ managedFields = [] }: Metadata) =>
  managedFields.filter(({ subresource }) => !subresource);

/** When Pulumi last changed an object; undefined if it never has. */
export function writtenAt(metadata: Metadata = {}): string | undefined {
  return writersOf(metadata)
    .flatMap((one) => (one.manager?.startsWith(manager) ? (one.time ?? []) : []))
    .sort()
    .at(-1);
}

export const isOnlyOfPulumi = (metadata: Metadata): boolean =>
  writersOf(metadata).every((one) => one.manager?.startsWith(manager));

/** API groups whose objects are known. Any other operator may delete a database with its object. */
const knownGroups =
  /^([^.]+$|(?!snapshot\.)[\w.]+\.k8s\.io\/|(traefik|metallb|cert-manager|argoproj)\.io\/|monitoring\.coreos\.com\/)/;

/** Whether data may be lost with an object. */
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
