import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { storeProblem, type StoreStatus } from "../../../components/backup/keeperRoom";
import { hostPlaces } from "../../../components/backup/places";
import { retryOf } from "../../../components/backup/Snapshots";
import { configSchema } from "../../../config/schema";
import { examine } from "../../../operations/doctor/doctor";
import { inspected, now } from "../../operations/doctor/facts";
import { find, hostRow, ownCluster, plausibleOutputs, runProgram } from "../../support/program";

const dataDisk = "/mnt/ssd";

/** Three hosts, of which those with these numbers have a data disk. */
const stack = (volume: object, ...disks: number[]) => ({
  ...ownCluster,
  hosts: [1, 2, 3].map((at) => hostRow(at, "server", disks.includes(at) ? { dataDisk } : {})),
  media: { enabled: false },
  apps: { photos: { image: "acme/photos:1", volumes: { "/photos": volume } } },
});

const disk = (size: number, free: number, more: Partial<StoreStatus> = {}): StoreStatus => ({
  disk: "",
  isReadable: true,
  isPlacedByUser: false,
  hasAppBackups: true,
  sizeKb: size * 2 ** 20,
  freeKb: free * 2 ** 20,
  ...more,
});

function warned(sections: object, stores: Record<string, StoreStatus> = {}): string[] {
  const config = configSchema.parse(sections);
  const all = new Map(Object.entries(stores));
  return config.hosts.filter((host) => storeProblem(config, host, all)).map(({ name }) => name);
}

const [small, large] = [{ size: "20Gi" }, { size: "500Gi" }];

describe("the room of the keepers", () => {
  it("is a warning of the plan for large volumes and a keeper without a data disk", async () => {
    const [{ warn }, lines] = [pulumi.log, new Array<string>()];
    Object.assign(pulumi.log, { warn: (line: string) => Promise.resolve(lines.push(line)) });
    const { registrations } = await runProgram(stack(large, 3), {
      outputs: plausibleOutputs,
    }).finally(() => Object.assign(pulumi.log, { warn }));
    assert.deepEqual(
      lines.filter((line) => line.includes("dataDisk")),
      [
        "bramble:hosts[0].dataDisk: pi-1 keeps the backups on its system disk, and the volumes to back up may grow to 500Gi: unless that disk is larger, give it a dataDisk, set a destination in ops.appBackups, or set `backup: false` in apps.photos.volumes./photos",
      ],
    );
    assert.match(
      String(find(registrations, "pi-3-copies").inputs["create"]),
      /--data-disk \/mnt\/ssd/,
    );
  });

  it("is no concern with small volumes, two data disks, a destination or large system disks", () => {
    const ops = { appBackups: { nfs: { server: "nas.lan", path: "/backups" } } };
    assert.deepEqual(warned(stack(small), { "pi-1": disk(15, 8) }), []);
    assert.deepEqual(warned(stack({ ...large, backup: false })), []);
    assert.deepEqual(warned(stack(large, 2, 3)), []);
    assert.deepEqual(warned({ ...stack(large), ops }), []);
    assert.deepEqual(warned(stack(large), { "pi-1": disk(900, 300), "pi-2": disk(900, 800) }), []);
  });

  it("is measured on the hosts that have the backups", () => {
    const stores = { "pi-1": disk(30, 20), "pi-2": disk(240, 200, { disk: dataDisk }) };
    assert.deepEqual(warned(stack(large, 2, 3), stores), ["pi-1", "pi-2"]);
    assert.deepEqual(warned(stack(small, 1, 2), stores), ["pi-1"]);
  });

  it("lets the doctor warn before backups stop, and fail once they do", () => {
    const stateOf = (store: StoreStatus) => {
      const { inspection } = inspected({ "pi-1": { store } });
      const [, host] = examine(inspection, configSchema.parse(stack(small)), now);
      return host?.findings.find(({ id }) => id === "keeper")?.state;
    };
    const stores = [disk(100, 21), disk(100, 19), disk(100, 9), disk(0, 0, { isReadable: false })];
    assert.deepEqual(stores.map(stateOf), ["ok", "warn", "fail", "fail"]);
  });

  it("puts hosts with a data disk first", () => {
    const places = hostPlaces(configSchema.parse(stack(small, 3)));
    assert.deepEqual(
      places.map(({ hostName }) => hostName),
      ["pi-3", "pi-1", "pi-2"],
    );
  });

  it("is tried again after a postponed move, and only then", () => {
    const after = (create: string, stdout: string) =>
      retryOf({ inputs: { create }, outputs: { stdout } });
    assert.equal(after("copies.sh # 1f", "unchanged"), undefined);
    assert.equal(after("copies.sh # 1f", "move\npostponed: no room"), "retry-1");
    assert.equal(after("copies.sh # 1f retry-1", "move\npostponed: no room"), "retry-2");
    assert.equal(after("copies.sh # 1f retry-2", "move"), "retry-2");
  });
});
