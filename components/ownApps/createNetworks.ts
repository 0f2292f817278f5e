import { Service } from "@pulumi/kubernetes/core/v1/service";
import { mergeOptions, type Resource, type ResourceOptions } from "@pulumi/pulumi";
import { createPolicies } from "../namespace/createGuard";
import { createNamespace } from "../namespace/createNamespace";
import { renderDefaultDeny } from "../namespace/renderGuard";
import { networkNamespace } from "../../catalogue/network";
import { appMetadata, unawaited } from "../app/renderMetadata";
import { networkServiceName } from "../app/renderNetwork";
import type { AppSpec } from "../app/spec";

/**
 * Creates the names that apps have in their networks. Each network has a namespace for them, so
 * that two networks can each have a `db`.
 *
 * @param visitors apps of another namespace, which get names in the networks of `apps` only.
 * @returns the Services of these names, by app.
 */
export function createNetworks(
  apps: readonly { readonly spec: AppSpec; readonly aliases: readonly string[] }[],
  options: ResourceOptions,
  visitors: readonly AppSpec[] = [],
): ReadonlyMap<string, readonly Resource[]> {
  const networks = new Set(apps.flatMap(({ spec }) => spec.networks?.names ?? []));
  const optionsByNamespace = new Map(
    [...networks].map(networkNamespace).map((namespace) => {
      const dependsOn = [createNamespace(namespace, "restricted", options)];
      const inside = mergeOptions(options, { dependsOn });
      createPolicies([renderDefaultDeny({ namespace })], inside);
      return [namespace, inside];
    }),
  );
  const create = (app: AppSpec, namespace: string, name: string) => {
    const { labels, annotations } = appMetadata(app);
    const metadata = { name, namespace, labels, annotations: { ...annotations, ...unawaited } };
    const externalName = `${networkServiceName(app)}.${app.namespace}.svc.cluster.local`;
    const spec = { type: "ExternalName", externalName };
    return new Service(
      `${namespace}.${name}`,
      { metadata, spec },
      optionsByNamespace.get(namespace),
    );
  };
  return new Map(
    [...apps, ...visitors.map((spec) => ({ spec, aliases: [] }))]
      .filter(({ spec }) => spec.schedule === undefined)
      .map(({ spec, aliases }) => [
        spec.name,
        (spec.networks?.names ?? [])
          .filter((network) => networks.has(network))
          .flatMap((network) =>
            [...new Set([spec.name, ...aliases])].map((name) =>
              create(spec, networkNamespace(network), name),
            ),
          ),
      ]),
  );
}
