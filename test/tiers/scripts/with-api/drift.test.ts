import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { compareCluster } from "../../../../operations/drift/cluster";
import { readCluster } from "../../../../operations/drift/read";
import type { WantedCluster } from "../../../../operations/drift/wanted";
import { succeeded } from "../../support/finish";
import type { Host } from "../host";
import { apiFails, create, fields, withApi } from "./api";

const run = (host: Host, input: string) =>
  host.operate("drift/drift-cluster.sh", ["/usr/local/bin/k3s", "kubectl"], input);

/** The findings as text, the failures, and how many sessions they took. */
async function compared(host: Host, some: Partial<WantedCluster>) {
  const wanted = { objects: [], secrets: [], releases: [], ...some };
  let sessions = 0;
  const parts = await readCluster(wanted, (input) => {
    sessions += 1;
    return Promise.resolve(JSON.parse(succeeded(run(host, input))));
  });
  const { findings, failures } = compareCluster(parts, wanted);
  const found = findings.map((one) => `${one.what}: ${one.found}`).sort();
  return { found, failures, sessions, parts };
}

const map = (name: string, a: string, more: object = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, namespace: "apps" },
  data: { a },
  ...more,
});

const wish = (body: ReturnType<typeof map>) => ({ ...body, urn: body.metadata.name, body });

const secret = (name: string, stringData: object, labels = {}) => ({
  apiVersion: "v1",
  kind: "Secret",
  metadata: { name, namespace: "apps", labels },
  stringData,
});

/** A revision of the release `shop`, as Helm stores it. */
function revision(version: number, status: string, manifest: string) {
  const record = JSON.stringify({ manifest, chart: { metadata: { version: "1.2.3" } } });
  const labels = { owner: "helm", name: "shop", status, version: String(version) };
  const release = gzipSync(record).toString("base64");
  return secret(`sh.helm.release.v1.shop.v${String(version)}`, { release }, labels);
}

const releases = [{ urn: "shop", name: "shop", namespace: "apps", version: "1.2.3" }];

describe("drift-cluster.sh and its reader", () => {
  it(
    "compares objects and the keys of Secrets in one session, and changes nothing",
    withApi(async (host) => {
      const bare = (a: string) => map("bare", a, { metadata: { name: "bare" } });
      create(host, map("same", "1"), map("edited", "2"), bare("2"));
      create(host, secret("one", { a: "c4nary" }), secret("empty", {}));
      const objects = [map("same", "1"), map("edited", "1"), map("gone", "1"), bare("1")].map(wish);
      const secrets = ["one", "empty", "gone"].map((name) => ({
        urn: name,
        name,
        namespace: "apps",
        keys: ["a"],
      }));
      const { found, failures, sessions, parts } = await compared(host, { objects, secrets });
      assert.deepEqual(found, [
        "ConfigMap apps/edited data.a: 2",
        "ConfigMap apps/gone: missing",
        "ConfigMap default/bare data.a: 2",
        "Secret apps/empty a: missing",
        "Secret apps/gone: missing",
      ]);
      assert.deepEqual([failures, sessions], [[], 1]);
      assert.doesNotMatch(JSON.stringify(parts), /c4nary|YzRuYXJ5/);
      assert.deepEqual(fields(host, "configmaps --namespace apps", "{.data.a}"), ["2", "1"]);
      assert.deepEqual((await compared(host, { secrets: secrets.slice(0, 1) })).found, []);
    }),
  );

  it(
    "compares the others beside an unknown kind and an object that is refused",
    withApi(async (host) => {
      create(host, map("edited", "2"), map("fixed", "2", { immutable: true }), map("same", "1"));
      const unknown = map("unknown", "1", { apiVersion: "example.org/v1", kind: "X" });
      const objects = [unknown, map("edited", "1"), map("fixed", "1"), map("same", "1")].map(wish);
      const { found, failures } = await compared(host, { objects });
      assert.deepEqual(found, [
        "ConfigMap apps/edited data.a: 2",
        "ConfigMap apps/fixed, a field that cannot change: another value",
        "X apps/unknown: missing",
      ]);
      assert.deepEqual(failures, []);
    }),
  );

  it(
    "does not take objects that it cannot read for missing",
    withApi(async (host) => {
      apiFails(host, '*" get --ignore-not-found "*');
      const { found, failures } = await compared(host, { objects: [wish(map("same", "1"))] });
      assert.deepEqual(found, []);
      assert.deepEqual(failures, ["Error from server (Forbidden): not allowed"]);
      apiFails(host, "*/readyz");
      assert.equal(run(host, "").code, 1);
    }),
  );

  it(
    "names the line of a call that breaks off",
    withApi((host) => {
      const { code, stderr } = run(host, "10\tAAAA\tversion\n");
      assert.equal(code, 1);
      assert.match(stderr, /not in gzip format\nunexpected exit .* at drift-cluster.sh line \d+/);
    }),
  );

  it(
    "compares the newest revision of a release as Go reads its YAML, without its Secrets",
    withApi(async (host) => {
      const manifest = `---
# Source: only a comment, of any kind
---
${JSON.stringify(map("json", "1"))}
---
# Source: shop/templates/map.yaml
apiVersion: v1
kind: ConfigMap
metadata: { name: yaml }
immutable: no
data:
  a: overridden
  a: |
    ---
    kind: Secret
---
apiVersion: v1
kind: ConfigMap
metadata: { name: elsewhere, namespace: default }
data: { a: "1" }
---
apiVersion: v1
kind: Secret # of the chart
metadata: { name: shop }
stringData: { password: c4nary }
---
{ apiVersion: v1, kind: List, items: [{ apiVersion: v1, kind: Secret, metadata: { name: listed } }] }
`;
      const { found: before } = await compared(host, { releases });
      assert.deepEqual(before, ["release apps/shop: missing"]);
      create(host, revision(9, "superseded", ""), revision(10, "deployed", manifest));
      create(host, map("json", "2"), map("yaml", "2", { immutable: false }));
      const { found, failures, parts } = await compared(host, { releases });
      assert.deepEqual(found, [
        "ConfigMap apps/json data.a: 2",
        "ConfigMap apps/yaml data.a: 2",
        "ConfigMap default/elsewhere: missing",
      ]);
      assert.deepEqual(failures, []);
      assert.doesNotMatch(JSON.stringify(parts), /c4nary|YzRuYXJ5/);
    }),
  );

  it(
    "says that a record of Helm is damaged, and quotes nothing of it",
    withApi(async (host) => {
      const release = gzipSync("c4nary").toString("base64");
      create(host, { ...revision(1, "deployed", ""), stringData: { release } });
      assert.deepEqual((await compared(host, { releases })).failures, [
        "release apps/shop was not compared",
        "Secret apps/sh.helm.release.v1.shop.v1 is no record of Helm",
      ]);
    }),
  );
});
