import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import { span } from "../../../operations/lib/diagnosis/check";
import { examine } from "../../../operations/doctor/doctor";
import { exitCodeOf, renderExamined } from "../../../operations/lib/diagnosis/report";
import { existingCluster } from "../../support/program";
import { ledgers } from "../../support/stoppedApps";
import { type Changes, inspected, now } from "./facts";

const day = 86_400;

function examined(changes: Changes = {}) {
  const { inspection, config } = inspected(changes);
  return examine(inspection, config, now);
}

/** `subject id state: found` for each problem. */
function problems(changes: Changes): string[] {
  return examined(changes).flatMap(({ subject, findings }) =>
    findings
      .filter(({ state }) => state === "warn" || state === "fail")
      .map(({ id, state, found }) => `${subject} ${id} ${state}: ${found}`),
  );
}

const fileSystem = {
  mount: "/",
  sizeKb: 30_000_000,
  freeKb: 300_000,
  inodes: 1_000_000,
  freeInodes: 20_000,
  readOnly: true,
  errors: 2,
};

const etcd = { members: [], leader: false, bytes: null, quota: null };

const pod = (name: string, age: number, status: object) => ({
  kind: "Pod",
  metadata: {
    name,
    namespace: "media",
    creationTimestamp: new Date((now - age) * 1000).toISOString(),
  },
  status,
});

const waiting = (reason: string) => [{ ready: false, state: { waiting: { reason } } }];

const release = (version: number, status: string, age: number) => ({
  namespace: "monitoring",
  created: new Date((now - age) * 1000).toISOString(),
  labels: { name: "prometheus", status, version: String(version) },
});

