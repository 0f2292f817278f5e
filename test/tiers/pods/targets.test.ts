import assert from "node:assert/strict";
import { inTurn } from "../support/order";
import { guestbookPage } from "./support/diary";
import { addChart, revisions, setRelease, word } from "./support/hookedChart";
import { interruptUp } from "./support/interrupt";
import {
  asRoot,
  assertSettled,
  deploy,
  edit,
  kubectl,
  pulumi,
  server,
  up,
  writeApps,
  writeSection,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const crashing = { command: ["node", "--eval", "process.exit(3)"] };

const only = (verb: string, resource: string, ...flags: string[]) =>
  pulumi([verb, "--yes", "--target", `**:${resource}`, ...flags]);

const upOnly = (app: string) => only("up", `:${app}`, "--target", `**::${app}-before`);

const versionOf = (app: string) =>
  kubectl(`get deployment -n apps ${app} --output 'jsonpath={..env[?(@.name=="VERSION")].value}'`);

const pools = () => kubectl("get ipaddresspools -A --output 'jsonpath={..metadata.name}'");
const recoveryFile = () => asRoot("bramble-1", "sha256sum /etc/bramble/snapshots/recovery");

/** All that the repairs of the next whole run change. */
const look = () => Promise.all([revisions(), word(), pools(), recoveryFile()]);

describe("a run that leaves resources out", () => {
  let untouched: string[];

  inTurn();
  before(async () => {
    await oneServerIsUp();
    await addChart();
    setRelease();
    await deploy({ notes: server("1"), other: server("1") });
    setRelease({ word: "bad", hook: "post-upgrade" });
    await interruptUp("SIGKILL", "get job --namespace hooked hook");
    setRelease();
    untouched = await look();
    assert.deepEqual(untouched.slice(0, 2), ["deployed pending-upgrade", "bad"]);
  });

  it("repairs and sends nothing in a refresh with the program", async () => {
    await only("refresh", "Deployment::notes", "--run-program");
    assert.deepEqual(await look(), untouched);
  });

  it("repairs, deletes and sends nothing outside its target", async () => {
    writeSection("network", ({ pools: all, ...rest }) => ({
      ...rest,
      pools: (all as object[]).map((pool) => ({ ...pool, name: "home" })),
    }));
    writeApps({ notes: server("2"), other: server("1") });
    await upOnly("notes");
    assert.equal(await versionOf("notes"), "2");
    assert.deepEqual(await look(), untouched);
  });

  it("does none of that in a preview, which shows it all", async () => {
    const shown = await pulumi(["preview"]);
    assert.match(shown, /Release hooked update/);
    assert.match(shown, /IPAddressPool \S+ overlaps home/);
    assert.match(shown, /snapshot-recovery-upload update/);
    assert.deepEqual(await look(), untouched);
  });

  it("leaves the repairs to the next whole run", async () => {
    await up();
    const [statuses, now, pool, file] = await look();
    assert.match(statuses, /^(superseded )+deployed$/);
    assert.deepEqual([now, pool], ["good", "home"]);
    assert.notEqual(file, untouched[3]);
    assert.match(await guestbookPage(), /counts visit/);
    await assertSettled();
  });

  it("deploys a version with its files and its `before`, or not at all", async () => {
    const at = (version: string) => {
      const more = { files: { "/etc/version": version }, before: ["node", "--version"] };
      return { notes: server(version, more), other: server("1") };
    };
    await deploy(at("2"));
    writeApps(at("2.1"));
    await assert.rejects(only("up", "Deployment::notes"), /leaves out its ConfigMap and its Job/);
    assert.equal(await versionOf("notes"), "2");
    await upOnly("notes");
    const parts = await kubectl("get -n apps configmap/notes job/notes-before --output yaml");
    assert.deepEqual([await versionOf("notes"), parts.match(/: "2\.1"$/gm)?.length], ["2.1", 2]);
    await deploy({ notes: server("2"), other: server("1") });
  });

  it("waits for its target", async () => {
    // The tests that follow need an app that keeps crashing.
    edit({ "ops.undoFailedUpdates": false });
    writeApps({ notes: server("2"), other: server("2", crashing) });
    await assert.rejects(
      upOnly("other"),
      /apps\/other does not start: other ended with exit code 3/,
    );
  });

  it("does not wait for another app, and leaves its pods alone", async () => {
    const pods = () => kubectl("get pods -n apps --selector app.kubernetes.io/name=other -o name");
    const earlier = await pods();
    writeApps({ notes: server("3"), other: server("2", crashing) });
    await upOnly("notes");
    assert.deepEqual([await versionOf("notes"), await pods()], ["3", earlier]);
  });

  it("does not hide that app from the next whole run, which ends with its error", async () => {
    const error = /apps\/other does not start: other ended with exit code 3/;
    await assert.rejects(up(), ({ message }: Error) => {
      assert.match(message.slice(message.lastIndexOf("Diagnostics:")), error);
      assert.doesNotMatch(message, /^Outputs:/m);
      return true;
    });
  });
});
