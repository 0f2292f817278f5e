import assert from "node:assert/strict";
import { rootCertificates } from "node:tls";
import { urnsBefore } from "../../../../operations/cluster/adopt/releases";
import type { Registration } from "../../../../operations/lib/program/inProcess";
import { certificates } from "../../../../config/values/certificates";
import { find, hostRow, ownCluster, plausibleOutputs, runProgram } from "../../../support/program";

const secrets = { snapshotS3AccessKey: "key-id", snapshotS3SecretKey: "canary-key" };
const offHost = { s3: { endpoint: "https://s3.lan", bucket: "copies" } };

function withCopies(hosts: readonly object[] = ownCluster.hosts, more = {}) {
  const k3s = { ...ownCluster.k3s, snapshots: { offHost: { ...offHost, ...more } } };
  return { ...ownCluster, hosts: [...hosts], k3s };
}

async function registrationsOf(sections: object): Promise<readonly Registration[]> {
  const options = { secrets, outputs: plausibleOutputs };
  return (await runProgram({ ...sections }, options)).registrations;
}

const text = (registration: Registration, key: string) => String(registration.inputs[key]);

describe("copies off the hosts", () => {
  let all: readonly Registration[];
  before(async () => {
    all = await registrationsOf(withCopies());
  });

  it("are made by every server in turn, and by no agent", () => {
    for (const [host, delay] of [
      ["pi-1", 0],
      ["pi-2", 600],
      ["pi-3", 1200],
    ] as const) {
      const expected = new RegExp(`k3s-snapshot\\.sh converge .* --delay ${String(delay)}( #|$)`);
      assert.match(text(find(all, `${host}-snapshots`), "create"), expected);
    }
    assert.ok(!all.some(({ name }) => name === "pi-4-snapshots"));
  });

  it("name each host's settings, so that credentials of another destination go", () => {
    for (const host of ["pi-1", "pi-3"]) {
      const files = all.flatMap(({ name, inputs }) => {
        if (!name.startsWith(host)) return [];
        const create = String(inputs["create"]);
        const [, file] = /--path \/etc\/bramble\/snapshots\/(\S+)/.exec(create) ?? [];
        return file === undefined ? [] : [file];
      });
      const [, named = ""] =
        /converge --files '([^']*)'/.exec(text(find(all, `${host}-snapshots`), "create")) ?? [];
      assert.deepEqual(named.split(" ").sort(), [...new Set(files)].sort());
    }
  });

  it("try a destination again when its settings change, and restart no k3s for that", async () => {
    const ca = certificates.parse(rootCertificates[0]);
    const trusting = await registrationsOf(withCopies(undefined, { s3: { ...offHost.s3, ca } }));
    const unrelated = await registrationsOf(
      withCopies(ownCluster.hosts.slice(0, 3), { retention: 3 }),
    );
    const proof = (found: typeof all) => find(found, "pi-2-destination-proof").inputs;
    assert.match(String(proof(all)["create"]), /k3s-snapshot\.sh prove$/);
    assert.deepEqual(proof(unrelated), proof(all));
    assert.notDeepEqual(proof(trusting), proof(all));
    assert.equal(text(find(trusting, "pi-2-snapshot-s3-ca"), "stdin"), ca);
    assert.deepEqual(find(trusting, "pi-2-k3s").inputs, find(all, "pi-2-k3s").inputs);
  });

  it("write nothing to the destination in a run without backups, such as that of a restore", async () => {
    process.env["BRAMBLE_SKIP_BACKUP"] = "true";
    // A run with the same settings would come from the cache.
    const found = await registrationsOf(withCopies(undefined, { retention: 4 })).finally(() => {
      delete process.env["BRAMBLE_SKIP_BACKUP"];
    });
    assert.ok(!found.some(({ name }) => name === "pi-1-destination-proof"));
    // The restore takes its targets from a usual run, and Pulumi fails on one that it does not get.
    const unknown = urnsBefore(all, []).filter(
      (target) => !found.some(({ urn }) => urn === target),
    );
    assert.deepEqual(unknown, []);
  });

  it("use an export with the group of the jobs, once a host has made it", async () => {
    const nfs = { server: "10.69.1.11", path: "/srv/nfs" };
    const found = await registrationsOf({
      ...withCopies(ownCluster.hosts.slice(0, 1), { s3: undefined, nfs }),
      storage: { nfs: { host: "pi-1", path: nfs.path } },
      media: { enabled: false },
    });
    assert.match(text(find(found, "pi-1-snapshot-destination"), "stdin"), /^group=1000$/m);
    const { dependsOn } = find(found, "pi-1-destination-proof");
    assert.ok(dependsOn.includes(find(found, "pi-1-nfs-export").urn));
  });

  it("end with their host: timer and credentials go", () => {
    for (const host of ["pi-1", "pi-3"]) {
      assert.match(text(find(all, `${host}-snapshots`), "delete"), /k3s-snapshot\.sh remove/);
    }
  });

  it("do not wait for k3s: a blank host is restored from one", () => {
    const wanted = find(all, "pi-1-snapshots");
    const k3s = find(all, "pi-1-k3s").urn;
    const byUrn = new Map(all.map((one) => [one.urn, one]));
    const reached = new Set<string>();
    const visit = (urn: string): void => {
      if (reached.has(urn)) return;
      reached.add(urn);
      byUrn.get(urn)?.dependsOn.forEach(visit);
    };
    wanted.dependsOn.forEach(visit);
    assert.ok(reached.has(find(all, "pi-1-snapshot-destination").urn));
    assert.ok(!reached.has(k3s));
  });

  it("bring what seals them to the hosts, and the key that opens them nowhere", () => {
    assert.match(text(find(all, "pi-1-prepare"), "create"), / age/);
    const recovery = find(all, "recovery-key");
    for (const { name, inputs } of all) {
      assert.ok(!JSON.stringify(inputs).includes(`private-${recovery.name}`), name);
    }
  });

  it("dial no host that is dead when its row goes", async () => {
    const gone = { state: "gone" };
    const hosts = [hostRow(1, "server"), hostRow(2, "server", gone), hostRow(3, "server")];
    const found = find(await registrationsOf(withCopies(hosts)), "pi-2-snapshots");
    assert.equal(found.inputs["delete"], undefined);
    assert.equal((found.inputs["connection"] as { host: string }).host, "10.69.1.11");
  });

  it("go to another host where no place is named", async () => {
    const found = await registrationsOf(ownCluster);
    const places = ["pi-1", "pi-2", "pi-3"].map(
      (host) => /host=(\S+)/.exec(text(find(found, `${host}-snapshot-destination`), "stdin"))?.[1],
    );
    assert.deepEqual(places, ["10.69.1.12", "10.69.1.11", "10.69.1.11"]);
    for (const host of ["pi-1", "pi-2"]) {
      assert.match(text(find(found, `${host}-copies`), "create"), /copies\.sh converge/);
    }
  });

  it("have a key to open them before there are any, so that turning them off loses none", async () => {
    const ops = { appBackups: { enabled: false, ignoredPlaces: ["pi-1"] } };
    const without = await registrationsOf({
      ...ownCluster,
      hosts: ownCluster.hosts.slice(0, 1),
      ops,
    });
    assert.equal(find(without, "recovery-key").inputs["algorithm"], "ED25519");
    assert.ok(!without.some(({ name }) => name.endsWith("-snapshots")));
  });
});
