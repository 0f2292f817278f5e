import assert from "node:assert/strict";
import * as fc from "fast-check";
import { secretForm } from "../../../../catalogue/secretForms";
import {
  hiddenValues,
  holdsSecret,
  isSecret,
  newConfigKey,
} from "../../../../operations/import/secrets/detect";

const lines = (text: string): string[] => text.trim().split(/\n\s*/);

const takenForSecret = (pair: string): boolean => {
  const [name = "", value = ""] = pair.split(/=(.*)/s);
  return isSecret(name, value);
};

describe("secrets of an import", () => {
  it("knows variables by their names or values", () => {
    const pairs = lines(`
      PASS=tulip
      DB_PW=tulip
      KEY=tulip
      MESH_AUTHKEY=tulip
      WEBPASSWORD=123456
      ADMIN_PIN=1234
      DB_PASSWORD=ab$(CD)
      DB_PASSWORD=/x/tulip
      USE_TOKEN=yes
      SECRET_KEY_BASE=tulip
      NONCE_SALT=put a phrase here
      ADMIN_HASH=tulip
      BASIC_AUTH_USERS=ann:tulip
      GITEA__database__PASSWD=tulip
      SENTRY_DSN=https://errors.example.com/3
      ALERTS=chat://tulip@example.com
      CACHE=redis://:tulip@cache
      CACHE=redis://ann:tu/lip@cache
      SOURCE=ann:tulip@tcp(db:3306)/shop
      SOURCE=Server=db;Uid=ann;Pwd=tulip
      FEED=https://example.com/feed?format=rss&apikey=tulip
      CHAT_WEBHOOK=https://example.com/7/tulip
      NOTIFICATION_URL=gotify://example.com
      OPTIONS=-Xmx1g -Ddb.password=tulip
      SETTINGS={"smtp": {"pass": "tulip"}}
      USERS=ann:$apr1$tulip$rose
      HEADER=Bearer tulip
      INSTANCE=q7Lm2xR9vT4kPz8W
      INSTANCE=${"0f".repeat(16)}`);
    assert.deepEqual(
      pairs.filter((pair) => !takenForSecret(pair)),
      [],
    );
  });

  it("leaves settings readable", () => {
    const pairs = lines(`
      TZ=Europe/Berlin
      PUID=1000
      DB_PASSWORD=
      DB_PASSWORD=$(PGPASSWORD)
      DB_PASSWORD_FILE=/run/secrets/db
      TLS_KEY=/certs/site.pem
      PASSWORD_MIN_LENGTH=12
      TOKEN_LIFETIME=24h
      SHOW_PASSWORD_HINT=false
      AUTH_METHOD=oidc
      AUTHENTIK_REDIS__HOST=redis
      KEYBOARD=de
      PROXY_BYPASS=localhost
      NEXTAUTH_URL=http://localhost:3000/api/v1/auth
      WEBHOOK_URL=https://flows.example.com/
      DATABASE_URL=postgres://$(PGUSER):$(PGPASSWORD)@$(PGHOST):5432/$(PGDATABASE)?sslmode=disable
      MAIL_FROM=ann@example.com
      CHANNEL=123456789012345678
      MODEL=ViT-B-32__openai
      IMAGE=example.com/runner@sha256:${"0f".repeat(32)}`);
    assert.deepEqual(pairs.filter(takenForSecret), []);
  });

  it("finds secrets in files and command lines", () => {
    const texts = [
      "[Interface]\nPrivateKey = tulip\n",
      "A=1\r\nDB_PASS=tulip\r\n",
      "network_key:\n  - 1\n",
      "<ApiKey>tulip</ApiKey>",
      "define('DB_PASSWORD', 'tulip');",
      "'secret' => 'tulip',",
      "CREATE USER ann IDENTIFIED BY 'tulip';",
      "echo ${DB_PASSWORD:-tulip}",
      "valkey-server --requirepass tulip",
      "mysqladmin ping -ptulip",
      "redis-cli -a tulip ping",
      "curl -u ann:tulip http://localhost",
    ];
    assert.deepEqual(
      texts.filter((text) => !holdsSecret(text)),
      [],
    );
  });

  it("leaves files that only refer to secrets readable", () => {
    const texts = [
      "listener 1883\nallow_anonymous false\npassword_file /mosquitto/config/passwd\n",
      'psql --password "$DB_PASSWORD"; [ -n "${TOKEN:-}" ]',
      "password: !secret broker\n",
      "server {\n  listen 80;\n  location / { proxy_pass http://backend:8080; }\n}\n",
      "location ~ \\.php$ { fastcgi_pass app:9000; }",
    ];
    assert.deepEqual(
      texts.filter((text) => holdsSecret(text)),
      [],
    );
  });

  it("finds the value of a secret variable under any name", () => {
    const hidden = hiddenValues([{ DB_PASS: "tulip-7", OLD_PASS: "postgres", NAME: "rose-8" }]);
    assert.deepEqual(hidden, ["tulip-7"]);
    assert.ok(isSecret("LOGIN", "ann/tulip-7", hidden));
  });

  it("leaves nothing in clear that the stack file or the policy pack refuses", async () => {
    const part = fc.constantFrom("a", "7", "/", ":", "@", "$", "$(A)", "${A}", " ", "'");
    const parts = fc.array(part, { maxLength: 4 }).map((all) => all.join(""));
    await fc.assert(
      fc.property(parts, parts, (user, password) => {
        const url = `db://${user}:${password}@host`;
        return (
          holdsSecret(url) ||
          (secretForm(url, "configuration") ?? secretForm(url, "policy")) === undefined
        );
      }),
      { seed: 1, numRuns: 2000 },
    );
  });

  it("gives each secret a config key of its own that is no section", () => {
    const taken = new Set<string>();
    const names = [
      ["shop", "SHOP_KEY"],
      ["shop", "KEY"],
      ["shop", "shopping.env"],
      ["media", "media"],
    ] as const;
    assert.deepEqual(
      names.map(([app, name]) => newConfigKey(app, name, taken)),
      ["shopKey", "shopKey2", "shopShoppingEnv", "mediaOfApp"],
    );
  });
});
