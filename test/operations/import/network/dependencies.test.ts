import assert from "node:assert/strict";
import { editStackFile, inShortLines } from "../../../../operations/lib/stackFile/edit";
import { compose, imported, importing, withStack } from "../../../support/appImport";

const ended = { condition: "service_completed_successfully" };

const project = (services: Record<string, object>, more = {}) =>
  compose(
    Object.fromEntries(
      Object.entries(services).map(([name, one]) => [name, { image: `${name}:1`, ...one }]),
    ),
    more,
  );

async function usesIn(...given: Parameters<typeof importing>) {
  const { apps } = await importing(...given);
  return Object.fromEntries(
    Object.entries(apps).flatMap(([app, { uses }]) => (uses ? [[app, uses] as const] : [])),
  );
}

describe("the dependencies of an imported service", () => {
  it("become uses, also from links, volumes_from and sidecars", async () => {
    const files = project({
      a: { depends_on: ["b"], links: ["c:other"], volumes_from: ["d"] },
      side: { network_mode: "service:a", depends_on: ["e"] },
      b: {},
      c: {},
      d: {},
      e: {},
    });
    assert.deepEqual(await usesIn(files), { "shop-a": ["shop-b", "shop-c", "shop-d", "shop-e"] });
  });

  it("come from Quadlet's units", async () => {
    const unit = (name: string) => `[Container]\nImage=${name}:1\nNetwork=inner\n`;
    const found = await usesIn({
      "a.container": `[Unit]\nAfter=b.service\n${unit("a")}`,
      "b.container": unit("b"),
    });
    assert.deepEqual(Object.values(found), [["b"]]);
  });

  it("lead from a one-off task to its app, but not in a circle", async () => {
    const files = project({
      a: { depends_on: { task: ended, c: { condition: "service_started" } } },
      b: { depends_on: { task: ended } },
      c: { depends_on: { task: ended } },
      d: {},
      task: { depends_on: ["d"] },
    });
    assert.deepEqual(await usesIn(files), { "shop-a": ["shop-c", "shop-d"], "shop-b": ["shop-a"] });
  });

  it("open nothing that was closed", async () => {
    const depends_on = ["page", "store"];
    const files = project(
      {
        page: { ports: ["80:80"], networks: ["default", "inner"], depends_on: ["watchtower"] },
        store: { networks: ["default", "inner"] },
        watchtower: { image: "containrrr/watchtower:1" },
        apart: { networks: ["other"], depends_on },
        beacon: { network_mode: "host", depends_on },
        door: { image: "cloudflare/cloudflared:1", command: "tunnel run", depends_on },
        closed: { networks: ["inner"], depends_on },
        vpn: { environment: { VPN_ENDPOINT_PORT: 51820 } },
        fetcher: { network_mode: "service:vpn", depends_on },
      },
      { networks: { inner: { internal: true }, other: {} } },
    );
    assert.deepEqual(await usesIn(files), {
      "shop-closed": ["shop-store"],
      "shop-fetcher": ["shop-store"],
    });
  });

  it("are added by a second import, which respects the user's changes", () =>
    withStack(async (fake) => {
      const others = { b: {}, c: {}, d: {}, e: {} };
      await imported(project({ a: {}, ...others }), fake);
      const set = {
        "apps.shop-a.uses": inShortLines(["shop-e"]),
        "apps.shop-c.enabled": false,
        "apps.shop-d.networks": inShortLines(["elsewhere"]),
      };
      editStackFile("home", set, fake.directory);
      const files = project({ a: { depends_on: ["b", "c", "d"] }, ...others });
      const { app } = await imported(files, fake, { replace: true });
      assert.deepEqual(app("shop-a").uses, ["shop-e", "shop-b"]);
    }));
});
