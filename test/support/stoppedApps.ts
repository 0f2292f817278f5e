import type { Stopped } from "../../components/backup/restorer/stopped.ts";

/** A ledger in which a run has stopped `backend`, and has started its database server again. */
function ledgerWith(more: Partial<Stopped>) {
  const apps = {
    "/apis/apps/v1/namespaces/apps/deployments/backend/scale": { replicas: 1 },
    "/apis/apps/v1/namespaces/apps/deployments/db/scale": {},
  };
  return {
    metadata: { name: "ledger", namespace: "restorer" },
    data: { "stopped.1": JSON.stringify({ heartbeat: 1, seconds: 30, apps, ...more }) },
  };
}

const restoring = { state: "replacing", steps: [], replaced: [], safe: {} } as const;

export const ledgers = {
  updating: ledgerWith({ migrating: { "apps/backend": "backend" } }),
  restoring: ledgerWith({ restoring }),
  held: ledgerWith({ hold: { app: "backend", reason: "its migration has failed" } }),
  unrestored: ledgerWith({ restoring: { ...restoring, problem: "the disk is full" } }),
};
