import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import type { StoredObject } from "../../../components/cluster/objects";
import { fixFor } from "../../../components/cluster/rollout/fixes";
import { diagnose } from "../../../components/cluster/rollout/pods";
import { configSchema } from "../../../config/schema";
import { explainApp } from "../../../operations/apps/debug";
import type { RunningApp } from "../../../operations/apps/findApp";
import { openShell } from "../../../operations/apps/podCommands";
import { diskUse } from "../../../operations/doctor/diskUse";
import { examine } from "../../../operations/doctor/doctor";
import { exitCodeOf } from "../../../operations/lib/diagnosis/report";
import { listedApi } from "../../../operations/lib/inspect/listedApi";
import { outagesOf } from "../../../operations/lib/inspect/outages";
import { ledgers } from "../../support/stoppedApps";
import { configOf, inspected, now } from "./facts";

const image = "example.org/app:1";
const { apps } = configSchema.parse({
  apps: {
    notes: { image, uses: ["postgres"] },
    wiki: { image, uses: ["postgres"] },
    photos: { image, volumes: { "/data": { size: "1Gi" } } },
    backend: { image },
    old: { image, enabled: false },
    nightly: { image, schedule: "0 3 * * *" },
  },
});
const config = { ...configOf(), apps };

const ago = (seconds: number) => new Date((now - seconds) * 1000).toISOString();
const storage = "/var/lib/rancher/k3s/storage";
const places = {
  coredns: "kube-system",
  postgres: "postgres",
  notes: "apps",
  photos: "apps",
  wiki: "apps",
  backend: "apps",
};
type Name = keyof typeof places;
type Fields = Record<string, unknown>;

/** How a pod differs from a healthy one. */
interface State {
  readonly metadata?: Fields;
  readonly spec?: Fields;
  readonly status?: Fields;
}

const metadataOf = (name: Name) => ({
  name,
  namespace: places[name],
  labels: { [name === "postgres" ? "cnpg.io/cluster" : "app.kubernetes.io/name"]: name },
});

const hostOf = (name: Name) => (["postgres", "photos"].includes(name) ? "pi-4" : "pi-2");

const podOf = (name: Name, { metadata, spec, status }: State) => ({
  kind: "Pod" as const,
  metadata: { ...metadataOf(name), uid: name, creationTimestamp: ago(3600), ...metadata },
  spec: {
    nodeName: hostOf(name),
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }],
    ...spec,
  },
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }], ...status },
});

const unready = (phase: string, container: Fields, more: Fields = {}): State => ({
  status: {
    phase,
    conditions: [{ type: "Ready", status: "False", reason: "ContainersNotReady" }],
    containerStatuses: [{ name: "main", ready: false, restartCount: 0, ...container }],
    ...more,
  },
});
const waiting = (reason: string, message?: string) => ({ state: { waiting: { reason, message } } });
const crashing = (exitCode = 1, reason = "Error") =>
  unready("Running", {
    ...waiting("CrashLoopBackOff"),
    restartCount: 6,
    lastState: { terminated: { exitCode, reason } },
  });
const creating = unready("Pending", waiting("ContainerCreating"));
const evicted = unready(
  "Failed",
  { state: { terminated: { exitCode: 137, reason: "ContainerStatusUnknown" } } },
  { reason: "Evicted", message: "The node was low on resource: ephemeral-storage. " },
);
const message =
  "0/4 nodes are available: 1 node(s) had untolerated taint(s), 3 node(s) didn't match PersistentVolume's node affinity.";
const unscheduled: State = {
  spec: { nodeName: undefined },
  status: {
    phase: "Pending",
    conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
  },
};

interface Fault {
  readonly pods: Partial<Record<Name, readonly State[]>>;
  /** The conditions of pi-4. */
  readonly host?: Readonly<Record<string, string>>;
  readonly more?: readonly StoredObject[];
  readonly ledger?: Readonly<Record<string, string>>;
  readonly stopped?: Name;
}

