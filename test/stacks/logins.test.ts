import assert from "node:assert/strict";
import { valueAt } from "../../config/problems/problems";
import { readKeyring } from "../../config/stored/keyring";
import { household, site } from "../support/household";
import {
  existingCluster,
  type FakeOutputs,
  find,
  plausibleOutputs,
  runProgram,
  type Sections,
} from "../support/program";

const owner = { name: "owner", role: "admin" };
const withUsers = (...users: object[]) => ({
  platform: { ingress: { authentication: { users } } },
});
const reader = site("reader", { oidc: { redirects: ["/callback", "app.reader:///back"] } });
const small = { media: { enabled: false } };

/** Runs the program with a state whose generated values all begin with `state`. */
async function deploy(state: string, keyring?: string, changes: Sections = {}) {
  const outputs: FakeOutputs = (one) => {
    const value = `${state}/${one.name}`;
    return one.type.endsWith(":RandomPassword")
      ? { result: value, bcryptHash: `hash of ${value}` }
      : plausibleOutputs(one);
  };
  const sections = household({
    cluster: existingCluster.cluster,
    ops: existingCluster.ops,
    hosts: null,
    k3s: null,
    media: { enabled: true },
    apps: { reader },
    ...changes,
  });
  const { registrations } = await runProgram(sections, {
    outputs,
    secrets: keyring ? { keyring } : {},
  });
  const inputsOf = (kind: string, name: string) =>
    registrations.find((one) => one.name === name && one.type.endsWith(`:${kind}`))?.inputs ??
    assert.fail(`no ${kind} ${name}`);
  const secret = (name: string): Record<string, string> => {
    const { data = {}, stringData } = inputsOf("Secret", name) as Partial<
      Record<string, Record<string, string>>
    >;
    const decoded = Object.entries(data)
      .filter(([key]) => key !== "checksum-salt")
      .map(([key, text]) => [key, atob(text)] as const);
    return { ...Object.fromEntries(decoded), ...stringData };
  };
  const variables = (name: string) => {
    const env = valueAt(
      inputsOf("Deployment", name),
      "spec.template.spec.containers.0.env".split("."),
    );
    return new Map((env as { name: string; value?: string }[]).map((one) => [one.name, one.value]));
  };
  const [, coded = ""] =
    /^keyring (\S+)/.exec(String(find(registrations, "keyring").inputs["stdin"])) ?? [];
  return { keyring: atob(coded), secret, variables };
}

describe("what people have typed into their devices", () => {
  let first: Awaited<ReturnType<typeof deploy>>;
  before(async () => {
    first = await deploy("first");
  });
  const secrets = [
    "login",
    "grafana-admin",
    "argocd-secret",
    "media-stack-secrets",
    "media-web-login",
    "reader",
  ];

  it("keeps the values of a state from before they were in the keyring", () => {
    assert.equal(first.secret("media-stack-secrets")["radarr-api-key"], "first/radarr-api-key");
    assert.equal(first.secret("argocd-secret")["admin.password"], "hash of first/argocd-admin");
  });

  it("is the same after a rebuild", async () => {
    const rebuilt = await deploy("second", first.keyring);
    assert.deepEqual(secrets.map(rebuilt.secret), secrets.map(first.secret));
  });

  it("includes the password of the basic gate", async () => {
    const basic = { ...small, platform: null, apps: {} };
    const rebuilt = await deploy(
      "second",
      (await deploy("first", undefined, basic)).keyring,
      basic,
    );
    assert.equal(rebuilt.secret("traefik-gate-users")["users"], "admin:hash of first/ingress-gate");
  });

  it("is rotated one by one after a rebuild, and the keyring forgets the old values", async () => {
    const rotated = await deploy("second", first.keyring, {
      ...withUsers(owner, { name: "partner", generation: 2 }),
      secrets: { rotated: { radarrApiKey: "2026-01-01" } },
    });
    assert.equal(
      rotated.secret("login")["users"],
      "owner:hash of first/login-user-owner,partner:hash of second/login-user-partner",
    );
    assert.deepEqual(rotated.secret("media-stack-secrets"), {
      ...first.secret("media-stack-secrets"),
      "radarr-api-key": "second/radarr-api-key",
    });
    assert.doesNotMatch(rotated.keyring, /first\/(login-user-partner|radarr)/);
  });

  it("is new for a user who comes back, and stays for media apps that were turned off", async () => {
    const without = await deploy("first", first.keyring, { ...small, ...withUsers(owner) });
    const keys = readKeyring((await deploy("second", without.keyring, small)).keyring);
    assert.deepEqual(
      ["login-user-owner", "login-user-guest", "radarr-api-key"].map(
        (name) => keys[name]?.value.split("/")[0],
      ),
      ["first", "second", "first"],
    );
  });

  it("includes an app's OIDC client, which the login server knows, also after a rename", async () => {
    const { secret, variables } = await deploy("second", first.keyring, {
      ...small,
      apps: { news: { ...reader, formerly: "reader" } },
    });
    const own = variables("news");
    assert.deepEqual(
      ["OIDC_ISSUER", "OIDC_CLIENT_ID", "OIDC_REDIRECT_URI"].map((name) => own.get(name)),
      ["https://login.example.org", "app-reader", "https://reader.example.org/callback"],
    );
    assert.equal(secret("news")["OIDC_CLIENT_SECRET"], "first/login-client-app-reader");
    assert.equal(secret("login")["app-reader"], "first/login-client-app-reader");
    assert.ok(
      [...variables("login").values()].includes(
        "https://reader.example.org/callback,app.reader:///back",
      ),
    );
  });
});
