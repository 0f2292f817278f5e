import { strict as assert } from "node:assert";
import { changeK3s, clusterStack, clusterUp, settledNodes, whole } from "./cluster";
import { asRoot, converge } from "./lab";

const servers = ["bramble-1", "bramble-2", "bramble-3"];

/** k3s encrypts five a second, and its client waits for 90 seconds. */
const count = 460;

const keyOf = (name: string) =>
  asRoot(name, `k3s secrets-encrypt status | awk '$1 == "*" {print $NF}'`);

describe("a rotation of the key of Secrets", () => {
  it("outlasts k3s's client, evicts no pod, and leaves every Secret readable everywhere", async () => {
    await clusterUp();
    await asRoot(
      "bramble-1",
      `for number in $(seq ${String(count)}); do
         echo "{apiVersion: v1, kind: Secret, metadata: {name: probe-$number}, stringData: {word: kept}}"
         echo ---
       done | sed '1i ---' | k3s kubectl create --validate=false --filename - >/dev/null`,
    );
    const pods = () => asRoot("bramble-1", "k3s kubectl get pods --all-namespaces --output name");
    const [before, old] = [await pods(), await keyOf("bramble-1")];
    changeK3s({}, { secretsKey: 2 });
    const { log } = await converge(clusterStack());
    assert.doesNotMatch(log.join("\n"), /draining/);
    assert.deepEqual(await settledNodes(), whole);
    assert.equal(await pods(), before);
    const key = await keyOf("bramble-1");
    assert.notEqual(key, old);
    for (const name of servers) {
      assert.equal(await keyOf(name), key, name);
      const words = "k3s kubectl get secrets --output 'jsonpath={.items[*].data.word}'";
      assert.deepEqual((await asRoot(name, words)).split(" "), Array(count).fill(btoa("kept")));
    }
  });
});
