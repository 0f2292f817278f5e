import assert from "node:assert/strict";
import { up as bootHosts } from "../../../lab/hosts";
import { labUp } from "../../../lab/lab";
import { labHostSpecs } from "../../../lab/settings";
import { inTurn } from "../support/order";
import { asRoot, kubectl, lab, labOptions } from "./support/lab";

/** The stand-in starts the API server as a child. In k3s it is part of the unit's main process. */
const signal = (name: string) =>
  labOptions.k3s === "stand-in"
    ? `pkill -${name} kube-apiserver`
    : `systemctl kill --kill-whom=main --signal=${name} k3s`;

/** Stops the API server for 12 s in every minute, and counts the pauses. */
const pauses = `trap '${signal("CONT")}' EXIT
while sleep 48; do
  if ${signal("STOP")}; then echo >>/run/pauses; fi
  sleep 12
  ${signal("CONT")}
done`;

const onServer = (script: string) => asRoot("bramble-1", script);
const restartsIn = (namespace: string) =>
  kubectl(`get pods --namespace ${namespace} --output 'jsonpath={..restartCount}'`);

describe("a cluster whose only API server pauses for 12 s in every minute", () => {
  inTurn();
  before(async () => {
    await bootHosts(lab, labHostSpecs(true));
    await onServer(`cat >/run/pauses.sh <<'END'\n${pauses}\nEND\nsystemd-run bash /run/pauses.sh`);
  });

  it("is deployed to blank hosts in one run, and neither k3s nor an operator crashes", async () => {
    assert.equal(await labUp({ ...labOptions, oneServer: true }), 0);
    assert.ok(Number(await onServer("wc -l </run/pauses")) > 0);
    assert.equal(await onServer("systemctl show k3s --property NRestarts --value"), "0\n");
    // The stand-in's default leases would outlast these pauses too, but those of k3s would not.
    const leases = "get leases --namespace kube-system kube-controller-manager kube-scheduler";
    assert.equal(await kubectl(`${leases} --output 'jsonpath={..leaseDurationSeconds}'`), "35 35");
    assert.equal(await restartsIn("restorer"), "0");
    // An operator exits if it starts before the API serves its definitions. Afterwards it must not.
    const ofOperators = () => Promise.all(["cnpg-system", "metallb-system"].map(restartsIn));
    const atFirst = await ofOperators();
    await onServer(`n=$(wc -l </run/pauses)
      until [ $(wc -l </run/pauses) -ge $((n + 2)) ]; do sleep 1; done; sleep 30`);
    assert.deepEqual(await ofOperators(), atFirst);
  });
});
