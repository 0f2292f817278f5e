import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { ownPackage, projectDirectory } from "../../../../../operations/lib/ownPackage";
import { readStackConfig } from "../../../../../operations/lib/stackFile/read";
import { withFiles } from "../../../../support/files";
import { needsOpenSsh } from "../../../../support/openSsh";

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
      const { config } = initIn(folder, answers);
      assert.equal(config.platform.monitoring.receivers[0]?.type, "ntfy");
      assert.deepEqual(config.k3s.snapshots.offHost?.nfs, { server: "nas.lan", path: "/export" });
      assert.match(readFileSync(join(folder, "home/docs/runbooks/backup.md"), "utf8"), /^# Backup/);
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
});
