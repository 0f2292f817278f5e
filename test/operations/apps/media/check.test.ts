import assert from "node:assert/strict";
import { mediaAppNames, mediaSecrets } from "../../../../catalogue/media/mediaApps";
import { configSchema } from "../../../../config/schema";
import type { Kubectl } from "../../../../operations/lib/kubectl/kubectl";
import { type ClusterAccess, appAddresses } from "../../../../operations/apps/addresses";
import { checkLinks } from "../../../../operations/apps/media/checkLinks";
import { readKeys } from "../../../../operations/apps/media/keys";
import { examineMedia, type MediaCheckOptions } from "../../../../operations/apps/media/check";
import { exitCodeOf, renderExamined } from "../../../../operations/lib/diagnosis/report";
import { requiredAddresses } from "../../../support/media";
import { catInPlex } from "../../../support/wiring/plex";
import { startStack } from "../../../support/wiring/stack";

type Stack = Awaited<ReturnType<typeof startStack>>;

const config = configSchema.parse({
  media: {
    apps: Object.fromEntries(
      Object.entries(requiredAddresses).map(([name, address]) => [name, { address }]),
    ),
  },
});

const servarrs = ["prowlarr", "radarr", "sonarr", "lidarr"] as const;

const isRunning = (stack: Stack, app: string): app is keyof Stack["apps"] => app in stack.apps;

/** A cluster in which the given apps are ready, and whose Secret has the stack's keys. */
function clusterOf(stack: Stack, ready: readonly string[] = mediaAppNames): ClusterAccess {
  const data = Object.fromEntries(
    mediaSecrets.map(({ key, app }) => [key, btoa(stack.secrets[app] ?? "")]),
  );
  const items = mediaAppNames.map((name) => ({
    metadata: { name },
    status: ready.includes(name) ? { readyReplicas: 1 } : {},
  }));
  return {
    kubectl: (args) =>
      args[0] === "exec"
        ? catInPlex(args, `<Preferences PlexOnlineToken="${stack.secrets["plex"] ?? ""}"/>`)
        : Promise.resolve(JSON.stringify(args[1] === "secret" ? { data } : { items })),
    forward: (_, app) => Promise.resolve(isRunning(stack, app) ? stack.apps[app].url : "unused"),
  };
}

async function report(look: MediaCheckOptions) {
  const examined = await examineMedia(look);
  return { text: renderExamined(examined, true), code: exitCodeOf(examined) };
}

/** The check of apps that run here at addresses of their own. */
function look(
  stack: Stack,
  inCluster: MediaCheckOptions["inCluster"] = (work) => work(clusterOf(stack)),
) {
  const reached = appAddresses(config.media).map(({ app, ...one }) => ({
    ...one,
    app,
    url: isRunning(stack, app) ? stack.apps[app].url : undefined,
  }));
  return report({ media: config.media, reached, inCluster });
}

