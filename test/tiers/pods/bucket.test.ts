import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { inside } from "../../../lab/hosts";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { inTurn } from "../support/order";
import { installSeaweed, s3Login } from "../support/seaweed";
import { inApp } from "./support/diary";
import {
  assertSettled,
  command,
  deploy,
  edit,
  kubectl,
  lab,
  pulumi,
  server,
  up,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const endpoint = "http://10.77.0.1:9000";
const notes = server("1", { volumes: { "/data": { size: "1Gi" } } });

/** Returns the function that switches the server off. */
async function startStore() {
  await installSeaweed();
  const program = [process.execPath, "--import", "tsx", join(__dirname, "support/bucket.ts")];
  const [file = "", ...args] = inside(lab, program);
  const store = spawn(file, args, { cwd: projectDirectory, stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(store, "exit");
  await Promise.race([once(store.stdout, "data"), ended]);
  assert.equal(store.exitCode, null);
  return () => {
    store.stdin.end();
    return ended;
  };
}

describe("backups in a bucket", () => {
  inTurn();
  let switchOff: (() => Promise<unknown>) | undefined;
  before(async () => {
    await oneServerIsUp();
    switchOff = await startStore();
    // This key may create buckets, as restic would do with a mistyped name.
    const login = s3Login("admin");
    await pulumi(["config", "set", "--secret", "snapshotS3AccessKey"], login.AWS_ACCESS_KEY_ID);
    await pulumi(["config", "set", "--secret", "snapshotS3SecretKey"], login.AWS_SECRET_ACCESS_KEY);
  });
  after(() => switchOff?.());

  it("refuses a mistyped bucket before any backup job gets it", async () => {
    edit({ "ops.appBackups.s3.endpoint": endpoint, "ops.appBackups.s3.bucket": "bakups" });
    await assert.rejects(
      up(),
      /9000\/bakups cannot take the backups: .*ops\.appBackups\.s3\.bucket/,
    );
    assert.doesNotMatch(await kubectl("get cronjobs --all-namespaces --output json"), /bakups/);
  });

  it("proves the right bucket, and has nothing to do after that", async () => {
    edit({ "ops.appBackups.s3.bucket": "backups" });
    await deploy({ notes });
    await assertSettled();
  });

  it("backs an app up, and restores it", async () => {
    await inApp("notes", "echo saved >/data/entry");
    await command("apps", "backup", "notes");
    await inApp("notes", "echo spoilt >/data/entry");
    await command("apps", "restore", "notes", "--yes");
    assert.equal(await inApp("notes", "cat /data/entry"), "saved");
  });
});
