import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import fc from "fast-check";
import { dnsLabel } from "../../../config/values/fields";
import { useStack } from "../../../operations/lib/pulumi/stackName";
import { init, stackNameFor } from "../../../operations/init/init";
import { ownPackage, projectDirectory } from "../../../operations/lib/ownPackage";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { withFiles } from "../../support/files";
import { needsOpenSsh } from "../../support/openSsh";

describe("bramble init in a second folder of the same name", () => {
  const { HOME } = process.env;
  afterEach(() => {
    Object.assign(process.env, { HOME });
  });

  /** Ends at the first line that `init` prints, which comes before npm runs. */
  const initBeside = (latest: object, expected: RegExp) =>
    withFiles(
      {
        "bramble-state/.pulumi/stacks/bramble/home.json": JSON.stringify({
          version: 3,
          checkpoint: { latest },
        }),
      },
      async (folder) => {
        process.env["HOME"] = folder;
        const directory = join(folder, "cabin", "home");
        const print = () => assert.fail("went on");
        await assert.rejects(init({ directory, yes: true, print }), expected);
        return existsSync(directory);
      },
    );

  it("does not take over a deployed cluster", async () => {
    const resources = [{ type: "pulumi:pulumi:Stack" }, { type: "bramble:host:Host" }];
    assert.equal(await initBeside({ resources }, /has a deployed stack home: copy its/), false);
  });

  it("starts again with a stack that has nothing", async () => {
    await initBeside({}, /went on/);
  });
});

describe("the name of a new stack", () => {
  after(() => useStack("home"));

  it("comes from any folder that has a letter or a digit", () => {
    const names = ["Homelab", "my_lab", ".Zoë's Pis ", "a--b"].map(stackNameFor);
    assert.deepEqual(names, ["homelab", "my-lab", "zoe-s-pis", "a--b"]);
    assert.throws(() => stackNameFor("/home/家"), /"家" gives no name .* --stack home$/);
    const isValid = (rest: string) =>
      dnsLabel.safeParse(stackNameFor(`X${rest.replaceAll("/", "")}`)).success;
    fc.assert(fc.property(fc.string({ maxLength: 200, size: "max" }), isValid), { seed: 1 });
  });

  it("has no organization in a folder with a local state", () =>
    withFiles({ "Pulumi.yaml": "backend: { url: file://~/state }" }, async (directory) => {
      const options = { directory, stack: "acme/home", yes: true, print: () => assert.fail() };
      await assert.rejects(init(options), /--stack acme\/home: .* has no organizations/);
      assert.equal(existsSync(join(directory, "Pulumi.home.yaml")), false);
    }));
});

describe("bramble init and backups", () => {
  before(function () {
    needsOpenSsh(this);
  });

  /** Runs `init` in a folder that has Bramble already. `true` takes the place of the Pulumi CLI. */
  function initIn(folder: string, input: string, ...words: string[]) {
    const directory = join(folder, "home");
    const installed = join(directory, "node_modules", ownPackage.name);
    mkdirSync(dirname(installed), { recursive: true });
    if (!existsSync(installed)) symlinkSync(projectDirectory, installed);
    const env = { ...process.env, HOME: folder, BRAMBLE_ENGINE: "true" };
    const cli = join(projectDirectory, "bramble");
    const said = spawnSync(cli, ["init", directory, ...words], { input, env, encoding: "utf8" });
    assert.equal(said.status, 0, said.stdout + said.stderr);
    return { stdout: said.stdout, config: readStackConfig("home", directory) };
  }

  it("takes the piped answers of the release in their order, and links the runbooks", () =>
    withFiles({ "home/docs/notes.md": "mine" }, (folder) => {
      const answers = "10.0.7.21\n\n\n\n\nnas.lan:/export\n8\nhttps://push.example.org/a\nntfy\n";
      const { config, stdout } = initIn(folder, answers);
      assert.equal(config.platform.monitoring.receivers[0]?.type, "ntfy");
      assert.deepEqual(config.k3s.snapshots.offHost?.nfs, { server: "nas.lan", path: "/export" });
      const [page = "none"] = /docs\/\S+\.md/.exec(stdout) ?? [];
      assert.match(readFileSync(join(folder, "home", page), "utf8"), /^# Backup/);
      assert.equal(readFileSync(join(folder, "home/docs/notes.md"), "utf8"), "mine");
      return Promise.resolve();
    }));

  it("leaves the backend of a stack in an organization to pulumi login", () =>
    withFiles({}, (folder) => {
      initIn(folder, "", "--yes", "--stack", "acme/bramble/home");
      assert.doesNotMatch(readFileSync(join(folder, "home/Pulumi.yaml"), "utf8"), /backend/);
    }));

  it("takes --backups, but never in place of a destination", () =>
    withFiles({}, (folder) => {
      const first = initIn(folder, "", "--yes", "--backups", "https://s3.example.org/copies");
      assert.equal(first.config.k3s.snapshots.offHost?.s3?.bucket, "copies");
      assert.match(first.stdout, /config set --secret snapshotS3SecretKey/);
      const second = initIn(folder, "", "--yes", "--backups", "nas.lan:/export");
      assert.deepEqual(second.config, first.config);
      assert.match(second.stdout, /keeps its destination/);
      return Promise.resolve();
    }));

  it("refuses a wrong --backups before it makes anything", () =>
    withFiles({}, async (folder) => {
      const directory = join(folder, "home");
      const options = { directory, yes: true, backups: "nas.lan", print: () => assert.fail() };
      await assert.rejects(init(options), /^Error: --backups: write server:\/path/);
      assert.equal(existsSync(directory), false);
    }));
});
