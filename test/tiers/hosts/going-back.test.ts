import { strict as assert } from "node:assert";
import { shellBlocks } from "../../support/shellBlocks";
import { bramble } from "../support/bramble";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { failure } from "../support/run";
import { skipBecause } from "../support/skip";
import { asRoot, converge, forget, lab, labUp, row, stackFolder, testedK3s } from "./lab";
import { readyNodes } from "./observe";
import { earlierStandins, laterRelease } from "./releases";

const stack = "going-back";
const names = ["bramble-1", "bramble-2", "bramble-3"];

const run = (release: object) =>
  converge({
    stack,
    hosts: names.map((name) => row(name, name === "bramble-3" ? { role: "agent" } : {})),
    k3s: { ...release, drainTimeout: 0 },
  });

const command = (line: string) =>
  bramble(lab, "test", stackFolder(stack), line.replace("npx bramble ", "").split(" "));

const kubectl = (words: string) => asRoot("bramble-1", `k3s kubectl ${words}`);

const versions = async () =>
  (await kubectl("get nodes -o 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}'")).split(" ");

describe("the runbook for going back from an upgrade of k3s", () => {
  const [list = "", restore = "", up] = shellBlocks("docs/runbooks/upgrade.md")
    .flatMap((block) => block.split("\n"))
    .filter((line) => /cluster restore|pulumi up/.test(line));
  const restoreTo = (name: string) => command(`${restore.replace("<snapshot>", name)} --yes`);
  let older: { readonly version: string };
  let build: string;
  let tooLate: string;

  inTurn();
  before(async function () {
    const { real, version } = await testedK3s();
    const [first, newer] = real ? [{ version }, await laterRelease(lab)] : await earlierStandins();
    if (typeof newer === "string") skipBecause(this, newer);
    older = first;
    await labUp();
    forget(stack);
    await run(older);
    await kubectl("create configmap before");
    build = await kubectl("get --raw /version");
    await run(newer);
    assert.deepEqual(await versions(), Array(3).fill(newer.version));
    assert.notEqual(await kubectl("get --raw /version"), build);
    assert.deepEqual(await readyNodes("bramble-1"), ["bramble-1*", "bramble-2*", "bramble-3"]);
    await kubectl("get configmap before");
    await kubectl("create configmap after");
    tooLate = (await asRoot("bramble-1", "/usr/local/lib/bramble/k3s-snapshot.sh save")).trim();
  });

  it("is named when the older version is only set again", async () => {
    const { message } = await failure(run(older));
    assert.match(message, /is older: Kubernetes cannot go back.*upgrade\.md#going-back/);
  });

  it("stops nothing for a snapshot from after the upgrade", async () => {
    const { code, stderr } = await restoreTo(tooLate);
    assert.equal(code, 1);
    assert.match(stderr, /^bramble-1: .* is of k3s v1\.\d+/);
    await kubectl("get configmap after");
  });

  it("brings back the older k3s on every host, also with a server that does not run", async () => {
    await asRoot("bramble-1", "systemctl stop k3s");
    const [name = ""] = /^bramble-before-change-bramble-1-\S+/m.exec(
      succeeded(await command(list)),
    ) ?? [""];
    succeeded(await restoreTo(name));
    assert.match(up ?? "", /^pulumi up/);
    await run(older);
    assert.deepEqual(await versions(), Array(3).fill(older.version));
    assert.deepEqual(await readyNodes("bramble-2"), ["bramble-1*", "bramble-2*", "bramble-3"]);
    for (const server of ["bramble-1", "bramble-2"])
      assert.equal(await asRoot(server, "k3s kubectl get --raw /version"), build);
    assert.deepEqual((await kubectl("get configmaps -o name")).match(/before|after/g), ["before"]);
  });
});
