import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { migrate } from "../../../operations/migrate/renameKeys";
import { stackFilePath } from "../../../operations/lib/stackFile/read";
import { withFiles } from "../../support/files";
import { withFolder } from "../../support/folders";

const before = `# My cluster.
config:
  bramble:cluster:
    name: home # as on the door
    access: { generation: 2 }
  bramble:network:
    # what the router leaves free
    range: [10.0.0.1] # for now
  bramble:trailKey:
    secure: v1:abc
  bramble:apps:
    shop: { image: "shop:1", port: 80, secrets: { KEY: deployerKubeconfig } }
  bramble:deployerKubeconfig:
    secure: v1:def
`;

const after = `# My cluster.
config:
  bramble:cluster:
    name: home # as on the door
  bramble:apps:
    shop: { image: "shop:1", port: 80, secrets: { KEY: deployerKubeconfig } }
  bramble:deployerKubeconfig:
    secure: v1:def
  bramble:ssh:
    range: [ 10.0.0.1 ] # for now
`;

describe("operations/migrate/renameKeys", () => {
  it("lets the folder of an earlier release open the runbooks", () => {
    const page = "docs/runbooks/backup.md";
    const files = { "Pulumi.home.yaml": after, [`node_modules/@bramble-k3s/bramble/${page}`]: "#" };
    return withFiles(files, (directory) => {
      migrate({ stack: "home", directory, print: () => undefined });
      assert.equal(readFileSync(join(directory, page), "utf8"), "#");
    });
  });

  it("renames and removes keys, keeps comments and what apps use, and is done after one run", async () => {
    await withFolder((directory) => {
      const file = stackFilePath("home", directory);
      writeFileSync(file, before);
      const printed: string[] = [];
      const table = [
        { from: "network.range", to: "ssh.range", since: "2.0.0" },
        { from: "cluster.access", since: "0.1.0" },
        { from: "trailKey", since: "0.1.0" },
        { from: "deployerKubeconfig", since: "0.1.0" },
      ];
      const run = () =>
        migrate({ stack: "home", directory, table, print: (text) => printed.push(text) });
      assert.equal(run(), 0);
      assert.equal(readFileSync(file, "utf8"), after);
      assert.equal(printed[0], "bramble:network.range is called ssh.range since 2.0.0\n");
      run();
      assert.equal(readFileSync(file, "utf8"), after);
      assert.equal(printed.at(-1), "no old keys; no changes made\n");
    });
  });
});
