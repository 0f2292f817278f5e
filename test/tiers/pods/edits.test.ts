import assert from "node:assert/strict";
import { inApp } from "./support/diary";
import { deploy, kubectl, server, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

describe("edits by hand", () => {
  before(async () => {
    await oneServerIsUp();
    await deploy({ memo: server("1") });
  });

  it("fail a run until a refresh finds them and they are taken back", async () => {
    await kubectl("scale deployment --namespace apps memo --replicas 0");
    await assert.rejects(up(), /was scaled to 0 outside Pulumi\s+→ pulumi up --refresh/);
    await kubectl("set env deployment --namespace apps memo VERSION=by-hand");
    assert.match(await up("--refresh"), /Deployment memo updated/);
    assert.equal(await inApp("memo", "echo $VERSION"), "1");
  });
});
