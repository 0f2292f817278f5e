import assert from "node:assert/strict";
import { upkeepArgs } from "../../components/host/requirements";
import { timeZoneOf } from "../../config/derived";
import { valueAt } from "../../config/problems/problems";
import { parseConfig } from "../../config/read/parse";
import { configSchema } from "../../config/schema";
import { calendarIn } from "../../config/values/schedules";
import {
  existingCluster,
  find,
  ownCluster,
  plausibleOutputs,
  remoteOnes,
  runProgram,
} from "../support/program";
import { withHostNeeds } from "../../config/hostNeeds";

const cluster = { name: "home", timeZone: "Europe/Oslo" };
const earlier = {
  ...ownCluster,
  updates: { window: "04:00-06:00" },
  apps: { nightly: { image: "example.org/app:1", schedule: "0 3 * * *" } },
};

async function zonesOf(sections: Record<string, unknown>) {
  const { registrations } = await runProgram(sections, { outputs: plausibleOutputs });
  const jobs = registrations.filter(({ type }) => type.endsWith(":CronJob"));
  return {
    jobs: new Set(jobs.map(({ inputs }) => valueAt(inputs, ["spec", "timeZone"]))),
    media: valueAt(find(registrations, "media-common-config").inputs, ["data", "TZ"]),
    own: /"TZ","value":"(.*?)"/.exec(JSON.stringify(jobs.map(({ inputs }) => inputs)))?.[1],
    hosts: JSON.stringify(remoteOnes(registrations).map(({ inputs }) => inputs)),
  };
}

describe("cluster.timeZone", () => {
  it("sets every schedule and the media apps' TZ", async () => {
    const { jobs, media, hosts } = await zonesOf({ ...earlier, cluster });
    for (const text of [
      "--time-zone Europe/Oslo",
      "00/6:30:00 Europe/Oslo",
      "CRON_TZ=Europe/Oslo 0 */6",
    ])
      assert.ok(hosts.includes(text), text);
    assert.deepEqual([jobs, media], [new Set(["Europe/Oslo"]), "Europe/Oslo"]);
  });

  it("is UTC for every schedule and the media apps while it is unset", async () => {
    const { jobs, media, hosts } = await zonesOf(earlier);
    assert.deepEqual([jobs, media], [new Set(["UTC"]), "UTC"]);
    for (const text of ["--time-zone UTC", "00/6:30:00 UTC", "CRON_TZ=UTC 0 */6"])
      assert.ok(hosts.includes(text), text);
    assert.ok(hosts.includes("nfs-common tzdata"));
  });

  it("gives schedules the present name of an old one, and restarts no app for it", async () => {
    const old = { ...earlier, cluster: { name: "home", timeZone: "Europe/Kiev" } };
    const { jobs, media, own, hosts } = await zonesOf(old);
    assert.deepEqual([jobs, media, own], [new Set(["Europe/Kyiv"]), "Europe/Kiev", "Europe/Kiev"]);
    assert.doesNotMatch(hosts, /Kiev/);
    for (const text of ["--zones ", "--time-zone ", "00/6:30:00 ", "CRON_TZ="])
      assert.ok(hosts.includes(`${text}Europe/Kyiv`), text);
  });

  it("keeps an old name on an existing cluster only if its hosts may lack the present one", () => {
    const zoneIn = (timeZone: string) =>
      timeZoneOf(configSchema.parse({ cluster: { ...existingCluster.cluster, timeZone } }));
    assert.deepEqual(["Asia/Calcutta", "Europe/Kiev", "Europe/Kyiv"].map(zoneIn), [
      "Asia/Kolkata",
      "Europe/Kiev",
      "Europe/Kyiv",
    ]);
  });

  it("warns of an old name, which an app's image may lack", () => {
    const warned = (timeZone: string) =>
      parseConfig({ ...ownCluster, cluster: { name: "home", timeZone } })
        .warnings.filter(({ path }) => path === "cluster.timeZone")
        .map(({ message }) => /write (\S+),/.exec(message)?.[1]);
    assert.deepEqual(["US/Pacific", "Asia/Kolkata", "Etc/UTC", "GMT"].map(warned), [
      ["America/Los_Angeles"],
      [],
      [],
      [],
    ]);
  });

  it("has the hosts provide the present name of a zone that a schedule names itself", () => {
    const offHost = { nfs: { server: "nas.lan", path: "/etcd" }, schedule: "03:00 CET" };
    const k3s = { ...ownCluster.k3s, snapshots: { schedule: "TZ=Japan 0 1 * * *", offHost } };
    const { draft, problems } = parseConfig({ ...ownCluster, cluster, k3s });
    assert.ok(draft, JSON.stringify(problems));
    assert.equal(draft.k3s.snapshots.schedule, "TZ=Asia/Tokyo 0 1 * * *");
    assert.equal(
      upkeepArgs(withHostNeeds(draft), "pi-1")[1],
      "Europe/Oslo Asia/Tokyo Europe/Brussels",
    );
    assert.equal(calendarIn(offHost.schedule, "UTC"), "03:00 Europe/Brussels");
    assert.equal(calendarIn("03:00 CEST", "Europe/Oslo"), "03:00 CEST");
  });

  it("keeps the zone that a schedule names itself", () => {
    const schedule = "TZ=UTC 0 1 * * *";
    const k3s = { ...ownCluster.k3s, snapshots: { schedule } };
    assert.equal(
      parseConfig({ ...earlier, cluster, k3s }).config?.k3s.snapshots.schedule,
      schedule,
    );
    for (const event of ["daily", "Mon", "Mon..Fri 03:00", "*-*-01"]) {
      assert.equal(calendarIn(event, "Europe/Oslo"), `${event} Europe/Oslo`);
      assert.equal(calendarIn(`${event} UTC`, "Europe/Oslo"), `${event} UTC`);
    }
  });
});
