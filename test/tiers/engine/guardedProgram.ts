// A program for continueOnError.test.ts: Bramble's guards, around components that stand in for an
// app and a host. The Kubernetes API is a function, and `CASE` says what goes wrong.
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { addProof } from "../../../components/backup/proof";
import type { Api } from "../../../components/cluster/api";
import { Readiness } from "../../../components/cluster/rollout/Readiness";
import { hasSucceeded, outside } from "../../../components/engine/outside";
import { Task } from "../../../components/engine/Task";
import type { DestroyedStack } from "../../../components/updates/beforeDestroy";
import { registerChangeGuard } from "../../../components/updates/registerChangeGuard";
import { registerMoves } from "../../../components/volumeMoves/registerMoves";
import { backupsByNamespace } from "../../../components/workloads/backups";
import { guardedStack } from "../../../components/workloads/declaredApps";
import { configSchema } from "../../../config/schema";
import { existingCluster } from "../../support/program";

const run = outside();
if (run === undefined) throw new Error("this program needs Pulumi's engine");
const fault = process.env["CASE"];

const notes = { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } } };
const config = configSchema.parse({
  ...existingCluster,
  ops: { appBackups: { nfs: { server: "nas.invalid", path: "/copies" } } },
  // Each run with a fault removes `notes`.
  apps: { ...(fault === undefined && { notes }), wiki: notes },
});
const stack = guardedStack(config);
const guard = registerChangeGuard(stack);
const moveVolumes = registerMoves(config, stack);

/** An empty cluster. After a restore, the task that moves volumes has work. */
let isBroken = false;
const api: Api = (path) => {
  if (isBroken) return Promise.reject(new Error("the disk is full"));
  const isRestored = path.endsWith("/bramble-restored") && (fault === "move" || fault === "host");
  return Promise.resolve(isRestored ? "{}" : undefined);
};

const command = (name: string, fails: boolean, dependsOn: pulumi.Resource[] = []) =>
  new local.Command(name, { create: fails ? "exit 1" : "true" }, { dependsOn });

const hostsReady = command("nodes-ready", false, [command("host", fault === "host")]);
const readiness = new Readiness(run, Promise.resolve(api), true);
readiness.areHostsSetUp = () => {
  // This is the last question before the move.
  isBroken = fault === "move";
  return hasSucceeded(hostsReady);
};
const upserts = moveVolumes(readiness).then(() => {
  isBroken = fault === "backup";
  return guard.beforeChanges(readiness);
});
new pulumi.ComponentResource("test:cluster:Provider", "cluster", { upserts });

if (fault === undefined) {
  const own = new pulumi.ComponentResource("bramble:workload:OwnApps", "apps");
  const parent = new pulumi.ComponentResource("bramble:workload:App", "notes", {}, { parent: own });
  const spec = {
    containers: [{ volumeMounts: [{ name: "data" }] }],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "notes-data" } }],
  };
  const app = { metadata: { name: "notes", namespace: "apps" }, spec: { template: { spec } } };
  new pulumi.ComponentResource("kubernetes:apps/v1:Deployment", "notes", app, { parent });
}

// Nothing waits for this task.
const work = () => (fault === "task" ? Promise.reject(new Error("no luck")) : Promise.resolve());
new Task("chore", { isDue: () => fault === "task", run: work });

if (fault === "credentials") {
  const { settings } = backupsByNamespace(config)[0] ?? {};
  if (settings === undefined) throw new Error("the stack has no backups");
  const access = pulumi.output({ name: "nas", checksum: "new" });
  const dependsOn = [command("secret", true)];
  void addProof("proof", { settings, access, turn: Promise.resolve() }, { dependsOn });
}

// The backup before a destroy fails, because it cannot read this kubeconfig.
const destroyed: DestroyedStack = { kubeconfig: "", source: "k3s", restorer: "", namespaces: [] };
guard.beforeDestroy(
  pulumi.output(true).apply(() => destroyed),
  true,
);
