import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { checksumsOf, merged } from "../../../operations/import/stackFile/merge";
import { withoutEmpty } from "../../../operations/import/source";
import {
  editStackFile,
  inShortLines,
  type StackEdits,
} from "../../../operations/lib/stackFile/edit";
import { compose, has, imported, stackText, withStack } from "../../support/appImport";
import type { FakeStack } from "../../support/fakePulumi";

const replace = { replace: true };
const edit = (fake: FakeStack, edits: StackEdits) => editStackFile("home", edits, fake.directory);

function rewrite(fake: FakeStack, old: RegExp | string, now: string): void {
  const text = stackText(fake).replace(old, now);
  assert.notEqual(text, stackText(fake));
  writeFileSync(join(fake.directory, "Pulumi.home.yaml"), text);
}

/** Earlier releases wrote no checksums. */
const asOfEarlierRelease = (fake: FakeStack) => {
  rewrite(fake, / \[[\w-]+\]$/gm, "");
};

const meter = (tag: string, more: object = {}, name = "meter") =>
  compose({ meter: { image: `meter:${tag}`, ports: ["3000:3000"], ...more } }, { name });

function wiki(ofServer: object = {}, server = "db", password = "made-up-1") {
  const login = { POSTGRES_USER: "wiki", POSTGRES_PASSWORD: password, POSTGRES_DB: "wiki" };
  return compose({
    wiki: { image: "wiki:1", environment: { ...login, DB_HOST: server } },
    [server]: { image: "postgres:16.4", environment: login, ...ofServer },
  });
}
const special = { command: "postgres -c work_mem=8MB" };

