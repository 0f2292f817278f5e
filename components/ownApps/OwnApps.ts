import { PersistentVolumeClaimPatch } from "@pulumi/kubernetes/core/v1/persistentVolumeClaimPatch";
import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import {
  ComponentResource,
  type ComponentResourceOptions,
  mergeOptions,
  type Output,
  type Resource,
  type ResourceOptions,
  RunError,
} from "@pulumi/pulumi";
import { claimsOf, hasBackedUpVolume, ownClaims } from "../../config/apps/volumes";
import type { Config } from "../../config/schema";
import { createPolicies, createStackGuard } from "../namespace/createGuard";
import {
  prepareNamespace,
  type NamespaceServices,
  placeIn,
} from "../appNamespace/prepareNamespace";
import { renderDefaultDeny } from "../namespace/renderGuard";
import { groupOptions, inheritOptions } from "../shared/options";
import { createNamespaceFor } from "../namespace/createNamespace";
import { accountOf } from "../namespace/renderAdmission";
import { rightsOf } from "../namespace/rights";
import { App, createLastingObjects } from "../app/App";
import { DeliveredByPulumi } from "../gitops/DeliveredByPulumi";
import { nodeOf } from "../../config/apps/placement";
import { type BackingServices, ownAppSpec, pullSecret, type Surroundings } from "./spec";
import { createNetworks } from "./createNetworks";
import { routesByApp } from "./routes";
import { claimSpec } from "./volumes";
import { podSpecsOf } from "../app/renderApp";
import { renderClaim } from "../app/renderPod";
import { appMetadata } from "../app/renderMetadata";
import { encoded, secretChecksum } from "../app/secretData";
import type { AppSpec } from "../app/spec";
import { withLoaders } from "../backup/dump";
import { withAwaitContainers } from "../backup/awaitContainer";
import { sharedName } from "../backup/settings";
import { backingsOf } from "./backing";
import { appSecretOf, type Authority } from "./secrets";
import { appsNamespace } from "../../catalogue/network";
import { newPassword } from "../shared/password";

export interface OwnAppsArgs extends NamespaceServices {
  readonly apps: Config["apps"];
  /** Values of the encrypted config that the apps name, by key. */
  readonly secrets: Readonly<Record<string, Output<string>>>;
  readonly services: BackingServices;
  readonly surroundings: Surroundings;
  readonly authority?: Authority;
  /** The media apps. Those that share a network with these apps get their names in it here. */
  readonly mediaApps?: readonly AppSpec[];
  readonly monitoring: Resource | undefined;
  /** Time zone of the apps' schedules. */
  readonly timeZone: string;
  /** Logins of private registries as Docker's config.json. Unset: the nodes log in. */
  readonly registryLogins: Output<string> | undefined;
  /** With `argocd`, Pulumi only creates what must not be in Git: namespace, Secrets and volumes. */
  readonly delivery: Config["delivery"]["apps"];
  /** For each agent at another site, by name: the resource that its apps wait for. */
  readonly elsewhere: ReadonlyMap<string, Resource>;
}

/** The resource that an app at another site waits for; empty for other apps. */
function siteOf({ apps, elsewhere }: OwnAppsArgs, app: string): Resource[] {
  const ready = elsewhere.get(nodeOf(apps, app) ?? "");
  return ready === undefined ? [] : [ready];
}

/** Creates the claims that several apps may mount, so that none has to wait for another app. */
function createNamedClaims(args: OwnAppsArgs, options: ComponentResourceOptions) {
  const named = [...ownClaims(args.apps).values()].filter(({ isNamed }) => isNamed);
  return new Map(
    named.map((ownClaim) => {
      const metadata = {
        name: ownClaim.claim,
        namespace: appsNamespace,
        labels: {
          "app.kubernetes.io/name": ownClaim.app,
          "app.kubernetes.io/part-of": appsNamespace,
        },
        annotations: {},
      };
      const claim = renderClaim(metadata, claimSpec(ownClaim));
      const retained = mergeOptions(options, {
        retainOnDelete: true,
        dependsOn: siteOf(args, ownClaim.app),
      });
      return [ownClaim.claim, new PersistentVolumeClaimPatch(ownClaim.claim, claim, retained)];
    }),
  );
}

/**
 * The pod specs of an app. Rights are granted to a ServiceAccount, so pods with rights must not
 * share theirs with other pods.
 */
function podsToAdmit(apps: Config["apps"], spec: AppSpec) {
  const pods = podSpecsOf(spec);
  const others = ["default", sharedName, ...Object.keys(apps).filter((app) => app !== spec.name)];
  const shared = pods.find((pod) => rightsOf(pod).length > 0 && others.includes(accountOf(pod)));
  if (shared === undefined) return pods;
  throw new RunError(
    `bramble:apps.${spec.name}.patch.serviceAccountName: ${accountOf(shared)} would give this app's rights to other pods: remove it`,
  );
}

