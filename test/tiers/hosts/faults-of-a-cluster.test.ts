import { strict as assert } from "node:assert";
import { boot, partition, powerCut } from "../../../lab/hosts";
import { fault } from "../support/faults";
import { skipBecause } from "../support/skip";
import {
  type BringUp,
  changeK3s,
  clusterRows,
  clusterStack,
  clusterUp,
  replaceDisk,
  settledNodes,
  whole,
} from "./cluster";
import { when, asRoot, blank, converge, lab, row, spare, testedK3s, tryOn } from "./lab";
import { commandOf, readyNodes } from "./observe";
import { laterRelease } from "./releases";
import { eventually } from "../support/eventually";
import { failure } from "../support/run";

/** A server's API takes a change, once etcd has a leader again. */
async function takesChanges(through: string): Promise<void> {
  await eventually(() => asRoot(through, "k3s kubectl get namespace default --request-timeout 5s"));
  await asRoot(through, 'k3s kubectl annotate namespace default --overwrite "at=$(date +%s%N)"');
}

async function wholeAgain(): Promise<void> {
  assert.deepEqual(await settledNodes(), whole);
}

describe("faults of a cluster", () => {
  let up: BringUp;

  beforeEach(async () => {
    up = await clusterUp();
  });

  it(
    fault("partition of one server", "the others take changes, and it votes again after"),
    async () => {
      await partition(lab, "bramble-3", "on");
      try {
        assert.equal((await tryOn("bramble-3", "true")).code, 255);
        await takesChanges("bramble-1");
        await takesChanges("bramble-2");
      } finally {
        await partition(lab, "bramble-3", "off");
      }
      await wholeAgain();
    },
  );

  it(
    fault("partition of the server one talks to", "another takes changes, and a run names it"),
    async () => {
      await partition(lab, "bramble-1", "on");
      try {
        await takesChanges("bramble-2");
        const { message } = await failure(converge({ ...clusterStack(), dialAttempts: 2 }));
        assert.match(message, /failed attempts: .*10\.77\.0\.11/);
      } finally {
        await partition(lab, "bramble-1", "off");
      }
      await wholeAgain();
    },
  );

  it(
    fault(
      "two of three servers lost",
      "a change is refused, with the way back, and nothing restarts",
    ),
    async () => {
      const { create, stdin } = commandOf(up.registrations, "bramble-1-k3s");
      const config = "/etc/bramble/k3s/config.yaml";
      await asRoot("bramble-1", `cp -a ${config} /run/kept && echo '# changed' >>${config}`);
      const lost = ["bramble-2", "bramble-3"];
      // k3s itself ends where it leads the cluster and loses the majority: another server has to lead.
      await asRoot("bramble-1", "systemctl restart k3s");
      await wholeAgain();
      await Promise.all(lost.map((name) => asRoot(name, "systemctl stop k3s")));
      try {
        const since = "systemctl show k3s --property ExecMainPID";
        const before = await asRoot("bramble-1", since);
        const { code, stderr } = await tryOn("bramble-1", create, stdin);
        assert.equal(code, 1, stderr);
        // Where etcd does not answer, the API may still call the server that was lost last Ready.
        assert.match(stderr, /restore\.md|would lose quorum: of 3 servers only 2 are healthy/);
        assert.equal(await asRoot("bramble-1", since), before);
      } finally {
        await asRoot("bramble-1", `mv /run/kept ${config}`);
        for (const name of lost) await asRoot(name, "systemctl start --no-block k3s");
      }
      // The API still calls them Ready from before.
      for (const name of lost) await when(name, "systemctl is-active --quiet k3s");
      await wholeAgain();
    },
  );

  it(
    fault("wrong token", "a host with it is told so, joins nothing, and its token is in no word"),
    async () => {
      const wrong = "wrong-token-of-a-test-0123456789-abcdefghijklmno";
      await blank(spare);
      const withSpare = clusterStack([...clusterRows(), row(spare, { role: "agent" })]);
      const failed = await failure(
        converge(withSpare, {
          [`${spare}-k3s`]: async () => {
            await asRoot(spare, `printf %s ${wrong} >/etc/bramble/k3s/agent-token`);
          },
        }),
      );
      // The stand-in ends when it is refused. The agent of k3s keeps asking, until the run gives up.
      const refusal = (await testedK3s()).real
        ? /bramble-5: k3s-agent\.service does not serve after \d+ s[^]*(not |un)authorized/i
        : /bramble-5: k3s-agent\.service does not serve after 15 starts/;
      assert.match(failed.message, refusal);
      const told = [failed.message, ...failed.log].join("\n");
      for (const secret of [wrong, ...failed.passwords]) assert.ok(!told.includes(secret));
      assert.deepEqual(await readyNodes("bramble-1"), whole);
      await converge({ ...withSpare, again: true });
      assert.ok((await readyNodes("bramble-1")).includes(spare));
      await converge(clusterStack());
      await wholeAgain();
    },
  );

  it(
    fault("power cut during an upgrade", "the next run goes on, one server after the other"),
    async function () {
      const release = await laterRelease();
      if (typeof release === "string") skipBecause(this, release);
      let cutting: Promise<void> | undefined;
      const cut = async () => {
        await when("bramble-2", `k3s --version | grep -qF ${release.version}`);
        await powerCut(lab, "bramble-2");
        await takesChanges("bramble-1");
        await boot(lab, "bramble-2");
      };
      const hooks = {
        "bramble-2-k3s": () => {
          cutting = cut();
        },
      };
      changeK3s(release);
      const upgrade = clusterStack();
      const failed = await failure(converge(upgrade, hooks));
      assert.match(failed.message, /bramble-2-k3s/);
      await cutting;
      await wholeAgain();
      await converge(upgrade);
      const versions =
        "k3s kubectl get nodes --output 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'";
      const running = (await asRoot("bramble-1", versions)).split(" ");
      assert.deepEqual([...new Set(running)], [release.version]);
      await wholeAgain();
    },
  );

  it(
    fault("power cut during a removal", "the others lose nothing, and it joins anew"),
    async () => {
      const remove = commandOf(up.registrations, "bramble-3-membership");
      const removing = tryOn(remove.host, remove.delete, remove.stdin);
      await when(remove.host, "pgrep -f 'k3s-node.sh ' >/dev/null");
      await powerCut(lab, "bramble-3");
      const { code, stdout, stderr } = await removing;
      assert.equal(code, 0, `${stdout}${stderr}`);
      assert.deepEqual(await readyNodes("bramble-1"), ["bramble-1*", "bramble-2*", "bramble-4"]);
      await replaceDisk("bramble-3");
      await converge(clusterStack());
      await wholeAgain();
    },
  );
});
