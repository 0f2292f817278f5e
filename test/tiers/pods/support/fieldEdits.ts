import assert from "node:assert/strict";
import { inShortLines } from "../../../../operations/lib/stackFile/edit";
import { eventually } from "../../support/eventually";
import { inApp } from "./diary";
import { ask, edit, kubectl, server } from "./lab";

const addresses = { early: "10.77.0.170", notes: "10.77.0.171" };
type Name = keyof typeof addresses;

const script = `
for (const port of [8080, 8090]) require("node:http").createServer((_, answer) => answer.end("at " + port)).listen(port);
process.on("SIGTERM", () => process.exit());`;

/** The row of an app before {@link editFields}. */
export const unedited = (name: Name) =>
  server("1", { address: addresses[name], command: ["node", "--eval", script], health: undefined });

/** Each of these edits takes a field of the app's Deployment away, which only its owner may do. */
export const editFields = (name: Name) =>
  edit({
    [`apps.${name}.port`]: 8090,
    [`apps.${name}.health`]: "/healthz",
    [`apps.${name}.volumes`]: inShortLines({ "/data": { size: "1Gi" } }),
  });

export async function assertEdited(name: Name): Promise<void> {
  await eventually(
    () => ask(`http://${addresses[name]}:8090/`),
    (text) => text === "at 8090",
  );
  const path = "jsonpath={..readinessProbe.httpGet.path}";
  assert.equal(await kubectl(`get deployment -n apps ${name} --output '${path}'`), "/healthz");
  assert.equal(await inApp(name, 'grep -c " /data " /proc/mounts'), "1");
}
