import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { mediaApps } from "../../../catalogue/media/mediaApps";
import { wiringSpec } from "../../../components/media/renderWiring";
import { makeFolder } from "../../../components/media/wiring/folders.ts";
import { createClient, fieldsOf, listOf } from "../../../components/media/wiring/http.ts";
import { prepare } from "../../../components/media/wiring/prepare.ts";
import type { Keys, WiringSpec } from "../../../components/media/wiring/spec.ts";
import { wire } from "../../../components/media/wiring/wire.ts";
import { mediaConfig } from "../../support/media";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { type Client, type Isolated, startReal, startStandIn } from "./programs";
import { startSeed, torrentOf } from "./seed";

const declared = wiringSpec(mediaConfig());
const categories = ["movies", "music", "prowlarr", "tv"];

/** The same stack after its owner has named a folder for downloads. */
const onNas: WiringSpec = {
  ...declared,
  downloadsPath: "/nas",
  downloads: [
    { client: "qbittorrent", complete: "/nas/torrents" },
    { client: "sabnzbd", complete: "/nas/usenet/complete", incomplete: "/nas/usenet/incomplete" },
  ],
};

/** With all that means something in an INI file, a form or a header. */
const awkward = ` a,b #c "d" 'e' =&%41:\\ é `;
const first = { sabnzbd: "0123456789abcdef0123456789abcdef", qbittorrent: awkward, web: awkward };

/** A download client through the life of its pod. Call it in a `describe`. */
function podOf(app: Client, start = startReal) {
  let folder = "";
  let running: Isolated | undefined;
  const url = () => running?.url ?? assert.fail(`${app} does not run`);
  const send = (...args: Parameters<ReturnType<typeof createClient>["send"]>) =>
    createClient(url(), {}).send(...args);
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-media-"));
    for (const name of ["config", "data", "nas"]) mkdirSync(join(folder, name));
  });
  after(async () => {
    await running?.stop();
    rmSync(folder, { recursive: true });
  });
  return {
    send,
    url,
    pid: () => running?.pid ?? assert.fail(`${app} does not run`),
    /** Where a path of the pod lies on this machine. */
    outside: (path: string) => join(folder, path),
    file: (name: string) => join(folder, "config", name),
    /** Runs the init container, then the app until it passes its health check. */
    restart: async (keys: Keys = first, spec = declared) => {
      await running?.stop();
      prepare(app, join(folder, "config"), spec, keys[app] ?? "", keys["web"]);
      running = await start(app, folder);
      const { lastWords } = running;
      const isHealthy = async () => (await send(mediaApps[app].health.path)).status === 200;
      await eventually(() => lastWords() !== undefined || isHealthy(), Boolean, 60);
      assert.equal(lastWords(), undefined);
    },
    wire: async (keys: Keys = first, spec = declared) => {
      const [result] = await wire({
        spec: { ...spec, apps: { [app]: { url: url(), aliases: [] } } },
        keys,
        makeFolder: (path) => makeFolder(join(folder, path)),
        plexToken: () => Promise.resolve(undefined),
        print: () => undefined,
        patienceSeconds: 0,
      });
      return result?.failure ?? `${String(result?.changes)} changed`;
    },
  };
}

/** Asks for a page of SABnzbd. Their names end with a slash until 5.1, and 5.2 redirects those. */
async function pageOf(pod: ReturnType<typeof podOf>, path: string, call = {}) {
  const answer = await pod.send(path, call);
  const { status, headers } =
    answer.status === 307 ? await pod.send(path.slice(0, -1), call) : answer;
  return `${String(status)} ${headers.get("location") ?? ""}`;
}

const toLogin = /^30[23] .*\/login\/?$/;

