import type { GuardedStack } from "../updates/GuardedRun";
import { type DeclaredApp, unrelated } from "../updates/deployed";
import { mountsOf } from "../../config/apps/volumes";
import type { Config } from "../../config/schema";
import { appsNamespace, pods } from "../../catalogue/network";
import { appsOf } from "../backup/settings";
import { applicationPath } from "../gitops/pause";
import { argoCdNamespace } from "../gitops/renderApplication";
import { canBackUpApps } from "../../config/derived";
import { stackWorkloads } from "./workloads";
import { restorerNamespace } from "./backups";
import { relationsOf } from "./relations";
import { stackApps } from "../../config/apps/stackApps";

/** Whether a backup is of a volume or a database, and not of the cluster's objects. */
export const isData = (backedUp: object) => "claim" in backedUp || "server" in backedUp;

/** What the stack file says of each app that runs or has data. */
function declaredApps(config: Config): DeclaredApp[] {
  const workloads = stackWorkloads(config);
  const backedUp = workloads.flatMap((one) => one.backedUp.filter(isData));
  const running = workloads.flatMap(({ namespace, pods: all }) =>
    all.map((one) => ({ ...one, namespace })),
  );
  // A media app that names no other app has no relations: the wiring copes with any order.
  const linked = Object.entries(stackApps(config)).filter(
    ([, { shipped, uses, networks }]) => !shipped || uses.length + networks.length > 0,
  );
  const relations = relationsOf(Object.fromEntries(linked));
  const names = [...running.map(({ app }) => app), ...backedUp.flatMap(appsOf)];
  return [...new Set(names)].map((name) => {
    const [own, row] = [running.find(({ app }) => app === name), config.apps[name]];
    const related = relations.get(name) ?? unrelated;
    const isUsed = (user: string) => user === name || related.servers.includes(user);
    const mounts = row ? mountsOf(name, row) : [];
    const isOnlyRead = (claim: string) => {
      const own = mounts.filter((one) => one.claim === claim);
      return own.length > 0 && own.every(({ volume }) => volume.readOnly);
    };
    // A web server looks a name up only once, so it has to restart with a pod that it calls directly.
    const isUpstream = (user: string) => {
      const { role, directCallers = [] } = relations.get(user) ?? {};
      return related.role === "proxy" && role === undefined && directCallers.includes(name);
    };
    const used = backedUp.filter((one) => appsOf(one).some(isUsed));
    const read = used.filter(
      (one) =>
        "claim" in one &&
        isOnlyRead(one.claim) &&
        !appsOf(one).some((user) => related.servers.includes(user) || isUpstream(user)),
    );
    return {
      name,
      // An app without pods in the stack file is disabled, or is one of the user's own code.
      namespace: own?.namespace ?? appsNamespace,
      ...related,
      tags: used.map(({ tag }) => tag),
      reads: read.map(({ tag }) => tag),
      controllerName: own?.controller?.split("/")[1],
      isRelease: own !== undefined && own.controller === undefined,
      application: own?.application && applicationPath(argoCdNamespace(config), own.application),
    };
  });
}

export function guardedStack(config: Config): GuardedStack {
  const workloads = stackWorkloads(config);
  const ofApps = workloads.filter(
    (one) => !one.service && !one.isOfPlatform && one.pods.some(({ controller }) => controller),
  );
  return {
    apps: ofApps.flatMap((one) => one.pods.map(({ app }) => `${one.namespace}/${app}`)),
    declared: declaredApps(config),
    namespaces: [pods.postgres, pods.mariadb, ...workloads]
      .map(({ namespace }) => namespace)
      .concat(appsNamespace),
    chartsWithoutBackups: workloads.flatMap(({ chart }) =>
      chart && !chart.volume ? chart.name : [],
    ),
    restorer: restorerNamespace(config),
    hasBackups: canBackUpApps(config),
    undoes: config.ops.undoFailedUpdates,
  };
}
