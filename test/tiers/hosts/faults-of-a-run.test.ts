import { strict as assert } from "node:assert";
import { cpSync } from "node:fs";
import { imageReference, images } from "../../../catalogue/images";
import { boot, powerCut } from "../../../lab/hosts";
import { slowDisk } from "./slowDisk";
import { eventually } from "../support/eventually";
import { fault } from "../support/faults";
import { setUp } from "../support/order";
import type { Hooks } from "../support/run";
import { skipBecause } from "../support/skip";
import { when, forget, asRoot, blank, converge, lab, row, spare, stackFolder, tryOn } from "./lab";
import { readyNodes, runningSince } from "./observe";
import { failure } from "../support/run";

const stack = "faults";

function run(hooks: Hooks = {}, k3s: Readonly<Record<string, unknown>> = {}, again = false) {
  return converge({ stack, hosts: [row(spare)], k3s, again }, hooks);
}

/** The stack's cluster is up, also where a test before has failed. */
async function clusterUp(): Promise<void> {
  if ((await tryOn(spare, "systemctl is-active k3s")).code !== 0) await run();
}

/** Some phases of a run on one host: its resource, text in its command, and a later event to wait for. */
const phases: readonly (readonly [
  phase: string,
  resource: string,
  text: string,
  event?: string,
])[] = [
  ["scripts are installed", `${spare}-scripts`, "bundle.sh"],
  [
    "the system is prepared",
    `${spare}-prepare`,
    "prepare.sh",
    "test -e /etc/modules-load.d/bramble.conf",
  ],
  ["k3s starts", `${spare}-k3s`, "/k3s.sh", "test -d /var/lib/rancher/k3s/server/db/etcd/member"],
];

/** Notes when a command with this text starts, and keeps its session open: it cannot end before the kill. */
const watchFor = (text: string) => `rm -f /tmp/started; cat >/home/pi/.bashrc <<'END'
if [[ $BASH_EXECUTION_STRING =~ ${text} ]]; then
  touch /tmp/started
  (while [ -e ~/.bashrc ]; do sleep 0.1; done) &
fi
END`;

/** How often k3s was started. */
const starts = "journalctl --unit k3s --output cat | grep -c '^Started ' || true";

/** Ends every SSH session of the host once a script runs, ours included, but not what runs in them. */
async function dropSessionsIn(script: string): Promise<void> {
  // Since OpenSSH 9.8, a session's process is named sshd-session.
  const drop = `until pgrep -f ^bash./usr/local/lib/bramble/${script}; do sleep 0.1; done; pkill -KILL -f "^sshd(-session)?: pi"`;
  await tryOn(spare, `sudo -n systemd-run --quiet --collect --no-block sh -c '${drop}'`);
}

