import assert from "node:assert/strict";
import { inTurn } from "../support/order";
import { answer, deploy, kubectl, server, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer/lab";

const address = "10.77.0.171";
const notes = (version: string, more: object = {}) => server(version, { address, ...more });
const version = async () => (await answer(`http://${address}:8080/`)).split(" ")[0];

const crashing = ["node", "--eval", "console.error('no such table: notes'); process.exit(3)"];

describe("an app that cannot start", () => {
  // Its old pod ends before the new one starts.
  const volumes = { "/data": { size: "1Gi", backup: false } };

  inTurn();
  before(async () => {
    await oneServerIsUp();
    await deploy({ notes: notes("1", { volumes }) });
  });

  it("fails `up` with the pod's own words when it crashes", async () => {
    await assert.rejects(
      deploy({ notes: notes("2", { volumes, command: crashing }) }),
      /error: apps\/notes does not start: notes ended with exit code 3 \(Error\)\s+no such table: notes/,
    );
    assert.equal(await version(), "1");
  });

  it("fails an unchanged `up` too", async () => {
    await assert.rejects(up(), /apps\/notes does not start: notes ended with exit code 3/);
  });

  it("fails `up` when its image does not exist, before the app is touched", async () => {
    // Of any other registry, containerd would ask the original after the lab's mirror.
    const image = "10.77.0.1:5000/library/node:0.0.1";
    await assert.rejects(
      deploy({ notes: notes("3", { volumes, image, before: ["true"] }) }),
      /notes is not updated, and runs on: .*ImagePull\w*: .*not found[^]*→ check name and tag of `image`/,
    );
    const running = await kubectl("get deployment --namespace apps notes --output yaml");
    assert.ok(!running.includes(image));
  });

  it("runs again when the change is taken back", async () => {
    await deploy({ notes: notes("1", { volumes }) });
    assert.equal(await version(), "1");
  });

  it("fails `up` when it was scaled down by hand", async () => {
    await kubectl("scale deployment --namespace apps notes --replicas 0");
    await assert.rejects(up(), /was scaled to 0 outside Pulumi\s+→ pulumi up --refresh/);
    await deploy({ notes: notes("1") });
    assert.equal(await version(), "1");
    const volume = "get pvc --namespace apps notes-data --output jsonpath={.spec.volumeName}";
    await kubectl(`delete --namespace apps pvc/notes-data pv/${await kubectl(volume)}`);
  });
});
