import assert from "node:assert/strict";
import { renderVerify } from "../../../components/backup/renderJobs";
import { actionLabel } from "../../../components/backup/restorer/jobs.ts";
import type { Ledger } from "../../../components/backup/restorer/objects.ts";
import type { CronJob } from "../../../components/cluster/kinds.ts";
import { reconciler } from "../../../components/backup/restorer/reconcile.ts";
import { dataNamespaces } from "../../../components/workloads/backups";
import { configSchema } from "../../../config/schema";
import { ownCluster } from "../../support/program";

describe("the restorer, after backups were deleted", () => {
  it("lists the backups again, and does not write its earlier list back into the ledger", async () => {
    const ops = { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } };
    const cronJobs = dataNamespaces(configSchema.parse({ ...ownCluster, ops })).map(
      renderVerify,
    ) as CronJob[];
    const labels = { [actionLabel]: "list", "batch.kubernetes.io/controller-uid": "1" };
    const metadata = { name: "backups-list", namespace: "media", uid: "1", labels };
    const job = { metadata, status: { conditions: [{ type: "Complete", status: "True" }] } };
    const pod = { metadata, spec: { containers: [] }, status: { phase: "Succeeded" } };
    const listing = { newest: { notes: "2026-01-31T12:00:00Z" }, states: ["open"], problem: "" };
    const sent: unknown[] = [];
    const reconcile = reconciler((path, _method, body) => {
      sent.push(body);
      return Promise.resolve(JSON.stringify(path.includes("/log") ? listing : job));
    }, "restorer");
    let now = 0;
    const round = async (ledger: Ledger, more = {}) => {
      now += 10_000;
      await reconcile({
        pods: [],
        jobs: [],
        cronJobs,
        databases: [],
        roles: [],
        ledger,
        now,
        ...more,
      });
      return /saved\.notes|backups-list/.exec(JSON.stringify(sent.splice(0)))?.[0];
    };
    await round({});
    await round({}, { jobs: [job], pods: [pod] });
    assert.deepEqual(
      [await round({}), await round({ forgotten: "a" })],
      ["saved.notes", "backups-list"],
    );
  });
});