describe("SABnzbd", () => {
  const pod = podOf("sabnzbd");
  const api = async (form: Readonly<Record<string, string>>, apikey = first.sabnzbd) => {
    const { text } = await pod.send("/api", { method: "POST", form: { ...form, apikey } });
    return fieldsOf(fieldsOf(JSON.parse(text))["config"]);
  };
  const set = (keyword: string, value: string) =>
    api({ mode: "set_config", section: "misc", keyword, value });
  const signsIn = async (password: string, username = "bramble") =>
    /^30[23] /.test(await pageOf(pod, "/login/", { method: "POST", form: { username, password } }));
  const assertClosed = async () => {
    for (const path of ["/", "/config/general/", "/wizard/"]) {
      assert.match(await pageOf(pod, path), toLogin, path);
    }
    assert.equal((await pod.send("/api?mode=get_config")).status, 403);
    assert.equal(await signsIn("another password"), false);
  };

  inTurn();

  it("asks for the login from its first answer, before any wiring", async () => {
    await pod.restart();
    await assertClosed();
    assert.equal(await signsIn(awkward), true);
  });

  it("gets its categories, stores on the shared volume, and needs no second run", async () => {
    assert.equal(await pod.wire(), "4 changed");
    // As at the first download.
    await api({ mode: "get_cats" });
    const config = await api({ mode: "get_config" });
    const folders = new Map(listOf(config["categories"]).map(({ name, dir }) => [name, dir]));
    assert.deepEqual(
      categories.map((name) => folders.get(name)),
      categories,
    );
    const { complete_dir, download_dir } = fieldsOf(config["misc"]);
    assert.deepEqual(
      [complete_dir, download_dir],
      ["/data/usenet/complete", "/data/usenet/incomplete"],
    );
    for (const name of categories) {
      assert.ok(existsSync(pod.outside(`/data/usenet/complete/${name}`)), name);
    }
    assert.equal(await pod.wire(), "0 changed");
  });

  it("follows the folder for downloads there and back, and loses no queued job", async () => {
    const folders = async () => {
      const { complete_dir, download_dir } = fieldsOf((await api({ mode: "get_config" }))["misc"]);
      return `${String(complete_dir)} ${String(download_dir)}`;
    };
    const queued = async () => {
      const form = { mode: "queue", apikey: first.sabnzbd };
      const { text } = await pod.send("/api", { method: "POST", form });
      return listOf(fieldsOf(fieldsOf(JSON.parse(text))["queue"])["slots"]).length;
    };
    writeFileSync(
      pod.file("job.nzb"),
      `<nzb xmlns="http://www.newzbin.com/DTD/2003/nzb"><file poster="a" date="1700000000" subject="film.mkv">
      <groups><group>a.b</group></groups><segments><segment bytes="9" number="1">a@b</segment></segments></file></nzb>`,
    );
    // SABnzbd itself would change the folder under a job that is paused, as this one is.
    await api({ mode: "addlocalfile", name: "/config/job.nzb", cat: "movies", priority: "-2" });
    assert.equal(await queued(), 1);
    assert.equal(await pod.wire(first, onNas), "1 changed");
    assert.equal(await folders(), "/nas/usenet/complete /data/usenet/incomplete");
    assert.ok(existsSync(pod.outside("/nas/usenet/complete/movies")));
    await pod.restart(first, onNas);
    assert.equal(await queued(), 1);

    await api({ mode: "queue", name: "delete", value: "all" });
    assert.equal(await pod.wire(first, onNas), "1 changed");
    assert.equal(await folders(), "/nas/usenet/complete /nas/usenet/incomplete");
    assert.equal(await pod.wire(first, onNas), "0 changed");
    assert.equal(await pod.wire(), "2 changed");
    assert.equal(await folders(), "/data/usenet/complete /data/usenet/incomplete");
  });

  it("takes a rotated password without a restart", async () => {
    assert.equal(await pod.wire({ ...first, web: "rotated" }), "1 changed");
    assert.deepEqual([await signsIn("rotated"), await signsIn(awkward)], [true, false]);
  });

  it("is closed again after a person emptied its password", async () => {
    await set("password", "");
    assert.equal(await pod.wire(), "1 changed");
    await assertClosed();
  });

  it("fails on a password that it cannot store, and on a wrong key", async () => {
    assert.match(await pod.wire({ ...first, web: "€uro" }), /cannot store mediaLoginPassword/);
    assert.match(await pod.wire({ ...first, sabnzbd: "wrong" }), /HTTP 403: API Key Incorrect/);
  });

  it("keeps a person's user and Usenet account through a restart with a new key", async () => {
    await set("username", "someone");
    await set("password", "their own");
    const account = { name: "news", host: "news.invalid", password: "secret", enable: "0" };
    await api({ mode: "set_config", section: "servers", ...account });
    const keys = { ...first, sabnzbd: "fedcba9876543210fedcba9876543210" };
    await pod.restart(keys);
    assert.equal(await pod.wire(keys), "0 changed");
    assert.equal(await signsIn("their own", "someone"), true);
    const { servers } = await api({ mode: "get_config" }, keys.sabnzbd);
    assert.deepEqual(
      listOf(servers).map(({ host }) => host),
      ["news.invalid"],
    );
  });
});

