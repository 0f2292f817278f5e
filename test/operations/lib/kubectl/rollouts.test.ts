import assert from "node:assert/strict";
import type { Kubectl } from "../../../../operations/lib/kubectl/kubectl";
import { awaitRollouts } from "../../../../operations/lib/kubectl/rollouts";

const waiting = { reason: "ErrImagePull", message: "acme/shop:2: not found" };
const pod = {
  metadata: { name: "shop-0", namespace: "apps", ownerReferences: [{ uid: "shop" }] },
  spec: { nodeName: "pi-1", containers: [{ name: "shop" }] },
  status: { containerStatuses: [{ name: "shop", restartCount: 0, state: { waiting } }] },
};

describe("a command that waits for an app", () => {
  for (const type of ["statefulset", "statefulsets", "daemonset"]) {
    it(`names the pod of a ${type} that cannot start, within two minutes`, async () => {
      let second = 0;
      const clock = { now: () => second * 1000, pause: () => Promise.resolve((second += 1)) };
      const own = `/apis/apps/v1/namespaces/apps/${type.replace(/s?$/, "s")}/shop`;
      const live = { metadata: { uid: "shop", generation: 2 }, spec: {}, status: {} };
      const kubectl: Kubectl = ([, , path = ""]) => {
        const items = path.includes("/pods?") ? [pod] : [];
        return Promise.resolve(JSON.stringify(path === own ? live : { items }));
      };
      await assert.rejects(
        awaitRollouts(kubectl, "apps", [`${type}/shop`, "cronjob/report"], { clock }),
        /apps\/shop does not start: .*acme\/shop:2: not found/,
      );
      assert.ok(second < 120, String(second));
    });
  }
});
