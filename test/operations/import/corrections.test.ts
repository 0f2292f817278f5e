import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import * as fc from "fast-check";
import { ownZone } from "../../../config/values/schedules";
import { readCompose } from "../../../operations/import/compose/read";
import { imagesWith } from "../../../operations/import/images";
import type { Project } from "../../../operations/import/model";
import { longName } from "../../../operations/import/translate/names";
import { renderNotes, section } from "../../../operations/import/notes";
import { readQuadlet } from "../../../operations/import/quadlet/read";
import { questionsWith } from "../../../operations/import/questions";
import { isOwnKey } from "../../../operations/import/secrets/detect";
import { readStack } from "../../../operations/import/stackFile/read";
import { translate } from "../../../operations/import/translate/translate";
import { editStackFile, inShortLines } from "../../../operations/lib/stackFile/edit";
import {
  blockers,
  compose,
  fixture,
  fixtures,
  has,
  imported,
  importing,
  refused,
  withStack,
  written,
} from "../../support/appImport";
import type { FakeStack } from "../../support/fakePulumi";

const input = (name: string, options = {}) => fixture(`corrections/${name}`, options);
const web = { image: "acme/jotter:1", ports: ["80:80"] };
const firstNote = (printed: string) => blockers(printed).split("\n")[1] ?? "";

describe("the names of an import", () => {
  const files = [join(fixtures, "corrections/meaningless-name/alpine")];

  it("say what the app is (meaningless-name)", async () => {
    const { app, printed } = await input("meaningless-name/alpine");
    has(app("seedbank"), { host: "seedbank", aliases: ["django"] });
    assert.match(printed, /--answer seedbank\.name=seedbank/);
    const services = {
      db: { image: "redis:8" },
      web: { ...web, image: "ghcr.io/herbs/server:2" },
    };
    const { apps } = await importing({ "docker-prod/compose.yaml": compose(services) });
    assert.deepEqual(Object.keys(apps), ["herbs-db", "herbs"]);
  });

  it("can be chosen, and stay in the next import (meaningless-name)", () =>
    withStack(async (fake) => {
      const answers = ["seedbank.name=django", "store.name=rows"];
      const names = async (more: object) =>
        Object.keys((await imported({}, fake, { files, replace: true, ...more })).apps);
      for (const more of [{ answers }, { answers }, {}])
        assert.deepEqual(await names(more), ["django", "rows"]);
      await assert.rejects(names({ answers: ["seedbank.name=new"] }), /django, the name that it/);
    }));

  it("are checked before anything changes", () =>
    refused(compose({ app: web }), /My App is not a free name/, "shop.name=My App"));

  it("lose the end of the project's name, never that of the service (meaningless-name)", async () => {
    const words = (maxLength: number) =>
      fc.array(fc.stringMatching(/^[a-z]{1,8}$/), { minLength: 1, maxLength });
    const property = fc.property(words(4), words(8), (service, project) => {
      const name = longName(service.join("_"), project.join("-"));
      assert.match(name, /^[a-z][-a-z]{0,35}$/);
      assert.ok(name.endsWith(service.join("-")), name);
    });
    await fc.assert(property, { seed: 53 });
  });

  it("keep an app and a network that a release has cut at the end", () =>
    withStack(async (fake) => {
      const name = "a-project-with-a-really-long-name";
      const [app, network] = [`${name}-wo`, `${name}-in`];
      const entry = inShortLines({ image: "b:1", networks: [network] });
      editStackFile("home", { [`apps.${app}`]: entry }, fake.directory);
      const networks = { inner: {}, outer: {} };
      const services = {
        jotter: { ...web, networks },
        worker: { image: "b:1", networks: ["inner"] },
      };
      const { apps } = await imported(compose(services, { name, networks }), fake, {
        replace: true,
      });
      assert.deepEqual(Object.keys(apps), [app, "jotter"]);
      has(apps["jotter"], { networks: [network] });
    }));
});

