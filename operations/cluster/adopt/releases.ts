import type { meta } from "@pulumi/kubernetes/types/output";
import type { Registration } from "../../lib/program/inProcess";
import { releaseType } from "../../drift/wanted";

/** A Helm release that is in the program and in the cluster. `id` is `namespace/name`. */
export interface ExistingRelease {
  readonly registration: Registration;
  readonly id: string;
}

/** Returns the program's releases that already exist in the cluster. */
export function existingReleases(
  registrations: readonly Registration[],
  found: readonly string[],
): ExistingRelease[] {
  return registrations
    .filter(({ type }) => type === releaseType)
    .map((registration) => {
      const { namespace = "default", name } = registration.inputs;
      return { registration, id: `${String(namespace)}/${String(name)}` };
    })
    .filter(({ id }) => found.includes(id));
}

/**
 * Returns the URNs of the resources that can be created before the given ones: all that do not
 * depend on them, and the components that they need.
 */
export function urnsBefore(
  registrations: readonly Registration[],
  later: readonly Registration[],
): string[] {
  const byUrn = new Map(registrations.map((one) => [one.urn, one]));
  const postponed = new Set(later.map(({ urn }) => urn));
  // Registration order is not dependency order: repeat until nothing changes.
  for (let before = -1; before !== postponed.size;) {
    before = postponed.size;
    for (const { urn, dependsOn } of registrations) {
      if (dependsOn.some((one) => postponed.has(one))) postponed.add(urn);
    }
  }
  // Pulumi refuses a target unless all that it needs is a target too, even a parent component.
  const urns = new Set<string>();
  const add = (urn: string): void => {
    const one = byUrn.get(urn);
    if (one === undefined || urns.has(urn)) return;
    urns.add(urn);
    [one.parent ?? "", one.deletedWith ?? "", ...one.dependsOn].forEach(add);
  };
  for (const { urn, name, custom } of registrations) {
    // A restore's run has no proofs, and Pulumi fails on a target that the program lacks.
    if (custom && !postponed.has(urn) && !name.endsWith("-destination-proof")) add(urn);
  }
  return [...urns];
}

/**
 * Returns the program's Jobs that are missing in the state, as `namespace/name`. They cannot be
 * adopted, because the pod template of a Job is immutable and may differ between versions. All of
 * them are safe to run again.
 */
export function unknownJobs(registrations: readonly Registration[], state: string): string[] {
  return registrations
    .filter(({ type, urn }) => type === "kubernetes:batch/v1:Job" && !state.includes(urn))
    .flatMap(({ inputs }) => {
      const metadata = inputs["metadata"] as Partial<meta.v1.ObjectMeta> | undefined;
      // A Job without a name gets a new one from Pulumi, so it cannot collide with an existing Job.
      const { namespace = "default", name } = metadata ?? {};
      return name === undefined ? [] : `${namespace}/${name}`;
    });
}

/** Builds the file for `pulumi import` that imports the releases by ID. */
export function importFile(releases: readonly ExistingRelease[]): string {
  const nameTable: Record<string, string> = {};
  const resources = releases.map(
    ({ registration: { type, name, parent, provider }, id }, index) => {
      const parentName = `parent-${String(index)}`;
      if (parent !== undefined) nameTable[parentName] = parent;
      if (provider !== undefined) nameTable["cluster"] = provider;
      return {
        type,
        name,
        id,
        parent: parent === undefined ? undefined : parentName,
        provider: provider === undefined ? undefined : "cluster",
      };
    },
  );
  return JSON.stringify({ nameTable, resources });
}
