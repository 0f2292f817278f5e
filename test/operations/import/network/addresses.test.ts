import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { settingAt } from "../../../../operations/import/network/settings";
import type { Source } from "../../../../operations/import/source";
import {
  blockers,
  compose,
  has,
  imported,
  importing,
  stackText,
  withStack,
  written,
} from "../../../support/appImport";
import { behindCaddy } from "../../../support/behindCaddy";

const [old, now] = ["chat.acme.test", "chat.home.example.com"];
const labels = [
  `traefik.http.routers.a.rule=Host(\`${old}\`)`,
  "traefik.http.services.a.loadbalancer.server.port=81",
];
const password = "password: correct-horse-battery\n";

const project = (image: string, more: object, files: Record<string, string> = {}) => ({
  "compose.yaml": compose({
    chat: {
      image,
      labels,
      volumes: Object.keys(files).map((name) => `./${name}:/conf/${name}:ro`),
      ...more,
    },
  }),
  ...files,
});

/** Imports a secret file, and returns what it has afterwards. */
async function withFile(image: string, name: string, text: string) {
  const result = await importing(project(image, {}, { [name]: `${text}\n${password}` }));
  assert.doesNotMatch(result.visible, /correct-horse/);
  const [stored = ""] = Object.values(result.secrets).filter((one) => one.includes(password));
  return { ...result, text: stored.replace(`\n${password}`, "") };
}

describe("an old name that must never change", () => {
  it("stays in Synapse's secret file while its URL changes, and the notes name each line", async () => {
    const lines = (url: string) =>
      [
        `server_name: "${old}"`,
        `public_baseurl: https://${url}/`,
        `auto_join_rooms: ["#all:${old}"]`,
        "email:",
        `  smtp_host: ${old}`,
        `  client_base_url: https://${url}`,
      ].join("\n");
    const { text, printed } = await withFile("matrixdotorg/synapse:v1.1", "a.yaml", lines(old));
    assert.equal(text, lines(now));
    assert.match(blockers(printed), /stays in \/conf\/a.yaml:1, \/conf\/a.yaml:3: .*`host`/);
    assert.match(printed, /new address is in \/conf\/a.yaml:2, \/conf\/a.yaml:6;/);
    assert.match(printed, /still in \/conf\/a.yaml:5:/);
    assert.doesNotMatch(printed, /for an old address/);
  });

  const variables = [
    ["acme/social:1", "LOCAL_DOMAIN", old],
    ["ghcr.io/mastodon/mastodon:v4.3.0", "WEB_DOMAIN", old],
    ["superseriousbusiness/gotosocial:0.17.0", "GTS_HOST", old],
    ["chocobozzz/peertube:v7.0.0", "PEERTUBE_WEBSERVER_HOSTNAME", old],
    ["acme/chat:1", "SYNAPSE_SERVER_NAME", old],
    ["acme/chat:1", "WEBAUTHN_RP_ID", old],
    ["acme/chat:1", "WEBAUTHN_RP_ID", "acme.test"],
    ["acme/bot:1", "ADMIN", `@me:${old}`],
  ] as const;
  for (const [image, name, value] of variables)
    it(`stays in ${name}=${value} of ${image}`, async () => {
      const { app, printed } = await importing(project(image, { environment: { [name]: value } }));
      has(app("chat"), { environment: { [name]: value } });
      assert.match(blockers(printed), new RegExp(`the old name stays in ${name}:`));
    });

  const files = [
    ["dessalines/lemmy:0.19.0", "config.hjson", `{\n  hostname: "${old}"\n}`],
    ["superseriousbusiness/gotosocial:0.17.0", "config.yaml", `host: ${old}`],
    ["misskey/misskey:2025.1.0", "default.yml", `url: https://${old}/`],
    ["acme/chat:1", "homeserver.yaml", `server_name: ${old}`],
    ["acme/bridge:1", "config.yaml", `homeserver:\r\n  # Where.\r\n  domain: ${old}\r`],
    ["acme/chat:1", "app.ini", `[webauthn]\nname = x\nid = ${old}`],
    ["acme/chat:1", "app.json", `{"webauthn":{"rpId":"${old}"}}`],
    ["acme/chat:1", "app.env", `LOCAL_DOMAIN=${old}`],
    ["acme/chat:1", "app.yaml", `ldap:\n  domains:\n  - ${old}\n  base: dc=chat,dc=acme,dc=test`],
  ] as const;
  for (const [image, name, given] of files)
    it(`stays in ${name} of ${image}`, async () => {
      const { text, printed } = await withFile(image, name, given);
      assert.equal(text, given);
      assert.match(printed, new RegExp(`the old name (stays|is still) in /conf/${name}:\\d`));
    });

  it("is not the server_name of a web server, nor another app's URL in a federated server", async () => {
    const conf = (name: string) => `server {\n  server_name ${name};\n}\nserver_name: ${name}`;
    assert.equal((await withFile("acme/web:1", "site.conf", conf(old))).text, conf(now));
    const environment = { OIDC_ISSUER: `https://${old}/id` };
    const { app } = await importing(project("tootsuite/mastodon:v4.3.0", { environment }));
    has(app("chat"), { environment: { OIDC_ISSUER: `https://${now}/id` } });
  });

  it("needs no note once the app is served at it", () =>
    withStack(async (fake) => {
      const environment = { LOCAL_DOMAIN: old, APP_URL: `https://${old}` };
      const given = project("acme/social:1", { environment });
      const first = await imported(given, fake);
      const path = join(fake.directory, "Pulumi.home.yaml");
      writeFileSync(path, stackText(fake).replace("host: chat", `host: ${old}`));
      const { app, printed } = await imported(given, fake, { replace: true });
      has(app("chat"), { host: old, environment });
      assert.doesNotMatch(printed.replace(first.printed, ""), /the old name/);
    }));
});

