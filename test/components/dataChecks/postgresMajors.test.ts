import assert from "node:assert/strict";
import { ownAppSpec } from "../../../components/ownApps/spec";
import { renderDeployment } from "../../../components/app/renderWorkloads";
import { renderCluster } from "../../../components/platform/postgres/renderPostgres";
import { enabledApps } from "../../../config/apps/schema";
import { postgresSettings } from "../../../config/derived";
import { parseConfig } from "../../../config/read/parse";
import { comparePostgres } from "../../../components/dataChecks/postgresMajors";
import { ownCluster, type Sections } from "../../support/program";

function configOf(sections: Sections) {
  const { draft, problems } = parseConfig({ ...ownCluster, ...sections });
  assert.ok(draft, JSON.stringify(problems));
  return draft;
}

/** What a change is told, by a cluster that has what Bramble renders for the first stack file. */
async function change(before: Sections, after: Sections, status?: object): Promise<string> {
  const config = configOf(before);
  const objects: Record<string, object> = {
    "/apis/apps/v1/namespaces/apps/deployments": {
      items: Object.entries(enabledApps(config.apps)).map(([name, row]) =>
        renderDeployment(ownAppSpec(config.apps, name, row, [], { hosts: config.hosts })),
      ),
    },
    "/apis/postgresql.cnpg.io/v1/namespaces/postgres/clusters/postgres": {
      ...renderCluster(postgresSettings(config)),
      status,
    },
  };
  const { errors, warnings } = await comparePostgres(configOf(after), (path) =>
    Promise.resolve(JSON.stringify(objects[path])),
  );
  return [...errors, ...warnings.map((line) => `warning: ${line}`)].join("\n");
}

const shared = (postgres: object, extensions: string[] = []) => ({
  services: { postgres },
  apps: { notes: { image: "notes:1", uses: ["postgres"], database: { extensions } } },
});
const data = "/var/lib/postgresql/data";
const size = { size: "1Gi" };
const server = (image: string, more: object = {}) => ({
  image,
  volumes: { [data]: size },
  ...more,
});
const own = (image: string, more?: object) => ({ apps: { db: server(image, more) } });
const refused = /^bramble:apps.db.image: PostgreSQL [\d.]+ cannot open the data .*$/;

