import { strict as assert } from "node:assert";
import { down, onHost } from "../../../lab/hosts";
import { assertFindsPlants, assertNoLeaks } from "../../support/searchPlaces";
import { failedRuns, hostPlaces, secretsOf } from "./leaks";
import { stack, lab, positionOf, stepsOf, update, type Workspace } from "./pulumi";
import { bramble } from "../support/bramble";
import { join } from "node:path";
import { readFileSync, writeFileSync } from "node:fs";
import { openRecovery } from "../../../config/stored/recoveryFile";
import { hostsOf, remains } from "../support/hosts";
import { succeeded } from "../support/finish";
import { blankLab } from "./blankLab";
import { editStackFile } from "../../../operations/lib/stackFile/edit";
import { inTurn } from "../support/order";

const servers = ["bramble-1", "bramble-2", "bramble-3"];
const agent = "bramble-4";

const { asRoot, when } = hostsOf(lab);

/** When a host's k3s was last stopped, and when it served, in microseconds of the machine's clock. */
async function restartOf(name: string): Promise<{ stopped: number; served: number }> {
  const unit = name === agent ? "k3s-agent" : "k3s";
  const property = async (key: string) =>
    Number((await onHost(lab, name, `systemctl show ${unit} --value --property ${key}`)).trim());
  return {
    stopped: await property("ActiveExitTimestampMonotonic"),
    served: await property("ActiveEnterTimestampMonotonic"),
  };
}

/** The stand-in starts the API server as a process. k3s has it inside, and logs its flags. */
const apiServerFlags = (name: string) =>
  asRoot(
    name,
    "pgrep -a kube-apiserver || journalctl --unit k3s --grep 'Running kube-apiserver' --lines 1",
  );

/** The nodes that a server knows; those that vote in etcd end in `*`. */
async function nodes(): Promise<string[]> {
  const found = await onHost(lab, "bramble-1", "sudo k3s kubectl get nodes --output json");
  const { items } = JSON.parse(found) as {
    items: { metadata: { name: string }; status: { conditions: Record<string, string>[] } }[];
  };
  return items.map(({ metadata, status }) => {
    const isVoter = status.conditions.some((c) => c["type"] === "EtcdIsVoter");
    return isVoter ? `${metadata.name}*` : metadata.name;
  });
}