describe("operations/doctor", () => {
  it("finds no problem on healthy Pis, and needs one line for each", () => {
    assert.deepEqual(problems({}), []);
    assert.equal(exitCodeOf(examined()), 0);
    assert.equal(renderExamined(examined(), false).split("\n").length, 6);
  });

  const cases: readonly [string, Changes, readonly string[]][] = [
    [
      "heat and a weak power supply",
      {
        "pi-2": {
          board: { milliCelsius: 82_000, throttled: 0x5_0005 },
        },
      },
      [
        "pi-2 temperature fail: 82 °C",
        "pi-2 throttled fail: under-voltage now, throttled now, under-voltage since boot, throttled since boot",
      ],
    ],
    [
      "one server of three that is off",
      { "pi-3": undefined },
      [
        "cluster quorum warn: 2 of 3 members healthy; not: pi-3",
        "cluster nodes fail: not Ready: pi-3",
        "pi-3 reachable fail: does not answer SSH at 10.69.1.13: is it on?",
      ],
    ],
    [
      "two servers of three that are off",
      { "pi-2": undefined, "pi-3": undefined },
      [
        "cluster quorum fail: 1 of 3 members healthy: the cluster takes no changes",
        "cluster nodes fail: not Ready: pi-2, pi-3",
        "pi-2 reachable fail: does not answer SSH at 10.69.1.12: is it on?",
        "pi-3 reachable fail: does not answer SSH at 10.69.1.13: is it on?",
      ],
    ],
    [
      "clocks that are wrong, without the time that the call took",
      {
        "pi-2": { started: now + 2 * day + 1, ended: now + 2 * day + 4 },
        "pi-4": { started: now - 60, ended: now - 58 },
      },
      [
        "pi-2 clock fail: at least 47 hours ahead of this machine",
        "pi-4 clock fail: at least 60 s behind this machine",
      ],
    ],
    [
      "a full disk that is read-only",
      { "pi-1": { filesystems: [fileSystem], disk: { kind: "sd", life: 8 } } },
      [
        "pi-1 space fail: / is 99 % full, 300 MB free",
        "pi-1 read-only fail: read-only: /",
        "pi-1 disk-errors fail: 2 in /",
        "pi-1 disk-kind warn: sd, 80 % of its life used",
      ],
    ],
    [
      "slow writes",
      {
        "pi-2": {
          etcd: {
            ...etcd,
            writes: [
              { seconds: 0.064, count: 90 },
              { seconds: null, count: 100 },
            ],
          },
        },
      },
      ["pi-2 etcd-writes fail: 99 % within more than 8 s"],
    ],
    [
      "two servers with the virtual address",
      { "pi-2": { virtualIp: { held: true, answers: true } } },
      ["cluster virtual-ip fail: 10.69.1.10 is on pi-1, pi-2 at once"],
    ],
    [
      "a virtual address that another machine has",
      { "pi-1": { virtualIp: { held: false, answers: true } } },
      ["cluster virtual-ip fail: 10.69.1.10 answers, but is on none of these hosts"],
    ],
    [
      "a UPS that does not answer",
      { "pi-2": { silentUps: "the UPS ups@localhost does not answer" } },
      ["pi-2 ups fail: the UPS ups@localhost does not answer"],
    ],
    [
      "certificates that expire, a pending reboot and a service that does not stay up",
      {
        "pi-2": {
          certificates: [{ path: "agent/client-kubelet.crt", end: now + 5 * day }],
          rebootReason: "/run/reboot-required: linux-image",
        },
        "pi-4": { service: { unit: "k3s-agent", state: "activating", restarts: 7 } },
      },
      [
        "pi-2 reboot warn: /run/reboot-required: linux-image",
        "pi-2 certificates fail: 5 days left (agent/client-kubelet.crt)",
        "pi-4 service fail: k3s-agent is activating",
      ],
    ],
    [
      "pods that were refused",
      {
        "pi-1": {
          failedCreations: {
            items: [
              {
                kind: "Event",
                metadata: { name: "e", namespace: "games" },
                involvedObject: { kind: "ReplicaSet", name: "a" },
              },
            ],
          },
        },
      },
      ["cluster refused warn: games/ReplicaSet/a"],
    ],
  ];
  for (const [what, changes, expected] of cases) {
    it(`finds ${what}`, () => {
      assert.deepEqual(problems(changes), expected);
      const failed = expected.some((line) => line.includes(" fail: "));
      assert.equal(exitCodeOf(examined(changes)), failed ? 1 : 0);
      for (const { findings } of examined(changes)) {
        for (const { state, fix } of findings) {
          assert.equal(state === "warn" || state === "fail", fix !== undefined);
        }
      }
    });
  }

  /** The checks of a subject in a state. */
  const ids = (changes: Changes, subject: string, state: string) =>
    examined(changes)
      .filter((one) => one.subject === subject)
      .flatMap(({ findings }) => findings.filter((one) => one.state === state).map(({ id }) => id));

  it("passes no check of the cluster, and names no runbook, where no host answers", () => {
    const off = Object.fromEntries([1, 2, 3, 4].map((at) => [`pi-${String(at)}`, undefined]));
    const text = renderExamined(examined(off), true);
    assert.match(text, /^cluster: 0 ok, 10 not checked$/m);
    assert.doesNotMatch(text, /failover/);
  });

  it("passes no check on a list that is empty or could not be read", () => {
    const blind = { objects: { items: [] }, failedCreations: null, releases: null };
    const changes = { "pi-1": blind, "pi-2": blind, "pi-3": blind, "pi-4": { filesystems: null } };
    const ofCluster = ["cordoned", "versions", "pods", "refused", "releases", "backups"];
    assert.deepEqual(ids(changes, "cluster", "unknown"), ofCluster);
    assert.deepEqual(ids(changes, "pi-4", "unknown"), ["space", "read-only", "disk-errors"]);
  });

  it("does not call backups fresh before the first one", () => {
    const creationTimestamp = new Date((now - 60) * 1000).toISOString();
    const annotations = { "bramble.dev/copies": "notes" };
    const metadata = { name: "backup-notes", namespace: "apps", annotations, creationTimestamp };
    const after = (status: object) => ({
      "pi-1": { objects: { items: [{ kind: "CronJob", metadata, status }] } },
    });
    assert.ok(ids(after({}), "cluster", "unknown").includes("backups"));
    const overdue = after({ lastSuccessfulTime: new Date((now - 3 * day) * 1000).toISOString() });
    assert.ok(ids(overdue, "cluster", "fail").includes("backups"));
    const done = after({ lastSuccessfulTime: creationTimestamp });
    assert.ok(ids(done, "cluster", "ok").includes("backups"));
  });

  it("fails for an app that stays stopped, with the command that ends it", () => {
    const having = (ledger: object) => ({ "pi-1": { ledgers: { items: [ledger] } } });
    const report = (ledger: object) => renderExamined(examined(having(ledger)), false);
    assert.match(
      report(ledgers.held),
      /FAIL .* backend stays stopped, because its migration has failed\n +→ .*rollback backend --data/,
    );
    assert.match(report(ledgers.unrestored), /FAIL .*the disk is full\n +→ .*apps restore/);
    const foreign = { ...ledgers.held, metadata: { name: "ledger", namespace: "other" } };
    for (const ledger of [ledgers.updating, ledgers.restoring, foreign])
      assert.deepEqual(problems(having(ledger)), []);
  });

  it("does not pass a ledger that it could not read", () => {
    const blind = { ledgers: null };
    const changes = { "pi-1": blind, "pi-2": blind, "pi-3": blind };
    assert.ok(ids(changes, "cluster", "unknown").includes("stopped"));
  });

  it("names the init container that holds a pod up", () => {
    const { inspection, config } = inspected();
    const status = {
      phase: "Pending",
      initContainerStatuses: waiting("ImagePullBackOff"),
      containerStatuses: waiting("PodInitializing"),
    };
    const [cluster] = examine({ ...inspection, objects: [pod("new", 20, status)] }, config, now);
    assert.match(
      cluster?.findings.find(({ id }) => id === "pods")?.found ?? "",
      /new \(ImagePullBackOff\)$/,
    );
  });

  it("lists pods that do not run, not those that ended or start", () => {
    const { inspection, config } = inspected();
    const pods = [
      pod("done", day, { phase: "Succeeded" }),
      pod("new", 20, { phase: "Pending", containerStatuses: waiting("ContainerCreating") }),
      pod("stuck", day, { phase: "Pending" }),
      pod("crashes", 60, { phase: "Running", containerStatuses: waiting("CrashLoopBackOff") }),
    ];
    const objects = inspected({ "pi-1": { objects: { items: pods } } }).inspection.hosts[0]?.facts
      ?.objects;
    const [cluster] = examine({ ...inspection, objects: objects ?? [] }, config, now);
    assert.equal(
      cluster?.findings.find(({ id }) => id === "pods")?.found,
      "2 do not run: media/stuck (Pending), media/crashes (CrashLoopBackOff)",
    );
  });

  it("finds a release that Helm did not finish, with the command that unlocks it", () => {
    const state = (status: string, age: number) => {
      const releases = [release(2, status, age), release(1, "deployed", day)];
      return examined({ "pi-1": { releases } })
        .flatMap(({ findings }) => findings)
        .find(({ id }) => id === "releases");
    };
    const stuck = state("pending-upgrade", 3600);
    assert.equal(stuck?.state, "fail");
    assert.equal(stuck.fix, "`pulumi up` finishes it");
    assert.equal(state("pending-upgrade", 60)?.state, "ok");
    assert.equal(state("failed", 60)?.state, "warn");
    assert.equal(state("deployed", 60)?.state, "ok");
  });

  it("checks a cluster of the user's without asking for hosts or etcd", () => {
    const { inspection } = inspected();
    const { config } = parseConfig(existingCluster);
    assert.ok(config);
    const nodes = inspection.nodes.map((node) => ({ ...node, ready: node.name !== "pi-2" }));
    const found = examine({ ...inspection, hosts: [], members: [], nodes }, config, now);
    assert.deepEqual(
      found.flatMap(({ findings }) => findings.map(({ id, state }) => `${id} ${state}`)),
      [
        "nodes fail",
        "cordoned ok",
        "pods unknown",
        "refused ok",
        "releases unknown",
        "backups unknown",
      ],
    );
  });

  it("writes time spans in the largest unit that fits", () => {
    assert.deepEqual([0.25, 45, 200, 9000, 200_000].map(span), [
      "0.3 s",
      "45 s",
      "3 minutes",
      "2 hours",
      "2 days",
    ]);
  });
});
