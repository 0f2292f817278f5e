import assert from "node:assert/strict";
import { imageReference, images } from "../../../catalogue/images";
import { dataWaits, watchedWait } from "../../../components/backup/observe";
import type { Stopped } from "../../../components/backup/restorer/stopped.ts";
import { patient, Transient } from "../../../components/cluster/patience.ts";
import { waitUntil } from "../../../components/cluster/waiting";
import { scriptText } from "../../../components/remote/scripts";

/** An API that answers by the last word of a path. */
const apiWith = (answers: Record<string, object | undefined>) => (path: string) => {
  const answer = answers[path.split("/").at(-1) ?? ""];
  return Promise.resolve(answer && JSON.stringify(answer));
};

const awaitContainer = {
  name: "await-data-0",
  env: [{ name: "WAITS_FOR", value: "apps.notes-data" }],
};
const pods = {
  items: [{ metadata: {}, spec: { containers: [], initContainers: [awaitContainer] }, status: {} }],
};
const backedUp = [{ app: "notes", tag: "apps.notes-data", namespace: "apps", isAwaited: true }];
const notes = { restorer: "restorer", backedUp, since: 0, tell: () => undefined };

/** Waits for a cluster whose answers depend on the second; without answers, its API is away. */
async function waitFor(
  answersAt: (second: number) => Record<string, object | undefined> | undefined,
) {
  let second = 0;
  const send = (path: string) => {
    const answers = answersAt(second);
    return answers ? apiWith(answers)(path) : Promise.reject(new Transient("connection refused"));
  };
  const clock = { now: () => second * 1000, pause: () => Promise.resolve((second += 10)) };
  const api = patient(send, { clock, tell: () => undefined });
  const problems = await waitUntil(() => dataWaits(api, { ...notes }), clock).then(
    (late) => late.map(({ line }) => line).join(),
    String,
  );
  return { second, problems };
}

describe("how long `pulumi up` waits for data", () => {
  const ledger = { data: {} };

  it("outlasts short outages of the API, however late they come", async () => {
    const ended = await waitFor((second) => {
      if (second % 200 === 0) return undefined;
      return second < 700 ? { pods, ledger } : { ledger };
    });
    assert.deepEqual(ended, { second: 700, problems: "" });
  });

  it("does not take a pod that is being deleted for a restore", async () => {
    const containers = [{ name: "restic", env: [{ name: "TAG", value: "apps.notes-data" }] }];
    const labels = { "bramble.dev/action": "checkpoint" };
    const ended = await waitFor((second) => {
      const metadata = { labels, ...(second >= 50 && { deletionTimestamp: "now" }) };
      return { ledger, pods: { items: [{ metadata, spec: { containers }, status: {} }] } };
    });
    assert.deepEqual(ended, { second: 50, problems: "" });
  });

  for (const action of ["fill", "restore"])
    it(`goes on for days while a job does a ${action}, and shows its progress`, async () => {
      let hour = 0;
      const told = new Set<string>();
      const job = {
        metadata: { labels: { "bramble.dev/action": action } },
        spec: {
          containers: [{ name: "restic", env: [{ name: "TAG", value: "apps.notes-data" }] }],
        },
        status: { containerStatuses: [{ name: "restic", state: { running: {} } }] },
      };
      const watch = {
        api: (path: string) =>
          path.includes("/log?")
            ? Promise.resolve("progress: 9 MiB of 80 MiB\n")
            : apiWith({ ledger, pods: { items: [job] } })(path),
        clock: { now: () => hour * 3600_000, pause: () => Promise.resolve((hour += 1)) },
        tell: (line: string) => told.add(line),
      };
      const steps = backedUp.map(({ tag }) => ({
        tag,
        namespace: "apps",
        cronJob: "backup-notes",
        action: "restore" as const,
      }));
      const record: Stopped = {
        heartbeat: 0,
        seconds: 30,
        apps: {},
        restoring: { state: "replacing", steps, replaced: [], safe: {} },
      };
      const poll = async () => {
        if (hour > 72) return [];
        if (action === "fill") return dataWaits(watch.api, { ...notes }, watch);
        return [await watchedWait(watch, record, "notes")];
      };
      assert.deepEqual(await waitUntil(poll, watch.clock), []);
      assert.deepEqual([hour, ...told], [73, "restoring notes: 9 MiB of 80 MiB"]);
    });

  it("goes on while the image of a restore is pulled", async () => {
    const containerStatuses = [{ state: { waiting: { reason: "ContainerCreating" } } }];
    const job = {
      metadata: {},
      spec: { containers: [] },
      status: { phase: "Pending", containerStatuses },
    };
    const pulling = {
      pods: { items: [...pods.items, job] },
      ledger: { data: { "waits.apps.notes-data": "its restore does not start" } },
      "events?fieldSelector=involvedObject.uid%3D": { items: [{ reason: "Pulling" }] },
    };
    const ended = await waitFor((second) => (second < 1200 ? pulling : { ledger }));
    assert.deepEqual(ended, { second: 1200, problems: "" });
  });

  it("fails two minutes after the API has gone", async () => {
    const ended = await waitFor((second) => (second < 300 ? { pods, ledger } : undefined));
    assert.equal(ended.second, 420);
    assert.match(ended.problems, /has not worked for 2 minutes \(connection refused\)/);
  });

  it("fails four minutes after a fill first failed, also if the reason keeps changing", async () => {
    const ended = await waitFor((second) => ({
      pods,
      ledger: second < 300 ? ledger : { data: { "waits.apps.notes-data": `error ${second}` } },
    }));
    assert.equal(ended.second, 550);
    assert.match(ended.problems, /^notes waits for its data: error 550\n/);
  });

  it("fails without the ledger if an app waits, and not after a run that made no app", async () => {
    const { problems } = await waitFor(() => ({ pods }));
    assert.match(problems, /restorer\/ledger is missing: run pulumi up --refresh$/);
    assert.deepEqual(await waitFor(() => ({})), { second: 0, problems: "" });
  });
});