describe("a second import", () => {
  it("shows the difference, and writes it only with --replace", () =>
    withStack(async (fake) => {
      await imported(meter("1.0"), fake);
      const before = stackText(fake);
      assert.match(
        (await imported(meter("1.1"), fake)).printed,
        /- image: meter:1.0\n {2}\+ image: meter:1.1/,
      );
      assert.equal(stackText(fake), before);
    }));

  it("changes nothing for the same files, also without the first answers", () =>
    withStack(async (fake) => {
      const files = meter("1", {
        ports: ["81:81", "82:82"],
        user: "clerk",
        volumes: ["/mnt/example:/a"],
        environment: { TOKEN: "made-up-2" },
      });
      await imported(files, fake, {
        answers: ["meter.port=82", "meter.user=33", "/mnt/example=host", "meter.address=none"],
      });
      const before = stackText(fake);
      await imported(files, fake, replace);
      assert.equal(stackText(fake), before);
    }));

  it("keeps what the owner has added, changed and removed, and takes the rest", () =>
    withStack(async (fake) => {
      const APP_URL = "http://localhost:3000";
      await imported(
        meter("1.0", { environment: { A: "a", B: "b", C: "c", D: "d", APP_URL } }),
        fake,
      );
      edit(fake, {
        "apps.meter.login": "gate",
        "apps.meter.internet": false,
        "apps.meter.host": "power",
        "apps.meter.environment.A": "mine",
        "apps.meter.environment.B": undefined,
      });
      rewrite(fake, "login: gate", "login: gate # for guests");
      for (const tag of ["1.1", "1.2"]) {
        const { app, printed } = await imported(
          meter(tag, { environment: { A: "new", B: "b", C: "new", APP_URL } }),
          fake,
          replace,
        );
        const environment = { A: "mine", C: "new", APP_URL: "https://power.home.example.com" };
        has(app("meter"), {
          image: `meter:${tag}`,
          login: "gate",
          internet: false,
          host: "power",
          environment,
        });
        assert.match(printed, /environment\.A: the files give "new"/);
      }
      assert.match(stackText(fake), /# for guests/);
    }));

  it("does not undo an update, or a new secret", () =>
    withStack(async (fake) => {
      await imported(meter("1.8", { environment: { TOKEN: "mine" } }), fake);
      edit(fake, { "apps.meter.image": "meter:1.10", "meterToken.secure": "v1:CCCC:DDDD" });
      const { app, secrets } = await imported(
        meter("1.9", { environment: { TOKEN: "changeme" } }),
        fake,
        replace,
      );
      assert.deepEqual([app("meter").image, secrets["meterToken"]], ["meter:1.10", "mine"]);
    }));

  it("keeps the settings and the keys of secrets from an earlier release", () =>
    withStack(
      async (fake) => {
        const environment = { A: "a", TOKEN: "made-up-3", PIN: "made-up-3" };
        await imported(meter("1.0", { environment: { A: "a" } }), fake);
        asOfEarlierRelease(fake);
        const secrets = { TOKEN: "meterMeterToken", PIN: "meterMeterToken" };
        edit(fake, {
          "apps.meter.host": undefined,
          "apps.meter.environment.A": "mine",
          "apps.meter.secrets": inShortLines(secrets),
        });
        const again = await imported(
          meter("1.1", { environment: { ...environment, B: "b" } }),
          fake,
          replace,
        );
        has(again.app("meter"), {
          image: "meter:1.1",
          host: undefined,
          environment: { A: "mine", B: "b" },
          secrets,
        });
        assert.deepEqual(again.secrets, { meterMeterToken: "made-up-3" });
      },
      { meterMeterToken: "made-up-3" },
    ));

  it("knows a project in another folder, and asks if it may be a second one", () =>
    withStack(async (fake) => {
      await imported({ "first/compose.yaml": meter("1") }, fake);
      has((await imported({ "second/compose.yaml": meter("2") }, fake, replace)).app("meter"), {
        image: "meter:2",
      });
      const third = { "third/compose.yaml": meter("3", {}, "power") };
      await assert.rejects(imported(third, fake, replace), /meter\.same=…/);
      rmSync(join(fake.directory, "second"), { recursive: true });
      const { apps } = await imported(third, fake, replace);
      assert.deepEqual(
        Object.values(apps).map(({ image }) => image),
        ["meter:3"],
      );
    }));

  it("stays with Bramble's server, or refuses", () =>
    withStack(async (fake) => {
      await imported(wiki(), fake);
      const { apps, app } = await imported(wiki(special), fake, replace);
      assert.deepEqual([Object.keys(apps), app("wiki").uses], [["wiki"], ["postgres"]]);
      asOfEarlierRelease(fake);
      await assert.rejects(
        imported(wiki({ image: "postgis/postgis:16-3" }), fake, replace),
        /wiki would get an empty database/,
      );
    }));

  it("stays with a container, its password and its network, also under a new name", () =>
    withStack(async (fake) => {
      await imported(wiki(special), fake);
      edit(fake, { "apps.mine": inShortLines({ image: "mine:1", networks: ["shop"] }) });
      const { apps, app, secrets } = await imported(wiki({}, "store", "made-up-4"), fake, replace);
      assert.deepEqual(Object.keys(apps), ["wiki", "shop-db", "mine"]);
      has(app("wiki"), { uses: undefined, networks: ["shop"] });
      has(app("shop-db"), { aliases: ["store"], dump: "postgres" });
      assert.deepEqual(Object.values(secrets), ["made-up-1"]);
    }));

  it("gives no app an empty volume in place of its data, unless it is told to", () =>
    withStack(async (fake) => {
      await imported(meter("1", { volumes: ["./data:/data"] }), fake);
      const moved = meter("2", { volumes: ["./data:/srv"] });
      await assert.rejects(
        imported(moved, fake, replace),
        /empty volume at \/srv, while its data is at \/data/,
      );
      const { app } = await imported(moved, fake, { ...replace, answers: ["meter.data=empty"] });
      assert.deepEqual(Object.keys(app("meter").volumes ?? {}), ["/data", "/srv"]);
    }));

  it("gives the side that has changed, if only one has", async () => {
    const word = fc.constantFrom("a", "b", "c");
    const container = {
      image: fc.constantFrom("a:1", "a:2"),
      environment: fc.dictionary(word, word),
      args: fc.array(word),
    };
    const row = fc
      .record({
        ...container,
        networks: fc.array(word, { maxLength: 1 }),
        sidecars: fc.dictionary(word, fc.record(container).map(withoutEmpty)),
      })
      .map((one) => structuredClone(withoutEmpty(one)));
    const property = fc.property(row, row, (base, other) => {
      assert.deepEqual(merged(base, other, checksumsOf(base)).row, other);
      assert.deepEqual(merged(other, base, checksumsOf(base)).row, other);
    });
    await fc.assert(property, { seed: 41, numRuns: 200 });
  });
});