function objectsOf({ pods, host, more = [], stopped }: Fault): StoredObject[] {
  const nodes = config.hosts.map(({ name }) => {
    const all = { Ready: "True", DiskPressure: "False", ...(name === "pi-4" && host) };
    const conditions = Object.entries(all).map(([type, status]) => ({ type, status }));
    return { kind: "Node", metadata: { name }, status: { conditions } };
  });
  const parts = (Object.keys(places) as Name[]).flatMap((name): StoredObject[] => {
    const metadata = metadataOf(name);
    const matchExpressions = [
      { key: "kubernetes.io/hostname", operator: "In", values: [hostOf(name)] },
    ];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } };
    const spec = { replicas: name === stopped ? 0 : 1, selector: { matchLabels: metadata.labels } };
    return [
      ...(name === "postgres" ? [] : [{ kind: "Deployment", metadata, spec }]),
      { kind: "PersistentVolumeClaim", metadata, spec: { volumeName: name } },
      { kind: "PersistentVolume", metadata: { name }, spec: { nodeAffinity } },
      ...(pods[name] ?? [{}]).map((state) => podOf(name, state)),
    ];
  });
  return [...nodes, ...parts, ...more];
}

async function doctorOn(fault: Fault) {
  const folders = [
    { path: `${storage}/pvc-1_postgres_postgres-1`, kb: 90_000 },
    { path: `${storage}/pvc-2_apps_photos-data`, kb: 412_000_000 },
  ];
  const inspection = {
    ...inspected({ "pi-4": { folders } }).inspection,
    objects: objectsOf(fault),
    ledgers: [
      {
        kind: "ConfigMap",
        metadata: { name: "ledger", namespace: "restorer" },
        data: fault.ledger,
      },
    ],
  };
  const examined = examine(
    inspection,
    config,
    now,
    undefined,
    await outagesOf(inspection, config, now),
  );
  const failures = examined
    .flatMap(({ findings }) => findings)
    .filter(({ state }) => state === "fail");
  return {
    code: exitCodeOf(examined),
    lines: failures.map(({ found }) => found),
    fix: failures[0]?.fix,
    jobs: examined[0]?.findings.find(({ id }) => id === "pods"),
  };
}

const fullDisk: Fault = {
  host: { DiskPressure: "True" },
  pods: { postgres: [], photos: [evicted, unscheduled], notes: [crashing()] },
};

const failedMount = {
  kind: "Event",
  metadata: { name: "photos.1", namespace: "apps" },
  involvedObject: { uid: "photos" },
  reason: "FailedMount",
  message:
    'MountVolume.SetUp failed for volume "data" : mount failed: exit status 32\nMounting command: mount\nOutput: mount.nfs: Connection timed out\n',
};

const gated: State = {
  ...unready("Pending", waiting("PodInitializing"), {
    initContainerStatuses: [
      { name: "await-data", ready: false, state: { running: { startedAt: ago(3500) } } },
    ],
  }),
  spec: {
    initContainers: [
      { name: "await-data", env: [{ name: "WAITS_FOR", value: "apps.photos-data" }] },
    ],
  },
};

const rebooted = (seconds: number) =>
  unready("Running", {
    state: { running: { startedAt: ago(seconds) } },
    lastState: { terminated: { exitCode: 255, reason: "Unknown" } },
  });

