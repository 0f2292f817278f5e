import type { batch, core } from "@pulumi/kubernetes/types/output";
import { waitOf } from "../../components/backup/observe";
import { heldIn } from "../../components/backup/restorer/held.ts";
import { ofKind, qualifiedName, type StoredObject } from "../../components/cluster/objects";
import { containersOf, isLive } from "../../components/cluster/rollout/pods";
import { restorerNamespace } from "../../components/workloads/backups";
import { backupWarning } from "../../config/derived";
import { manualPage } from "../../config/problems/manual";
import { type InspectedHost, majorityOf } from "../lib/inspect/inspect";
import { startSeconds } from "../lib/inspect/outages";
import { partsOf } from "../lib/inspect/parts";
import { ageOf, backupAges, etcdBackup } from "../cluster/status/backups";
import { presentHosts, presentServers } from "../lib/ssh/run";
import {
  type ClusterCheck,
  fail,
  judge,
  listed,
  ok,
  span,
  unknown,
  warn,
} from "../lib/diagnosis/check";
import { lockedAccounts } from "./lockedAccounts";

/** Why a pod is not running; undefined if it is running, has ended, or was created recently. */
function podProblem(pod: StoredObject<core.v1.Pod>, now: number): string | undefined {
  const { phase = "", containerStatuses = [] } = pod.status ?? {};
  if (!isLive(pod)) return undefined;
  if (phase === "Running" && containerStatuses.every(({ ready }) => ready)) return undefined;
  const waiting = containersOf(pod).find(({ ready, reason }) => !ready && reason !== "")?.reason;
  const isNew = now - Date.parse(pod.metadata.creationTimestamp ?? "") / 1000 < startSeconds;
  if (isNew && [undefined, "ContainerCreating", "PodInitializing"].includes(waiting))
    return undefined;
  return `${qualifiedName(pod)} (${waiting ?? (phase === "Running" ? "not ready" : phase)})`;
}

/** Failed pods do not tell this, because Kubernetes keeps them after later runs have succeeded. */
function hasFailedLast({ spec, status }: StoredObject<batch.v1.CronJob>): boolean {
  const { active = [], lastScheduleTime = "", lastSuccessfulTime = "" } = status ?? {};
  return !spec?.suspend && active.length === 0 && lastSuccessfulTime < lastScheduleTime;
}

/** No Helm operation takes 20 minutes, so a release that is pending for longer was interrupted. */
const releasePatience = 20 * 60;

const hasK3s = (hosts: readonly InspectedHost[]): boolean =>
  hosts.some(({ host, facts }) => host.role === "server" && facts?.service);

const readLogs = "see `sudo journalctl -u k3s -n 50` on the servers";

const noServer = unknown("no server with k3s answers");

