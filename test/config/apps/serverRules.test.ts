import assert from "node:assert/strict";
import * as fc from "fast-check";
import { allDumps, dumpProblems } from "../../../config/apps/dumps";
import { serverProblems } from "../../../config/apps/serverRules";
import { layoutsOf } from "../../../config/apps/databaseImages";
import { problemLine } from "../../../config/problems/problems";
import { type Config, configSchema } from "../../../config/schema";
import { ownCluster } from "../../support/program";

function configOf(image: string, paths: readonly string[], more: object = {}) {
  const volumes = Object.fromEntries(paths.map((path) => [path, { size: "1Gi" }]));
  const secrets = { MYSQL_ROOT_PASSWORD: "dbPassword" };
  return configSchema.parse({ ...ownCluster, apps: { db: { image, volumes, secrets, ...more } } });
}

const withoutBackups = (config: Config): Config => ({
  ...config,
  ops: { ...config.ops, appBackups: { ...config.ops.appBackups, enabled: false } },
});

const findings = (...row: Parameters<typeof configOf>) => ({
  problems: [...serverProblems(configOf(...row))].map(problemLine),
});

const [parent, data] = ["/var/lib/postgresql", "/var/lib/postgresql/data"];

describe("a database server as an app", () => {
  it("has its dump checked by `dumpProblems`, which earlier releases export", () => {
    const apps = { db: { image: "postgres:17", dump: "postgres" } };
    const found = [...dumpProblems(configSchema.parse({ ...ownCluster, apps }))];
    assert.match(
      found.map(problemLine).join("\n"),
      /^bramble:apps.db.dump: needs \S+ in a writable/,
    );
  });

  for (const [image, dump, wrong, right] of [
    ["postgres:17", "postgres", parent, data],
    ["docker.io/library/postgres:9.6.24-alpine", "postgres", `${parent}/`, data],
    ["pgvector/pgvector:0.8.1-pg16", "postgres", "/var/lib", data],
    ["ghcr.io/immich-app/postgres:14-vectorchord0.4.3", "postgres", parent, data],
    ["postgres:18.1", "postgres", data, parent],
    ["postgis/postgis:18-3.6", "postgres", `${parent}/17/docker`, parent],
    ["mongo:8.0", "mongodb", "/data", "/data/db"],
    ["mirror.gcr.io/library/mariadb:11.8", "mariadb", "/var/lib", "/var/lib/mysql"],
    ["mysql:8.4", "mysql", "/var/lib/mysql/data", "/var/lib/mysql"],
  ] as const)
    it(`is refused as ${image} with its volume at ${wrong}, with or without a dump`, () => {
      for (const more of [{ dump }, {}]) {
        const { problems } = findings(image, [wrong], more);
        assert.equal(problems.length, 1, problems.join("\n"));
        assert.ok(problems[0]?.startsWith(`bramble:apps.db.volumes.${wrong}: `));
        assert.ok(problems[0]?.includes(`change the path to ${right}. If the app runs already`));
        assert.match(
          problems[0] ?? "",
          /first save its data with `kubectl -n apps exec deploy\/db/,
        );
      }
      assert.deepEqual(findings(image, [right], { dump }), { problems: [] });
    });

  for (const [what, image, path, more] of [
    ["its own PGDATA", "postgres:18", data, { environment: { PGDATA: data } }],
    ["the folder of its version", "postgres:18", `${parent}/18/docker`, {}],
    ["a tag without a version", "postgres:alpine", data, {}],
    [
      "a folder beside the image's volume",
      "mongo:8.0",
      "/data",
      { args: ["--dbpath", "/data/own"] },
    ],
    [
      "a file of settings",
      "mongo:8.0",
      "/data",
      { args: ["--config", "/etc/mongod.conf"], dump: false },
    ],
    ["another layout", "bitnami/mongodb:8.0", "/data", { dump: false }],
    ["a client of that image", "postgres:17", parent, { command: ["pg_dump", "-U", "postgres"] }],
    [
      "a user and a subfolder",
      "postgres:17",
      data,
      { user: 999, environment: { PGDATA: `${data}/own` } },
    ],
    ["a user and version 18", "postgres:18", parent, { user: 999 }],
  ] as const)
    it(`is taken with ${what}`, () => {
      assert.deepEqual(findings(image, [path], more).problems, []);
    });

  it("is refused with a user who cannot set up a new volume", () => {
    assert.match(
      findings("postgres:17", [data], { user: "999:999" }).problems.join("\n"),
      /^bramble:apps\.db\.user: 999:999 cannot set up .*: write `user: root`[^\n]*$/,
    );
  });

  it("gets advice that removes or corrects a dump of a client or of another kind", () => {
    for (const [image, paths, more, advice] of [
      ["mariadb:11.8", ["/var/lib/mysql"], { dump: "postgres" }, /write `dump: mariadb`$/],
      ["mariadb:11.8", ["/var/lib/mysql"], { dump: "mysql" }, /write `dump: mariadb`$/],
      ["acme/wiki:1", ["/data"], { dump: "postgres" }, /only uses a database, remove `dump`/],
      [
        "postgres:17",
        [data],
        { dump: "postgres", command: ["psql"] },
        /runs psql, .*remove `dump`/,
      ],
      ["postgres:18", [], { dump: "postgres" }, /add \{ \/var\/lib\/postgresql: /],
    ] as const) {
      const { problems } = findings(image, paths, more);
      assert.equal(problems.length, 1, problems.join("\n"));
      assert.match(problems[0] ?? "", advice);
    }
  });

  it("is refused without any volume, with the command that saves what it has", () => {
    assert.match(
      findings("mysql:8.4", []).problems.join("\n"),
      /^bramble:apps\.db\.volumes: none holds \/var\/lib\/mysql.*first save its data with .*mysqldump.*$/,
    );
    const volumes = { "/var/lib/mysql": { tmpfs: "1Gi" } };
    assert.deepEqual(findings("mysql:8.4", [], { volumes }), { problems: [] });
  });

  it("is backed up by a dump unless the owner has written otherwise", () => {
    const dumpOf = (...row: Parameters<typeof configOf>) =>
      allDumps(configOf(...row).apps).map(({ dump }) => dump);
    assert.deepEqual(dumpOf("postgres:17.5", [data]), ["postgres"]);
    assert.deepEqual(dumpOf("mongo:8.0", ["/data/db"]), ["mongodb"]);
    assert.deepEqual(dumpOf("timescale/timescaledb:2.17.2-pg16", [data]), []);
    const sidecar = { image: "mariadb:11.8", volumes: { "/var/lib/mysql": { size: "1Gi" } } };
    assert.deepEqual(dumpOf("acme/wiki:1", [], { sidecars: { sidecar } }), ["mariadb"]);
    for (const more of [
      { dump: false },
      { command: ["psql"] },
      { volumes: { [data]: { size: "1Gi", backup: false } } },
      { volumes: { [data]: { tmpfs: "1Gi" } } },
    ]) {
      assert.deepEqual(dumpOf("postgres:17.5", [data], more), [], JSON.stringify(more));
      assert.deepEqual(findings("postgres:17.5", [data], more).problems, []);
    }
  });

  it("names `dump: false` where the default dump cannot be made", () => {
    const folder = "/var/lib/mysql";
    const environment = { MYSQL_RANDOM_ROOT_PASSWORD: "1" };
    for (const more of [{ environment, secrets: {} }, { secrets: {} }, { schedule: "0 3 * * *" }]) {
      const config = configOf("mariadb:11.8", [folder], more);
      const [found, ...others] = serverProblems(config);
      assert.deepEqual([...serverProblems(withoutBackups(config))], []);
      assert.deepEqual([found?.choices?.[0]?.keys, others], [["apps", "db", "dump"], []]);
      assert.deepEqual(findings("mariadb:11.8", [folder], { ...more, dump: false }).problems, []);
    }
    const withUser = { ...environment, MYSQL_USER: "wiki" };
    for (const given of [withUser, { MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: "1" }]) {
      const more = { environment: given, secrets: {} };
      assert.deepEqual(findings("mariadb:11.8", [folder], more).problems, []);
    }
  });

  it("needs a choice if it gets no dump by default, and its files would be copied", () => {
    for (const [image, path, values, more = {}] of [
      ["timescale/timescaledb:2.17.2-pg16", data, [false]],
      ["bitnami/postgresql:17", "/bitnami/postgresql", [false]],
      ["paradedb/paradedb:0.15-pg17", data, ["postgres", false]],
      ["postgres:17.5", data, ["postgres", false], { args: ["-c", "config_file=/etc/pg.conf"] }],
    ] as const) {
      const config = configOf(image, [path], more);
      const [found, ...others] = serverProblems(config);
      assert.deepEqual([found?.choices?.map(({ value }) => value), others], [values, []], image);
      assert.deepEqual([...serverProblems(withoutBackups(config))], []);
      for (const dump of values)
        assert.deepEqual(findings(image, [path], { ...more, dump }).problems, []);
    }
  });

  it("passes in silence only if its data is in a volume that the image's own does not cover", async () => {
    const image = fc
      .tuple(
        fc.constantFrom("", "docker.io/", "docker.io/library/"),
        fc.constantFrom(
          "postgres:13.2",
          "postgres:17-alpine",
          "postgres:18",
          "mongo:7.0",
          "mariadb:11",
        ),
        fc.constantFrom("", `@sha256:${"a".repeat(64)}`),
      )
      .map((parts) => parts.join(""));
    const paths = fc.subarray([
      "/var/lib",
      parent,
      data,
      `${parent}/18`,
      "/data",
      "/data/db",
      "/var/lib/mysql",
      "/x",
    ]);
    const property = fc.property(image, paths, (name, given) => {
      const dump = /postgres|mariadb/.exec(name)?.[0] ?? "mongodb";
      const [{ volume, folder } = assert.fail(name)] = layoutsOf(name);
      const isSafe = given.some(
        (path) => path.startsWith(volume) && `${folder}/`.startsWith(`${path}/`),
      );
      assert.equal(findings(name, given, { dump }).problems.length, isSafe ? 0 : 1);
    });
    await fc.assert(property, { seed: 52, numRuns: 150 });
  });
});
