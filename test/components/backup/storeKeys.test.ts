import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/shared/run";
import { withFolder } from "../../support/folders";

const script = readFileSync(join(__dirname, "../../../components/backup/store-keys.sh"), "utf8");

/** Stands in for `pulumi config`: `set` appends the key, and `get` gives the one value. */
const pulumi = `pulumi() { if [[ $2 == set ]]; then echo "  bramble:$4: $(cat)" >>"$file"; else echo keys; fi; }`;

/** Destroys from a checkout whose committed stack file has this text. */
const destroy = (committed: string, CI: string) =>
  withFolder(async (cwd) => {
    writeFileSync(join(cwd, "Pulumi.home.yaml"), committed);
    const commit = "git -c user.name=test -c user.email=test@example.org commit -qm stack";
    assert.equal(
      (await run("sh", ["-c", `git init -q && git add . && ${commit}`], { cwd })).code,
      0,
    );
    const input = `keyring ${btoa("keys")}\n`;
    const text = `${pulumi}\n${script}store_before_destroy`;
    return run("bash", ["-c", text], { cwd, input, environment: { CI, STACK: "home" } });
  });

describe("`pulumi destroy` and the keys of the backups", () => {
  it("stops on a CI runner whose checkout would be their only place", async () => {
    const { code, stderr } = await destroy("config:\n", "true");
    assert.equal(code, 1);
    assert.match(stderr, /only in this CI runner's Pulumi.home.yaml: commit it/);
  });

  it("goes on if Git has them, or the checkout stays", async () => {
    assert.equal((await destroy("config:\n  bramble:keyring: keys\n", "true")).code, 0);
    assert.equal((await destroy("config:\n", "")).code, 0);
  });
});
