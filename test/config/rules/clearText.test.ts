import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parseConfig } from "../../../config/read/parse";
import { clearTextWarnings } from "../../../config/rules/clearText";
import { isLikelyPassword, lineWithPassword } from "../../../config/rules/likelyPasswords";
import { configSchema } from "../../../config/schema";
import { holdsSecret, isSecret } from "../../../operations/import/secrets/detect";
import { ownCluster } from "../../support/program";

const image = "acme/app:1";
const seeded = { seed: Number(process.env["BRAMBLE_SEED"] ?? 1), numRuns: 500 };
const warnings = (sections: object) => [...clearTextWarnings(configSchema.parse(sections))];
const ofApp = (row: object) => warnings({ apps: { wiki: { image, ...row } } });

describe("a likely password in clear text", () => {
  it("gets a warning wherever it is, without its value, and the stack stays valid", () => {
    const environment = { SMTP_PASSWORD: "canary" };
    const sidecars = { vpn: { image, environment } };
    const wiki = {
      image,
      environment,
      files: { "/etc/a.ini": "[db]\npassword = canary\n", "/run/db_password": { text: "canary" } },
      command: ["serve", "--token"],
      args: ["canary"],
      health: { command: ["mysqladmin", "ping", "-pcanary"] },
      sidecars,
      before: ["migrate", "--password=canary"],
      patch: { containers: [{ name: "wiki", env: [{ name: "DB_PASS", value: "canary" }] }] },
    };
    const parsed = parseConfig({
      ...ownCluster,
      apps: { wiki },
      media: { enabled: true, apps: { radarr: { environment, sidecars } } },
      platform: { monitoring: { values: { grafana: { adminPassword: "canary" } } } },
    });
    assert.deepEqual(parsed.problems, []);
    const found = parsed.warnings.filter(({ message }) => message.includes("clear text"));
    assert.deepEqual(
      found.map(({ path }) => path),
      [
        "apps.wiki.environment.SMTP_PASSWORD",
        "apps.wiki.files./etc/a.ini",
        "apps.wiki.files./run/db_password",
        "apps.wiki.args",
        "apps.wiki.health.command",
        "apps.wiki.sidecars.vpn.environment.SMTP_PASSWORD",
        "apps.wiki.before",
        "apps.wiki.patch.containers[0].env[0].value",
        "media.apps.radarr.environment.SMTP_PASSWORD",
        "media.apps.radarr.sidecars.vpn.environment.SMTP_PASSWORD",
        "platform.monitoring.values.grafana.adminPassword",
      ],
    );
    assert.match(found[1]?.message ?? "", /^line 2 .*pulumi config set --secret/);
    assert.doesNotMatch(JSON.stringify(parsed.warnings), /canary/);
  });

  it("is found by the name of its variable", () => {
    assert.equal(ofApp({ environment: { DB_PASS: 123456 } }).length, 1);
    const names =
      "PGPASSWORD DB_PASS MYSQL_PWD ADMIN_TOKEN JWT_SECRET apiKey SECRET_KEY_BASE APP_KEY";
    for (const name of names.split(" "))
      for (const value of ["postgres", "two words", "!x7(a", "$ecret1"])
        assert.equal(ofApp({ environment: { [name]: value } }).length, 1, `${name} ${value}`);
  });

  it("is found in URLs, commands and the usual formats of files", () => {
    const texts = [
      "jdbc:postgresql://db/wiki?user=wiki&password=canary&ssl=true",
      "https://example.org/feed?api_key=canary",
      "wiki:canary@tcp(db:3306)/wiki",
      "Server=db;Password=canary;",
      '{"password":"canary"}',
      "  client_secret: canary",
      "<Password>canary</Password>",
      "define('DB_PASSWORD', 'canary');",
      "requirepass canary",
      "PrivateKey = canary=",
      "curl -u owner:canary http://wiki",
      "Authorization: Bearer canary1234",
    ];
    assert.deepEqual(
      texts.filter(
        (text) =>
          ofApp({ environment: { A: text }, args: [text], files: { "/a": text } }).length !== 3,
      ),
      [],
    );
  });

  it("is not seen in ordinary variables", () => {
    const environment = {
      PASSWORD_FILE: "/run/secrets/db",
      FILE__PASSWORD: "/secrets/db",
      TOKEN_TTL: 3600,
      MAX_TOKENS: 4096,
      PASSWORD_MIN_LENGTH: 12,
      ALLOW_EMPTY_PASSWORD: "yes",
      MYSQL_RANDOM_ROOT_PASSWORD: 1,
      DB_PASSWORD: "$(PGPASSWORD)",
      SMTP_PASSWORD: "",
      DATABASE_URL: "postgres://wiki:$(PGPASSWORD)@db/wiki",
      OIDC_TOKEN_URL: "https://login.example.org/token",
      OAUTH_CLIENT_ID: "3f2b8c1e-7a4d-4e9b-9c2f-1a2b3c4d5e6f",
      PUBLIC_KEY: "a1B2c3D4e5F6g7H8i9J0",
      REPOSITORY: "ssh://git@example.org/wiki",
      SORT_KEY: "title",
      GPIO_PIN: 17,
      AUTH: "ldap",
      PWD: "/app",
    };
    assert.deepEqual(ofApp({ environment, secrets: { API_TOKEN: "wikiToken" } }), []);
  });

  it("is not seen in ordinary files, commands and values of charts", () => {
    const texts = [
      "password: !secret mqtt",
      "password: '!secret.yaml password'",
      "password: ${DB_PASSWORD}",
      "password: '{FRIGATE_PASSWORD}'",
      'token: "{{ .Env.TOKEN }}"',
      "password = $__env{PASSWORD}",
      "SECRET_KEY = os.environ['KEY']",
      "password:\n  file: /a",
      "password=\nuser=wiki",
      "password_file /mosquitto/passwd",
      "proxy_pass http://wiki:80;",
      "# Change the password before you start",
      "<Password></Password>",
      'login --password "$$PASSWORD"',
      "psql --no-password wiki",
      "login --password --verbose",
      "login --token $(TOKEN)",
    ];
    assert.deepEqual(
      texts.filter(
        (text) =>
          ofApp({ args: [text], files: { "/a": text, "/token": { secret: "a" } } }).length > 0,
      ),
      [],
    );
    const values = {
      existingSecret: "db",
      tlsSecret: "wiki-tls",
      secretKey: "password",
      topologyKey: "zone",
    };
    assert.deepEqual(warnings({ platform: { monitoring: { values } } }), []);
  });

  it("gets the same warning whatever the password is", async () => {
    const of = (text: string) =>
      ofApp({ environment: { PASSWORD: text }, files: { "/a": `password=${text}` } });
    const expected = of("canary");
    assert.equal(expected.length, 2);
    await fc.assert(
      fc.property(fc.stringMatching(/^[A-Z]\d[\w!#%*+/-]{4,30}$/), (text) => {
        assert.deepEqual(of(text), expected);
      }),
      seeded,
    );
  });

  it("is never left behind by the import", async () => {
    const unit = fc.constantFrom(..."password|token|key|_|--|=|: | |\n|a1|$(A)|/|'|yes".split("|"));
    const text = fc.string({ unit });
    await fc.assert(
      fc.property(text, text, (name, value) => {
        assert.ok(!isLikelyPassword(name, value) || isSecret(name, value));
        assert.ok(lineWithPassword(value) === undefined || holdsSecret(value));
      }),
      seeded,
    );
  });
});
