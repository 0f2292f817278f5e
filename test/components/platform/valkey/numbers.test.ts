import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { Recorded } from "../../../../components/engine/past";
import { parseState } from "../../../../components/engine/state";
import { ownDatabases } from "../../../../components/platform/valkey/accounts";
import { earlierNumbers, freeNumber } from "../../../../components/platform/valkey/numbers";
import { configSchema } from "../../../../config/schema";
import { writeKeyring } from "../../../../config/stored/keyring";
import { find, ownCluster, plausibleOutputs, runProgram } from "../../../support/program";
import { storedReleases } from "../../../support/released";

const app = (name: string, more = {}) => ({ image: `acme/${name}:1`, uses: ["valkey"], ...more });

/** Runs the program without a state, as in a rebuild. */
async function deploy(apps: Record<string, object>, keyring?: string) {
  const { registrations } = await runProgram(
    { ...ownCluster, media: { enabled: false }, apps },
    { outputs: plausibleOutputs, secrets: keyring === undefined ? {} : { keyring } },
  );
  const decoded = (text = "") => Buffer.from(text, "base64").toString();
  const secrets = registrations.filter(({ type }) => type.endsWith(":Secret"));
  const urlOf = (name: string) =>
    decoded((find(secrets, name).inputs["data"] as Record<string, string>)["VALKEY_URL"]);
  const stdin = String(find(registrations, "keyring").inputs["stdin"]);
  return {
    urlOf,
    numberOf: (name: string) => Number(new URL(urlOf(name)).pathname.slice(1)),
    keyring: decoded(/^keyring (\S+)/.exec(stdin)?.[1]),
    server: registrations
      .filter(({ name }) => ["valkey", "valkey-users", "valkey-accounts"].includes(name))
      .flatMap(({ custom, inputs }) => (custom ? [inputs] : [])),
  };
}

/** A name that would get the number of `shop`, and that comes first in a stack file. */
const rival =
  [...Array(5000).keys()]
    .map((at) => `app${at}`)
    .find((name) => freeNumber(name, []) === freeNumber("shop", [])) ?? assert.fail();

describe("the databases of Valkey", () => {
  it("are one for each name, with an account of its own", async () => {
    const { urlOf } = await deploy({
      shop: app("shop"),
      worker: app("shop", { database: { name: "shop" } }),
      [rival]: app(rival),
    });
    const [shop, other] = [new URL(urlOf("shop")), new URL(urlOf(rival))];
    assert.equal(urlOf("worker"), shop.href);
    for (const part of ["username", "password", "pathname"] as const)
      assert.notEqual(shop[part], other[part], part);
  });

  it("keep their numbers when apps come, go and are renamed, and give none away again", async () => {
    const first = await deploy({ shop: app("shop") });
    const second = await deploy({ [rival]: app(rival), shop: app("shop") }, first.keyring);
    assert.equal(second.urlOf("shop"), first.urlOf("shop"));
    assert.deepEqual(second.server, first.server);
    const renamed = await deploy({ blog: app(rival, { formerly: rival }) }, second.keyring);
    assert.equal(renamed.urlOf("blog"), second.urlOf(rival));

    const none = await deploy({ web: { image: "acme/web:1" } }, first.keyring);
    const later = await deploy({ [rival]: app(rival) }, none.keyring);
    assert.notEqual(later.numberOf(rival), first.numberOf("shop"));
    const back = await deploy({ shop: app("shop") }, later.keyring);
    assert.equal(back.urlOf("shop"), first.urlOf("shop"));
  });

  const earlier = writeKeyring({ valkeyPassword: { revision: "", value: "old", former: [] } });
  const advised = app("shop", { environment: { REDIS_URL: "$(VALKEY_SERVER)/1" } });

  it("stay at 0 in a rebuild from an earlier release's stack file, but not for later apps", async () => {
    const rebuilt = await deploy({ shop: advised }, earlier);
    assert.equal(rebuilt.urlOf("shop"), "redis://default:old@valkey.valkey.svc:6379/0");
    const later = await deploy({ blog: app("blog"), shop: advised }, rebuilt.keyring);
    assert.equal(later.urlOf("shop"), rebuilt.urlOf("shop"));
    assert.ok(later.numberOf("blog") >= 16);
  });

  it("do not give an app the keys of those that were removed under an earlier release", async () => {
    const { keyring } = await deploy({ web: { image: "acme/web:1" } }, earlier);
    assert.notEqual((await deploy({ shop: app("shop") }, keyring)).numberOf("shop"), 0);
  });

  it("refuse a new app that names a number itself", async () => {
    await assert.rejects(deploy({ shop: advised }), /apps\.shop: .*write \$\(VALKEY_URL\)/);
  });

  it("can all be given away", () => {
    assert.equal(freeNumber("shop", ownDatabases.slice(1)), 16);
    assert.equal(freeNumber("shop", ownDatabases), undefined);
  });

  for (const archive of readdirSync(storedReleases))
    it(`stay at 0 for just the apps that have used Valkey in ${archive}`, () => {
      const words = ["-xOf", join(storedReleases, archive), "--wildcards", "*state.json"];
      const text = execFileSync("tar", words, { encoding: "utf8", maxBuffer: Infinity });
      const apps = {
        journal: app("diary", { formerly: "diary" }),
        guestbook: app("guestbook"),
        onlooker: app("onlooker"),
        blog: app("blog"),
      };
      const config = configSchema.parse({ ...ownCluster, apps });
      assert.deepEqual(earlierNumbers(config, parseState<Recorded>(text).resources, true), {
        diary: 0,
        guestbook: 0,
      });
    });
});
