import * as pulumi from "@pulumi/pulumi";
import { outside, valueOf } from "../components/engine/outside";
import { registriesOf } from "../components/k3s/plainCluster";
import { declaredVolumes } from "../components/registry/declaredVolumes";
import { ImageVolumes } from "../components/updates/imageVolumes";
import { readRegistryCredentials } from "../config/secrets/values";
import { registerChangeGuard } from "../components/updates/registerChangeGuard";
import { clientsOf } from "../components/backup/dataServers";
import { namespacesBeforeDestroy, restorerNamespace } from "../components/workloads/backups";
import { guardedStack, isData } from "../components/workloads/declaredApps";
import { stackWorkloads } from "../components/workloads/workloads";
import type { Config } from "../config/schema";
import type { Readiness } from "../components/cluster/rollout/Readiness";
import { registerMoves } from "../components/volumeMoves/registerMoves";
import { stackApps } from "../config/apps/stackApps";

function checkImageVolumes(config: Config, credentials: pulumi.Output<string> | undefined): void {
  const run = outside();
  if (run === undefined) return;
  const logins = async () => readRegistryCredentials((await valueOf(credentials)) ?? "{}");
  const volumesOf = declaredVolumes(registriesOf(config), logins);
  const { transformation } = new ImageVolumes(run, stackApps(config), volumesOf);
  pulumi.runtime.registerStackTransformation(transformation);
}

/**
 * Moves volumes, and backs apps up before they are changed, removed or destroyed. Call it before all
 * other transformations are registered.
 */
export function guardChanges(config: Config, registryCredentials?: pulumi.Output<string>) {
  checkImageVolumes(config, registryCredentials);
  const guarded = guardedStack(config);
  const guard = registerChangeGuard(guarded);
  const moveVolumes = registerMoves(config, guarded);
  return {
    ...guard,
    beforeChanges: async (readiness: Readiness): Promise<void> => {
      await moveVolumes(readiness);
      await guard.beforeChanges(readiness);
    },
    beforeDestroy: (
      kubeconfig: pulumi.Input<string> | undefined,
      clusterUid?: Promise<string | undefined>,
    ): void => {
      const { source, context } = config.cluster;
      const [restorer, namespaces] = [restorerNamespace(config), namespacesBeforeDestroy(config)];
      const names = clientsOf(stackApps(config));
      const clients = names.length > 0 ? names : undefined;
      const stack = pulumi.all([kubeconfig ?? "", clusterUid]).apply(([text, uid]) => ({
        kubeconfig: text,
        source,
        context,
        uid,
        restorer,
        namespaces,
        clients,
      }));
      const hasData = stackWorkloads(config).some(
        ({ backedUp, chart }) => backedUp.some(isData) || chart?.volume,
      );
      guard.beforeDestroy(namespaces.length > 0 ? stack : undefined, hasData, clusterUid && stack);
    },
  };
}
