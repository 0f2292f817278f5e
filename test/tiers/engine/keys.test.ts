import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync } from "node:fs";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseState } from "../../../components/engine/state";
import { openRecovery } from "../../../config/stored/recoveryFile";
import { readKeyring, writeKeyring } from "../../../config/stored/keyring";
import { fullOutputOf } from "../../../lab/programs";
import {
  configureStack,
  type LabStack,
  pulumi,
  pulumiEnvironment,
} from "../../../lab/pulumi/stack";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { kubeconfig } from "../../support/program";
import { stackIn } from "../support/engine";

const load = (path: string) => `require(${JSON.stringify(join(projectDirectory, path))})`;

/** The part of Bramble's program that makes and saves keys. It needs neither hosts nor a cluster. */
const keysProgram = `require("tsx/cjs");
const config = new (require("@pulumi/pulumi").Config)();
const { Keyring } = ${load("components/keyring/Keyring.ts")};
${load("components/keyring/ownKeys.ts")}.requireOwnKeys(() => false);
const keyring = new Keyring({ keyring: config.getSecret("keyring"), recoveryKey: config.getSecret("recoveryKey") });
const keys = ${load("components/keyring/recoveryKeys.ts")}.recoveryKeys(undefined, keyring, keyring);
keyring.store();
module.exports = { name: keyring.backupName, owner: keys.owner, key: keys.recoveryKey, sealed: keys.sealRecoveryFile() };
`;

