import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { dataProgramOf, programOf } from "../../catalogue/databases";
import { isServerImage } from "../../components/backup/dataServers";
import { scriptNames, scriptText } from "../../components/remote/scripts";
import { isPostgresImage } from "../../config/apps/postgresImages";
import { isPassive } from "../../config/apps/programs";
import type { Source } from "../../operations/import/source";
import { serverPort } from "../../operations/import/network/reach";

const servers = [
  ["postgres:17", "postgres", 5432],
  ["timescale/timescaledb-ha:pg16", "postgres", 5432],
  ["ghcr.io/tensorchord/vchord-postgres:pg17", "postgres", 5432],
  ["percona/percona-server:8.4", "mysql", 3306],
  ["yobasystems/alpine-mariadb:11", "mariadb", 3306],
  ["mongodb/mongodb-community-server:8.0", "mongodb", 27017],
  ["registry.redict.io/redict:7", "redis", 6379],
  ["registry.lan:5000/valkey@sha256:00", "redis", 6379],
] as const;

const others = [
  "mongo-express:1",
  "prometheuscommunity/postgres-exporter:v1",
  "redis/redisinsight:2",
];

/** The value of a constant in a script as hosts get it. */
const constantIn = (text: string, name: string) =>
  new RegExp(`^readonly ${name}='(.*)'$`, "m").exec(text)?.[1] ?? assert.fail(name);

describe("the table of database programs", () => {
  it("gives each server its kind, its port and its place among the last to stop", () => {
    const source = { environment: {} } as Source;
    for (const [image, kind, port] of servers)
      assert.deepEqual(
        [dataProgramOf(image), serverPort(source, image), isServerImage(image)],
        [kind, port, true],
      );
    assert.deepEqual(others.filter(isServerImage), []);
  });

  it("counts every kind of Redis as a cache, and lets pgautoupgrade change its major version", () => {
    for (const [image, kind] of servers)
      assert.equal(isPassive(programOf(image)), kind === "redis", image);
    assert.deepEqual(
      ["pgrouting/pgrouting:16", "pgautoupgrade/pgautoupgrade:17"].map(isPostgresImage),
      [true, false],
    );
  });

  it("fills in the lists of the scripts for hosts", () => {
    const images = servers.map(([image]) => `/${image}`);
    const pattern = `/(${constantIn(scriptText("touch.sh"), "server_images")})([:@][^/]*)?$`;
    const input = [...images, ...others.map((image) => `/${image}`)].join("\n");
    const drainedLast = execFileSync("awk", ["-v", `image=${pattern}`, "$1 ~ image"], {
      input,
      encoding: "utf8",
    });
    assert.deepEqual(drainedLast.trim().split("\n"), images);
    const processes = constantIn(scriptText("stopping.sh"), "server_programs").split("|");
    for (const name of ["postgres", "mariadbd", "redict-server", "coredns"])
      assert.ok(processes.includes(name), name);
    assert.deepEqual(
      scriptNames.filter((name) => /@server_\w+@/.test(scriptText(name))),
      [],
    );
  });
});
