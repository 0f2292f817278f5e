import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { labFolder } from "../../../lab/folders";
import { sshKeyPath, up } from "../../../lab/hosts";
import { unpackaged } from "../../../lab/settings";
import { bramble } from "../support/bramble";
import { program } from "../support/run";
import { kubectl, lab, readKubeconfig } from "./server";
import { ownCluster } from "./stack";
import { succeeded } from "../support/finish";

const off = { enabled: false };

describe("backups of an existing cluster's objects", () => {
  const folder = join(labFolder(lab), "objects");
  const command = async (...words: string[]) =>
    succeeded(await bramble(lab, "test", folder, words));

  ownCluster();
  before(async () => {
    const [vault] = await up(lab, [{ name: "vault", address: "10.77.0.12" }]);
    const ssh = {
      host: vault?.address,
      hostKey: vault?.hostKey,
      user: "pi",
      path: "/home/pi/copies",
    };
    const secrets = {
      "bramble:kubeconfig": readKubeconfig(),
      "bramble:snapshotSshKey": readFileSync(sshKeyPath(lab), "utf8"),
    };
    const config = {
      ...secrets,
      "bramble:cluster": JSON.stringify({ name: "talos", source: "existing" }),
      "bramble:platform": JSON.stringify({ ...unpackaged, traefik: off, metallb: off }),
      "bramble:media": JSON.stringify(off),
      "bramble:ops": JSON.stringify({ statusPage: off, appBackups: { ssh } }),
    };
    await program(lab, { folder, config, secretKeys: Object.keys(secrets) });
  });

  it("bring a deleted namespace back that Bramble did not make", async () => {
    const shop = "--namespace shop";
    kubectl("create namespace shop");
    kubectl(`create secret generic till ${shop} --from-literal=code=four`);
    kubectl(`create deployment till ${shop} --image ${imageReference(images.pause)}`);
    kubectl(`expose deployment till ${shop} --port 80`);
    await command("cluster", "backup");
    kubectl("delete namespace shop");
    const said = await command("cluster", "restore", "--yes");
    // Nothing of Bramble's own, nor of the cluster's software.
    assert.deepEqual(said.match(/^\+ .*$/gm), [
      "+ Namespace shop",
      "+ Secret shop/till",
      "+ Service shop/till",
      "+ Deployment shop/till",
    ]);
    const code = kubectl(`get secret till ${shop} --output jsonpath={.data.code}`);
    assert.equal(Buffer.from(code, "base64").toString(), "four");
    kubectl(`rollout status deployment till ${shop} --timeout 300s`);
  });
});