const faults: Record<string, [Fault, line: string, fix: RegExp]> = {
  "a full disk": [
    fullDisk,
    "pi-4 is full: apps/photos-data uses 412.0 GB; this stops PostgreSQL, notes, photos and wiki",
    /make room/,
  ],
  "too little memory": [
    { pods: { photos: [crashing(137, "OOMKilled")] } },
    "photos is down: main ended with exit code 137 (OOMKilled)",
    /resources\.memory/,
  ],
  "a host without memory": [
    { host: { MemoryPressure: "True" }, pods: { photos: [unscheduled] } },
    "pi-4 is out of memory; this stops photos",
    /top pods/,
  ],
  "a crash": [
    { pods: { notes: [crashing()] } },
    "notes is down: main ended with exit code 1 (Error)",
    /apps debug notes/,
  ],
  "a wrong image": [
    {
      pods: {
        wiki: [
          unready(
            "Pending",
            waiting(
              "ErrImagePull",
              `rpc error: code = NotFound desc = failed to pull and unpack image "${image}": failed to resolve reference "${image}": ${image}: not found`,
            ),
          ),
        ],
      },
    },
    "wiki is down: ErrImagePull: example.org/app:1: not found",
    /name and tag/,
  ],
  "a database that is down": [
    { pods: { postgres: [crashing()], notes: [crashing()] } },
    "PostgreSQL is down: main ended with exit code 1 (Error); this stops notes and wiki",
    /-n postgres/,
  ],
  "a NAS that is away": [
    {
      pods: {
        photos: [
          {
            ...creating,
            spec: { volumes: [{ name: "data", nfs: { server: "nas.lan", path: "/photos" } }] },
          },
        ],
      },
      more: [failedMount],
    },
    "NFS export nas.lan:/photos: mount.nfs: Connection timed out; this stops photos",
    /NAS is on/,
  ],
  "DNS that is down": [
    { pods: { coredns: [crashing()], notes: [crashing()] } },
    "the cluster's DNS is down: main ended with exit code 1 (Error); this stops notes",
    /-n kube-system/,
  ],
  "a dead host": [
    {
      host: { Ready: "Unknown", DiskPressure: "Unknown" },
      pods: { photos: [{ metadata: { deletionTimestamp: ago(60) } }, unscheduled] },
    },
    "pi-4 is down; this stops PostgreSQL, notes, photos and wiki",
    /the-host-is-dead/,
  ],
  "an app that waits for its data": [
    { pods: { photos: [gated] }, ledger: { "waits.apps.photos-data": "pi-3 does not answer" } },
    "photos is down: it waits for its data: pi-3 does not answer",
    /an-app-waits-for-its-data/,
  ],
  "an old pod that does not end": [
    { pods: { photos: [{ metadata: { deletionTimestamp: ago(600) } }] } },
    "photos is down: its old pod does not end",
    /NAS.*reboot pi-4/,
  ],
  "an app that stays unready after a power cut": [
    { pods: { photos: [rebooted(600)] } },
    "photos is down: its pod is not ready",
    /apps debug photos/,
  ],
  "an app that was stopped by hand": [
    { pods: { backend: [] }, stopped: "backend" },
    "backend is down: it was scaled to 0",
    /--replicas=1/,
  ],
};

const harmless: Record<string, Fault> = {
  "disabled and scheduled apps": { pods: {} },
  "a pod that was evicted long ago": { pods: { photos: [evicted, {}] } },
  "an app that starts": {
    pods: { notes: [{ ...creating, metadata: { creationTimestamp: ago(20) } }] },
  },
  "an app that starts after a power cut": { pods: { photos: [rebooted(20)] } },
  "an app whose old pod ends before the new one starts": {
    pods: { photos: [{ metadata: { deletionTimestamp: ago(-20) } }] },
  },
  "a failed update whose old version runs": { pods: { notes: [crashing(), {}] } },
  "an app that Bramble updates": {
    pods: { backend: [] },
    stopped: "backend",
    ledger: ledgers.updating.data,
  },
};

