import { strict as assert } from "node:assert";
import { down, type LabHost, onHost, sshKeyPath, up } from "../../../lab/hosts";
import { labConfig, labHostSpecs } from "../../../lab/settings";
import { buildStandin } from "../../../lab/standin";
import { assertFindsPlants, assertNoLeaks } from "../../support/searchPlaces";
import { failedRuns, givenSecrets, hostPlaces, secretsOf } from "./leaks";
import { stack, createWorkspace, lab, positionOf, stepsOf, type Workspace } from "./pulumi";
import { startRegistry } from "../../../lab/images/registry";
import { bramble } from "../support/bramble";
import { join } from "node:path";
import { readFileSync, writeFileSync } from "node:fs";
import { openRecovery } from "../../../config/recoveryFile";
import { readStackFile, type InProcessConfig } from "../../../operations/lib/stackFile";
import { hostsOf } from "../support/hosts";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { slow } from "../support/slow";

const servers = ["bramble-1", "bramble-2", "bramble-3"];
const agent = "bramble-4";

const { asRoot, when } = hostsOf(lab);

const update = ["up", "--yes", "--skip-preview"];

async function stackConfig(hosts: readonly LabHost[]): Promise<InProcessConfig> {
  const k3s = await buildStandin();
  const { config, secretKeys } = labConfig({ hosts, k3s, workloads: "none" }, sshKeyPath(lab));
  const given = Object.entries(givenSecrets).map(([name, value]) => [`bramble:${name}`, value]);
  return {
    config: {
      ...config,
      ...(Object.fromEntries(given) as object),
    },
    secretKeys: [...secretKeys, ...Object.keys(givenSecrets).map((name) => `bramble:${name}`)],
  };
}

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

/** What is left of k3s on a host. */
async function remains(name: string): Promise<string> {
  const places =
    "/usr/local/bin/k3s /usr/local/bin/kubectl /etc/rancher /var/lib/rancher /var/lib/kubelet /var/tmp/k3s* /var/tmp/sha256sum* /etc/systemd/system/k3s* /etc/bramble/k3s";
  return onHost(lab, name, `ls -d ${places} 2>/dev/null; pgrep -a -x k3s; true`);
}

