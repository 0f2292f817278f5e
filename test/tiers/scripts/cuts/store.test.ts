import assert from "node:assert/strict";
import type { Host } from "../host";
import { converge, makeKeeper, mountAsAtBoot, store } from "../store";
import { cutAtEveryStep } from "./cuts";

const files = `${store}/app-configs/home/config ${store}/home.recovery`;

const asJob = (host: Host, command: string) =>
  host.try(`setpriv --reuid bramble-copies --regid bramble-copies --clear-groups ${command}`);

function move(from: string | undefined, to: string | undefined): Promise<void> {
  let written = "";
  return cutAtEveryStep({
    before: (host) => {
      makeKeeper(host, from);
      asJob(host, `sh -c 'mkdir -p ${store}/app-configs/home; echo precious | tee ${files}'`);
    },
    boot: mountAsAtBoot,
    commands: [converge(to)],
    varying: /bramble-copies\/store|disk\/bramble-copies/,
    afterCut: (host, recorded) => {
      const { code, stdout, stderr } = asJob(host, `cat ${files}`);
      if (code === 0 || recorded > 0) assert.equal(stdout, "precious\nprecious\n");
      else assert.match(stderr, /^(.*Permission denied\n){2}$/);
      // What a job saves between the cut and the next run must move too.
      written = asJob(host, `touch ${store}/later`).code === 0 ? "later\n" : "";
    },
    afterAll: (host) => {
      assert.equal(asJob(host, `cat ${files}`).stdout, "precious\nprecious\n");
      assert.equal(host.sh(`ls ${store}`), `app-configs\nhome.recovery\n${written}`);
      assert.equal(
        host.sh("find /mnt/written /mnt/disk -name home.recovery -printf %h"),
        to ? `${to}/bramble-copies` : `/mnt/written${store}`,
      );
    },
  });
}

describe("a power cut at every step of", () => {
  it("moving a keeper's store to the data disk", () => move(undefined, "/mnt/disk"));

  it("moving a keeper's store back to the system disk", () => move("/mnt/disk", undefined));
});