describe("faults of a run", () => {
  setUp(async () => {
    forget(stack);
    await blank(spare);
  });

  for (const [phase, resource, text, event = "true"] of phases) {
    it(fault("kill -9 of the run", `while ${phase}`), async () => {
      let killing: Promise<void> | undefined;
      const arm = async (kill: () => void) => {
        await asRoot(spare, watchFor(text));
        killing = when(spare, `test -e /tmp/started && ${event}`).then(kill);
      };
      const { begun, made, message } = await failure(run({ [resource]: arm }, {}, true));
      await killing;
      await asRoot(spare, "rm /home/pi/.bashrc");
      assert.ok(begun.includes(resource), message);
      assert.equal(message, "the run was killed");
      assert.ok(!made.includes(resource));
    });
  }

  it(
    fault("kill -9 of the run", "the next run goes on to a whole cluster, begun once"),
    async () => {
      await run();
      assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
      // Killed before k3s served, it is started once more, and no oftener.
      assert.ok(Number(await asRoot(spare, starts)) <= 2);
      // Without this note the next run would restart it.
      await asRoot(spare, "test -s /var/lib/bramble/k3s-applied");
    },
  );

  it(fault("SSH dropping mid-script", "k3s restarts under it, and no token is told"), async () => {
    await clusterUp();
    const changed = { tlsSans: ["dropped.bramble.test"] };
    const restarting = await failure(
      run({ [`${spare}-k3s`]: () => dropSessionsIn("k3s.sh") }, changed),
    );
    assert.match(restarting.message, /^bramble-5-k3s: .*exited/m);
    await run({}, changed);
    assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
    assert.match(await asRoot(spare, "cat /etc/rancher/k3s/config.yaml"), /dropped\.bramble\.test/);
    const told = [restarting.message, ...restarting.log].join("\n");
    for (const secret of restarting.passwords) assert.ok(!told.includes(secret));
  });

  it(fault("second operator", "two runs at once end as one: a single restart"), async () => {
    await clusterUp();
    const other = "faults-second";
    cpSync(stackFolder(stack), stackFolder(other), { recursive: true });
    const changed = { tlsSans: ["second.bramble.test"] };
    const second = { stack: other, hosts: [row(spare)], k3s: changed };
    const before = Number(await asRoot(spare, starts));
    await Promise.all([run({}, changed), converge(second)]);
    assert.equal(Number(await asRoot(spare, starts)), before + 1);
    assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
  });

  it(
    fault("corrupted binary", "a staged binary that rotted is brought anew before it is used"),
    async () => {
      await run();
      const since = await runningSince(spare);
      const binary = `$(find /var/lib/bramble/k3s -name 'k3s-v*' ! -name '*.sha256')`;
      await asRoot(spare, `printf rot | dd of="${binary}" bs=1 seek=4096 conv=notrunc status=none`);
      const { log } = await run({}, {}, true);
      assert.match(log.join("\n"), /stage k3s v/);
      assert.equal(
        await asRoot(spare, `cmp "${binary}" /usr/local/bin/k3s && echo same`),
        "same\n",
      );
      assert.equal(await runningSince(spare), since);
    },
  );

  it(fault("power cut after a pull", "the image still starts"), async () => {
    await clusterUp();
    const kubectl = (words: string) => asRoot(spare, `k3s kubectl -n kube-system ${words}`);
    const outputOfPod = async (name: string) => {
      // The pod keeps running, because the kernel syncs the disk when a container's root is unmounted.
      const command = "sh -c 'echo whole; exec sleep 9999'";
      const spec = { nodeName: spare, terminationGracePeriodSeconds: 1 };
      await kubectl(
        `run ${name} --image ${imageReference(images.busybox)} --overrides '${JSON.stringify({ spec })}' --command -- ${command}`,
      );
      return eventually(() => kubectl(`logs ${name}`), Boolean, 120);
    };
    assert.equal(await outputOfPod("before"), "whole\n");
    await powerCut(lab, spare);
    await boot(lab, spare);
    await when(spare, "systemctl is-active --quiet k3s");
    assert.equal(await outputOfPod("after"), "whole\n");
    await kubectl("delete pods before after");
  });

  it(
    fault("clock two days off", "a host whose clock nothing keeps is refused, with the fix"),
    async () => {
      // All hosts share the machine's clock, and no namespace shifts it: what is shown is the guard
      // against it, not what a wrong clock does to certificates.
      await asRoot(
        spare,
        `mkdir -p /run/shims
       printf '#!/bin/sh\\nexit 1\\n' >/run/shims/detect
       printf '#!/bin/sh\\necho no\\n' >/run/shims/timedatectl
       chmod 755 /run/shims/*
       mount --bind /run/shims/detect /usr/bin/systemd-detect-virt
       mount --bind /run/shims/timedatectl /usr/bin/timedatectl`,
      );
      try {
        const { message } = await failure(run({}, {}, true));
        assert.match(message, /bramble-5: the clock is not synchronised: enable NTP/);
      } finally {
        await asRoot(spare, "umount /usr/bin/timedatectl /usr/bin/systemd-detect-virt");
      }
    },
  );

  it(
    fault("slow disk", "twenty writes a second: k3s restarts late, and serves"),
    async function () {
      const trouble = await slowDisk(lab, spare, 20);
      if (trouble !== undefined) skipBecause(this, trouble);
      try {
        await run({}, { tlsSans: ["slow.bramble.test"] });
        assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
      } finally {
        await slowDisk(lab, spare, 0);
      }
    },
  );
});

describe("a typo in the first start of a cluster", () => {
  it("is named, and the cluster begins once it is corrected", async () => {
    forget(stack);
    await blank(spare);
    const flag = (name: string) => ({ config: { "kube-apiserver-arg": [`${name}=90s`] } });
    const { message, log } = await failure(run({}, flag("request-timout")));
    const reason = /k3s\.service does not serve after 15 starts: .*unknown flag: --request-timout/;
    assert.match([message, ...log].join("\n"), reason);
    await run({}, flag("request-timeout"));
    assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
  });
});
