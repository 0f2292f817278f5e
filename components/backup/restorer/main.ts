// The restorer's pod. Usage: main.ts ITS_NAMESPACE NAMESPACE...
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Access, type Api, apiAt, sendTo, watched } from "../../cluster/client.ts";
import { keepClaimJobs } from "./chartClaims.ts";
import { publishHeld } from "./held.ts";
import { backupResumer } from "./newVolumes.ts";
import { ledgerName } from "./objects.ts";
import { type Kinds, pathOf } from "../../cluster/kinds.ts";
import { reconciler } from "./reconcile.ts";
import { awakeClock, starter } from "./stopped.ts";

const account = (name: string) =>
  readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`, "utf8");

const access: Access = () => ({
  host: process.env["KUBERNETES_SERVICE_HOST"],
  port: process.env["KUBERNETES_SERVICE_PORT"],
  ca: account("ca.crt"),
  headers: { authorization: `Bearer ${account("token")}` },
  // A watch gets a bookmark every minute; a server that lost power closes no connection.
  timeout: 75_000,
});

const [patientApi, send] = [apiAt(access), sendTo(access)];

/**
 * The restorer writes to CloudNativePG's objects only to hurry its operator. That gets one try, so
 * that a webhook which is down does not hold up all other work.
 */
const api: Api = (path, method = "GET", body) =>
  path.includes(".cnpg.io/") ? send(path, method, body, 10) : patientApi(path, method, body);

const watch = <Kind extends keyof Kinds>(kind: Kind, namespace: string) =>
  watched(access, pathOf(kind, namespace)) as () => Kinds[Kind][] | undefined;

async function main([home = "", ...namespaces]: readonly string[]): Promise<never> {
  const reconcile = reconciler(api, home);
  const startStopped = starter(api, home);
  const resumeBackups = backupResumer(api);
  const awake = awakeClock();
  const maps = watch("configmaps", home);
  const places = namespaces.map((namespace) => ({
    pods: watch("pods", namespace),
    jobs: watch("jobs", namespace),
    cronJobs: watch("cronjobs", namespace),
    claims: watch("persistentvolumeclaims", namespace),
    databases: namespace === "postgres" ? watch("databases", namespace) : () => [],
    roles: namespace === "postgres" ? watch("databaseroles", namespace) : () => [],
  }));
  for (;;) {
    await sleep(500);
    const ledger = maps()?.find(({ metadata }) => metadata.name === ledgerName);
    if (ledger === undefined) continue;
    const read = places.filter(({ pods, jobs }) => pods() && jobs());
    const seen = {
      pods: read.flatMap(({ pods }) => pods() ?? []),
      jobs: read.flatMap(({ jobs }) => jobs() ?? []),
      cronJobs: read.flatMap(({ cronJobs }) => cronJobs() ?? []),
    };
    await startStopped({ ...seen, ledger }, awake(performance.now())).catch(console.error);
    await publishHeld(api, ledger).catch(console.error);
    for (const place of places) {
      const [cronJobs, claims, pods] = [place.cronJobs(), place.claims(), place.pods()];
      if (cronJobs && claims && pods) await keepClaimJobs(api, { cronJobs, claims, pods });
    }
    const claims = read.flatMap((one) => one.claims() ?? []);
    await resumeBackups({ ...seen, claims, now: performance.now() });
    await reconcile({
      ...seen,
      databases: read.flatMap(({ databases }) => databases() ?? []),
      roles: read.flatMap(({ roles }) => roles() ?? []),
      ledger: ledger.data ?? {},
      now: Date.now(),
    }).catch((error: unknown) => {
      console.error(String(error));
      return sleep(2000);
    });
  }
}

process.on("SIGTERM", () => process.exit());
void main(process.argv.slice(2));
