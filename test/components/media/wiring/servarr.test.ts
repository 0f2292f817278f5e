import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { wiringSpec } from "../../../../components/media/renderWiring";
import { valuesOf } from "../../../../components/media/wiring/provider.ts";
import { wire } from "../../../../components/media/wiring/wire.ts";
import { mediaConfig } from "../../../support/media";
import { startStack } from "../../../support/wiring/stack";

const managers = ["radarr", "sonarr", "lidarr"] as const;
const servarrs = ["prowlarr", ...managers] as const;

describe("wiring by the rules of Prowlarr, Radarr, Sonarr and Lidarr", () => {
  let stack: Awaited<ReturnType<typeof startStack>>;
  beforeEach(async () => {
    stack = await startStack();
  });
  afterEach(() => stack.stop());

  /** Runs the wiring, and returns its failures. */
  const run = async (changes: Parameters<typeof stack.run>[0] = {}) =>
    (await stack.run(changes)).flatMap(({ app, failure }) => (failure ? `${app}: ${failure}` : []));
  const health = async () => (await Promise.all(servarrs.map(stack.health))).flat();
  const copies = () =>
    managers.flatMap((app) =>
      (stack.apps[app].entries["indexer"] ?? []).map((one) => valuesOf(one)["apiKey"]),
    );
  const rotate = (...apps: string[]) => {
    for (const app of apps) stack.secrets[app] = `rotated-${stack.secrets[app] ?? ""}`;
  };
  const assertSettled = async (changes: Parameters<typeof run>[0] = {}) => {
    stack.forget();
    stack.outsider.asked.length = 0;
    assert.deepEqual(await run(changes), []);
    assert.deepEqual(stack.writes(), []);
    assert.deepEqual(stack.outsider.asked, []);
    assert.doesNotMatch(stack.lines.join("\n"), /[1-9]\d* changed/);
  };

  it("leaves a new stack with no complaint but the missing indexer", async () => {
    assert.deepEqual(await run(), []);
    assert.deepEqual(await stack.health("prowlarr"), ["IndexerCheck"]);
    assert.deepEqual(await stack.health("lidarr"), ["IndexerRssCheck", "IndexerSearchCheck"]);
    await stack.addIndexer();
    assert.deepEqual(await health(), []);
    for (const parent of ["/data/torrents", "/data/usenet/complete"]) {
      for (const category of ["movies", "tv", "music", "prowlarr"]) {
        assert.ok(stack.folders.has(`${parent}/${category}`), `${parent}/${category}`);
      }
    }
  });

  it("ends the errors of a stack whose categories had no folders", async () => {
    await run({ makeFolder: () => Promise.resolve() });
    await stack.addIndexer();
    assert.deepEqual([...new Set(await health())], ["RemotePathMappingCheck"]);
    assert.deepEqual(await run(), []);
    assert.deepEqual(await health(), []);
  });

  it("has Prowlarr call a proxy before it takes it, if the proxy has a tag", async () => {
    const add = (host: string, tags: number[]) =>
      stack.ask("prowlarr", "indexerproxy", {
        ...{ name: "FlareSolverr", implementation: "FlareSolverr", tags },
        fields: [{ name: "host", value: host }],
      });
    await add(stack.outsider.url, []);
    assert.equal(stack.outsider.asked.length, 0);
    await assert.rejects(add(stack.apps.radarr.url, [1]), /Unable to connect to proxy/);
    await add(stack.outsider.url, [1]);
    assert.match(stack.outsider.asked[0] ?? "", /^POST \/v1 \{"cmd":"request.get",/);
  });

  describe("after a rotation", () => {
    const all = [...servarrs, "qbittorrent", "sabnzbd"];
    beforeEach(async () => {
      await run();
      await stack.addIndexer("One");
      await stack.addIndexer("Two");
    });
    const assertCurrent = async () => {
      assert.deepEqual(copies(), Array(6).fill(stack.secrets["prowlarr"]));
      for (const app of servarrs) {
        const { downloadclient = [], applications = [] } = stack.apps[app].entries;
        for (const entry of [...downloadclient, ...applications]) {
          const { apiKey, password } = valuesOf(entry);
          assert.equal(
            entry.implementation === "QBittorrent" ? password : apiKey,
            stack.secrets[entry.implementation.toLowerCase()],
          );
        }
      }
      assert.deepEqual(await health(), []);
      await assertSettled();
    };

    for (const apps of [...all.map((app) => [app]), all]) {
      it(`replaces every copy of the key of ${apps.join(", ")}`, async () => {
        rotate(...apps);
        assert.deepEqual(await run(), []);
        await assertCurrent();
      });
    }

    it("ends the pauses that the apps began when their old keys failed", async () => {
      rotate(...all);
      for (const app of servarrs) {
        for (const list of [app === "prowlarr" ? "applications" : "indexer", "downloadclient"]) {
          for (const entry of stack.apps[app].entries[list] ?? []) {
            await assert.rejects(stack.ask(app, `${list}/test`, entry));
          }
        }
      }
      const sources = await health();
      for (const kind of ["Application", "Indexer", "DownloadClient"]) {
        assert.ok(sources.includes(`${kind}StatusCheck`), kind);
      }
      assert.deepEqual(await run(), []);
      await assertCurrent();
    });

    it("goes on where a run has ended after Prowlarr got the apps' keys", async () => {
      const old = stack.secrets["prowlarr"];
      rotate(...all);
      for (const entry of stack.apps.prowlarr.entries["applications"] ?? []) {
        const field = entry.fields.find(({ name }) => name === "apiKey");
        Object.assign(field ?? {}, { value: stack.secrets[entry.implementation.toLowerCase()] });
      }
      // Prowlarr's own sync, which runs every six hours, takes the hidden keys for equal.
      await stack.addIndexer("Three");
      assert.equal(copies().filter((key) => key === old).length, 6);
      assert.deepEqual(await run(), []);
      assert.deepEqual(copies(), Array(9).fill(stack.secrets["prowlarr"]));
    });

    it("reaches the other apps while one is down", async () => {
      rotate(...all);
      await stack.apps.radarr.close();
      assert.equal((await run()).length, 2);
      assert.deepEqual(copies().slice(2), Array(4).fill(stack.secrets["prowlarr"]));
    });

    it("gives an app the password that qBittorrent has banned, and waits for the ban's end", async () => {
      rotate("qbittorrent");
      const { accepts } = stack.world;
      let isBanned = true;
      Object.assign(stack.world, {
        accepts: (app: string, secret: unknown, url: string) =>
          !(isBanned && app === "qbittorrent" && url !== "") && accepts(app, secret, url),
      });
      const print = (line: string) => {
        if (line.startsWith("radarr: waiting: qBittorrent refuses its login")) isBanned = false;
      };
      assert.deepEqual(await run({ patienceSeconds: 20, print }), []);
      await assertCurrent();
    });
  });

  describe("with the owner's folders", () => {
    const withExisting = (existing: Record<string, { folder: string; readOnly?: true }[]>) => {
      const libraries = stack.spec.libraries.map((one) => ({
        ...one,
        existing: existing[one.manager] ?? [],
      }));
      return { spec: { ...stack.spec, libraries } };
    };
    const paths = (app: "radarr" | "lidarr") => stack.apps[app].rootFolders.map(({ path }) => path);

    it("adds those that can be written, and never removes one", async () => {
      for (const folder of ["/nas/Films", "/old/Films"]) stack.folders.add(folder);
      const radarr = [{ folder: "/nas/Films" }, { folder: "/old/Films", readOnly: true as const }];
      assert.deepEqual(await run(withExisting({ radarr })), []);
      await assertSettled(withExisting({ radarr }));
      assert.deepEqual(await run(), []);
      assert.deepEqual(paths("radarr"), ["/data/media/movies", "/nas/Films"]);
    });

    it("has Lidarr monitor none of the artists that it finds there", async () => {
      const lidarr = [{ folder: "/nas/Music" }, { folder: "/usb/Music" }];
      for (const { folder } of lidarr) stack.folders.add(folder);
      await run(withExisting({ lidarr }));
      assert.deepEqual(
        stack.apps.lidarr.rootFolders.map((one) => [
          one["name"],
          one["defaultMonitorOption"],
          one["defaultNewItemMonitorOption"],
        ]),
        [
          ["Music", "all", "all"],
          ["Music (/nas/Music)", "none", "none"],
          ["Music (/usb/Music)", "none", "none"],
        ],
      );
    });

    it("names a folder that an app cannot see or write, and wires the rest", async () => {
      stack.folders.add("/nas/Music");
      stack.readOnly.add("/nas/Music");
      const existing = { radarr: [{ folder: "/nas/Flims" }], lidarr: [{ folder: "/nas/Music" }] };
      assert.deepEqual(await run(withExisting(existing)), [
        "radarr: /nas/Flims is not there, or the user of media.puid may not see it: correct it in media.folders",
        "lidarr: /nas/Music cannot be written: let the user of media.puid write there, or make its volume readOnly",
      ]);
      assert.ok(!stack.folders.has("/nas/Flims"));
      assert.equal(stack.apps.radarr.entries["downloadclient"]?.length, 2);
    });

    it("leaves the clients where they are if the folder for downloads cannot be written", async () => {
      await run();
      stack.forget();
      const downloads = stack.spec.downloads.map(({ client }) => ({ client, complete: "/nas/in" }));
      const failures = await run({
        spec: { ...stack.spec, downloads, downloadsPath: "/nas" },
        makeFolder: (folder) => Promise.reject(new Error(`${folder} cannot be written`)),
      });
      assert.deepEqual(failures, [
        "qbittorrent: /nas/in cannot be written",
        "sabnzbd: /nas/in cannot be written",
      ]);
      assert.deepEqual(stack.writes(), []);
    });
  });
});

describe("wiring of an app whose owner has set a URL Base", () => {
  it("fails with the cause, and reports no change that the app has not made", async () => {
    // The UrlBaseMiddleware of these apps answers like this to every path outside the base.
    const server = createServer(({ url = "" }, response) => {
      response.writeHead(307, { Location: `/radarr${url}` }).end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
    const [result] = await wire({
      spec: { ...wiringSpec(mediaConfig()), apps: { radarr: { url, aliases: [] } } },
      keys: { radarr: "key", web: "password" },
      makeFolder: () => Promise.resolve(),
      plexToken: () => Promise.resolve(undefined),
      print: () => undefined,
      patienceSeconds: 0,
    }).finally(() => server.close());
    assert.equal(result?.changes, 0);
    assert.match(result.failure ?? "", /HTTP 307: .*empty its URL Base/);
  });
});