describe("the notes on files that the owner does not see", () => {
  it("name every changed line, however many there are", async () => {
    const lines = Array.from({ length: 30 }, (_, index) => `link${index}: https://${old}/`);
    const { printed } = await withFile("acme/chat:1", "links.yaml", lines.join("\n"));
    for (const line of lines.keys())
      assert.match(printed, new RegExp(`new address is in .*links.yaml:${line + 1}\\b`));
  });

  it("name an old name in a file that is not in UTF-8", () =>
    withStack(async (fake) => {
      const files = written(project("acme/chat:1", {}, { "a.ini": "" }), fake);
      const bytes = Buffer.from(`; Café\nurl = https://${old}\n`, "latin1");
      writeFileSync(join(fake.directory, "shop", "a.ini"), bytes);
      assert.match((await imported({}, fake, { files })).printed, /still in \/conf\/a.ini:2:/);
    }));

  it("rest on the key before an address, whatever the lines above it hold", async () => {
    const source = { image: "a:1" } as Source;
    const forms = [
      "K: ",
      'K: "',
      '  "K":"',
      "K = ",
      "'K' => '",
      "<K>",
      "K:\n  - ",
      "K:\r\n- ",
      "K:\r- ",
    ];
    await fc.assert(
      fc.property(
        fc.array(fc.string()),
        fc.stringMatching(/^[a-z]\w{0,20}$/),
        fc.constantFrom(...forms),
        (above, key, form) => {
          const start = [...above, form.replace("K", key)].join("\n");
          const text = { source, kind: "file", name: "/a", value: start + old } as const;
          assert.equal(settingAt(text, start.length).name, key);
        },
      ),
    );
  });
});

describe("the URL of the proxy in front of an app", () => {
  const behind = (environment: object, volume = "files:/srv") =>
    importing(behindCaddy(environment, volume));

  for (const name of ["APP_URL", "FRONTEND_URL", "OAUTH_REDIRECT_URI"])
    it(`is no reason to use that proxy in ${name}, if they share a volume`, async () => {
      const { app, printed } = await behind({ [name]: "https://shop.acme.test" });
      has(app("shop-backend"), { uses: undefined });
      assert.match(printed, /URL of caddy only for links: if it calls that URL, add caddy/);
    });

  for (const name of ["OIDC_ISSUER", "NEXT_PUBLIC_API_URL", "NEXTAUTH_URL", "S3_URL", "OFFICE"])
    it(`stays reachable if ${name} has it too`, async () => {
      const url = "https://shop.acme.test";
      has((await behind({ APP_URL: url, [name]: url })).app("shop-backend"), { uses: ["caddy"] });
    });

  for (const volume of ["own:/srv", "files:/srv:ro"])
    it(`stays reachable where that does no harm, as with ${volume}`, async () => {
      const { app } = await behind({ APP_URL: "https://shop.acme.test" }, volume);
      has(app("shop-backend"), { uses: ["caddy"] });
    });
});
