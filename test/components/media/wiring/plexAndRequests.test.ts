import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { wiringSpec } from "../../../../components/media/renderWiring";
import { createClient, fieldsOf, listOf } from "../../../../components/media/wiring/http.ts";
import type { Library } from "../../../../catalogue/media/links";
import { mediaConfig } from "../../../support/media";
import { startStack } from "../../../support/wiring/stack";

type Stack = Awaited<ReturnType<typeof startStack>>;

describe("wiring of Plex and the request app", () => {
  let stack: Stack;
  beforeEach(async () => {
    stack = await startStack({ seerr: true });
  });
  afterEach(() => stack.stop());

  /** Runs the wiring, which must not fail. Returns what it asks of a person. */
  async function run(changes: Parameters<Stack["run"]>[0] = {}) {
    stack.forget();
    const results = await stack.run(changes);
    assert.deepEqual(
      results.flatMap(({ failure }) => failure ?? []),
      [],
    );
    return results.flatMap(({ app, person }) => person.map((what) => `${app}: ${what}`));
  }

  /** Wires these two apps for a home that has film folders. */
  function runWith(...existing: NonNullable<Library["existing"]>) {
    const libraries = stack.spec.libraries.map((one) =>
      one.manager === "radarr" ? { ...one, existing } : one,
    );
    return run({ spec: { ...stack.spec, libraries }, apps: ["plex", "overseerr"] });
  }

  const tokenFieldOf = (app: "radarr" | "sonarr" | "lidarr") =>
    stack.apps[app].entries["notification"]?.[0]?.fields.find(({ name }) => name === "authToken");

  /** The tokens that the other apps hold of Plex. */
  const copies = () => [
    ...(["radarr", "sonarr", "lidarr"] as const).map((app) => tokenFieldOf(app)?.value),
    stack.apps.overseerr.owner.plexToken,
  ];

  describe("after Plex was signed out", () => {
    const signOuts: Record<string, () => void> = {
      "refuses its own token": () => (stack.secrets["plex"] = "nobody-has-this"),
      "says so": () => (stack.apps.plex.state.signIn = "invalid"),
    };
    for (const [how, signOut] of Object.entries(signOuts)) {
      it(`asks for a claim when Plex ${how}, and then hands the new token to all`, async () => {
        await run();
        const old = stack.secrets["plex"];
        signOut();
        const asked = await run({ plexToken: () => Promise.resolve(old) });
        assert.match(asked.join("\n"), /^plex: claim the server again[^\n]*$/);

        stack.secrets["plex"] = "new-token-of-plex";
        stack.apps.plex.state.signIn = "ok";
        assert.deepEqual(await run(), []);
        assert.deepEqual(copies(), Array(4).fill("new-token-of-plex"));
        await run();
        assert.deepEqual(stack.writes(), []);
      });
    }

    it("does not take a Plex without the Internet for signed out", async () => {
      stack.apps.plex.state.signIn = "unknown";
      assert.deepEqual(await run(), []);
    });
  });

  it("keeps the tokens that a person got for the apps, while they work", async () => {
    await run();
    const { accepts } = stack.world;
    Object.assign(stack.world, {
      accepts: (app: string, secret: unknown, url: string) =>
        (app === "plex" && secret === "own") || accepts(app, secret, url),
    });
    Object.assign(tokenFieldOf("radarr") ?? {}, { value: "own" });
    stack.apps.overseerr.owner.plexToken = "own";
    await run();
    assert.deepEqual([copies()[0], copies()[3]], ["own", "own"]);
  });

  describe("after all keys were rotated", () => {
    const keys = () =>
      Object.values(stack.apps.overseerr.servers).flatMap((rows) =>
        rows.map((one) => one["apiKey"]),
      );
    beforeEach(async () => {
      await run();
      const { radarr } = stack.apps.overseerr.servers;
      radarr.push({ ...radarr[0], id: 1, name: "4K", is4k: true });
      radarr.push({ id: 2, name: "radarr", hostname: "radarr-4k", apiKey: "its-own" });
      for (const name of Object.keys(stack.secrets)) stack.secrets[name] = `rotated-${name}`;
    });
    const wanted = ["rotated-radarr", "rotated-radarr", "its-own", "rotated-sonarr"];

    it("renews every copy in the request app, and leaves a second Radarr alone", async () => {
      await run({ apps: ["overseerr"] });
      assert.deepEqual(keys(), wanted);
      assert.equal(stack.apps.overseerr.owner.plexToken, "rotated-plex");
    });

    it("renews the keys also while Plex is down", async () => {
      await stack.apps.plex.close();
      await stack.run({ apps: ["overseerr"] });
      assert.deepEqual(keys(), wanted);
    });
  });

  describe("with existing folders", () => {
    const [films, old] = [{ folder: "/nas/My Films" }, { folder: "/old", readOnly: true } as const];
    const sections = () =>
      stack.apps.plex.state.sections
        .filter(({ type }) => type === "movie")
        .map(({ Location }) => listOf(Location).map(({ path }) => path));
    const requestsGoTo = () => stack.apps.overseerr.servers.radarr[0]?.["activeDirectory"];

    for (const isWired of [false, true]) {
      it(`adds them to ${isWired ? "a wired" : "a new"} stack, once`, async () => {
        if (isWired) await runWith();
        await runWith(old, films);
        assert.deepEqual(sections(), [["/data/media/movies", "/old", "/nas/My Films"]]);
        assert.equal(requestsGoTo(), "/nas/My Films");
        await runWith(old, films);
        assert.deepEqual(stack.writes(), []);
      });
    }

    it("counts a folder that a person has in a library, and keeps that person's settings", async () => {
      await runWith();
      const { state } = stack.apps.plex;
      const Location = [{ path: "/data/media/movies" }, { path: "/usb" }];
      Object.assign(state.sections[0] ?? {}, { name: "Kino", agent: "other", Location });
      state.sections.push({ name: "All", type: "movie", Location: [{ path: "/nas/" }] });
      await runWith(films, old);
      assert.deepEqual(sections(), [["/data/media/movies", "/usb", "/old"], ["/nas/"]]);
      assert.equal(state.sections[0]?.["agent"], "other");
    });

    it("sends no requests to a folder that is read-only or gone, and leaves it in Plex", async () => {
      for (const later of [[{ ...films, readOnly: true } as const], []]) {
        await runWith(films);
        await runWith(...later);
        assert.equal(requestsGoTo(), "/data/media/movies");
        assert.deepEqual(sections(), [["/data/media/movies", "/nas/My Films"]]);
      }
    });

    for (const activeDirectory of ["/data/media/4k", "/data/media/movies"]) {
      it(`keeps ${activeDirectory} for requests when a person chose it`, async () => {
        await runWith(films);
        Object.assign(stack.apps.overseerr.servers.radarr[0] ?? {}, { activeDirectory });
        await runWith(films);
        assert.equal(requestsGoTo(), activeDirectory);
      });
    }

    it("lets Plex serve a film that was there before", async () => {
      const folder = mkdtempSync(join(tmpdir(), "films-"));
      try {
        mkdirSync(join(folder, "Sintel"));
        writeFileSync(join(folder, "Sintel/Sintel.mkv"), "the film");
        await runWith({ folder });
        const plex = createClient(stack.apps.plex.url, {
          "X-Plex-Token": stack.secrets["plex"] ?? "",
        });
        const { MediaContainer } = fieldsOf(await plex.ask("/library/sections/1/all"));
        const part = listOf(fieldsOf(MediaContainer)["Metadata"])
          .flatMap(({ Media }) => listOf(Media).flatMap(({ Part }) => listOf(Part)))
          .find(({ file }) => file === join(folder, "Sintel/Sintel.mkv"));
        assert.equal(await plex.ask(String(part?.["key"])), "the film");
      } finally {
        rmSync(folder, { recursive: true });
      }
    });
  });

  describe("with another media server", () => {
    const linked = () => Object.values(stack.apps.overseerr.servers).map((rows) => rows.length);
    function signInToJellyfin() {
      stack.apps.overseerr.settings.user = true;
      stack.apps.overseerr.owner.mediaServerType = 2;
    }

    it("waits for the owner's sign-in where Plex is off, then links Radarr and Sonarr", async () => {
      const media = mediaConfig({ requestManager: "seerr", apps: { plex: { enabled: false } } });
      const declared = wiringSpec(media);
      const apps = Object.fromEntries(
        Object.entries(stack.spec.apps).filter(([name]) => name in declared.apps),
      );
      const withoutPlex = {
        spec: { ...declared, apps },
        plexToken: () => Promise.resolve(undefined),
      };
      assert.match((await run(withoutPlex)).join(), /^overseerr: open its page/);
      signInToJellyfin();
      assert.deepEqual(await run(withoutPlex), []);
      assert.deepEqual(linked(), [1, 1]);
      assert.deepEqual(stack.apps.overseerr.owner, { mediaServerType: 2 });
    });

    it("leaves Jellyfin alone, although Plex runs", async () => {
      signInToJellyfin();
      assert.deepEqual(await run(), []);
      assert.deepEqual(linked(), [1, 1]);
      assert.equal(stack.apps.overseerr.plex["ip"], "");
    });

    it("leaves a Plex on the NAS alone", async () => {
      await run();
      Object.assign(stack.apps.overseerr.plex, { ip: "nas.example.org", libraries: [] });
      stack.apps.overseerr.owner.plexToken = "of-that-server";
      assert.deepEqual(await run(), []);
      assert.deepEqual(stack.writes(), []);
    });
  });
});
