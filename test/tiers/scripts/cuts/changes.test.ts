import assert from "node:assert/strict";
import { dataFolder, version } from "../k3s";
import { cutAtEveryStep } from "./cuts";
import { converge, download, later, onServer, run, stage } from "./server";

describe("a power cut at every step of", () => {
  it("an upgrade", () =>
    cutAtEveryStep(
      onServer({
        commands: [download(later), converge(later)],
        afterAll: (host) => {
          assert.ok(host.sh("k3s --version").includes(later));
          assert.match(run(host, "k3s-snapshot.sh list"), /before-change.* good/);
        },
      }),
    ));

  it("moving k3s's data to another disk", () =>
    cutAtEveryStep(
      onServer({
        before: (host) => {
          host.write(`${dataFolder}/storage/notes/data`, "precious");
          run(host, stage("data-disk", "/mnt/disk"));
        },
        commands: [converge(version)],
        varying: /bramble-k3s|rancher\/k3s[/.](server|storage|unused)/,
        afterCut: (host) => {
          assert.equal(host.read(`${dataFolder}/storage/notes/data`), "precious");
          host.sh("etcdctl get /note | grep acknowledged");
        },
        afterAll: (host) => {
          host.sh(`mountpoint ${dataFolder}`);
          assert.equal(host.sh(`ls -A /mnt/written${dataFolder}`), "", "hidden below the mount");
          assert.equal(host.sh(`cat ${dataFolder}.unused-*/notes/data`), "precious");
          assert.equal(host.read("/mnt/disk/bramble-k3s/storage/notes/data"), "precious");
        },
      }),
    ));
});
