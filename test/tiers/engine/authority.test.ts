import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { configureStack, type LabStack, pulumi } from "../../../lab/pulumi/stack";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { stackIn } from "../support/engine";

const load = (path: string) => `require(${JSON.stringify(join(projectDirectory, path))})`;

/** The part of Bramble's program that keeps the authority. The file `secret` is its cluster. */
const program = `require("tsx/cjs");
const fs = require("node:fs");
const pulumi = require("@pulumi/pulumi");
const config = new pulumi.Config();
const { Keyring } = ${load("components/keyring/Keyring.ts")};
const { keepAuthority, installationOf } = ${load("components/platform/cert-manager/prepareAuthority.ts")};
const api = Promise.resolve(async (path, method, body) => {
  if (fs.existsSync("refusal")) throw new Error("403 forbidden");
  if (body) fs.writeFileSync("secret", JSON.stringify(body));
  return path.includes("/secrets") && fs.existsSync("secret") ? fs.readFileSync("secret", "utf8") : undefined;
});
const keyring = new Keyring({ keyring: config.getSecret("keyring") });
const authority = keepAuthority({ keyring, api, since: config.get("since") }, false);
installationOf(authority, api, {});
keyring.store();
module.exports = { certificate: pulumi.unsecret(authority.certificate) };
`;

describe("the private authority, with the Pulumi CLI", () => {
  let stack: LabStack;
  const at = (name: string) => join(stack.folder, name);
  const read = (name: string) => readFileSync(at(name), "utf8");
  const cli = (...words: string[]) => pulumi(stack, words);

  /** Returns the certificate that the cluster has afterwards, which must be the stack's output. */
  async function up(...flags: string[]) {
    await cli("up", "--yes", ...flags);
    const { data } = JSON.parse(read("secret")) as { data: Record<"tls.crt", string> };
    const certificate = atob(data["tls.crt"]);
    assert.deepEqual(JSON.parse(await cli("stack", "output", "--json")), { certificate });
    return certificate;
  }

  async function rebuild() {
    await cli("destroy", "--yes");
    rmSync(at("secret"));
    return up();
  }

  beforeEach(async () => {
    stack = await stackIn(mkdtempSync(join(tmpdir(), "bramble-authority-")), "home");
    await configureStack(stack, { config: { "bramble:cluster": '{"name":"a"}' }, secretKeys: [] });
    writeFileSync(at("index.js"), program);
  });

  afterEach(() => {
    rmSync(stack.folder, { recursive: true, force: true });
  });

  it("outlives a destroy, and changes only with a rotation", async () => {
    const first = await up();
    await up("--expect-no-changes");
    assert.equal(await rebuild(), first);
    await cli("config", "set", "since", "2027-01-01T10:00:00Z");
    assert.notEqual(await up(), first);
    await up("--expect-no-changes");
    assert.doesNotMatch((await cli("stack", "export")) + read("Pulumi.home.yaml"), /PRIVATE KEY/);
  });

  it("is taken from a cluster that neither state nor keyring knows, once it can be read", async () => {
    const first = await up();
    await cli("destroy", "--yes");
    await cli("config", "rm", "keyring");
    writeFileSync(at("refusal"), "");
    await assert.rejects(up(), /error: .*no other takes its place: 403/);
    assert.doesNotMatch(read("Pulumi.home.yaml"), /keyring/);
    rmSync(at("refusal"));
    assert.equal(await up(), first);
    assert.equal(await rebuild(), first);
  });
});
