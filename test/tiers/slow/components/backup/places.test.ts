import assert from "node:assert/strict";
import * as fc from "fast-check";
import { jobFrom } from "../../../../../components/backup/restorer/jobs.ts";
import type { CronJob } from "../../../../../components/cluster/kinds.ts";
import { configSchema } from "../../../../../config/schema";
import {
  find,
  hostRow,
  ownCluster,
  plausibleOutputs,
  runProgram,
} from "../../../../support/program";
import { dataNamespaces } from "../../../../../components/workloads/backups";

const apps = { notes: { image: "acme/notes:1", volumes: { "/data": { size: "1Gi" } } } };
const sections = { ...ownCluster, media: { enabled: false }, apps };

/** Deploys with the keyring of the run before. */
async function deploy(
  appBackups: object,
  secrets: Record<string, string>,
  before?: { keyring: string },
) {
  const { registrations } = await runProgram(
    { ...sections, ops: { appBackups } },
    {
      outputs: plausibleOutputs,
      secrets: { ...secrets, ...(before && { keyring: before.keyring }) },
    },
  );
  const [, coded = ""] =
    /^keyring (\S+)/.exec(String(find(registrations, "keyring").inputs["stdin"])) ?? [];
  const ofKind = (kind: string) =>
    registrations.filter(
      ({ type, name }) => type.endsWith(kind) && name.startsWith("apps-app-backups"),
    );
  const backup = find(registrations, "apps-backup-notes-data").inputs;
  return {
    keyring: Buffer.from(coded, "base64").toString(),
    secret: ofKind(":Secret")[0]?.inputs["stringData"] as Record<string, string>,
    claims: ofKind("Claim").length,
    backup: JSON.stringify(backup),
    fill: JSON.stringify(jobFrom(JSON.parse(JSON.stringify(backup)) as CronJob, "fill")),
    former: /"FORMER","value":"(.*?)"/.exec(JSON.stringify(backup))?.[1]?.split(" ") ?? [],
  };
}

const bucket = (name: string) => ({ s3: { endpoint: "https://s3.lan", bucket: name } });
const keys = (word: string) => ({
  snapshotS3AccessKey: `id-${word}`,
  snapshotS3SecretKey: `key-${word}`,
});

describe("the places of the backups", () => {
  it("do not depend on the order of the hosts", async () => {
    const hosts = [1, 2, 3, 4, 10].map((number) => hostRow(number, "server"));
    const placesOf = (rows: object[]) =>
      dataNamespaces(configSchema.parse({ ...sections, hosts: rows }));
    const orders = fc.shuffledSubarray(hosts, { minLength: hosts.length });
    const property = fc.property(orders, (rows) => {
      assert.deepEqual(placesOf(rows), placesOf(hosts));
    });
    await fc.assert(property, { seed: 39, numRuns: 20 });
  });

  it("are the hosts and each former destination too, with its last keys, until it is ignored", async () => {
    const first = await deploy(bucket("one"), keys("early"));
    assert.deepEqual(
      first.former.map((one) => one.split(":")[1]),
      ["host.pi-1", "host.pi-2", "host.pi-3", "host.pi-4"],
    );
    assert.match(first.secret["hosts-key"] ?? "", /copies-key/);
    const rotated = await deploy(bucket("one"), keys("one"), first);
    assert.deepEqual(rotated.former, first.former);
    const second = await deploy(bucket("two"), keys("two"), rotated);
    assert.deepEqual(second.former, ["s3:https://s3.lan/one/app-configs/home", ...first.former]);
    assert.equal(
      second.secret["buckets"],
      "s3:https://s3.lan/one/app-configs/home path us-east-1 id-one key-one\n",
    );
    assert.deepEqual(await deploy(bucket("two"), keys("two"), second), second);
    const onHosts = await deploy({ ignoredPlaces: ["https://s3.lan/one"] }, {}, second);
    assert.deepEqual(onHosts.former, ["s3:https://s3.lan/two/app-configs/home"]);
  });

  it("include a former NFS export, which only jobs that read backups mount", async () => {
    const first = await deploy({ nfs: { server: "nas.lan", path: "/copies" } }, {});
    const { claims, backup, fill, former } = await deploy({}, {}, first);
    const [, , claim = ""] = former[0]?.split("/") ?? [];
    assert.equal(claims, 1);
    assert.ok(
      fill.includes(`"claimName":"${claim}"`) && fill.includes(`"mountPath":"/former/${claim}"`),
      fill,
    );
    assert.doesNotMatch(backup, /"claimName":"former/);
  });
});