/** The user's own apps and their namespace. */
export class OwnApps extends ComponentResource {
  /** The apps' Deployments and CronJobs; empty if Argo CD delivers the apps. */
  readonly workloads: Resource[] = [];
  /** What must be ready before Argo CD may start the apps. */
  readonly ready: Resource[];
  /** Checksum of the secrets of each app that has any. */
  readonly secretChecksums = new Map<string, Output<string>>();

  constructor(name: string, args: OwnAppsArgs, opts: ComponentResourceOptions = {}) {
    super("bramble:workload:OwnApps", name, {}, groupOptions(opts));
    const { apps, secrets, services, monitoring, ingress } = args;
    const backedUp = args.backups.volumesIn(appsNamespace);
    const routes = ingress && routesByApp(apps, ingress.settings.domain);
    const prepared = Object.entries(apps).map(([app, row]) => {
      const backings = backingsOf(services, app, row);
      const client = row.oidc && services["login page"]?.(app, row.uses);
      if (client) backings.push(client);
      const own = ownAppSpec(apps, app, row, backings, args.surroundings);
      const spec = {
        ...withLoaders(withAwaitContainers(own, backedUp), backedUp),
        pullSecret: args.registryLogins && pullSecret,
        timeZone: args.timeZone,
      };
      return { app, row, backings, spec, aliases: row.aliases };
    });
    const pods = prepared.flatMap(({ spec }) => podsToAdmit(apps, spec));
    const ready = this.prepareNamespace(args, pods, opts);
    const salt = newPassword(`${name}-salt`, 43, { parent: this }).result;
    const options = inheritOptions(this, opts, ready);
    this.ready = [...ready];
    const marker = args.delivery === "pulumi" && new DeliveredByPulumi(`${name}-delivery`, this);
    // The salt is also stored in the cluster, so that `cluster adopt` does not restart the apps.
    const metadata = { name: "checksum-salt", namespace: appsNamespace };
    new Secret(`${name}-salt`, { metadata, data: { salt: encoded(salt) } }, options);
    const names = createNetworks(prepared, options, args.mediaApps);
    const claims = createNamedClaims(args, options);
    for (const { app, row, backings, spec } of prepared) {
      const { values, data, annotations } = appSecretOf(row, secrets, backings, args);
      const needs =
        Object.keys(data).length === 0
          ? []
          : [new Secret(app, { metadata: appMetadata(spec, annotations), data }, options)];
      const [route, ...further] = routes?.get(app) ?? [];
      const checksum = secretChecksum(salt, values);
      if (checksum !== undefined) this.secretChecksums.set(app, checksum);
      const appArgs = {
        ...spec,
        secretChecksum: checksum,
        monitoring,
        ingress: ingress && route && { ...ingress, route, further },
      };
      const prerequisites = [...needs, ...backings.flatMap((backing) => backing.ready)];
      this.ready.push(...prerequisites);
      const after = mergeOptions(options, {
        dependsOn: [
          ...prerequisites,
          ...siteOf(args, app),
          ...claimsOf(apps, app, row).flatMap(({ claim }) => claims.get(claim) ?? []),
          // Only the app's own names. With the names of all members of a network, the state would
          // grow quadratically.
          ...(names.get(app) ?? []),
        ],
      });
      if (marker && row.enabled)
        this.workloads.push(new App(app, appArgs, { ...after, deletedWith: marker }).workload);
      else createLastingObjects(app, appArgs, after);
    }
    this.registerOutputs();
  }

  /** Creates the namespace with its quota, its default policy, and the gate that routes share. */
  private prepareNamespace(
    args: OwnAppsArgs,
    pods: readonly unknown[],
    opts: ComponentResourceOptions,
  ): Resource[] {
    const { apps, registryLogins, ingress, guards } = args;
    // Backup Jobs run as root, to read the files of any user.
    const needsRoot = hasBackedUpVolume(apps);
    const namespace = createNamespaceFor(
      appsNamespace,
      pods,
      needsRoot,
      inheritOptions(this, opts),
    );
    const place = placeIn(appsNamespace, appsNamespace);
    const gate = Object.values(apps).some(({ login }) => login === "gate") ? ingress : undefined;
    const guard = (options: ResourceOptions) => [
      ...createPolicies([renderDefaultDeny(place)], options),
      ...createStackGuard(place, guards, options),
    ];
    const namespaceObjects = prepareNamespace(
      { namespace, place, volumes: "keep", gate, guard },
      args,
      this,
      opts,
    );
    const logins = registryLogins && {
      metadata: { name: pullSecret, namespace: appsNamespace },
      type: "kubernetes.io/dockerconfigjson",
      data: { ".dockerconfigjson": encoded(registryLogins) },
    };
    return [
      ...namespaceObjects.ready,
      ...(logins ? [new Secret(pullSecret, logins, namespaceObjects.options)] : []),
    ];
  }
}