export const clusterChecks: readonly ClusterCheck[] = [
  {
    id: "quorum",
    ownOnly: true,
    title: "majority in etcd",
    fix: `start the servers that are down; if they are lost for good, see ${manualPage("runbooks/failover.md")}`,
    run: ({ hosts, members }) => {
      const voters = members.filter(({ voter }) => voter);
      const healthy = voters.filter((one) => one.healthy);
      if (voters.length === 0) {
        const fix = hosts.every(({ facts }) => facts) ? readLogs : undefined;
        return hasK3s(hosts) ? fail("etcd answers on no server", fix) : noServer;
      }
      const found = `${healthy.length} of ${voters.length} members healthy`;
      if (healthy.length < majorityOf(voters.length)) {
        return fail(`${found}: the cluster takes no changes`);
      }
      const others = voters.filter((one) => !one.healthy).map(({ name }) => name);
      return others.length === 0 ? ok(found) : warn(`${found}; not: ${listed(others)}`);
    },
  },
  {
    id: "members",
    ownOnly: true,
    title: "members of etcd",
    fix: "`pulumi up` adds missing servers, and removes hosts with `state: gone`",
    run: ({ members }, { config }) => {
      if (members.length === 0) return undefined;
      const servers = presentServers(config);
      const problems = [
        ...members
          .filter(({ name }) => !servers.some((server) => server.name === name))
          .map(({ name }) => `${name} is not in hosts`),
        ...servers
          .filter(({ name }) => !members.some((one) => one.name === name))
          .map(({ name }) => `${name} is missing`),
        ...members.filter(({ voter }) => !voter).map(({ name }) => `${name} does not vote yet`),
      ];
      return problems.length === 0 ? ok(`${servers.length}, all vote`) : warn(listed(problems));
    },
  },
  {
    id: "nodes",
    title: "nodes are Ready",
    fix: "`kubectl describe node <node>`; on a host of Bramble also `sudo journalctl -u k3s -u k3s-agent -n 50`",
    run: ({ hosts, objects, nodes }, { config }) => {
      if (objects === undefined) {
        return hasK3s(hosts) ? fail("no server's API answers", readLogs) : noServer;
      }
      const isOwn = config.cluster.source === "k3s";
      const wanted = isOwn ? presentHosts(config) : nodes;
      const down = wanted.filter(
        ({ name }) => !nodes.some((one) => one.name === name && one.ready),
      );
      if (wanted.length === 0) return fail("the cluster has no nodes", "add a node to it");
      return down.length === 0
        ? ok(`all ${wanted.length}`)
        : fail(`not Ready: ${listed(down.map(({ name }) => name))}`);
    },
  },
  {
    id: "cordoned",
    needsApi: true,
    title: "nodes are schedulable",
    fix: "`pulumi up` finishes an interrupted change and uncordons; otherwise `kubectl uncordon <node>`",
    run: ({ nodes }) => {
      if (nodes.length === 0) return unknown("no nodes");
      const cordoned = nodes
        .filter((node) => node.cordoned)
        .map(({ name, maintenance }) =>
          maintenance === undefined
            ? `${name} is cordoned by hand`
            : `${name} is in maintenance by Bramble since ${maintenance}`,
        );
      return cordoned.length === 0 ? ok("all") : warn(listed(cordoned));
    },
  },
  {
    id: "versions",
    needsApi: true,
    ownOnly: true,
    title: "version of k3s",
    fix: "`pulumi up` upgrades to k3s.version, one node after the other",
    run: ({ nodes }, { config }) => {
      const [first] = nodes;
      if (first === undefined) return unknown("no nodes");
      const { version = first.version } = config.k3s;
      const others = nodes.filter((node) => node.version !== version);
      return others.length === 0
        ? ok(version)
        : warn(`not ${version}: ${listed(others.map((node) => `${node.name} ${node.version}`))}`);
    },
  },
  {
    id: "virtual-ip",
    title: "virtual address",
    fix: "`kubectl -n kube-system get pods -l app.kubernetes.io/name=kube-vip -o wide`; restart the pod on the wrong host",
    run: ({ hosts }, { config }) => {
      const { virtualIp } = config.k3s;
      const seen = hosts.flatMap(({ host, facts }) =>
        facts?.virtualIp ? [{ name: host.name, ...facts.virtualIp }] : [],
      );
      if (virtualIp === undefined || seen.length === 0) return undefined;
      const held = seen.filter((one) => one.held).map(({ name }) => name);
      const silent = seen.filter((one) => !one.answers).map(({ name }) => name);
      if (held.length > 1) return fail(`${virtualIp} is on ${listed(held)} at once`);
      if (silent.length > 0) return fail(`${virtualIp} does not answer ${listed(silent)}`);
      return held.length === 1
        ? ok(`${virtualIp} is on ${held.join()}`)
        : fail(
            `${virtualIp} answers, but is on none of these hosts`,
            "another machine has this address, or its server does not answer SSH: see your router's table",
          );
    },
  },
  {
    id: "pods",
    needsApi: true,
    title: "jobs and other pods",
    fix: "`kubectl describe pod -n <namespace> <pod>` and `kubectl logs -n <namespace> <pod> --previous`",
    run: ({ objects }, { config, now }) => {
      const all = ofKind(objects, "Pod");
      if (all.length === 0) return unknown("no pods");
      // These are reported with their causes.
      const ofParts = new Set(partsOf(objects ?? [], config).flatMap((part) => part.pods));
      const pods = all.filter((pod) => !ofParts.has(pod));
      const problems = pods.flatMap((pod) => podProblem(pod, now) ?? []);
      const failed = ofKind(objects, "CronJob").filter(hasFailedLast).map(qualifiedName);
      const lines = [
        ...(problems.length > 0 ? [`${problems.length} do not run: ${listed(problems)}`] : []),
        ...(failed.length > 0 ? [`the last run has failed: ${listed(failed)}`] : []),
      ];
      const fix =
        problems.length > 0
          ? undefined
          : "`kubectl get jobs -n <namespace>` and `kubectl logs -n <namespace> job/<job> --all-containers`";
      return lines.length === 0 ? ok(`all ${pods.length}`) : warn(lines.join("; "), fix);
    },
  },
  {
    id: "stopped",
    needsApi: true,
    title: "no app is kept stopped",
    fix: `see ${manualPage("updates.md")}`,
    run: ({ ledgers }, { config }) => {
      if (ledgers === undefined) return unknown("the restorer's ledger could not be read");
      const ledger = ledgers.find(
        ({ metadata }) => metadata.namespace === restorerNamespace(config),
      );
      // A stack without backups has no restorer.
      if (ledger === undefined) return undefined;
      // The report puts a fix on a row of its own.
      const lines = heldIn(ledger.data).map(({ record, apps }) =>
        waitOf(record, listed(apps.map(({ name }) => name))).line.split("\n→ "),
      );
      if (lines.length === 0) return ok("none");
      return fail(
        lines.map(([found]) => found).join("; "),
        lines.map((line) => line.at(-1)).join("; "),
      );
    },
  },
  lockedAccounts,
  {
    id: "refused",
    needsApi: true,
    title: "pods can be created",
    fix: `\`kubectl describe\` shows the reason; for Pod Security see ${manualPage("decisions/0010-pod-security-defaults.md")}`,
    run: ({ hosts, failedCreations }) => {
      if (hosts.length > 0 && !hosts.some(({ facts }) => facts?.failedCreations)) {
        return unknown("no server could list the events");
      }
      const names = failedCreations.map(({ metadata, involvedObject }) =>
        [metadata.namespace, involvedObject?.kind, involvedObject?.name].join("/"),
      );
      const refused = [...new Set(names)];
      return refused.length === 0 ? ok("none was refused in the last hour") : warn(listed(refused));
    },
  },
  {
    id: "releases",
    needsApi: true,
    title: "Helm releases",
    fix: "`pulumi up` tries again",
    run: ({ releases: revisions }, { now }) => {
      if (revisions.length === 0) return unknown("none was found");
      const latest = revisions.filter(
        ({ namespace, labels }) =>
          !revisions.some(
            (other) =>
              other.namespace === namespace &&
              other.labels.name === labels.name &&
              other.labels.version > labels.version,
          ),
      );
      const stuck = latest.filter(
        ({ labels: { status }, created }) =>
          (status.startsWith("pending-") || status === "uninstalling") &&
          now - Date.parse(created) / 1000 > releasePatience,
      );
      const failed = latest.filter(({ labels }) => labels.status === "failed");
      const found = listed(
        [...stuck, ...failed].map(
          ({ namespace, labels }) => `${namespace}/${labels.name} is ${labels.status}`,
        ),
      );
      if (stuck.length > 0) return fail(found, "`pulumi up` finishes it");
      return failed.length > 0 ? warn(found) : ok(`all ${latest.length}`);
    },
  },
  {
    id: "snapshots",
    ownOnly: true,
    title: "newest etcd snapshot",
    fix: "`bramble cluster backup`",
    run: ({ hosts }, { now }) => {
      if (!hasK3s(hosts)) return noServer;
      const taken = hosts.flatMap(({ facts }) => facts?.newestSnapshot ?? []);
      if (taken.length === 0) return warn("none on any server that answers");
      const age = Math.max(0, now - Math.max(...taken));
      return judge(age, { warn: 86_400, fail: 7 * 86_400 }, `${span(age)} old`);
    },
  },
  {
    id: "backups",
    needsApi: true,
    title: "backups",
    fix: `name a place outside, see ${manualPage("runbooks/backup.md")}`,
    run: ({ objects }, { config, now }) => {
      const hours = config.ops.appBackups.alertAfterHours;
      const ages = backupAges(objects, now);
      const etcdHours = config.k3s.snapshots.offHost?.alertAfterHours ?? hours;
      const old = ages.filter(
        ({ name, seconds, exists }) =>
          (seconds ?? exists) > (name === etcdBackup ? etcdHours : hours) * 3600,
      );
      if (old.length > 0) {
        const commands = old.map(
          ({ name }) => `\`bramble ${name === etcdBackup ? "cluster" : "apps"} backup\``,
        );
        const names = old.map((backup) => `${backup.name} (${ageOf(backup)})`);
        return fail(`too old: ${listed(names)}`, [...new Set(commands)].join(" and "));
      }
      const warning = backupWarning(config);
      if (warning !== undefined) return warn(warning);
      if (ages.length === 0) return unknown("none was found");
      const waiting = ages.filter(({ seconds }) => seconds === undefined).map(({ name }) => name);
      return waiting.length === 0 ? ok("fresh") : unknown(`none yet of ${listed(waiting)}`);
    },
  },
];
