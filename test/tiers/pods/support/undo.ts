import assert from "node:assert/strict";
import { eventually } from "../../support/eventually";
import { counter, counterUrl, counts } from "./counter";
import { answer, callWhile, deploy, up, writeApps } from "./lab";
import { oneServerIsUp } from "./oneServer";

export const web = (VERSION: string) => ({ ...counter, environment: { VERSION } });

let acknowledged = 0;

/** Runs a `pulumi up` that has to fail, while a client writes. Returns its summary. */
export async function failedUp(apps: Record<string, unknown>): Promise<string> {
  writeApps(apps);
  let said = "";
  const run = () => assert.rejects(up(), ({ message }: Error) => Boolean((said = message)));
  acknowledged += (await callWhile(`${counterUrl}write`, run, 5000)).answered;
  return said.slice(said.lastIndexOf("Diagnostics:"));
}

/** Asserts that a version serves with every acknowledged write, and shows what the run has said. */
export async function assertWhole(version: string, said: string): Promise<void> {
  console.log(
    said
      .match(/^ *(error: |The |(warning: )?\w+: (undone|left|updated|not begun)).*/gm)
      ?.join("\n"),
  );
  assert.equal(await answer(counterUrl), version);
  const found = await eventually(counts);
  console.log(`    volume and database have ${found.join(" and ")} of ${acknowledged} writes`);
  for (const count of found) assert.ok(count >= acknowledged && acknowledged > 0);
}

export async function counterIsUp(): Promise<void> {
  await oneServerIsUp();
  await deploy({ counter: web("1") });
  await answer(counterUrl);
}