describe("another major version of PostgreSQL", () => {
  const old = shared({ version: "16.4-minimal-trixie" });

  it("is refused for the shared server, wherever it comes from", async () => {
    for (const [postgres, line] of [
      [
        { version: "17.2-minimal-trixie" },
        /version: PostgreSQL 17 .* 16: set 16.4-minimal-trixie;/,
      ],
      [{ version: "15-minimal-trixie" }, /version: PostgreSQL 15/],
      [{ version: "61.4-minimal-trixie" }, /version: PostgreSQL 61/],
      [{}, /^bramble:services.postgres.version: .* set 16.4-minimal-trixie;/],
      [{ spec: { imageName: "nas:5000/pg:17-3.5" } }, /spec.imageName: .* set ghcr.io\S+:16.4-/],
      [{ spec: { imageName: null, imageCatalogRef: { major: 17 } } }, /Ref.major: .* set 16;/],
    ] as const)
      assert.match(await change(old, shared(postgres)), line);
  });

  it("is not seen in a minor version, an extension, or the return from a failed upgrade", async () => {
    assert.equal(await change(old, shared({ version: "16.9-minimal-trixie" }, ["vector"])), "");
    assert.equal(await change(old, shared({ spec: { imageName: "me/pg:16.4" } })), "");
    assert.equal(await change(old, {}), "");
    const status = { pgDataImageInfo: { image: "pg:16.4-minimal-trixie", majorVersion: 16 } };
    assert.equal(await change(shared({}), old, status), "");
  });

  it("passes on a new cluster, and not on one that does not answer", async () => {
    for (const config of [old, own("postgres:17")].map(configOf)) {
      assert.deepEqual(await comparePostgres(config, () => Promise.resolve(undefined)), {
        errors: [],
        warnings: [],
      });
      await assert.rejects(
        comparePostgres(config, () => Promise.reject(new Error("down"))),
        /down/,
      );
    }
  });

  for (const [name = "", now, minor, major] of [
    ["postgres", "16.4-alpine", "16.10-alpine3.21", "17-alpine"],
    ["postgres", "9.5.1", "9.5.9", "9.6.1"],
    ["nas:5000/postgis/postgis", "16-3.4", "16-3.5", "15-3.4"],
    ["pgvector/pgvector", "pg16", "0.8.0-pg16", "0.8.0-pg17"],
    ["timescale/timescaledb-ha", "pg16.4-ts2.17", "pg16.6-ts3.0", "pg17.2-ts2.17"],
    ["tensorchord/pgvecto-rs", "pg14-v0.2.0", "pg14-v0.3.0", "pg16-v0.2.0"],
    [
      "ghcr.io/immich-app/postgres",
      "14-vectorchord0.3.0-pgvectors0.2.0",
      "14-vectorchord0.4.3",
      "16-vectorchord0.4.3",
    ],
  ]) {
    it(`is refused for an app with ${name}:${String(now)}`, async () => {
      const stack = (tag = "") => own(`${name}:${tag}`);
      assert.equal(await change(stack(now), stack(minor)), "");
      assert.match(await change(stack(now), stack(major)), refused);
    });
  }

  it("follows the data: in a sidecar, a renamed app, and any kind of volume", async () => {
    const beside = (image: string) => ({
      apps: { web: { image: "web:1", sidecars: { db: server(image) } } },
    });
    assert.match(
      await change(beside("postgres:16"), beside("postgres:17")),
      /^bramble:apps.web.sidecars.db.image: .* set postgres:16;/,
    );
    assert.match(
      await change({ apps: { pg: server("postgres:16") } }, own("postgres:17", { formerly: "pg" })),
      refused,
    );
    for (const volume of [size, { hostPath: "/srv/" }, { nfs: "nas:/export" }]) {
      const more = {
        volumes: { "/pg": { ...volume, subPath: "a" } },
        environment: { PGDATA: "/pg/data" },
      };
      assert.match(await change(own("postgres:16", more), own("postgres:17", more)), refused);
    }
  });

  it("is refused for any image with `dump: postgres`", async () => {
    const dumped = (tag: string) => own(`me/db:${tag}`, { dump: "postgres" });
    assert.match(await change(dumped("16.4"), dumped("17.0")), refused);
    assert.match(await change(dumped("1.0"), dumped("1.1")), /^warning: .* may be/);
    assert.equal(await change(own("me/db:16.4"), own("me/db:17.0")), "");
  });

  it("passes for a client, and for a server without data", async () => {
    for (const more of [
      { volumes: {} },
      { volumes: { [data]: { tmpfs: "1Gi" } } },
      { volumes: { "/dumps": size }, command: ["pg_dump"] },
    ])
      assert.equal(await change(own("postgres:16", more), own("postgres:17", more)), "");
  });

  it("gets a new volume only by its name, and may return to the old one", async () => {
    const moved = (name?: string) =>
      own("postgres:18", { volumes: { "/var/lib/postgresql": { ...size, name } } });
    assert.match(await change(own("postgres:17"), moved()), /^bramble:.* another volume/);
    assert.match(await change(own("postgres:17"), moved("db-18")), /^warning: .* another volume/);
    assert.match(await change(moved("db-18"), own("postgres:17")), /^warning: /);
    assert.match(await change(own("postgres:17"), moved("db-var-lib-postgresql-data")), refused);
  });

  it("is suspected in a tag without a version", async () => {
    const pinned = (tag: string, digit: string) =>
      own(`postgres:${tag}@sha256:${digit.repeat(64)}`);
    assert.match(await change(pinned("latest", "1"), pinned("latest", "2")), /^bramble:.* may be/);
    assert.match(await change(own("postgres:16"), own("postgres:alpine")), /^bramble:.* may be/);
    assert.equal(await change(pinned("latest", "1"), pinned("17", "1")), "");
    assert.match(await change(own("postgres:alpine"), own("postgres:17")), /^warning: .* may be/);
  });
});