describe("doctor of the media stack", () => {
  let stack: Stack;
  beforeEach(async () => {
    stack = await startStack();
    await stack.run();
    await stack.addIndexer();
    // In a cluster, the links use the names of the apps' Services.
    for (const app of servarrs) {
      for (const entries of Object.values(stack.apps[app].entries)) {
        for (const { fields, implementation } of entries) {
          if (implementation === "Torznab") {
            const url = fields.find(({ name }) => name === "baseUrl") ?? assert.fail();
            url.value = String(url.value).replace(stack.apps.prowlarr.url, "http://prowlarr:1");
            continue;
          }
          const name = implementation === "PlexServer" ? "plex" : implementation.toLowerCase();
          for (const field of fields) {
            if (field.name === "host") field.value = name;
            if (field.name === "baseUrl") field.value = `http://${name}:1`;
          }
        }
      }
    }
    for (const [name, servers] of Object.entries(stack.apps.overseerr.servers)) {
      for (const server of servers) server["hostname"] = name;
    }
    stack.apps.overseerr.plex["ip"] = "plex";
    stack.forget();
  });
  afterEach(() => stack.stop());

  it("finds a wired stack well, from the request to the library, and changes nothing", async () => {
    const { text, code } = await look(stack);
    assert.equal(code, 0, text);
    assert.match(text, /^addresses: 8 ok$/m);
    for (const [from, to] of [
      ["overseerr", "radarr"],
      ["radarr", "qbittorrent"],
      ["radarr", "/data/media/movies"],
      ["radarr", "plex"],
      ["prowlarr", "lidarr"],
      ["sonarr", "indexers"],
    ]) {
      assert.match(text, new RegExp(`ok +${String(from)} → ${String(to)} `));
    }
    assert.doesNotMatch(text, /FAIL|WARN/);
    assert.deepEqual(stack.writes(), []);
    for (const secret of Object.values(stack.secrets)) assert.ok(!text.includes(secret));
  });

  it("tells which app does not know the next one, and which key is wrong", async () => {
    stack.apps.radarr.entries["downloadclient"] = [];
    stack.secrets["lidarr"] = "another-key-of-lidarr";
    stack.apps.sonarr.rootFolders.length = 0;
    const { text, code } = await look(stack);
    assert.equal(code, 1);
    assert.match(text, /FAIL +radarr → qbittorrent +it does not know qbittorrent/);
    assert.match(text, /FAIL +prowlarr → lidarr .*API Key is invalid/);
    assert.match(text, /FAIL +sonarr → \/data\/media\/tv +it is no root folder/);
    assert.match(
      text,
      /→ see what the wiring says: kubectl logs --namespace media job\/media-wiring/,
    );
  });

  it("notices that the apps have an old key of Prowlarr's, and prints no key", async () => {
    stack.secrets["prowlarr"] = "another-key-of-prowlarr";
    const { text, code } = await look(stack);
    assert.equal(code, 1);
    assert.match(text, /FAIL +radarr → indexers +Prowlarr refuses its key for Lab \(Prowlarr\)/);
    assert.match(text, /^chain: \d+ ok, 3 fail$/m);
    assert.doesNotMatch(text, /-of-prowlarr/);
  });

  it("prints no key that an app quotes in its own report", async () => {
    stack.secrets["sabnzbd"] = "another-key-of-sabnzbd";
    await stack.ask("radarr", "command", { name: "CheckHealth" });
    const { text } = await look(stack);
    assert.match(text, /FAIL +radarr +Unable to communicate with SABnzbd.*apikey=\[secret\]/);
    assert.doesNotMatch(text, /-of-sabnzbd/);
  });

  it("only warns of an indexer that does not answer", async () => {
    await stack.outsider.close();
    const { text, code } = await look(stack);
    assert.equal(code, 0, text);
    assert.match(text, /WARN +lidarr → indexers +a search fails with Lab \(Prowlarr\)/);
  });

  it("asks once for the first indexer, and then for the app that has got none", async () => {
    const remove = async (app: (typeof servarrs)[number]) => {
      stack.apps[app].entries["indexer"] = [];
      await stack.ask(app, "command", { name: "CheckHealth" });
    };
    await remove("lidarr");
    assert.match(
      (await look(stack)).text,
      /WARN +lidarr → indexers +it has no indexer\n.*Prowlarr/,
    );
    for (const app of servarrs) await remove(app);
    const { text, code } = await look(stack);
    assert.equal(code, 0, text);
    assert.match(text, /^chain: \d+ ok, 1 warn$/m);
    assert.match(text, /WARN +prowlarr → indexers +it has no indexer/);
  });

  it("takes a newer release for no problem, and an app's other reports for one", async () => {
    const { radarr, sonarr } = stack.apps;
    radarr.health["update"] = [{ source: "UpdateCheck", type: "warning", message: "New update" }];
    sonarr.health["mount"] = [{ source: "MountCheck", type: "error", message: "Read-only" }];
    const { text } = await look(stack);
    assert.match(text, /FAIL +sonarr +Read-only/);
    assert.match(text, /^chain: \d+ ok, 1 fail$/m);
  });

  it("checks the owner's folders, apart from those that are read-only", async () => {
    const existing = [
      ...["/nas/Films", "/nas/Gone", "/nas/New"].map((folder) => ({ folder })),
      { folder: "/old/Films", readOnly: true as const },
    ];
    stack.folders.add("/nas/Films");
    stack.apps.radarr.rootFolders.push({ path: "/nas/Films" }, { path: "/nas/Gone" });
    const libraries = stack.spec.libraries.map((one) => ({ ...one, existing }));
    const findings = await checkLinks({
      spec: { ...stack.spec, libraries },
      namespace: "media",
      keys: stack.secrets,
      urls: new Map([["radarr", stack.apps.radarr.url]]),
    });
    assert.deepEqual(
      findings
        .filter(({ id }) => id.startsWith("radarr-library/"))
        .map(({ title, found }) => `${title}: ${found}`),
      [
        "radarr → /nas/Films: a root folder; hard links are turned on",
        "radarr → /nas/Gone: it cannot be read or written",
        "radarr → /nas/New: it is no root folder",
      ],
    );
  });

  it("tells an address that does not answer", async () => {
    await stack.apps.plex.close();
    const { text, code } = await look(stack);
    assert.equal(code, 1);
    assert.match(text, /FAIL +plex http:\S+ +no answer: \w+/);
    assert.match(text, /^addresses: 7 ok, 1 fail$/m);
  });

  it("fails where it cannot have the keys, and still looks at the addresses", async () => {
    const { text, code } = await look(stack, () => Promise.reject(new Error("kubectl is missing")));
    assert.equal(code, 1);
    assert.match(text, /FAIL +the apps' keys +kubectl is missing/);
    assert.match(text, /ok +radarr http/);
  });

  it("names the one cause when the request app has no administrator", async () => {
    stack.apps.overseerr.settings.user = false;
    const { text } = await look(stack);
    assert.match(text, /FAIL +overseerr +it has no administrator yet/);
    assert.match(text, /^chain: \d+ ok, 1 fail$/m);
  });

  describe("without addresses, as after `init`", () => {
    const { media } = configSchema.parse({});

    it("follows the whole chain through the cluster, and misses an address for Plex", async () => {
      const { text, code } = await report({ media, inCluster: (work) => work(clusterOf(stack)) });
      assert.equal(code, 0, text);
      assert.match(text, /^addresses: 7 ok, 1 warn$/m);
      assert.match(text, /→ set media\.apps\.plex\.address/);
      const { text: addressed } = await look(stack);
      assert.equal(/^chain: \d\d ok$/m.exec(text)?.[0], /^chain: .*/m.exec(addressed)?.[0]);
    });

    it("fails on an app that is not ready, and on its unseen connections", async () => {
      const ready = mediaAppNames.filter((name) => name !== "sabnzbd" && name !== "radarr");
      const inside = clusterOf(stack, ready);
      const { text, code } = await report({ media, inCluster: (work) => work(inside) });
      assert.equal(code, 1);
      assert.match(text, /FAIL +sabnzbd +no pod of it is ready/);
      assert.match(text, /FAIL +radarr +its connections are not checked/);
    });

    it("says that it leaves out the connections of an adopted app", async () => {
      const adopted = { ...media, adopted: { radarr: ["Deployment" as const] } };
      const { text } = await report({
        media: adopted,
        inCluster: (work) => work(clusterOf(stack)),
      });
      assert.match(text, /WARN +radarr +it is adopted, so its connections are not checked/);
    });

    it("fails when there is nothing to look at", async () => {
      const apps = Object.fromEntries(mediaAppNames.map((name) => [name, { enabled: false }]));
      const { media: none } = configSchema.parse({ media: { apps } });
      const inCluster = () => Promise.resolve([]);
      await assert.rejects(examineMedia({ media: none, inCluster }), /no app is enabled/);
    });
  });

  it("reads the keys from the cluster's Secrets, by kubectl", async () => {
    const encode = (text: string) => Buffer.from(text).toString("base64");
    const kubectl: Kubectl = (args) =>
      Promise.resolve(
        JSON.stringify({
          data:
            args[2] === "media-web-login"
              ? { password: encode("pages") }
              : { "radarr-api-key": encode("r"), "plex-claim-token": encode("never") },
        }),
      );
    const found = await readKeys(kubectl, config.media);
    assert.equal(found["radarr"], "r");
    assert.equal(found["web"], "pages");
    assert.equal(found["plex"], undefined);
  });
});