describe("the engine runs the program on lab hosts", () => {
  let workspace: Workspace;
  let refused = "";
  let values: Record<string, unknown>;
  const change = (key: string, value: unknown) => {
    workspace.configure({ [key]: value });
  };

  const command = (...words: string[]) => bramble(lab, stack, workspace.folder, words);

  inTurn();
  before(async function () {
    await down(lab);
    const hosts = await up(lab, labHostSpecs());
    await startRegistry(lab);
    const settings = await stackConfig(hosts);
    values = Object.fromEntries(
      Object.entries(settings.config).filter(([key]) => !settings.secretKeys.includes(key)),
    );
    workspace = await createWorkspace(settings);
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

  it("has nothing to do in a second run", async () => {
    const before = await Promise.all([...servers, agent].map(restartOf));
    await workspace.run(["preview", "--expect-no-changes"]);
    await workspace.run(["up", "--yes", "--skip-preview", "--expect-no-changes"]);
    assert.deepEqual(await Promise.all([...servers, agent].map(restartOf)), before);
  });

  it("finds no drift when it refreshes", async () => {
    await workspace.run([
      "refresh",
      "--clear-pending-creates",
      "--yes",
      "--skip-preview",
      "--expect-no-changes",
    ]);
  });

  it("shows a changed setting before", async () => {
    const k3s = JSON.parse(String(values["bramble:k3s"])) as object;
    const config = { "kube-apiserver-arg": ["event-ttl=2h"] };
    change("bramble:k3s", { ...k3s, snapshots: { retention: 20 }, config });
    const shown = await workspace.run(["preview", "--diff"]);
    assert.match(shown, /~ etcd-snapshot-retention *: 12 => 20\n/);
  });

  it("refuses to restart a server while another is down, since etcd would lose quorum", async () => {
    const before = await restartOf("bramble-1");
    await asRoot("bramble-3", "systemctl stop k3s");
    const { code, said } = await workspace.tryRun(update);
    refused = said;
    await asRoot("bramble-3", "systemctl start k3s");
    assert.notEqual(code, 0, said);
    assert.match(said, /would lose quorum: of 3 servers only 2 are healthy/);
    assert.deepEqual(await restartOf("bramble-1"), before);
  });

  it("restarts the servers one after another once all are back", async () => {
    const agentBefore = await restartOf(agent);
    const steps = stepsOf(refused + (await workspace.run(update)));
    const touched = new Set(steps.map(({ name }) => name).filter((name) => name.includes("-")));
    assert.deepEqual(
      [...touched].sort(),
      servers.flatMap((name) => [`${name}-config`, `${name}-k3s`, `${name}-teardown`]).sort(),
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
    assert.match(await asRoot("bramble-3", "pgrep -a kube-apiserver"), / --event-ttl=2h/);
  });

  it("has sent the edited stack file in the recovery file all the same", async () => {
    const sealed = await asRoot("bramble-1", "cat /etc/bramble/snapshots/recovery");
    const key = succeeded(await command("secrets", "show", "recoveryKey"));
    const file = readFileSync(join(workspace.folder, `Pulumi.${stack}.yaml`), "utf8");
    assert.equal(openRecovery(sealed, key).stackFile, file);
  });

  it("rebuilds the first server on a blank disk in a drill, as part of the same cluster", async () => {
    await asRoot(
      "bramble-1",
      "touch /root/old-disk; k3s kubectl create configmap kept --from-literal=word=before",
    );
    const said = succeeded(await command("cluster", "drill", "rebuild", "bramble-1", "--yes"));
    assert.match(said, /^Everything is as before\.$/m);
    const read =
      "test ! -e /root/old-disk; k3s kubectl get configmap kept --output jsonpath={.data.word}";
    assert.equal(await asRoot("bramble-1", read), "before");
    values["bramble:hosts"] = readStackFile(stack, {}, workspace.folder).config["bramble:hosts"];
  });

  slow(
    "adopts the running cluster into an empty state, with its keys and without a restart",
    async () => {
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
    },
  );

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
    assert.equal(await remains("bramble-2"), "");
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
      assert.doesNotMatch(await asRoot(name, "pgrep -a kube-apiserver"), /event-ttl/);
  });

  slow("leaves no vote in etcd of a server whose first start was interrupted", async () => {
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

  slow("puts a host back once a change that broke it is taken back", async () => {
    const k3s = JSON.parse(String(values["bramble:k3s"])) as { kubeletArgs: string[] };
    change("bramble:k3s", { ...k3s, kubeletArgs: [...k3s.kubeletArgs, "no-such-flag=1"] });
    const { code, said } = await workspace.tryRun(update);
    assert.notEqual(code, 0, said);
    // Its state tells nothing: after each start it is active until kubelet has read its flags.
    const look = "cat /etc/rancher/k3s/config.yaml; systemctl show k3s --property NRestarts";
    assert.match(await asRoot("bramble-1", look), /no-such-flag[^]*^NRestarts=[1-9]/m);
    assert.doesNotMatch(await asRoot("bramble-3", look), /no-such-flag/, said);
    change("bramble:k3s", k3s);
    await workspace.run(update);
    const found = await asRoot("bramble-1", `${look}; systemctl is-active k3s`);
    assert.doesNotMatch(found, /no-such-flag/);
    assert.match(found, /^active$/m);
  });

  it("destroys in seconds and leaves clean hosts", async () => {
    const began = Date.now();
    await workspace.run(["destroy", "--yes", "--skip-preview"]);
    console.log(`    destroy: ${((Date.now() - began) / 1000).toFixed(1)} s`);
    for (const name of [...servers, agent]) assert.equal(await remains(name), "", name);
  });
});