describe("the engine runs the program on lab hosts", () => {
  let workspace: Workspace;
  let values: Record<string, unknown>;
  const change = (key: string, value: unknown) => {
    workspace.configure({ [key]: value });
  };

  const command = (...words: string[]) => bramble(lab, stack, workspace.folder, words);

  inTurn();
  before(async function () {
    ({ workspace, values } = await blankLab());
  });

  after(async () => {
    workspace.remove();
    await down(lab);
  });

  it("previews what it would create, and connects to no host", async () => {
    assert.match(await workspace.run(["preview"]), /\+ \d+ to create/);
    for (const name of [...servers, agent]) await asRoot(name, "test ! -e /usr/local/lib/bramble");
  });

  it("brings four hosts to a cluster with three voters, after Ctrl+C and kill -9 on hosts and in joins", async () => {
    const interrupt = async (signal: "SIGINT" | "SIGKILL", name: string, condition: string) => {
      const { code, said } = await workspace.tryRun(update, {
        killAt: when(name, condition),
        signal,
      });
      assert.notEqual(code, 0, said);
      assert.doesNotMatch(said, /nodes-ready created/);
      if (signal === "SIGKILL") await workspace.run(["cancel", "--yes"]);
    };
    await interrupt("SIGINT", "bramble-1", "test -d /usr/local/lib/bramble");
    await interrupt("SIGKILL", "bramble-1", "test -e /etc/modules-load.d/bramble.conf");
    const killAt = when("bramble-2", "test -d /var/lib/rancher/k3s/server/db/etcd/member");
    const { said } = await workspace.tryRun(update, { killAt });
    assert.match(said, /bramble-2-k3s creating/);
    assert.doesNotMatch(said, /bramble-2-k3s created/);
    await workspace.run(["cancel", "--yes"]);
    await interrupt("SIGINT", "bramble-3", "test -d /var/lib/rancher/k3s/server/db/etcd/member");
    await workspace.run(update);
    assert.deepEqual(await nodes(), ["bramble-1*", "bramble-2*", "bramble-3*", "bramble-4"]);
  });

  it("shows a changed setting before", async () => {
    const k3s = JSON.parse(String(values["bramble:k3s"])) as object;
    const config = { "kube-apiserver-arg": ["event-ttl=2h"] };
    change("bramble:k3s", { ...k3s, snapshots: { retention: 20 }, config });
    const shown = await workspace.run(["preview", "--diff"]);
    assert.match(shown, /~ etcd-snapshot-retention *: 12 => 20\n/);
  });

  it("restarts the servers one after another", async () => {
    const agentBefore = await restartOf(agent);
    const steps = stepsOf(await workspace.run(update));
    const touched = new Set(steps.map(({ name }) => name).filter((name) => name.includes("-")));
    assert.deepEqual(
      [...touched].sort(),
      [
        ...servers.flatMap((name) => [`${name}-config`, `${name}-k3s`, `${name}-teardown`]),
        "bramble-1-snapshot-recovery-upload",
      ].sort(),
    );
    const restarts = await Promise.all(servers.map(restartOf));
    for (const [index, { stopped, served }] of restarts.entries()) {
      assert.ok(stopped < served, `${servers[index] ?? ""} is down`);
      const previous = restarts[index - 1];
      if (previous === undefined) continue;
      assert.ok(previous.served < stopped, `${servers[index] ?? ""} did not wait for its turn`);
    }
    assert.deepEqual(await restartOf(agent), agentBefore);
    const config = await onHost(lab, "bramble-3", "sudo cat /etc/rancher/k3s/config.yaml");
    assert.match(config, /^etcd-snapshot-retention: 20$/m);
    assert.match(await apiServerFlags("bramble-3"), / --event-ttl=2h/);
  });

  it("has sent the edited stack file in the recovery file", async () => {
    const sealed = await asRoot("bramble-1", "cat /etc/bramble/snapshots/recovery");
    const key = succeeded(await command("secrets", "show", "recoveryKey"));
    const file = readFileSync(join(workspace.folder, `Pulumi.${stack}.yaml`), "utf8");
    assert.equal(openRecovery(sealed, key).stackFile, file);
  });

  it("keeps its release of k3s when the stack file names none", async () => {
    const restarts = () => Promise.all([...servers, agent].map(restartOf));
    const before = await restarts();
    editStackFile(stack, { "k3s.version": undefined }, workspace.folder);
    const touched = stepsOf(await workspace.run(update)).map(({ name }) => name);
    assert.ok(touched.includes("bramble-1-k3s") && !touched.includes("bramble-1-binary"));
    assert.deepEqual(await restarts(), before);
  });

  it("adopts the running cluster into an empty state, with its keys and without a restart", async () => {
    const recoveryKey = async () => succeeded(await command("secrets", "show", "recoveryKey"));
    const look = () =>
      Promise.all([
        recoveryKey(),
        asRoot("bramble-1", "cat /etc/bramble/k3s/*-token"),
        ...[...servers, agent].map(restartOf),
      ]);
    const before = await look();
    const file = join(workspace.folder, "recovery-key.txt");
    writeFileSync(file, before[0], { mode: 0o600 });
    await workspace.run(["stack", "rm", "--yes", "--force", "--preserve-config"]);
    await workspace.run(["stack", "init"]);
    succeeded(await command("cluster", "adopt", "--recovery-key", file));
    assert.deepEqual(await look(), before);
    await workspace.run(["preview", "--expect-no-changes"]);
  });

  it("takes a removed server out of the cluster, then k3s off its host, and leaves the others", async () => {
    const kept = ["bramble-1", "bramble-3", agent];
    const before = await Promise.all(kept.map(restartOf));
    const rows = JSON.parse(String(values["bramble:hosts"])) as { name: string }[];
    change(
      "bramble:hosts",
      rows.filter(({ name }) => name !== "bramble-2"),
    );
    const steps = stepsOf(await workspace.run(update));
    assert.ok(
      positionOf(steps, "bramble-2-membership", "deleted") <
        positionOf(steps, "bramble-2-teardown", "deleting"),
    );
    assert.deepEqual(await nodes(), ["bramble-1*", "bramble-3*", "bramble-4"]);
    assert.equal(
      await asRoot("bramble-2", `${remains}; ! test -e /var/lib/rancher || echo data`),
      "",
    );
    assert.deepEqual(await Promise.all(kept.map(restartOf)), before);
  });

  it("shows and keeps no secret, whatever was run and whatever failed", async () => {
    const canaries = await secretsOf(workspace);
    await workspace.run(["stack", "export"]);
    await workspace.run(["stack", "output"]);
    await workspace.run(["stack", "history", "--full-dates"]);
    await workspace.run(["config"]);
    await workspace.run(["preview", "--json"]);
    const failed = await failedRuns(workspace, values);
    const places = [
      ...workspace.said(),
      ...workspace.written(),
      { name: "processes", text: workspace.processes(), holds: "pulumi" },
      ...(await hostPlaces()),
    ];
    for (const { name, said, wants } of failed) assert.match(said, wants, name);
    assert.ok(
      places.some(({ name }) => name.endsWith(".json.bak")),
      "no copy of the state",
    );
    assert.ok(
      places.some(({ name }) => name.includes("history")),
      "no history",
    );
    assertNoLeaks(places, canaries);
    assertFindsPlants(places, canaries);
  });

  it("has taken back the key of k3s that these runs no longer had", async () => {
    for (const name of ["bramble-1", "bramble-3"])
      assert.doesNotMatch(await apiServerFlags(name), /event-ttl/);
  });

  it("leaves no vote in etcd of a server whose first start was interrupted", async () => {
    const voters =
      'cd /usr/local/lib/bramble; . ./lib.sh; . ./etcd.sh; etcd_members | grep -c " voter "';
    const rows = JSON.parse(String(values["bramble:hosts"])) as { name: string }[];
    change("bramble:hosts", rows);
    const interrupted = asRoot(
      "bramble-2",
      `until test -d /var/lib/rancher/k3s/server/db/etcd/member; do [ $SECONDS -lt 300 ]; sleep 0.1; done
       pkill -f ^bash./usr/local/lib/bramble/k3s.sh`,
    );
    const [{ code, said }] = await Promise.all([workspace.tryRun(update), interrupted]);
    assert.notEqual(code, 0, said);
    await when("bramble-1", `[ $(${voters}) = 3 ]`);
    change(
      "bramble:hosts",
      rows.filter(({ name }) => name !== "bramble-2"),
    );
    await workspace.run(update);
    assert.equal(await asRoot("bramble-1", voters), "2\n");
    assert.deepEqual(await nodes(), ["bramble-1*", "bramble-3*", "bramble-4"]);
  });
});
