import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { withPortForwards } from "../../../../operations/lib/kubectl/portForward";

/**
 * A stand-in for kubectl: it prints kubectl's messages, and answers requests with its own
 * arguments.
 */
const kubectl = `#!${process.execPath}
const words = process.argv.slice(2).join(" ");
if (words.includes("service/gone")) {
  console.error('Error from server (NotFound): services "gone" not found');
  process.exit(1);
}
const server = require("http").createServer((_, answer) => answer.end(words));
server.listen(0, "127.0.0.1", () =>
  console.log("Forwarding from 127.0.0.1:" + server.address().port + " -> 7878"));`;

describe("operations/lib/kubectl/portForward", () => {
  const path = process.env["PATH"];
  let folder = "";
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-forward-"));
    writeFileSync(join(folder, "kubectl"), kubectl, { mode: 0o755 });
    process.env["PATH"] = folder;
  });
  after(() => {
    process.env["PATH"] = path;
    rmSync(folder, { recursive: true });
  });

  it("leads to the Service while the work lasts, and ends kubectl afterwards", async () => {
    const { ended } = await withPortForwards(["--context", "home"], async (forward) => {
      const url = await forward("media", "radarr", 7878);
      const socket = connect(Number(new URL(url).port), "127.0.0.1").resume();
      const words = await (await fetch(url)).text();
      assert.match(words, /^--context home port-forward .* media service\/radarr :7878$/);
      return { ended: once(socket, "close") };
    });
    await ended;
  });

  it("fails in kubectl's words", async () => {
    const forwarding = withPortForwards([], (forward) => forward("media", "gone", 1));
    await assert.rejects(forwarding, /^Error: kubectl port-forward: .* services "gone" not found$/);
  });
});
