import assert from "node:assert/strict";
import { refusedEmptyStarts } from "../../../components/dataChecks/emptyStarts";
import { type FakeStack, from, shop } from "../../support/cluster/FakeStack";

const size = "1Gi";

/** What `pulumi up` would refuse of these apps, while `shop` runs with a volume and a database. */
async function refused(stack: FakeStack, apps: object): Promise<string> {
  stack.file = { apps };
  return (await refusedEmptyStarts(stack.config, stack.cluster.process().api)).join("\n");
}

const withShop = (test: (stack: FakeStack) => Promise<void>) =>
  from({ apps: { shop: shop("1") } }, test);

describe("an edit after which an app would start empty", () => {
  it(
    "is refused if it changes a mount path, until the volume has a name",
    withShop(async (stack) => {
      const at = (volume: object) => ({ shop: shop("2", { volumes: { "/app/data": volume } }) });
      assert.equal(
        await refused(stack, at({ size })),
        "bramble:apps.shop.volumes./app/data: shop would get an empty volume here, and leave shop-data behind: add `name: shop-data` to keep the data, or give the new volume another `name` to start empty",
      );
      for (const name of ["shop-data", "fresh"])
        assert.equal(await refused(stack, at({ size, name })), "");
    }),
  );

  it(
    "is refused if it mounts another folder of the volume, unless the app was stopped first",
    withShop(async (stack) => {
      const files = { "/data/settings": { text: "", writable: true } };
      const at = (subPath?: string, more: object = {}) => ({
        shop: shop("1", { volumes: { "/data": { size, subPath } }, files, ...more }),
      });
      assert.equal(
        await refused(stack, at("a")),
        "bramble:apps.shop.volumes./data: shop would look for its data at the folder a of shop-data, and has it at the top: take the change of `subPath` or of the data folder back, or, if you mean it, set `enabled: false` in a run of its own first",
      );
      assert.equal((await stack.up({ apps: at("a", { enabled: false }) })).error, "");
      assert.equal(await refused(stack, at("a")), "");
      assert.equal((await stack.up()).error, "");
      for (const other of ["b", undefined])
        assert.match(await refused(stack, at(other)), /has it at the folder a:/);
      const part = (subPath: string) => ({ size, name: "shop-data", subPath });
      for (const volumes of [{ "/srv": part("a") }, { "/data": part("a"), "/in": part("b") }])
        assert.equal(await refused(stack, { shop: shop("1", { volumes }) }), "");
    }),
  );

  const queued = { image: "acme/shop:1", port: 80, uses: ["valkey"] };
  it(
    "is refused if it renames an app whose only data is in Valkey",
    from({ apps: { shop: queued } }, async (stack) => {
      assert.match(await refused(stack, { store: queued }), /add `formerly: shop`/);
      assert.equal(await refused(stack, { store: { ...queued, formerly: "shop" } }), "");
    }),
  );

  const server = (at: string, environment = {}) => ({
    db: { image: "postgres:17", volumes: { [at]: { size, name: "rows" } }, environment },
  });
  const usual = "/var/lib/postgresql/data";
  it(
    "is refused if it gives a database server another folder of its volume",
    from({ apps: server(usual) }, async (stack) => {
      for (const apps of [server(usual, { PGDATA: `${usual}/pg` }), server("/var/lib/postgresql")])
        assert.match(
          await refused(stack, apps),
          /at the folder \w+ of rows, and has it at the top/,
        );
      for (const at of [usual, "/pg"])
        assert.equal(await refused(stack, server(at, { PGDATA: at })), "");
    }),
  );

  it(
    "is refused if it renames the app without `formerly`, whatever the image's tag",
    withShop(async (stack) => {
      assert.equal(
        await refused(stack, { store: shop("2") }),
        "bramble:apps.store: store would start empty, and this run removes shop, which has the same image: add `formerly: shop` to keep the data, or remove shop in a run of its own",
      );
      assert.equal(await refused(stack, { store: shop("2", { formerly: "shop" }) }), "");
      const image = `docker.io/${shop("2").image}`;
      assert.match(await refused(stack, { store: shop("2", { image }) }), /`formerly: shop`/);
      const moved = { formerly: "shop", volumes: { "/srv": { size } } };
      assert.match(await refused(stack, { store: shop("2", moved) }), /add `name: shop-data`/);
      assert.equal((await stack.up({ apps: {} })).error, "");
      assert.equal(await refused(stack, { store: shop("2") }), "");
    }),
  );

  it(
    "is refused if it changes the database server, until the database has another name",
    withShop(async (stack) => {
      const uses = ["mariadb"];
      assert.match(
        await refused(stack, { shop: shop("1", { uses }) }),
        /^bramble:apps\.shop: shop would get an empty database, .*: put postgres back in `uses`/,
      );
      const database = { name: "fresh" };
      assert.equal(await refused(stack, { shop: shop("1", { uses, database }) }), "");
    }),
  );

  it(
    "is refused if it drops the name of a database",
    from({ apps: { shop: shop("1", { database: { name: "orders" } }) } }, async (stack) => {
      assert.match(await refused(stack, { shop: shop("1") }), /`database: \{ name: orders \}`/);
    }),
  );

  it(
    "is not seen in edits that leave no data behind, or add none",
    withShop(async (stack) => {
      for (const apps of [
        { shop: shop("2") },
        { shop: shop("1", { volumes: {}, uses: [] }) },
        { shop: shop("1", { volumes: { "/data": { size }, "/photos": { size } } }) },
        { shop: shop("1"), second: shop("1") },
        { shop: shop("1", { enabled: false }), second: shop("1") },
        { wiki: shop("1", { image: "acme/wiki:1" }) },
        { store: shop("1", { volumes: {}, uses: [] }) },
      ])
        assert.equal(await refused(stack, apps), "", JSON.stringify(apps));
    }),
  );
});
