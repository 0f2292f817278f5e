import assert from "node:assert/strict";
import {
  type ClusterParts,
  comparable,
  type Compared,
  compareCluster,
  compareNodes,
  differencesOf,
} from "../../../operations/drift/cluster";
import { healTargets } from "../../../operations/drift/drift";
import type { WantedCluster } from "../../../operations/drift/wanted";

const deployment = (replicas: number, more: object = {}) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "plex", namespace: "media", resourceVersion: String(replicas), ...more },
  spec: { replicas },
  status: { replicas },
});

const wish = {
  urn: "urn:plex",
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "plex", namespace: "media" },
  body: {},
};

const none: Compared = { live: [], wanted: [], refused: [] };
const ofObjects = (found: Partial<Compared>) => ({ objects: { ...none, ...found } });
const ofRelease = (name: string, found: object) => ({
  releases: [{ ...none, name, status: "deployed", revision: 3, version: "41.3.0", ...found }],
});

/** Compares what was read from a cluster with the objects of the program. */
function compared(parts: Partial<ClusterParts>, wanted: Partial<WantedCluster>) {
  const nothing = { objects: [], secrets: [], releases: [] };
  return compareCluster({ releases: [], failures: [], ...parts }, { ...nothing, ...wanted });
}

describe("operations/drift/cluster", () => {
  it("finds an object without a namespace in `default`", () => {
    const [live, wanted] = [1, 2].map((count) => [deployment(count, { namespace: "default" })]);
    const objects = [{ ...wish, metadata: { name: "plex" } }];
    const { findings } = compared(ofObjects({ live, wanted }), { objects });
    assert.deepEqual(
      findings.map(({ what }) => what),
      ["Deployment default/plex spec.replicas"],
    );
  });

  it("shows no value of a release that has secret values", () => {
    const live = [deployment(1, { labels: { a: "old-secret" } })];
    const wanted = [deployment(1, { labels: { a: "new-secret", b: "added-secret" } })];
    const part = ofRelease("media/plex", { live, wanted });
    const release = {
      urn: "urn:plex",
      name: "plex",
      namespace: "media",
      hasSecrets: true,
    } as const;
    const { findings } = compared(part, { releases: [release] });
    assert.equal(findings.length, 2);
    assert.doesNotMatch(JSON.stringify(findings), /-secret/);
  });

  it("names each place in which two documents differ", () => {
    const found = { spec: { ports: [{ port: 80 }, { port: 81 }], "a/b": "x" }, extra: 1 };
    const wanted = { spec: { ports: [{ port: 80 }, { port: 443 }], "a/b": "y" } };
    assert.deepEqual(differencesOf(found, wanted), [
      { path: "spec.ports[1].port", found: "81", wanted: "443" },
      { path: 'spec["a/b"]', found: "x", wanted: "y" },
      { path: "extra", found: "1", wanted: "missing" },
    ]);
    const metadata = { name: "x", uid: "1", resourceVersion: "2", managedFields: [] };
    assert.deepEqual(comparable({ kind: "X", metadata, status: {} }), {
      kind: "X",
      metadata: { name: "x" },
    });
  });

  it("names the field that somebody changed, not what the API server writes", () => {
    const live = [deployment(3)];
    const wanted = [deployment(1, { generation: 4 })];
    const { findings, failures } = compared(ofObjects({ live, wanted }), { objects: [wish] });
    assert.deepEqual(
      findings.map(({ what, found, wanted: value, heal }) => [what, found, value, heal]),
      [["Deployment media/plex spec.replicas", "3", "1", { urn: "urn:plex", by: "refresh" }]],
    );
    assert.deepEqual(failures, []);
  });

  it("separates missing objects from those that could not be compared", () => {
    const gone = compared(ofObjects({}), { objects: [wish] });
    assert.deepEqual(
      gone.findings.map(({ what, found }) => [what, found]),
      [["Deployment media/plex", "missing"]],
    );
    // The dry run returns a `resourceVersion`, so the object exists and `kubectl get` has missed
    // it.
    const unread = compared(ofObjects({ wanted: [deployment(1)] }), { objects: [wish] });
    assert.deepEqual(unread.findings, []);
    assert.match(unread.failures.join(), /media\/plex was not compared/);
    const refused = (reason: string) =>
      compared(ofObjects({ live: [deployment(1)], refused: [{ object: wish, reason }] }), {
        objects: [wish],
      });
    const unavailable = refused("Error from server (InternalError): no webhook");
    assert.deepEqual(unavailable.findings, []);
    assert.match(unavailable.failures.join(), /media\/plex was not compared: .*no webhook/);
    assert.equal(refused("Error from server (Invalid): x").findings[0]?.heal?.urn, "urn:plex");
  });

  it("names the state of a release, its chart version, and edited objects", () => {
    const release = { urn: "urn:r", name: "traefik", namespace: "traefik", version: "v41.3.0" };
    const at = (more: object) =>
      compared(ofRelease("traefik/traefik", more), { releases: [release] });
    const rows = ({ findings }: ReturnType<typeof at>) =>
      findings.map(({ what, found, heal }) => [what, found, heal?.by]);
    assert.deepEqual(rows(at({ status: "missing" })), [
      ["release traefik/traefik", "missing", "refresh"],
    ]);
    assert.deepEqual(rows(at({ status: "pending-upgrade" })), [
      ["release traefik/traefik", "pending-upgrade", undefined],
    ]);
    assert.deepEqual(rows(at({ status: "deployed", version: "41.2.0" })), [
      ["release traefik/traefik chart version", "41.2.0", "refresh"],
    ]);
    const edited = at({ status: "deployed", live: [deployment(0)], wanted: [deployment(2)] });
    assert.deepEqual(rows(edited), [["Deployment media/plex spec.replicas", "0", undefined]]);
    assert.equal(edited.findings[0]?.fix, "helm rollback traefik 3 --namespace traefik");
    const failed = { failures: ["no such release"] };
    assert.equal(compared(failed, { releases: [release] }).failures.length, 2);
  });

  it("names the missing key of a Secret", () => {
    const secrets = [{ urn: "urn:s", name: "s", namespace: "media", keys: ["a", "b"] }];
    const found = [{ name: "media/s", keys: ["a", "other"] }];
    assert.deepEqual(
      compared({ secrets: found }, { secrets }).findings.map(({ what }) => what),
      ["Secret media/s b"],
    );
  });

  it("names nodes without a host, hosts without a node, and cordoned nodes", () => {
    const node = (name: string, cordoned = false) => ({
      name,
      cordoned,
      role: "agent" as const,
      version: "",
      ready: true,
      voter: undefined,
      maintenance: undefined,
    });
    const row = (name: string, state: "present" | "gone" = "present") =>
      ({ name, state }) as Parameters<typeof compareNodes>[1][number];
    const nodes = [node("pi-1", true), node("pi-3"), node("old"), node("foreign")];
    const rows = [row("pi-1"), row("pi-2"), row("pi-3"), row("old", "gone")];
    assert.deepEqual(
      compareNodes(nodes, rows).map(({ what, found }) => [what, found]),
      [
        ["node pi-1", "cordoned"],
        ["node pi-2", "not a node"],
        ["node old", "still a node"],
        ["node foreign", "a node"],
      ],
    );
  });

  it("heals each resource once, and nothing that Pulumi cannot heal", () => {
    const finding = { where: "pi-1", what: "x", found: "", wanted: "", fix: "" };
    const again = { urn: "urn:a", by: "again" } as const;
    const refresh = { urn: "urn:b", by: "refresh" } as const;
    const findings = [again, again, refresh, undefined].map((heal) => ({ ...finding, heal }));
    assert.deepEqual(healTargets(findings), { again: ["urn:a"], refresh: ["urn:b"] });
  });
});
