import assert from "node:assert/strict";
import { startRegistry } from "../../../../lab/images/registry";
import { labUp } from "../../../../lab/lab";
import { savedCluster } from "../../support/saved";
import { asRoot, hasCluster, lab, labOptions } from "./lab";

/** The server bramble-1 and the agent bramble-4, with the guestbook and no media app. */
export const saved = savedCluster(lab, __filename, async () => {
  assert.equal(await labUp({ ...labOptions, oneServer: true }), 0);
});

/**
 * Waits until every kubelet has reported since the boot, and all pods are ready. The leases of before
 * the power cut have no holder any more, so nobody needs to wait until they run out.
 */
const cameBack = `back() {
  local since
  since=$(date -ur /proc/sys/kernel/random/boot_id +%FT%TZ)
  k3s kubectl get nodes --output 'jsonpath={range .items[*].status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{"\\n"}{end}' |
    awk -v since="$since" '$1 != "True" || $2 < since { late = 1 } END { exit late || !NR }' &&
  k3s kubectl get pods --all-namespaces --field-selector status.phase=Running --output 'jsonpath={range .items[*]}{.status.conditions[?(@.type=="Ready")].status} {.status.containerStatuses[0].state.running.startedAt}{"\\n"}{end}' |
    awk -v since="$since" '$1 != "True" || $2 < since { exit 1 }'
}
set -o pipefail
until k3s kubectl delete lease --namespace kube-system kube-controller-manager kube-scheduler --ignore-not-found 2>/dev/null; do
  [ $SECONDS -lt 300 ]; sleep 0.5
done
k3s kubectl delete leases --namespace cnpg-system --all
until back 2>/dev/null; do [ $SECONDS -lt 300 ]; sleep 1; done`;

/** Starts the saved cluster, unless an earlier test of this slot has left one. */
export async function oneServerIsUp(): Promise<void> {
  if (hasCluster()) return;
  await saved.start();
  await startRegistry(lab);
  await asRoot("bramble-1", cameBack);
}