describe("the diagnosis of ordinary faults", () => {
  for (const [what, [fault, line, advice]] of Object.entries(faults))
    it(`names ${what} in one line`, async () => {
      const { code, lines, fix = "" } = await doctorOn(fault);
      assert.deepEqual([code, lines], [1, [line]]);
      assert.match(fix, advice);
    });

  for (const [what, fault] of Object.entries(harmless))
    it(`does not fail for ${what}`, async () => {
      assert.deepEqual((await doctorOn(fault)).lines, []);
    });

  it("warns of a scheduled job until it runs again", async () => {
    const after = async (more: Fields) => {
      const status = { lastScheduleTime: ago(3600), ...more };
      const job = { kind: "CronJob", metadata: { name: "nightly", namespace: "apps" }, status };
      return (await doctorOn({ pods: {}, more: [job] })).jobs;
    };
    for (const status of [{}, { lastSuccessfulTime: ago(90_000) }])
      assert.equal((await after(status))?.found, "the last run has failed: apps/nightly");
    for (const status of [
      { lastSuccessfulTime: ago(60) },
      { active: [{}] },
      { lastScheduleTime: undefined },
    ])
      assert.equal((await after(status))?.state, "ok");
  });

  it("does not blame a full host for a fault elsewhere", async () => {
    const { lines } = await doctorOn({ host: fullDisk.host, pods: { wiki: [unscheduled] } });
    assert.deepEqual(lines.slice(1), [`wiki is down: ${message}`]);
  });

  it("names the full host in pulumi up and apps debug, and opens no shell in an evicted pod", async () => {
    const objects = objectsOf(fullDisk);
    const trouble = await diagnose(listedApi(objects), podOf("photos", unscheduled), false);
    assert.equal(trouble?.line, "pi-4 is full");
    const said: string[] = [];
    const among = (items: readonly object[]): RunningApp => ({
      stack: "home",
      directory: "",
      app: "photos",
      namespace: "apps",
      cluster: [],
      config,
      workload: { kind: "Deployment", metadata: metadataOf("photos") },
      print: (text) => void said.push(text),
      kubectl: () => Promise.resolve(JSON.stringify({ items })),
      attached: () => Promise.resolve(0),
    });
    assert.equal(await explainApp(among(objects)), 1);
    assert.match(said.join(""), /^pi-4 is full; this stops PostgreSQL.*\n→ make room/);
    const pods = [evicted, unscheduled].map((state) => podOf("photos", state));
    await assert.rejects(openShell(among(pods), []), /photos has no running pod/);
  });

  it("knows the page size of a Pi 5, and takes no line of a log for a host", () => {
    const ended = "main ended with exit code 1 (Error)";
    assert.match(
      fixFor([ended, "<jemalloc>: Unsupported system page size"]) ?? "",
      /kernel=kernel8\.img/,
    );
    assert.equal(fixFor([ended, "queue is full"]), undefined);
  });
});

describe("what fills a disk", () => {
  const commands = (...names: string[]) => {
    const folders = names.map((name) => ({ path: `${storage}/${name}`, kb: 5000 }));
    const asideDatabases = [{ name: "notes_before_20260101000000", kb: 4000 }];
    const { inspection } = inspected({ "pi-1": { asideDatabases }, "pi-4": { folders } });
    const spec = { local: { path: `${storage}/pvc-3_apps_gone` } };
    const objects = [
      {
        kind: "PersistentVolume",
        metadata: { name: "pvc-3" },
        spec,
        status: { phase: "Released" },
      },
    ];
    return diskUse("pi-4", { ...inspection, objects }).map(({ fix }) => fix.split("`")[1]);
  };

  it("offers to delete only what is kept aside", () => {
    const ssh = "bramble hosts ssh pi-4 -- sudo";
    assert.deepEqual(
      commands(
        "pvc-1_apps_a",
        "pvc-2_apps_b.unused-20260101T000000Z",
        "pvc-3_apps_gone",
        "pvc-4_mariadb_mariadb/a@002db_before_20260101000000",
        "pvc-5_postgres_postgres-1",
      ),
      [
        `${ssh} du -ah ${storage}/pvc-1_apps_a | sort -h | tail`,
        `${ssh} rm -r ${storage}/pvc-2_apps_b.unused-20260101T000000Z`,
        `kubectl delete pv pvc-3 && ${ssh} rm -r ${storage}/pvc-3_apps_gone`,
        "kubectl -n mariadb exec deploy/mariadb -- mariadb-admin --host=127.0.0.1 --user=root --skip-ssl --force drop a-b_before_20260101000000",
        undefined,
        "kubectl -n postgres exec svc/postgres-rw -- dropdb notes_before_20260101000000",
      ],
    );
  });

  it("keeps a path whole through both shells", () => {
    const name = "pvc-1_apps_a/Ann's $HOME/.before-restore-1";
    const word = commands(name)[0]?.split(" rm -r ")[1] ?? "";
    assert.equal(
      execFileSync("sh", ["-c", `eval printf %s ${word}`], { encoding: "utf8" }),
      `${storage}/${name}`,
    );
  });
});