describe("what `pulumi up` says of the data", () => {
  it("is that an app waits, and why, although no resource has changed", async () => {
    const ledger = { data: { "waits.apps.notes-data": "no route to host" } };
    const told: string[] = [];
    const observed = { ...notes, tell: (line: string) => told.push(line) };
    const [wait, ...more] = await dataWaits(apiWith({ pods, ledger }), observed);
    assert.deepEqual([wait?.app, wait?.patience, more], ["notes", 240, []]);
    assert.match(
      wait?.line ?? "",
      /^notes waits for its data: no route to host\n.*ignoredPlaces.*bramble apps restore notes --empty$/,
    );
    assert.deepEqual(await dataWaits(apiWith({ ledger }), observed), []);
    // A run that succeeds shows these at its end.
    assert.deepEqual(
      [...new Set(told)],
      ["notes (apps.notes-data) has had to wait for its data: no route to host"],
    );
  });

  it("is which data an app got during the run, also by a clock that is behind", async () => {
    const told: string[] = [];
    const observed = { ...notes, since: Date.now(), tell: (line: string) => told.push(line) };
    for (const result of ["restored", "kept"]) {
      const fill = JSON.stringify({ result, time: "2001", at: "2002", notes: [] });
      await dataWaits(
        apiWith({ ledger: { data: { "restored.apps.notes-data": fill } } }),
        observed,
      );
    }
    assert.match(told.join(), /^notes \S+ kept the data that was found on the host: [^,]*$/);
  });

  it("is nothing before a database has been compared with its backups", async () => {
    const observed = {
      ...notes,
      backedUp: backedUp.map((one) => ({ ...one, tag: "postgres-notes" })),
    };
    const waits = async (data: object) =>
      (await dataWaits(apiWith({ ledger: { data } }), observed)).length;
    assert.deepEqual([await waits({}), await waits({ "compared.postgres-notes": "true" })], [1, 0]);
  });
});

describe("moves.sh", () => {
  it("needs no other image than the catalogue's, which an air-gapped registry has", () => {
    assert.ok(scriptText("moves.sh").includes(`helper_image=${imageReference(images.busybox)}\n`));
  });
});