describe("what an import makes of containers", () => {
  it("names a service that only lends its settings (template-service)", async () => {
    assert.match(firstNote((await input("template-service")).printed), /--without common$/);
    const worker = { image: web.image, command: "work", restart: "always" };
    assert.equal(blockers((await importing(compose({ app: web, worker }))).printed), "");
  });

  it("probes the port that others call, or none (probe-on-side-port)", async () => {
    has((await input("probe-on-side-port")).app("stage"), { health: { port: 9000 } });
    const stageWith = async (front: object) => {
      const stage = { image: "stage:1", ports: ["1935:1935"] };
      return (await importing(compose({ app: { ...web, ...front }, stage }))).app("stage");
    };
    const none = { startupProbe: null, livenessProbe: null, readinessProbe: null };
    has(await stageWith({ depends_on: ["stage"] }), {
      patch: { containers: [{ name: "stage", ...none }] },
    });
    for (const front of [{}, { environment: { STREAM: "rtmp://stage:1935" } }])
      has(await stageWith(front), { health: undefined, patch: undefined });
  });

  it("keeps a database whose name only the server is told (database-name-in-shared-file)", async () => {
    const { app, apps } = await input("database-name-in-shared-file");
    has(app("reels"), { uses: undefined });
    const server = Object.values(apps).find(({ dump }) => dump === "postgres");
    has(server?.environment, { POSTGRES_DB: "cinema", POSTGRES_USER: "usher" });
  });

  it("leaves such a database in Bramble's server, if it is there already", () =>
    withStack(async (fake) => {
      const entry = inShortLines({ image: "acme/jotter:1", uses: ["postgres"] });
      editStackFile("home", { "apps.shop": entry }, fake.directory);
      const login = { POSTGRES_DB: "a", POSTGRES_USER: "b", POSTGRES_PASSWORD: "made-up" };
      const environment = { ...login, DB_HOST: "db", DB_USER: "b", DB_PASSWORD: "made-up" };
      const db = { image: "postgres:17", environment: login };
      const files = compose({ app: { ...web, environment }, db });
      const { apps } = await imported(files, fake, { replace: true });
      assert.deepEqual(Object.keys(apps), ["shop"]);
    }));

  it("fills a volume from the image that writes it (filled-from-reader)", async () => {
    const fillers = ({ apps }: Awaited<ReturnType<typeof importing>>) =>
      Object.values(apps)
        .flatMap(({ sidecars = {} }) => Object.values(sidecars))
        .map(({ image, command }) => [image, command?.at(-1)]);
    assert.deepEqual(fillers(await input("filled-from-reader")), [
      ["example.com/choir:3.0", "/app/ui/dist"],
    ]);
    const services = {
      edge: { ...web, volumes: ["pages:/var/www/pages"], depends_on: ["maker"] },
      maker: { image: "maker:1", volumes: ["pages:/opt/out"] },
    };
    const files = compose(services, { volumes: { pages: {} } });
    assert.deepEqual(fillers(await importing(files)), [["maker:1", "/opt/out"]]);
  });

  it("hides Kubernetes from Tailscale, and from no other program", async () => {
    const { app } = await importing(
      compose({
        router: { image: "tailscale/tailscale:v1.80.0" },
        derived: { image: "acme/router:1", environment: { TS_STATE_DIR: "/state" } },
        jotter: web,
      }),
    );
    const environment = { KUBERNETES_SERVICE_HOST: "", TS_KUBE_SECRET: "" };
    has(app("shop-router"), { environment });
    has(app("shop-derived"), { environment: { TS_STATE_DIR: "/state", ...environment } });
    has(app("jotter"), { environment: undefined });
  });

  it("takes an empty TZ for none (empty-time-zone)", async () => {
    const TZ = ownZone();
    has((await input("empty-time-zone")).app("almanac"), { environment: { TZ } });
  });

  it("keeps a full host name, or says first that it cannot (dotted-hostname)", async () => {
    const kept = { hostnameOverride: "mx.example.net" };
    has((await input("dotted-hostname")).app("postroom").patch, kept);
    const parts = { ...web, hostname: "mx", domainname: "example.net" };
    has((await importing(compose({ app: parts }))).app("shop").patch, kept);
    const onHost = { image: "a:1", hostname: "mx.example.net", network_mode: "host" };
    const { app, printed } = await importing(compose({ app: onHost }));
    has(app("shop").patch, { hostnameOverride: undefined });
    assert.match(firstNote(printed), /hostname: loses its domain: set mx\.example\.net/);
  });
});

