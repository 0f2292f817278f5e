import type { GuardedStack } from "../backup/changes/ChangeGuard";
import type { DeclaredApp } from "../backup/changes/deployed";
import { containersOf, type OwnAppConfig } from "../../config/apps/schema";
import type { Config } from "../../config/schema";
import { appsNamespace, pods } from "../../catalogue/network";
import { appsOf } from "../backup/settings";
import { applicationPath } from "../gitops/pause";
import { argoCdNamespace } from "../gitops/renderApplication";
import { secretVariables } from "../../config/apps/container";
import { canBackUpApps } from "../../config/derived";
import { stackWorkloads } from "./workloads";
import { restorerNamespace } from "./backups";

/**
 * For each app, the database servers (apps with a `dump`) that hold its data. A server's clients
 * are the apps that use it or share a network with it. A network may span a whole homelab, so if
 * some of those apps name the server or know one of its secrets, only they count.
 */
export function databaseApps(apps: Config["apps"]): Map<string, string[]> {
  const rows = Object.entries(apps);
  const secretsOf = (row: OwnAppConfig) =>
    containersOf(row).flatMap(([, one]) => Object.values(secretVariables(one)));
  const wordsOf = (row: OwnAppConfig) =>
    containersOf(row).flatMap(([, { environment, command, args }]) =>
      JSON.stringify([environment, command, args]).split(/[^\w-]+/),
    );
  const found = new Map(rows.map(([name]) => [name, new Array<string>()]));
  for (const [server, serverRow] of rows.filter(([, { dump }]) => dump !== undefined)) {
    const identifiers = [server, ...serverRow.aliases, ...secretsOf(serverRow)];
    const reaching = rows.filter(
      ([, { dump, uses, networks }]) =>
        dump === undefined &&
        (uses.includes(server) || networks.some((one) => serverRow.networks.includes(one))),
    );
    const naming = reaching.filter(([, row]) =>
      [...row.uses, ...wordsOf(row), ...secretsOf(row)].some((one) => identifiers.includes(one)),
    );
    for (const [name] of naming.length > 0 ? naming : reaching) found.get(name)?.push(server);
  }
  return found;
}

/** Whether a backup is of a volume or a database, and not of the cluster's objects. */
export const isData = (backedUp: object) => "claim" in backedUp || "server" in backedUp;

/** What the stack file says of each app that runs or has data. */
function declaredApps(config: Config): DeclaredApp[] {
  const workloads = stackWorkloads(config);
  const backedUp = workloads.flatMap((one) => one.backedUp.filter(isData));
  const running = workloads.flatMap(({ namespace, pods: all }) =>
    all.map((one) => ({ ...one, namespace })),
  );
  const databases = databaseApps(config.apps);
  const names = [...running.map(({ app }) => app), ...backedUp.flatMap(appsOf)];
  return [...new Set(names)].map((name) => {
    const [own, row] = [running.find(({ app }) => app === name), config.apps[name]];
    const servers = databases.get(name) ?? [];
    const isUsed = (user: string) => user === name || servers.includes(user);
    const peers = Object.entries(config.apps).filter(
      ([other, { networks }]) =>
        row?.uses.includes(other) === true || networks.some((one) => row?.networks.includes(one)),
    );
    const hasOtherCallers = Object.entries(config.apps).some(
      ([other, { dump, networks }]) =>
        dump === undefined &&
        networks.some((one) => row?.networks.includes(one)) &&
        !databases.get(other)?.includes(name),
    );
    return {
      name,
      // An app without pods in the stack file is disabled, or is one of the user's own code.
      namespace: own?.namespace ?? appsNamespace,
      tags: backedUp.flatMap((one) => (appsOf(one).some(isUsed) ? one.tag : [])),
      servers,
      calls: peers.map(([other]) => other).filter((other) => other !== name),
      uses: row?.uses ?? [],
      isExposed:
        row !== undefined &&
        (hasOtherCallers || row.hostNetwork || (row.address ?? row.host) !== undefined),
      isRelease: own !== undefined && own.controller === undefined,
      application: own?.application && applicationPath(argoCdNamespace(config), own.application),
    };
  });
}

export function guardedStack(config: Config): GuardedStack {
  const workloads = stackWorkloads(config);
  const ofApps = workloads.filter(
    (one) => !one.service && one.pods.some(({ controller }) => controller),
  );
  return {
    apps: ofApps.flatMap((one) => one.pods.map(({ app }) => `${one.namespace}/${app}`)),
    declared: declaredApps(config),
    namespaces: [pods.postgres, pods.mariadb, ...workloads]
      .map(({ namespace }) => namespace)
      .concat(appsNamespace),
    restorer: restorerNamespace(config),
    hasBackups: canBackUpApps(config),
    undoes: config.ops.undoFailedUpdates,
  };
}