describe("SABnzbd that was left open by an earlier release", () => {
  const pod = podOf("sabnzbd");

  it("is closed at its next start, also if it asks by the browser's dialog", async () => {
    writeFileSync(
      pod.file("sabnzbd.ini"),
      '[misc]\nusername = ""\npassword = ""\nhtml_login = 0\n',
    );
    await pod.restart();
    // SABnzbd 5.2 has no such dialog, and asks by its form whatever the file says.
    const answer = await pageOf(pod, "/config/general/");
    assert.ok(answer === "401 " || toLogin.test(answer), answer);
    assert.deepEqual([await pod.wire(), await pod.wire()], ["4 changed", "0 changed"]);
  });
});

/** qBittorrent's pod, and its API. Call it in a `describe`. */
function qbittorrentPod() {
  const pod = podOf("qbittorrent");
  const signIn = (password: string) =>
    pod.send("/api/v2/auth/login", { method: "POST", form: { username: "admin", password } });
  const cookie = async (password: string) => ({
    Cookie: (await signIn(password)).headers.get("set-cookie")?.split(";")[0] ?? "",
  });
  const api = async (path: string, password: string, form?: Readonly<Record<string, string>>) => {
    const call = {
      headers: await cookie(password),
      ...(form && { method: "POST" as const, form }),
    };
    const { status, text } = await pod.send(`/api/v2/${path}`, call);
    assert.ok(status < 300, `${path}: ${text}`);
    const body: unknown = text === "" ? {} : JSON.parse(text);
    return listOf(body)[0] ?? fieldsOf(body);
  };
  return { pod, signIn, cookie, api };
}

describe("qBittorrent", () => {
  const { pod, signIn, api } = qbittorrentPod();

  inTurn();

  it("asks for the password from its first answer, before any wiring", async () => {
    await pod.restart();
    assert.equal((await pod.send("/api/v2/app/preferences")).status, 403);
    assert.equal((await signIn("adminadmin")).status, 401);
    assert.equal((await signIn(awkward)).status, 204);
  });

  it("gets its categories, stores on the shared volume, and needs no second run", async () => {
    assert.equal(await pod.wire(), "5 changed");
    const found = await api("torrents/categories", awkward);
    assert.deepEqual(
      categories.map((name) => fieldsOf(found[name])["savePath"]),
      categories.map((name) => `/data/torrents/${name}`),
    );
    const { save_path, upnp } = await api("app/preferences", awkward);
    assert.deepEqual([save_path, upnp], ["/data/torrents", false]);
    assert.equal(await pod.wire(), "0 changed");
  });

  it("is brought back to the shared volume, and keeps other settings", async () => {
    const json = JSON.stringify({ save_path: "/config/downloads", dl_limit: 2048 });
    await api("app/setPreferences", awkward, { json });
    assert.equal(await pod.wire(), "1 changed");
    const { save_path, dl_limit } = await api("app/preferences", awkward);
    assert.deepEqual([save_path, dl_limit], ["/data/torrents", 2048]);
  });

  it("takes a rotated password at its restart, and keeps its settings", async () => {
    const keys = { qbittorrent: "rotated" };
    assert.match(await pod.wire(keys), /HTTP 401: the password in the Secret is not its own/);
    await pod.restart(keys);
    assert.equal(await pod.wire(keys), "0 changed");
    assert.equal((await signIn(awkward)).status, 401);
    assert.equal((await api("app/preferences", "rotated"))["dl_limit"], 2048);
  });

  it("bans an app that still has the old password, but only for a minute", async () => {
    assert.equal((await api("app/preferences", "rotated"))["web_ui_ban_duration"], 60);
    for (let tries = 0; tries < 5; tries++) await signIn(awkward);
    assert.equal((await signIn("rotated")).status, 403);
  });
});