describe("the notes of an import", () => {
  it("say first to leave out a proxy and certbot (certificate-of-old-name)", async () => {
    const name = "certificate-of-old-name";
    assert.match(firstNote((await input(name)).printed), /--without gate --without certbot$/);
    const { apps, printed } = await input(name, { without: ["gate", "certbot"] });
    has(apps["radio"], { port: 7000, host: "radio" });
    assert.equal(blockers(printed), "");
    const nginx = { image: "acme/front:1", ports: ["443:443"], volumes: ["c:/etc/letsencrypt"] };
    const builtIn = await importing(compose({ nginx }, { volumes: { c: {} } }));
    assert.match(firstNote(builtIn.printed), /certificate.*--without nginx$/);
  });

  it("name an empty key of the app, and none of another service (empty-key)", async () => {
    assert.match(firstNote((await input("empty-key")).printed), /JOTTER_SECRET_KEY is.*restart/);
    const environment = { JWT_SECRET: null, STRIPE_SECRET_KEY: "${STRIPE_SECRET_KEY}" };
    const { printed } = await importing(compose({ app: { ...web, environment } }));
    assert.match(blockers(printed), /^.*\n.*JWT_SECRET has no value.*restart\n$/);
    const own = ["SECRET_KEY_BASE", "APP_KEY", "WEBUI_SECRET_KEY", "OW_SESSION_SECRET"];
    const others = ["S3_SECRET_KEY", "AWS_SECRET_ACCESS_KEY", "AUTH_GITHUB_SECRET", "API_KEY"];
    assert.deepEqual(
      [...own, ...others].filter((one) => isOwnKey(one, "ghcr.io/open-webui/open-webui:3")),
      own,
    );
  });

  it("give an nginx the full name of what it calls (proxy-inside-image)", async () => {
    const { printed } = await input("proxy-inside-image");
    const name = "proxy-inside-image-desk-api.network-proxy-inside-image.svc.cluster.local";
    assert.ok(firstNote(printed).includes(name), printed);
    const nginx = { ...web, environment: { BACK: "http://back:81" } };
    const told = await importing(compose({ nginx, back: { image: "b:1" } }));
    assert.match(told.printed, /nginx\.image: .*shop-back\.network-shop\.svc\.cluster\.local/);
  });

  it("do not advise to remove a job (job-needed-for-upgrades)", async () => {
    const { printed } = await input("job-needed-for-upgrades");
    assert.match(printed, /tickets-init\.restart: runs once for each new `image`/);
    assert.doesNotMatch(printed, /remove/);
  });

  it("name a container_name with an underscore that no variable has", async () => {
    const back = { image: "b:1", container_name: "shop_back" };
    const { printed } = await importing(compose({ app: web, back }));
    assert.match(printed, /the name shop_back is gone.*shop-back/);
  });

  it("are none for a plain app, and raise no alarm for `build` beside a published image", async () => {
    const app = { ...web, volumes: ["own:/var/mail", "both:/home/shared-work"] };
    const tool = { image: "b:1", volumes: ["both:/work"] };
    const plain = await importing(compose({ app, tool }, { volumes: { own: {}, both: {} } }));
    assert.doesNotMatch(plain.printed, /^(May stop|Changed|Needs no)/m);
    assert.equal(blockers((await importing(compose({ app: { ...web, build: "." } }))).printed), "");
  });

  const options = "username=sam,password=tulip-77";
  const scans = { driver_opts: { type: "cifs", o: options, device: "//nas.example/scans" } };
  for (const [kind, files] of Object.entries({
    Compose: compose({ app: { ...web, volumes: ["scans:/scans"] } }, { volumes: { scans } }),
    Quadlet: {
      "shop.container": "[Container]\nImage=a:1\nVolume=scans.volume:/scans\n",
      "scans.volume": `[Volume]\nType=smb3\nDevice=//nas.example/scans\nOptions=${options}\n`,
    },
  })) {
    it(`say first that an SMB share of ${kind} is not mounted, without its password`, async () => {
      const { printed, visible } = await importing(files);
      assert.match(firstNote(printed), /--answer scans=host:.*storage\.md#an-smb-share$/);
      const mounted = await importing(files, "scans=host:/mnt/example");
      has(mounted.app("shop"), {
        volumes: { "/scans": { hostPath: "/mnt/example", backup: false } },
      });
      assert.doesNotMatch(mounted.printed, /SMB/);
      assert.doesNotMatch(visible + mounted.visible, /tulip/);
    });
  }

  describe("have at most 300 characters (long-note)", () => {
    async function assertShort(projects: readonly Project[], { directory }: FakeStack) {
      const { ask, assumed } = questionsWith([], false);
      const [stack, images] = [readStack("home", directory), imagesWith(undefined, ask)];
      const { notes } = await translate(projects, { stack, directory, ask, images });
      const weights = ["stops", "check", "minor"] as const;
      const text = weights.map((one) => renderNotes(notes, one)).join("") + section("", assumed);
      for (const line of text.split("\n")) assert.ok(line.length <= 300, line);
      return text;
    }

    it("and count the rest of a list", async () => {
      const { printed } = await input("long-note");
      assert.match(printed, /and 3 more: GUILD_OPTION_1, .* and 35 more has no value.*\.env\n/);
    });

    it("for all fixtures", () =>
      withStack(async (fake) => {
        const files = readdirSync(fixtures, { recursive: true, encoding: "utf8" })
          .filter((one) => /compose\.yaml$|\.container$/.test(one))
          .map((one) => join(fixtures, one));
        assert.ok(files.length > 20);
        for (const file of files) {
          const isUnit = file.endsWith(".container");
          await assertShort(isUnit ? [readQuadlet([dirname(file)])] : readCompose([file]), fake);
        }
      }));

    it("for long names, paths and lists", () =>
      withStack(async (fake) => {
        const word = fc.stringMatching(/^[a-z][a-z_]{0,150}$/, { size: "max" });
        const words = fc.array(word, { minLength: 1, maxLength: 12, size: "max" });
        const property = fc.property(words, words, async (names, parts) => {
          const service = {
            ...web,
            ports: ["80:80", "127.0.0.1:100-180:100-180", "200-280:200-280/udp"],
            hostname: parts.join("."),
            environment: parts.flatMap((one) => [one.toUpperCase(), `${one}_URL=http://localhost`]),
            volumes: [`./${parts.join("/")}.conf:/${parts.join("\n")}.conf`],
          };
          const services = Object.fromEntries(names.map((name) => [name, service]));
          const files = written({ "compose.yaml": compose(services) }, fake);
          assert.match(await assertShort(readCompose(files, {}), fake), /import again with/);
        });
        await fc.assert(property, { seed: 53, numRuns: 15 });
      }));
  });
});
