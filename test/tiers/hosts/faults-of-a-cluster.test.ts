import { strict as assert } from "node:assert";
import { partition } from "../../../lab/hosts";
import { fault } from "../support/faults";
import {
  type BringUp,
  clusterRows,
  clusterStack,
  clusterUp,
  takesChanges,
  whole,
  wholeAgain,
} from "./cluster";
import { when, asRoot, blank, converge, lab, row, spare, testedK3s, tryOn } from "./lab";
import { commandOf, readyNodes } from "./observe";
import { failure } from "../support/run";

describe("faults of a cluster", () => {
  let up: BringUp;

  beforeEach(async () => {
    up = await clusterUp();
  });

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
      await asRoot("bramble-1", "systemctl stop k3s");
      const leases = "get leases -n kube-system kube-controller-manager kube-scheduler";
      await when("bramble-2", `[[ $(k3s kubectl ${leases} | grep -c ' bramble-[23]_') == 2 ]]`);
      await asRoot("bramble-1", "systemctl start k3s");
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
});