describe("a download through qBittorrent", () => {
  const { pod, cookie, api } = qbittorrentPod();
  const prefer = (values: object) =>
    api("app/setPreferences", awkward, { json: JSON.stringify(values) });
  const stateOf = (hash: string) => api(`torrents/info?hashes=${hash}`, awkward);
  type Torrent = ReturnType<typeof torrentOf>;

  /** Sends what `AddTorrentFromFile` of Radarr's QBittorrentProxyV2.cs sends by default. */
  const add = async (name: string) => {
    const torrent = torrentOf(name);
    const body = new FormData();
    body.set("torrents", new Blob([torrent.file]), `${name}.torrent`);
    body.set("category", "movies");
    body.set("stopped", "False");
    const request = { method: "POST", body, headers: await cookie(awkward) };
    assert.equal((await fetch(`${pod.url()}/api/v2/torrents/add`, request)).status, 200);
    await eventually(
      () => stateOf(torrent.hash),
      ({ state }) => state === "stalledDL",
      60,
    );
    return torrent;
  };
  /** Where qBittorrent says that the file is, after its content was found there. */
  const placeOf = async ({ hash, content }: Torrent) => {
    const isDone = ({ state }: Record<string, unknown>) => /UP$|^uploading$/.test(String(state));
    const path = String((await eventually(() => stateOf(hash), isDone, 60))["content_path"]);
    assert.ok(readFileSync(pod.outside(path)).equals(content), path);
    return path;
  };
  const download = async (torrent: Torrent) => {
    const seed = await startSeed(pod.pid(), torrent.content);
    try {
      await api("torrents/addPeers", awkward, { hashes: torrent.hash, peers: seed.address });
      return await placeOf(torrent);
    } finally {
      seed.stop();
    }
  };
  let earlier: Torrent;

  inTurn();

  it("ends outside its category's folder with the settings of an earlier release", async () => {
    await pod.restart();
    // The seed speaks neither uTP nor encryption.
    await prefer({ dht: false, lsd: false, pex: false, bittorrent_protocol: 1, encryption: 2 });
    const category = { category: "movies", savePath: "/data/torrents/movies" };
    await api("torrents/createCategory", awkward, category);
    earlier = await add("Earlier.mkv");
    assert.equal(await download(earlier), "/data/torrents/Earlier.mkv");
  });

  it("ends where Radarr looks for it after the wiring, which moves no earlier one", async () => {
    assert.match(await pod.wire(), /changed$/);
    const wasThere = existsSync(pod.outside("/data/torrents/movies"));
    assert.equal(await download(await add("Film.mkv")), "/data/torrents/movies/Film.mkv");
    assert.ok(wasThere);
    assert.equal(await placeOf(earlier), "/data/torrents/Earlier.mkv");
  });

  it("follows the folder for downloads there and back, and moves no torrent", async () => {
    const running = await add("Running.mkv");
    // A person has asked qBittorrent to move this one whenever the folder of its category changes.
    await api("torrents/setAutoManagement", awkward, { hashes: running.hash, enable: "true" });
    await prefer({ category_changed_tmm_enabled: true, save_path_changed_tmm_enabled: true });
    assert.equal(await pod.wire(first, onNas), "5 changed");
    assert.equal(await pod.wire(first, onNas), "0 changed");
    assert.equal(await download(running), "/data/torrents/movies/Running.mkv");
    const owned = await add("Owned.mkv");
    assert.equal(await download(owned), "/nas/torrents/movies/Owned.mkv");

    assert.equal(await pod.wire(), "5 changed");
    assert.equal(await download(await add("Last.mkv")), "/data/torrents/movies/Last.mkv");
    await pod.restart();
    assert.equal(await placeOf(owned), "/nas/torrents/movies/Owned.mkv");
    assert.equal(await placeOf(earlier), "/data/torrents/Earlier.mkv");
  });
});

for (const [app, refusal] of [
  ["sabnzbd", /HTTP 403: API Key Incorrect/],
  ["qbittorrent", /HTTP 401: the password in the Secret is not its own/],
] as const) {
  describe(`the lab's stand-in for ${app}`, () => {
    const pod = podOf(app, startStandIn);

    it("takes the wiring once and refuses a wrong key, as the real program does", async () => {
      await pod.restart();
      assert.match(await pod.wire(), /^[1-9] changed$/);
      assert.equal(await pod.wire(), "0 changed");
      assert.match(await pod.wire({ ...first, [app]: "wrong" }), refusal);
    });
  });
}
