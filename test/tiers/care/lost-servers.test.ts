import { strict as assert } from "node:assert";
import { readdirSync } from "node:fs";
import { boot, powerCut } from "../../../lab/hosts";
import type { ProgramResult } from "../support/run";
import {
  clusterUp,
  when,
  asRoot,
  blank,
  converge,
  operator,
  recoveryKeyFile,
  s3Destination,
  servers,
  type Stack,
  storeFolder,
  vaultLab,
} from "./restoreLab";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { first, lastRun, members, newestCopy, note, noted, second, third } from "./snapshots";

describe("a restore for which servers are lost", () => {
  let wanted: Stack;
  let up: ProgramResult;
  let key: string;

  inTurn();
  before(async () => {
    ({ wanted, up } = await clusterUp());
    key = recoveryKeyFile(up);
    await asRoot(first, note("before"));
    succeeded(await operator("backup", "--host", first));
  });

  it("goes on where it was cut off", async () => {
    const local = succeeded(await operator("restore"))
      .split("\n")
      .find((row) => row.startsWith(`bramble-copy-${first}-`));
    const name = local?.split(" ")[0] ?? "";
    await asRoot(first, note("later"));
    const restoring = operator("restore", name, "--yes");
    // The first server is back and the second is about to join when its power goes.
    await when(second, "test -e /var/lib/bramble/restore/joined");
    await powerCut(vaultLab, second);
    assert.equal((await restoring).code, 1);
    await boot(vaultLab, second);
    succeeded(await operator("restore", name, "--yes"));
    assert.equal(lastRun("restore").phases[0]?.outcome, "skipped");
    assert.equal(await noted(third), "before");
    assert.deepEqual(await members(third), [...servers]);
  });

  it("restores onto one server when two are lost, and lets the two join blank", async () => {
    succeeded(await operator("backup", "--host", first));
    const name = await newestCopy(first);
    await powerCut(vaultLab, second);
    await powerCut(vaultLab, third);
    const refused = await operator("restore", name, "--yes", "--recovery-key", key);
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /bramble-2: does not answer SSH .*--without bramble-2/);
    const lost = ["--without", second, third];
    succeeded(await operator("restore", "--reset-only", "--on", first, "--yes", ...lost));
    assert.equal(await noted(first), "before");
    assert.deepEqual(lastRun("restore").nodes, [first]);
    await blank(second);
    await blank(third);
    wanted = { ...wanted, generations: { [second]: 2, [third]: 2 } };
    up = await converge(wanted);
    assert.deepEqual(await members(second), [...servers]);
    assert.equal(await noted(second), "before");
  });

  it("restores onto blank servers, from an S3 store", async () => {
    await asRoot(first, note("before"));
    let stackThen = { ...wanted, ...(await s3Destination()) };
    up = await converge(stackThen);
    for (let turn = 0; turn < 4; turn += 1) succeeded(await operator("backup", "--host", first));
    const stored = readdirSync(storeFolder()).filter((name) => name.includes(`.${first}.`));
    assert.equal(stored.length, 3);
    const name = await newestCopy(first);
    await Promise.all(servers.map(blank));
    // The copy opens with a token that the blank servers have never had.
    stackThen = {
      ...stackThen,
      rotation: { serverToken: 3, agentToken: 3 },
    };
    const stopped = await converge(stackThen).then(
      () => "",
      (error: unknown) => String(error),
    );
    assert.match(stopped, /restore a snapshot/);
    succeeded(await operator("restore", name, "--yes", "--recovery-key", key));
    assert.equal(await noted(first), "before");
    await converge(stackThen);
    assert.deepEqual(await members(third), [...servers]);
    assert.equal(await noted(third), "before");
  });
});
