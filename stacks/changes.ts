import * as pulumi from "@pulumi/pulumi";
import { setTimeout as sleep } from "node:timers/promises";
import { pods } from "../catalogue/network";
import { appsNamespace } from "../components/app/ownAppSpec";
import { backUpBeforeDestroy } from "../components/backup/changes/backUpBeforeDestroy";
import { ChangeGuard, type GuardedStack } from "../components/backup/changes/ChangeGuard";
import type { DeclaredApp } from "../components/backup/changes/deployed";
import { appsOf } from "../components/backup/settings";
import type { Readiness } from "../components/cluster/rollout/Readiness";
import { applicationPath } from "../components/gitops/pause";
import { argoCdNamespace } from "../components/gitops/renderApplication";
import { outside, valueOf } from "../components/outside";
import { Task } from "../components/Task";
import { secretVariables } from "../config/appContainer";
import { containersOf, type OwnAppConfig } from "../config/apps";
import { hasAppBackups } from "../config/derived";
import type { Config } from "../config/schema";
import { dataPlaces, restorerNamespace } from "./appBackups";
import { stackWorkloads } from "./workloads";

/**
 * For each app, the apps with a `dump` that hold its data. A network may have a whole homelab in it, so
 * there only those count that name the server or know one of its secrets, if any does.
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
  for (const [server, own] of rows.filter(([, { dump }]) => dump !== undefined)) {
    const signs = [server, ...own.aliases, ...secretsOf(own)];
    const near = rows.filter(
      ([, { dump, uses, networks }]) =>
        dump === undefined &&
        (uses.includes(server) || networks.some((one) => own.networks.includes(one))),
    );
    const sure = near.filter(([, row]) =>
      [...row.uses, ...wordsOf(row), ...secretsOf(row)].some((one) => signs.includes(one)),
    );
    for (const [name] of sure.length > 0 ? sure : near) found.get(name)?.push(server);
  }
  return found;
}

/** The cluster's own objects are backed up too, and belong to no app. */
const isData = (copied: object) => "claim" in copied || "server" in copied;

/** What the stack file says of each app that runs or has data. */
function declaredApps(config: Config): DeclaredApp[] {
  const workloads = stackWorkloads(config);
  const copied = workloads.flatMap((one) => one.copied.filter(isData));
  const running = workloads.flatMap(({ namespace, pods: all }) =>
    all.map((one) => ({ ...one, namespace })),
  );
  const databases = databaseApps(config.apps);
  const names = [...running.map(({ app }) => app), ...copied.flatMap(appsOf)];
  return [...new Set(names)].map((name) => {
    const [own, row] = [running.find(({ app }) => app === name), config.apps[name]];
    const servers = databases.get(name) ?? [];
    const isUsed = (user: string) => user === name || servers.includes(user);
    const peers = Object.entries(config.apps).filter(
      ([other, { networks }]) =>
        row?.uses.includes(other) === true || networks.some((one) => row?.networks.includes(one)),
    );
    return {
      name,
      // An app without pods in the stack file is disabled, or is one of the user's own code.
      namespace: own?.namespace ?? appsNamespace,
      tags: copied.flatMap((one) => (appsOf(one).some(isUsed) ? one.tag : [])),
      servers,
      calls: peers.map(([other]) => other).filter((other) => other !== name),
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
    hasBackups: hasAppBackups(config),
    undoes: config.ops.undoFailedUpdates,
  };
}

/** An app is down while some of an update's waits last. */
const eager = { now: Date.now, pause: () => sleep(250) };

/** Backs apps up before they are changed, removed or destroyed. Call it before all other transformations. */
export function guardChanges(config: Config) {
  const [world, guarded] = [outside(), guardedStack(config)];
  const guard = world && new ChangeGuard(world, guarded);
  const resources: pulumi.Resource[] = [];
  if (guard) {
    pulumi.runtime.registerStackTransformation(guard.transformation);
    pulumi.runtime.registerStackTransformation(({ resource }) => void resources.push(resource));
  }
  const parent = new pulumi.ComponentResource("bramble:backup:Changes", "changes");
  let decide: (isDue: boolean) => void;
  const isDue = new Promise<boolean>((resolve) => (decide = resolve));
  const removal = new Task(
    "backup-before-removal",
    {
      isDue: () => isDue,
      run: async () => guard?.beforeRemoval(),
      isPreviewed: true,
    },
    { parent },
  );
  return {
    versions: guard?.apps,
    /** Comes before any change in the cluster: a removed app takes the rights of its backup job with it. */
    beforeChanges: async (readiness: Readiness): Promise<void> => {
      const rollouts = await readiness.rollouts;
      const watch = rollouts && { api: rollouts.api, tell: rollouts.tell, clock: eager };
      guard?.connect(watch, readiness.isSkipped ? undefined : rollouts);
      decide(watch !== undefined && guard !== undefined && guard.apps.removed().length > 0);
      await valueOf(removal.urn);
    },
    beforeDestroy: (kubeconfig: pulumi.Input<string> | undefined): void => {
      const [{ source, context }, { restorer }] = [config.cluster, guarded];
      const places = dataPlaces(config).map(({ namespace }) => namespace);
      // An app whose only data is a database has no backup job in its own namespace.
      const namespaces =
        Object.keys(config.apps).length > 0 ? [...new Set([...places, appsNamespace])] : places;
      const stack = pulumi
        .output(kubeconfig ?? "")
        .apply((text) => ({ kubeconfig: text, source, context, restorer, namespaces }));
      const hasData = stackWorkloads(config).some(({ copied }) => copied.some(isData));
      backUpBeforeDestroy(places.length > 0 ? stack : undefined, hasData, resources, parent);
    },
  };
}
