import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { clear, create, fields, onDisk, storage, useApi, withApi } from "../with-api/api";
import { node, server, volume } from "../with-api/objects";
import { cutAtEveryStep } from "./cuts";

describe("a power cut at every step of", () => {
  it(
    "moving a volume to another host",
    withApi((api) => {
      const homes = () => fields(api, "persistentvolumes", "{..matchExpressions[0].values[0]}");
      const reset = () => {
        api.sh(clear);
        create(api, server("pi-1"), node("pi-2"), volume("notes", "pi-2"));
      };
      return cutAtEveryStep({
        other: { host: api, reset, state: () => [...homes(), ...fields(api, "nodes")].join() },
        before: (host) => {
          useApi(host);
          host.write(`${onDisk("pi-2", "notes")}/data`, "precious");
          host.sh(`mkdir -p ${storage} /mnt/disk/pi-1; ln -s /mnt/disk/pi-1 /srv/disks
            ln -s /tmp/kubectl /usr/local/bin; ln -s /tmp /root/.kube/cache`);
        },
        boot: (host) => {
          // As a kubelet reports the helper pods after a boot.
          api.sh(`kubectl get pods -n kube-system -o name |
            xargs -r kubectl patch -n kube-system --subresource status -p 'status: { phase: Failed }'`);
          const kubectl = `/proc/${api.pid}/root/usr/local/bin/kubectl`;
          copyFileSync(kubectl, `/proc/${host.pid}/root/tmp/kubectl`);
        },
        commands: ["k3s-node.sh remove --node pi-2"],
        varying: /\.unused-|bramble\/moving\//,
        afterCut: (host) => {
          for (const home of homes()) {
            assert.equal(host.read(`${onDisk(home, "notes")}/data`), "precious");
          }
        },
        afterAll: (host) => {
          assert.deepEqual(homes(), ["pi-1"]);
          assert.equal(host.read(`${onDisk("pi-1", "notes")}/data`), "precious");
          assert.equal(host.sh(`cat ${onDisk("pi-2", "notes")}.unused-*/data`), "precious");
        },
      });
    }),
  );
});
