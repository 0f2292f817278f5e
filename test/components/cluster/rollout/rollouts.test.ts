import assert from "node:assert/strict";
import { dnsWaits } from "../../../../components/cluster/rollout/dns";
import { troubleOf } from "../../../../components/cluster/rollout/pods";
import { Rollouts } from "../../../../components/cluster/rollout/Rollouts";
import { restartCrashing } from "../../../../components/cluster/rollout/workloads";

const template = (image: string) => ({ spec: { containers: [{ image }] } });
const notes = {
  kind: "Deployment",
  namespace: "apps",
  name: "notes",
  wanted: { replicas: 1, template: template("notes:2") },
} as const;

const revision = (number: string) => ({ "deployment.kubernetes.io/revision": number });
const ready = { observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
const starting = { ...ready, availableReplicas: 0 };

const workload = (status: object, spec: object = {}) => ({
  metadata: { uid: "workload", generation: 2, annotations: revision("2") },
  spec: { replicas: 1, template: template("notes:2"), ...spec },
  status,
});

const replicasets = {
  items: ["1", "2"].map((number) => ({
    metadata: {
      uid: `set-${number}`,
      annotations: revision(number),
      ownerReferences: [{ uid: "workload" }],
    },
    spec: { replicas: 1 },
  })),
};

const pod = (status: object, uid = "new", owner = "set-2") => ({
  metadata: { name: `notes-${uid}`, namespace: "apps", uid, ownerReferences: [{ uid: owner }] },
  status,
});

const waiting = (reason: string, message: string) => ({
  containerStatuses: [{ name: "notes", state: { waiting: { reason, message } } }],
});

const crashed = (restartCount: number) => ({
  containerStatuses: [
    {
      name: "notes",
      restartCount,
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { exitCode: 3, reason: "Error" } },
    },
  ],
});

/** Restarts of a container that always crashes, at a second of its life: Kubernetes' back-off. */
const restartsAt = (second: number) => [1, 11, 31, 71].filter((one) => one <= second).length;

const unschedulable = (message: string) => ({ conditions: [{ reason: "Unschedulable", message }] });

type Answers = Record<string, object | string | undefined>;

/** A stand-in for the API that answers by the end of a path, with a clock that each pause moves. */
function cluster(answersAt: (second: number, deleted: readonly string[]) => Answers) {
  let second = 0;
  const deleted: string[] = [];
  const api = (path: string, method?: string) => {
    const [bare = ""] = path.split("?");
    if (method === "DELETE") deleted.push(bare);
    const answers = Object.entries({ replicasets, ...answersAt(second, deleted) } as Answers);
    const answer = answers.find(([end]) => bare.endsWith(`/${end}`))?.[1];
    return Promise.resolve(typeof answer === "object" ? JSON.stringify(answer) : answer);
  };
  const clock = { now: () => second * 1000, pause: () => Promise.resolve((second += 1)) };
  const rollouts = new Rollouts(api, () => undefined, clock);
  const outcome = (wait: Promise<unknown>) =>
    wait.then(
      () => ({ second, error: "" }),
      (error: unknown) => ({ second, error: (error as Error).message }),
    );
  return { rollouts, outcome, deleted };
}

function waitFor(answersAt: Parameters<typeof cluster>[0]) {
  const { rollouts, outcome } = cluster(answersAt);
  return outcome(rollouts.ready(notes));
}

const withPod = (status: object) => ({ notes: workload(starting), pods: { items: [pod(status)] } });