describe("the keys of the backups, with the Pulumi CLI", () => {
  let stack: LabStack;
  const at = (name: string) => join(stack.folder, name);
  const read = (name: string) => readFileSync(at(name), "utf8");
  const cli = (name: string, ...words: string[]) => pulumi({ ...stack, name }, words);
  const now = ["--yes", "--skip-preview"];
  const resources = async () => parseState(await cli("home", "stack", "export")).resources;

  async function up(name: string, ...flags: string[]) {
    await cli(name, "up", ...now, ...flags);
    return outputs(name);
  }

  async function outputs(name: string) {
    const shown = await cli(name, "stack", "output", "--json", "--show-secrets");
    return JSON.parse(shown) as Record<"name" | "owner" | "key" | "sealed", string>;
  }

  beforeEach(async () => {
    stack = await stackIn(mkdtempSync(join(tmpdir(), "bramble-keys-")), "home");
    await configureStack(stack, { config: { "bramble:cluster": '{"name":"a"}' }, secretKeys: [] });
    writeFileSync(at("index.js"), keysProgram);
  });

  afterEach(() => {
    rmSync(stack.folder, { recursive: true, force: true });
  });

  it("are saved with stackConfigDir, .yml and main, also if an earlier run has not saved them", async () => {
    appendFileSync(at("Pulumi.yaml"), "stackConfigDir: my stacks\nmain: src/\n");
    for (const folder of ["my stacks", "src"]) mkdirSync(at(folder));
    const file = "my stacks/Pulumi.home.yml";
    renameSync(at("Pulumi.yaml"), at("Pulumi.yml"));
    renameSync(at("Pulumi.home.yaml"), at(file));
    renameSync(at("index.js"), at("src/index.js"));
    const environment = { ...pulumiEnvironment(stack), BRAMBLE_REHEARSAL: "true" };
    await pulumi(stack, ["up", ...now], { environment });
    assert.doesNotMatch(read(file), /keyring/);
    const { key, sealed } = await up("home");
    assert.match(read(file), /bramble:keyring/);
    assert.equal(openRecovery(sealed, key).stackFile, read(file));
    await cli("home", "destroy", ...now);
    assert.equal((await up("home")).key, key);
  });

  it("seal the settings of the project file, and say what the recovery file lacks", async () => {
    appendFileSync(at("Pulumi.yaml"), "config: { home:word: { value: hello } }\n");
    writeFileSync(at("film.mp4"), "x".repeat(300_000));
    writeFileSync(at("index.js"), keysProgram.replace("File()", 'File(["film.mp4"])'));
    const said = await cli("home", "up", ...now);
    assert.match(said, /warning: the recovery file lacks .*film\.mp4 \(unreadable, or beyond/);
    const { key, sealed } = await outputs("home");
    const project = openRecovery(sealed, key).code?.["Pulumi.yaml"] ?? "";
    assert.equal(Buffer.from(project, "base64").toString(), read("Pulumi.yaml"));
  });

  /** Runs the CLI with the variable that stands for `--config-file`. */
  const naming = (file: string, ...words: string[]) =>
    pulumi(stack, words, {
      environment: { ...pulumiEnvironment(stack), PULUMI_OPTION_CONFIG_FILE: file },
    });

  it("outlast a destroy with --config-file, which ends once they are saved", async () => {
    const usual = read("Pulumi.home.yaml");
    writeFileSync(at("other.yaml"), usual.replace("name: a", "name: b"));
    const flag = "--config-file=other.yaml";
    const said = await cli("home", "up", "--yes", flag);
    assert.match(said, /home\.yaml is not the file .*\(bramble:cluster differs\)/);
    assert.match(said, /only in Pulumi's state/);
    const { key } = await outputs("home");
    await cli("home", "preview", flag, "--expect-no-changes");
    await assert.rejects(cli("home", "destroy", ...now, flag), /set PULUMI_OPTION_CONFIG_FILE/);
    // The restorer must not take the rebuilt cluster for one without backups.
    writeFileSync(at("index.js"), `${keysProgram}require("node:assert").ok(!keyring.isNew);`);
    assert.equal((await up("home", flag)).key, key);
    await naming("other.yaml", "destroy", ...now);
    assert.equal((await up("home", flag)).key, key);
    await cli("home", "destroy", ...now, flag);
    assert.deepEqual(await resources(), []);
    assert.equal(read("Pulumi.home.yaml"), usual);
  });

  it("go into the file of PULUMI_OPTION_CONFIG_FILE, and that into the recovery file", async () => {
    appendFileSync(at("Pulumi.yaml"), "main: src/\n");
    for (const folder of ["my stacks", "src"]) mkdirSync(at(folder));
    const file = "my stacks/other.yaml";
    renameSync(at("index.js"), at("src/index.js"));
    renameSync(at("Pulumi.home.yaml"), at(file));
    const bare = read(file);
    assert.match(await naming(file, "up", ...now), /written to my stacks\/other\.yaml/);
    const { key, sealed } = await outputs("home");
    assert.equal(openRecovery(sealed, key).stackFile, read(file));
    assert.doesNotMatch(await naming(file, "preview", "--expect-no-changes"), /cannot find/);
    // Another checkout lacks the keys, and uses the flag.
    writeFileSync(at(file), bare);
    await cli("home", "destroy", ...now, "--config-file", file);
    assert.equal((await up("home", "--config-file", at(file))).key, key);
  });

  it("do not overwrite those of a file with the same settings", async () => {
    const { key } = await up("home");
    copyFileSync(at("Pulumi.home.yaml"), at("other.yaml"));
    await cli("home", "config", "set", "--secret", "keyring", '{"format":3,"keys":{}}');
    const usual = read("Pulumi.home.yaml");
    assert.equal((await up("home", "--config-file", "other.yaml")).key, key);
    await cli("home", "destroy", ...now, "--config-file", "other.yaml");
    assert.equal(read("Pulumi.home.yaml"), usual);
  });

  it("keep their owner through a rename and a destroy, and no copy gets it", async () => {
    const { owner } = await up("home");
    await cli("home", "stack", "rename", "attic");
    const renamed = await up("attic");
    assert.deepEqual([renamed.name, renamed.owner], ["home", owner]);
    assert.equal(openRecovery(renamed.sealed, renamed.key).stackFile, read("Pulumi.attic.yaml"));
    await cli("attic", "preview", "--expect-no-changes");
    await cli("attic", "destroy", ...now);
    assert.equal((await up("attic")).owner, owner);
    copyFileSync(at("Pulumi.attic.yaml"), at("Pulumi.home.yaml"));
    await cli("home", "stack", "init", "home");
    await assert.rejects(up("home"), /has the keys of stack attic; no changes made/);
    await removeKeys("home");
    assert.notEqual((await up("home")).owner, owner);
  });

  const removeKeys = (name: string) =>
    cli(name, "config", "rm-all", "keyring", "recoveryKey", "appBackupPassword");

  const copy = (from: string, name: string) =>
    cli(name, "stack", "init", name, "--copy-config-from", from);

  const upKeeping = (name: string) =>
    pulumi({ ...stack, name }, ["up", ...now], {
      environment: { ...pulumiEnvironment({ ...stack, name }), BRAMBLE_KEEP_KEYS: name },
    });

  it("stay with a stack that was renamed after a destroy, once the user says so", async () => {
    const { key, owner } = await up("home");
    await cli("home", "destroy", ...now);
    await cli("home", "stack", "rename", "attic");
    await assert.rejects(up("attic"), /If attic is a copy[^]*BRAMBLE_KEEP_KEYS=attic/);
    await upKeeping("attic");
    const renamed = await up("attic");
    assert.deepEqual([renamed.key, renamed.owner], [key, owner]);
  });

  it("stay with a renamed stack on CI, which throws its stack file away", async () => {
    const { owner } = await up("home");
    await cli("home", "stack", "rename", "attic");
    const committed = read("Pulumi.attic.yaml");
    await up("attic");
    writeFileSync(at("Pulumi.attic.yaml"), committed);
    assert.equal((await up("attic")).owner, owner);
  });

  it("go neither to a copy that lacks only the keyring, nor to a deployed stack", async () => {
    const { key } = await up("home");
    await copy("home", "staging");
    await cli("staging", "config", "rm", "keyring");
    await assert.rejects(up("staging"), /has the keys of stack home/);
    await removeKeys("staging");
    assert.notEqual((await up("staging")).key, key);
    await copy("staging", "third");
    await assert.rejects(cli("third", "preview"), /has the keys of stack staging/);
    await cli("home", "config", "cp", "--dest", "staging");
    await assert.rejects(up("staging"), /stack home[^]*from an earlier version of the file/);
    assert.equal((await up("home")).key, key);
  });

  it("do not go to a copy if 0.5.0 has written them, and the original runs on", async () => {
    const { key } = await up("home");
    const { recoveryKey } = readKeyring(await cli("home", "config", "get", "keyring"));
    const input = writeKeyring({ recoveryKey: recoveryKey ?? assert.fail("no key") });
    await pulumi(stack, ["config", "set", "--secret", "keyring"], { input });
    await copy("home", "staging");
    await assert.rejects(up("staging"), /has the keys of stack home/);
    assert.match(await cli("home", "up", ...now), /home and staging share the keyring, the pass/);
    assert.equal((await outputs("home")).key, key);
  });

  it("do not go to a copy that takes the old name before the renamed stack has run", async () => {
    await up("home");
    await cli("home", "stack", "rename", "attic");
    await copy("attic", "home");
    await assert.rejects(up("home"), /has the keys of stack attic/);
  });

  it("leave the backups to a stack that has taken the old name first", async () => {
    await up("home");
    await cli("home", "stack", "rename", "attic");
    copyFileSync(at("Pulumi.attic.yaml"), at("Pulumi.home.yaml"));
    assert.equal((await up("attic")).name, "attic");
  });

  it("are destroyed right after a rename only if the renamed file has them", async () => {
    await up("home");
    await cli("home", "stack", "rename", "attic");
    const whole = read("Pulumi.attic.yaml");
    await cli("attic", "config", "rm", "keyring");
    await assert.rejects(cli("attic", "destroy", ...now), /Pulumi\.home\.yaml is missing/);
    writeFileSync(at("Pulumi.attic.yaml"), whole);
    await cli("home", "stack", "init", "home");
    await cli("home", "config", "set", "--secret", "keyring", "of the new stack");
    await cli("attic", "destroy", ...now);
    assert.equal((await cli("home", "config", "get", "keyring")).trim(), "of the new stack");
  });

  /** Runs steps of the Automation API in one process, and returns what they have printed. */
  async function inline(steps: string, cwd = stack.folder) {
    const guard = `${load("cli/load.cjs")}("components/engine/inline").refuseSecondRun(module);`;
    writeFileSync(at("keys.js"), guard + keysProgram);
    writeFileSync(at("index.js"), 'module.exports = { ...require("./keys.js") };');
    writeFileSync(at("mine.mjs"), 'export { default } from "./keys.js";');
    const script = `const { LocalWorkspace } = require("@pulumi/pulumi/automation");
      const required = async () => ({ ...require("./index.js") });
      const imported = async () => (await import("./mine.mjs")).default;
      const select = (stackName, program) =>
        LocalWorkspace.createOrSelectStack({ stackName, projectName: "bramble", program }, { workDir: __dirname });
      const tell = (run) => run.then(() => "ran", (error) => /only once/.exec(error)?.[0] ?? error).then(console.log);
      (async () => { ${steps} })();`;
    writeFileSync(at("script.js"), script);
    const said = await fullOutputOf(process.execPath, [at("script.js")], {
      cwd,
      // The CLI that the lab builds has no version.
      environment: { ...pulumiEnvironment(stack), PULUMI_AUTOMATION_API_SKIP_VERSION_CHECK: "1" },
    });
    return said.trim().split("\n");
  }

  const urns = async () => (await resources()).map(({ urn }) => urn).sort();

  for (const program of ["required", "imported"]) {
    it(`survive an inline program that is ${program}, which runs once in a process`, async () => {
      const home = `const home = await select("home", ${program});`;
      assert.deepEqual(await inline(`${home} await tell(home.up());`), ["ran"]);
      assert.match(read("Pulumi.home.yaml"), /bramble:keyring/);
      const before = await urns();
      const said = await inline(`${home} await tell(home.preview()); await tell(home.up());`);
      assert.deepEqual(said, ["ran", "only once"]);
      assert.deepEqual(await urns(), before);
    });
  }

  it("survive the inline program of another stack, after which other programs still run", async () => {
    await cli("home", "config", "set", "--path", "cluster.source", "existing");
    await up("home");
    const before = await urns();
    const said = await inline(`const attic = await select("attic", imported);
      await tell(attic.up());
      await tell(attic.up());
      await tell((await select("home", imported)).up());
      await tell((await select("dns", async () => ({ zone: "example.org" }))).up());
      await tell(attic.destroy());`);
    assert.deepEqual(said, ["ran", "only once", "only once", "ran", "ran"]);
    assert.deepEqual(await urns(), before);
  });

  it("outlast an inline program that was started in another folder", async () => {
    const elsewhere = mkdtempSync(join(tmpdir(), "bramble-elsewhere-"));
    const steps = `await tell((await select("home", imported)).up());`;
    const said = await inline(steps, elsewhere).finally(() => {
      rmSync(elsewhere, { recursive: true });
    });
    assert.deepEqual(said, ["ran"]);
    const { key } = await outputs("home");
    await assert.rejects(cli("home", "destroy", ...now), /could not be saved/);
    await naming(at("Pulumi.home.yaml"), "destroy", ...now);
    assert.equal((await up("home")).key, key);
  });

  /** Runs the whole program inline, against a STAND-IN for an API server that has only one answer. */
  async function inlineWithApi(status: 403 | 404, steps: string) {
    const reason = status === 403 ? "Forbidden" : "NotFound";
    const answer = { apiVersion: "v1", kind: "Status", status: "Failure", reason, code: status };
    const api = createServer((_request, response) => {
      response.writeHead(status, { "Content-Type": "application/json" });
      response.end(JSON.stringify({ ...answer, message: reason }));
    });
    await once(api.listen(0, "127.0.0.1"), "listening");
    const server = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
    writeFileSync(at("kubeconfig"), kubeconfig("S2V5").replace("https://127.0.0.1:6443", server));
    const salt = /^encryptionsalt.*/m.exec(read("Pulumi.home.yaml"))?.[0] ?? "";
    const config = {
      cluster: { source: "existing", kubeconfigPath: "kubeconfig", context: "default" },
      media: { enabled: false },
      ops: { appBackups: { enabled: false }, statusPage: { enabled: false } },
      platform: Object.fromEntries(
        ["metallb", "traefik", "certManager", "monitoring", "logging", "tracing", "argocd"].map(
          (part) => [part, { enabled: false }],
        ),
      ),
    };
    writeFileSync(at("other.yaml"), `${salt}\nconfig: ${JSON.stringify(config)}\n`);
    const entry = JSON.stringify(join(projectDirectory, "index.cjs"));
    return inline(`const home = await select("home", () => import(${entry}));
      const up = () => home.up({ configFile: "other.yaml" });
      ${steps}`).finally(() => api.close());
  }

  it("are made by the whole program, imported inline and with another config file", async () => {
    const listeners = `console.log(process.listenerCount("unhandledRejection"));`;
    const said = await inlineWithApi(404, `await tell(up()); ${listeners} await tell(up());`);
    assert.deepEqual(said, ["ran", "0", "only once"]);
    assert.match((await urns()).join(), /Command::keyring/);
  });

  it("outlast an inline run that the cluster refuses, which ends with the reason", async () => {
    await inlineWithApi(404, "await up();");
    const before = await urns();
    const said = await inlineWithApi(403, "await tell(up());");
    assert.match(said.join("\n"), /error: the cluster's .* were not checked, because .*Forbidden/);
    assert.deepEqual(await urns(), before);
  });
});
