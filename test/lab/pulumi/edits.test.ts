import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stackFileOf, updateValues } from "../../../lab/pulumi/stack";
import { withFolder } from "../../support/folders";

const values = (hostKey: string, k3s: object) => ({
  config: {
    "bramble:hosts": JSON.stringify([{ name: "one", hostKey }]),
    "bramble:k3s": JSON.stringify(k3s),
    "bramble:apps": JSON.stringify({ guestbook: { port: 80 } }),
  },
  secretKeys: [],
});

describe("a later lab up on a small lab", () => {
  it("keeps the user's apps, secrets and comments, and changes only its own values", () =>
    withFolder((folder) => {
      const [stack, file] = [{ folder, name: "local" }, join(folder, "Pulumi.local.yaml")];
      updateValues(stack, values("old", { gone: 1 }));
      const edited = readFileSync(file, "utf8")
        .replace("hostKey: old", "hostKey: old\n      labels: { room: attic }")
        .concat("    notes: { port: 81 } # mine\n  bramble:notesToken:\n    secure: v1:abc\n");
      writeFileSync(file, edited);
      updateValues(stack, values("old", { gone: 1 }));
      assert.equal(readFileSync(file, "utf8"), edited);

      updateValues(stack, values("new", { added: ["a"] }));
      assert.deepEqual(stackFileOf(stack).config, {
        "bramble:hosts": [{ name: "one", hostKey: "new", labels: { room: "attic" } }],
        "bramble:k3s": { added: ["a"] },
        "bramble:apps": { guestbook: { port: 80 }, notes: { port: 81 } },
        "bramble:notesToken": { secure: "v1:abc" },
      });
      assert.match(readFileSync(file, "utf8"), /# mine/);
    }));
});