describe("how `pulumi up` waits for an app", () => {
  it("does not take the old pod of a Recreate for the new one", async () => {
    const states = [
      { ...ready, observedGeneration: 1 },
      { ...ready, updatedReplicas: 0 },
      starting,
      ready,
    ];
    assert.deepEqual(await waitFor((second) => ({ notes: workload(states[second] ?? {}) })), {
      second: 3,
      error: "",
    });
  });

  it("fails within a minute when the host lacks a folder or device", async () => {
    const message =
      'MountVolume.SetUp failed for volume "data-0" : hostPath type check failed: /srv/photos is not a directory';
    const mounting = pod({ conditions: [{ type: "PodReadyToStartContainers", status: "False" }] });
    const { second, error } = await waitFor(() => ({
      notes: workload(starting),
      pods: {
        items: [{ ...mounting, spec: { volumes: [{ hostPath: { path: "/srv/photos" } }] } }],
      },
      events: { items: [{ reason: "FailedMount", message }] },
    }));
    assert.ok(second < 60);
    assert.match(error, /\/srv\/photos is not a directory\n→ the host in `node` lacks this folder/);
  });

  it("fails at the fourth crash, with the pod's last lines and the fix", async () => {
    const ended = await waitFor((second) => ({
      ...withPod(crashed(restartsAt(second))),
      log: "open /data/notes.db: permission denied\n",
    }));
    assert.deepEqual(ended, {
      second: 32,
      error: `apps/notes does not start: notes ended with exit code 3 (Error)
  open /data/notes.db: permission denied
→ set \`user\` to the one that the image expects`,
    });
  });

  for (const [status, seconds, says] of [
    [waiting("ErrImagePull", "notes:2: not found"), 6, /not found\n→ check name and tag/],
    [waiting("ImagePullBackOff", "no match for platform in manifest"), 6, /use one for arm64/],
    [waiting("ErrImagePull", "dial tcp: i/o timeout"), 301, /i\/o timeout/],
    [
      waiting("CreateContainerConfigError", "has runAsNonRoot and image will run as root"),
      46,
      /user: root/,
    ],
    [unschedulable("0/4 nodes are available: 4 Insufficient memory."), 46, /lower `resources`/],
    [unschedulable("1 node(s) had untolerated taint, 3 Insufficient memory."), 301, /taint/],
    [waiting("CreateContainerError", "context deadline exceeded"), 901, /deadline exceeded/],
    [waiting("CreateContainerError", 'failed to reserve container name "x"'), 901, /to reserve/],
    [waiting("CreateContainerConfigError", "failed to sync secret cache"), 901, /secret cache/],
    [waiting("ErrImagePull", "read tcp 10.0.0.1:50403 was reset"), 301, /was reset/],
    [
      waiting(
        "ImagePullBackOff",
        'Back-off pulling image "a/b:2": ErrImagePull: rpc error: code = NotFound desc = failed to pull and unpack image "docker.io/a/b:2": failed to resolve reference "docker.io/a/b:2": docker.io/a/b:2: not found',
      ),
      6,
      /start: ImagePullBackOff: docker.io\/a\/b:2: not found\n/,
    ],
    [waiting("ContainerCreating", ""), 901, /not ready within 15 minutes/],
  ] as const) {
    it(`gives up after ${seconds} s on ${says.source}`, async () => {
      const { second, error } = await waitFor(() => withPod(status));
      assert.match(error, says);
      assert.equal(second, seconds);
    });
  }

  it("goes on while an image is pulled, and counts the start from the end of the pull", async () => {
    const event = (reason: string) => ({ reason, message: "Pulling image", lastTimestamp: "1" });
    const pulledAt = (end: number) =>
      waitFor((second) => ({
        ...withPod(waiting("ContainerCreating", "")),
        events: { items: (second < end ? ["Pulling"] : ["Pulling", "Pulled"]).map(event) },
      }));
    assert.equal((await pulledAt(2400)).second, 2400 + 901);
    const endless = await pulledAt(Infinity);
    assert.equal(endless.second, 7201);
    assert.match(endless.error, /Pulling image\n→ the download is slow/);
  });

  it("does not take an evicted pod for an app that has ended", async () => {
    const evicted = {
      phase: "Succeeded",
      conditions: [{ type: "DisruptionTarget", status: "True", message: "low on memory" }],
      containerStatuses: [{ name: "notes", state: { terminated: { exitCode: 0 } } }],
    };
    assert.doesNotMatch((await waitFor(() => withPod(evicted))).error, /exit code/);
    assert.equal(troubleOf(pod(evicted), false)?.line, "its pod was evicted: low on memory");
  });

  it("fails when a quota or Pod Security refuses the pod", async () => {
    const conditions = [
      { type: "ReplicaFailure", status: "True", message: "exceeded quota: apps" },
    ];
    const { second, error } = await waitFor(() => ({ notes: workload({ conditions }) }));
    assert.match(error, /exceeded quota: apps\n→ raise the namespace's quota/);
    assert.equal(second, 46);
  });

  it("does not blame the new version for the pod of the old one", async () => {
    const pods = { items: [pod(waiting("ErrImagePull", "not found"), "old", "set-1"), pod({})] };
    const ended = await waitFor((second) => ({
      notes: workload(second < 99 ? starting : ready),
      pods,
    }));
    assert.deepEqual(ended, { second: 99, error: "" });
  });

  it("gives a pod that crashed before this run one new try", async () => {
    const { rollouts, outcome, deleted } = cluster((second, gone) => ({
      notes: workload(starting),
      pods: {
        items: [gone.length === 0 ? pod(crashed(40), "before") : pod(crashed(restartsAt(second)))],
      },
    }));
    await restartCrashing(rollouts.api, notes, () => undefined);
    assert.equal((await outcome(rollouts.ready(notes))).second, 32);
    assert.deepEqual(deleted, ["/api/v1/namespaces/apps/pods/notes-before"]);
  });

  it("deletes nothing itself, and blames an old pod only for a new crash", async () => {
    const { rollouts, outcome, deleted } = cluster((second) =>
      withPod(crashed(second < 200 ? 40 : 41)),
    );
    assert.equal((await outcome(rollouts.ready(notes))).second, 201);
    assert.deepEqual(deleted, []);
  });

  it("lets an app crash while an app that it calls is still starting", async () => {
    const { rollouts } = cluster((second) => ({
      // Kubernetes tries it again two minutes after its peer has started.
      notes: workload(second < 520 ? starting : ready),
      search: { ...workload(second < 400 ? starting : ready), metadata: { generation: 2 } },
      pods: { items: [pod(crashed(restartsAt(second)))] },
    }));
    await assert.doesNotReject(
      Promise.all([
        rollouts.ready(notes, ["search"]),
        rollouts.ready({ ...notes, name: "search" }),
      ]),
    );
  });

  it("fails within two minutes without a pod network or a mounted Secret, unless that is over", async () => {
    const failed = (reason: string, message: string) => ({ reason, message, lastTimestamp: "1" });
    const sandbox = failed("FailedCreatePodSandBox", "Failed to create pod sandbox: no subnet.env");
    const mount = failed("FailedMount", 'MountVolume.SetUp failed: secret "key" not found');
    const after = (items: object[], more = {}) =>
      waitFor(() => ({
        ...withPod({ conditions: [{ type: "PodReadyToStartContainers", status: "False" }] }),
        events: { items },
        ...more,
      }));
    const [noNetwork, noSecret] = [await after([sandbox]), await after([mount])];
    assert.deepEqual([noNetwork.second, noSecret.second], [76, 76]);
    assert.match(noNetwork.error, /no subnet.env\n→ the pod network/);
    assert.match(noSecret.error, /secret "key" not found/);
    assert.equal((await after([sandbox, { reason: "Pulled", lastTimestamp: "2" }])).second, 901);
    assert.equal((await after([mount], { "secrets/key": {} })).second, 901);
  });

  it("waits for a DaemonSet on every node that is up", async () => {
    const node = (status: string) => ({ status: { conditions: [{ type: "Ready", status }] } });
    const status = { desiredNumberScheduled: 2, updatedNumberScheduled: 2, numberAvailable: 1 };
    const errorWith = async (other: string) => {
      const { rollouts, outcome } = cluster(() => ({
        notes: workload({ observedGeneration: 2, ...status }),
        pods: { items: [pod(waiting("InvalidImageName", ""), "new", "workload")] },
        nodes: { items: [node("True"), node(other)] },
      }));
      return (await outcome(rollouts.ready({ ...notes, kind: "DaemonSet" }))).error;
    };
    assert.match(await errorWith("True"), /does not start: InvalidImageName/);
    assert.equal(await errorWith("Unknown"), "");
  });

  it("ends the waits for all other apps with the first failure", async () => {
    const { rollouts, outcome } = cluster(() => ({
      ...withPod(waiting("InvalidImageName", "")),
      search: { ...workload(starting), metadata: {} },
    }));
    const [first, other] = await Promise.all(
      [notes, { ...notes, name: "search" }].map((one) => outcome(rollouts.ready(one))),
    );
    assert.equal(other?.error, first?.error);
    assert.ok((other?.second ?? NaN) < 20);
  });

  it("waits as long as its data is being restored", async () => {
    const awaiting = { initContainerStatuses: [{ name: "await-data-0", state: { running: {} } }] };
    const { rollouts, outcome } = cluster((second) =>
      second < 5000 ? withPod(awaiting) : { notes: workload(ready) },
    );
    rollouts.dataWaits = () => Promise.resolve([{ line: "", patience: Infinity }]);
    assert.deepEqual(await outcome(rollouts.ready(notes)), { second: 5000, error: "" });
  });

  it("fails if the cluster runs something else than the stack file says", async () => {
    for (const [live, says] of [
      [undefined, "was deleted"],
      [workload({ observedGeneration: 2 }, { replicas: 0 }), "was scaled to 0"],
      [workload(ready, { template: template("notes:3") }), "was changed from notes:2 to notes:3"],
    ] as const) {
      assert.equal(
        (await waitFor(() => ({ notes: live }))).error,
        `apps/notes does not start: its Deployment ${says} outside Pulumi\n→ pulumi up --refresh puts it back`,
      );
    }
  });

  it("fails with the words of a Job that has failed", async () => {
    const terminated = { exitCode: 1, reason: "Error" };
    const status = {
      phase: "Failed",
      containerStatuses: [{ name: "notes", state: { terminated } }],
    };
    const { rollouts, outcome } = cluster(() => ({
      notes: workload({ conditions: [{ type: "Failed", status: "True" }] }),
      pods: { items: [pod(status, "new", "workload")] },
      log: "migration 7 failed",
    }));
    const { second, error } = await outcome(rollouts.ready({ ...notes, kind: "Job" }));
    assert.match(error, /exit code 1 \(Error\)\n {2}migration 7 failed/);
    assert.equal(second, 1);
  });
});

describe("how `pulumi up` waits for what the Prometheus operator makes", () => {
  const annotations = { "meta.helm.sh/release-name": "monitoring" };
  const alertmanager = (status: string, observedGeneration = 2) => ({
    metadata: { name: "main", generation: 2, annotations },
    status: {
      conditions: [{ type: "Reconciled", status, observedGeneration, message: "bad route" }],
    },
  });
  const release = (answersAt: (second: number) => Answers) => {
    const { rollouts, outcome } = cluster((second) => ({
      alertmanagers: { items: [alertmanager("True")] },
      deployments: { items: [{ metadata: { name: "of-somebody-else" } }] },
      "alertmanagers/main": alertmanager("True"),
      "statefulsets/alertmanager-main": workload(ready),
      ...answersAt(second),
    }));
    return outcome(rollouts.releaseReady("monitoring", "monitoring"));
  };

  it("fails when Alertmanager crashes", async () => {
    const { error } = await release((second) => ({
      "statefulsets/alertmanager-main": workload(starting),
      pods: { items: [pod(crashed(restartsAt(second)), "0", "workload")] },
      log: 'template: function "reReplace" not defined',
    }));
    assert.match(
      error,
      /^monitoring\/alertmanager-main does not start: .*\n {2}template: function/,
    );
  });

  it("does not take the StatefulSet from before the change for the new one", async () => {
    const ended = await release((second) => ({
      "alertmanagers/main": alertmanager("True", second < 20 ? 1 : 2),
    }));
    assert.deepEqual(ended, { second: 20, error: "" });
  });

  it("fails when the operator refuses the configuration", async () => {
    const { error } = await release(() => ({ "alertmanagers/main": alertmanager("False") }));
    assert.match(error, /does not start: bad route/);
  });
});

describe("how `pulumi up` waits for the cluster's DNS", () => {
  const service = { "services/kube-dns": { spec: { selector: { "k8s-app": "kube-dns" } } } };
  const running = (more = {}) => ({ containerStatuses: [{ state: { running: {} }, ...more }] });
  const withDns = async (answers: Answers) => {
    const warnings: string[] = [];
    const { rollouts, outcome } = cluster(() => ({ notes: workload(ready), ...answers }));
    rollouts.dnsWaits = () => dnsWaits(rollouts.api, (line) => warnings.push(line));
    return { ...(await outcome(rollouts.ready(notes))), warnings };
  };
  const withPods = (...all: object[]) =>
    withDns({ ...service, pods: { items: all.map((status) => pod(status)) } });

  it("needs one pod that is ready", async () => {
    const isReady = { conditions: [{ type: "Ready", status: "True" }] };
    assert.deepEqual(await withPods(running(), isReady), { second: 0, error: "", warnings: [] });
  });

  it("names it within two minutes if it has no pod, or one that is not ready", async () => {
    for (const ended of [await withPods(), await withPods(running())]) {
      assert.equal(ended.second, 76);
      assert.match(ended.error, /^the cluster has no DNS: .*\n→ check the pod network/);
    }
  });

  it("does not take the restarts of earlier power cuts for a crash loop at first sight", async () => {
    assert.equal((await withPods(crashed(3))).second, 76);
  });

  it("gives it time to pull its image, and to leave a dead host", async () => {
    assert.equal((await withPods(waiting("ContainerCreating", ""))).second, 901);
    assert.equal((await withPods(running({ ready: true }))).second, 421);
  });

  it("says so if the cluster has another one", async () => {
    const { error, warnings } = await withDns({});
    assert.equal(error, "");
    assert.match(warnings.join(), /DNS was not checked/);
  });
});

describe("the wait for a slow start", () => {
  const probed = (minutes: number, more: object = {}) => ({
    containers: [
      {
        name: "notes",
        image: "notes:2",
        startupProbe: { periodSeconds: 5, failureThreshold: minutes * 12 },
        ...more,
      },
    ],
  });
  const running = { name: "notes", started: false, state: { running: {} } };
  const restarted = (seconds: number, restartCount = 1) => {
    const [startedAt, finishedAt] = [0, seconds].map((one) => new Date(one * 1000).toISOString());
    const terminated = { exitCode: 137, reason: "Error", startedAt, finishedAt };
    return { ...running, restartCount, lastState: { terminated } };
  };
  const answers = (spec: object, container: object, status = starting, replicas = 1) => ({
    notes: workload(status, { replicas, template: { spec } }),
    pods: { items: [{ ...pod({ containerStatuses: [container] }), spec }] },
  });

  it("lasts as long as the startup probe allows, also after a crash", async () => {
    const outcome = await waitFor((second) =>
      answers(probed(60), second < 9 ? running : restarted(9), second < 3500 ? starting : ready),
    );
    assert.deepEqual(outcome, { second: 3500, error: "" });
  });

  it("allows for replicas that start in turn, and names the key when it ends", async () => {
    const { error } = await waitFor(() => answers(probed(30), running, starting, 2));
    assert.match(error, /not ready within 65 minutes\n→ .*`startMinutes`/);
  });

  for (const restarts of [1, 4]) {
    it(`ends without certainty at restart ${restarts} by the probe`, async () => {
      const killed = {
        ...restarted(655, restarts),
        state: { waiting: { reason: "CrashLoopBackOff" } },
      };
      const { rollouts, outcome } = cluster((second) =>
        answers(probed(10), second < 655 ? running : killed),
      );
      const trial = rollouts.trial(notes, [], () => false);
      assert.equal((await outcome(trial)).second, 656);
      const failure = await trial;
      assert.equal(failure?.isCertain, false);
      assert.match(
        failure.message,
        /health check within 10 minutes, so Kubernetes .*\n→ .*`startMinutes`/,
      );
    });
  }

  it("does not follow the endless probe of a pod that waits for its data", async () => {
    const spec = probed(600, { env: [{ name: "WAITS_FOR" }] });
    assert.equal((await waitFor(() => answers(spec, running))).second, 901);
  });

  it("lasts as long for an app that crashes until the slow one is ready", async () => {
    const { rollouts, outcome } = cluster((second) => ({
      notes: workload(second < 3500 ? starting : ready),
      pods: { items: [pod(crashed(restartsAt(second)))] },
      db: {
        ...answers(probed(60), running, second < 3500 ? starting : ready).notes,
        metadata: { uid: "db", generation: 2 },
      },
    }));
    const both = [rollouts.ready({ ...notes, name: "db" }), rollouts.ready(notes, ["db"])];
    assert.equal((await outcome(Promise.all(both))).error, "");
  });
});
