import assert from "node:assert/strict";
import { storeImages } from "../../../lab/images/registry";
import { inTurn } from "../support/order";
import { counter, counterUrl, counts } from "./support/counter";
import { inApp, placeOf } from "./support/diary";
import {
  answer,
  asRoot,
  assertSettled,
  callWhile,
  command,
  deploy,
  lab,
  up,
  writeApps,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const replaces = { repository: "docker.io/example/servers", tag: "1" };

/** The server is real. This script stands in for the entrypoint of its image. */
const startPostgres = `if [ ! -s $PGDATA/PG_VERSION ]; then
  initdb -N -U postgres
  echo host all all all trust >>$PGDATA/pg_hba.conf
fi
chmod 700 $PGDATA; exec postgres -h '*' -k /tmp`;

/** An app that writes to its volume, and to a database server that is an app with `dump`. */
const apps = (node: string, serverNode = node) => ({
  counter: {
    ...counter,
    node,
    uses: ["db"],
    environment: { VERSION: "1", PGHOST: "db", PGUSER: "postgres" },
    volumes: { "/data": { size: "2Gi" } },
  },
  db: {
    image: `${replaces.repository}:${replaces.tag}`,
    command: ["sh", "-ec", startPostgres],
    node: serverNode,
    environment: { PGDATA: "/pg/data", POSTGRES_HOST_AUTH_METHOD: "trust" },
    health: { port: 5432 },
    volumes: { "/pg": { size: "1Gi" } },
    user: 999,
    dump: "postgres",
  },
});

const oddFiles = `cd /data; mkdir -p odd/empty odd/cache; cd odd
echo "Signature: 8a477f597d28d172789f06886806bc55" >cache/CACHEDIR.TAG
head -c 21000000 /dev/urandom >"cache/a film"; echo key >key; chmod 600 key; ln key again; ln -s key link`;

const tree = () =>
  inApp(
    "counter",
    'cd /data/odd; { find . -exec stat -c "%n %F %a %u %h %Y" {} +; find . -type f -exec sha256sum {} +; } | sort',
  );

const oldCopies = async (host: string) =>
  (await asRoot(host, "ls /var/lib/rancher/k3s/storage")).match(/counter-data\.unused/g) ?? [];

const aboutVolumes = (said: string) =>
  [...new Set(said.match(/the (volume|move of) \S+ .*/g))].join("\n");

// Each step is interrupted on the fake cluster, which also has NFS.
describe("a volume whose place changes in the stack file", () => {
  inTurn();
  let [acknowledged, files] = [0, ""];

  /** Does work while a client writes, and asserts that the app has everything on this host then. */
  async function assertMoved(host: string, work: () => Promise<string>): Promise<string> {
    let said = "";
    const run = async () => {
      said = await work();
      await answer(counterUrl);
    };
    const { answered, longest } = await callWhile(`${counterUrl}write`, run, 5000);
    acknowledged += answered;
    const found = await counts();
    console.log(aboutVolumes(said));
    console.log(
      `    ${found.join(" and ")} of ${acknowledged} writes; down for ${Math.round(longest / 1000)} s`,
    );
    for (const count of found) assert.ok(count >= acknowledged && answered > 0);
    assert.equal(await tree(), files);
    const { node, folder } = await placeOf("counter-data");
    assert.deepEqual([node, folder.replace(/.*_apps_/, "")], [host, "counter-data"]);
    return said;
  }

  before(async () => {
    await oneServerIsUp();
    await storeImages(lab, [{ replaces, layers: ["mariadb", "databases"], entrypoint: [] }]);
    await deploy(apps("bramble-4"));
    await inApp("counter", oddFiles);
    files = await tree();
    await command("apps", "backup", "counter");
  });

  it("moves to another host with every write, beside a database with `dump`", async () => {
    writeApps(apps("bramble-1"));
    const said = await assertMoved("bramble-1", up);
    assert.match(
      said.slice(0, said.indexOf("Updating (")),
      /counter-data \(2Gi, with 2\d MiB .*\) moves from bramble-4 to bramble-1; this stops counter, db/,
    );
    assert.equal((await placeOf("db-pg")).node, "bramble-1");
    assert.equal((await oldCopies("bramble-4")).length, 1);
    await assertSettled();
  });

  it("keeps every write when a snapshot from before its move is restored", async () => {
    await command("cluster", "backup");
    const [snapshot = ""] = /^\S+(?= +bramble-1 )/m.exec(await command("cluster", "restore")) ?? [];
    writeApps(apps("bramble-4", "bramble-1"));
    await assertMoved("bramble-4", up);
    const { folder } = await placeOf("counter-data");
    const said = await assertMoved("bramble-4", async () => {
      assert.match(
        await command("cluster", "restore", snapshot, "--yes"),
        /^next: pulumi up --refresh/m,
      );
      return up("--refresh");
    });
    assert.ok(said.includes(`the volume counter-data goes on with bramble-4:${folder} (`), said);
    await assertSettled();
  });

  it("keeps its old copies until they are deleted, and is backed up in its new place", async () => {
    console.log(await command("apps", "delete", "counter", "--yes"));
    for (const host of ["bramble-1", "bramble-4"]) assert.deepEqual(await oldCopies(host), []);
    assert.equal(await tree(), files);
    await command("apps", "backup", "counter");
  });
});
