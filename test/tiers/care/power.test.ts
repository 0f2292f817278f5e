import assert from "node:assert/strict";
import { boot, powerCut, running } from "../../../lab/hosts";
import { asRoot, clusterUp, operator, runs, servers, vault, vaultLab } from "./restoreLab";
import { succeeded } from "../support/finish";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { first, note, noted, second, third } from "./snapshots";

const switchedOn = () => running(vaultLab).filter((name) => name !== vault);

const votes = /home is on: 3 of 3 servers vote in etcd, 3 of 3 nodes are Ready/;

describe("the whole cluster is switched off and on", () => {
  inTurn();
  before(async () => {
    await clusterUp();
    await asRoot(first, note("one"));
    // A host with a pod has containers to stop.
    await asRoot(
      first,
      "k3s kubectl rollout status deployment coredns --namespace kube-system --timeout 300s",
    );
  });

  it("saves a snapshot, stops the servers in reverse and switches the hosts off", async () => {
    const said = succeeded(await operator("off", "--yes"));
    // A host that does not answer any more may still be stopping.
    await eventually(switchedOn, (names) => names.length === 0);
    assert.match(said, /home is off\. To start it: switch the hosts on, then bramble cluster on/);
    const run = runs().at(-1);
    assert.equal(run?.outcome, "succeeded");
    assert.deepEqual(
      run.phases.map(({ name }) => name),
      [
        "snapshot",
        `stop ${third}`,
        `stop ${second}`,
        `stop ${first}`,
        "stop the databases",
        "switch off",
      ],
    );
  });

  it("comes back with its data once the hosts are switched on", async () => {
    const on = operator("on");
    await Promise.all(servers.map((name) => boot(vaultLab, name)));
    assert.match(succeeded(await on), votes);
    assert.equal(await noted(second), "one");
    assert.match(await asRoot(first, "k3s etcd-snapshot ls"), /bramble-before-change/);
  });

  it("stops just k3s where the hosts stay on, and keeps a person's cordon when it comes back", async () => {
    await asRoot(first, `k3s kubectl cordon ${third} >/dev/null`);
    await asRoot(
      first,
      `k3s kubectl cordon ${second} >/dev/null
       k3s kubectl annotate node ${second} bramble.dev/maintenance=2026-01-01T00:00:00Z >/dev/null`,
    );
    succeeded(await operator("off", "--yes", "--hosts-stay-on"));
    assert.deepEqual(switchedOn(), [...servers]);
    const unit = "systemctl is-enabled k3s; systemctl is-active k3s || true";
    for (const name of servers) assert.equal(await asRoot(name, unit), "enabled\ninactive\n");
    succeeded(await operator("on"));
    const cordoned = await asRoot(
      first,
      `k3s kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.unschedulable}{"\\n"}{end}'`,
    );
    assert.match(cordoned, /^bramble-2 $/m);
    assert.match(cordoned, /^bramble-3 true$/m);
    await asRoot(first, `k3s kubectl uncordon ${third} >/dev/null`);
  });

  it("comes back after a power cut of everything", async () => {
    await asRoot(first, note("two"));
    await Promise.all(servers.map((name) => powerCut(vaultLab, name)));
    await Promise.all(servers.map((name) => boot(vaultLab, name)));
    assert.match(succeeded(await operator("on")), votes);
    assert.equal(await noted(third), "two");
  });

  it("refuses to switch off while a server is away, and goes on with two of three", async () => {
    await powerCut(vaultLab, third);
    const refused = await operator("off", "--yes");
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /^bramble-3.*\n[^]*nothing was switched off: .*--force/m);
    assert.deepEqual(switchedOn(), [first, second]);

    for (const name of [first, second]) await powerCut(vaultLab, name);
    for (const name of [first, second]) await boot(vaultLab, name);
    const said = succeeded(await operator("on", "--grace", "5"));
    assert.match(said, /^note: continuing without it: .*bramble-3/m);
    assert.match(said, /home is on: 2 of 3 servers vote in etcd/);
    assert.equal(await noted(first), "two");
  });

  it("names what is missing where too few servers come back", async () => {
    for (const name of [second, third]) await powerCut(vaultLab, name);
    const { code, stderr } = await operator("on", "--patience", "20", "--grace", "5");
    assert.equal(code, 1);
    assert.match(stderr, /too few servers answer after 20 s, .*docs\/runbooks\/cold-start\.md/);
    assert.match(stderr, /bramble-2/);
    await Promise.all(servers.map((name) => boot(vaultLab, name)));
    assert.match(succeeded(await operator("on")), votes);
  });
});
