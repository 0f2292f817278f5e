import assert from "node:assert/strict";
import { join } from "node:path";
import { run } from "../../../components/shared/run";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { withFolder } from "../../support/folders";

const onLaptop = (commands: string, gibibytes = 32) =>
  withFolder((folder) =>
    run(
      join(__dirname, "sudo/laptop.sh"),
      [folder, projectDirectory, process.execPath, String(gibibytes * 2 ** 20), commands],
      { timeoutSeconds: 300 },
    ),
  );

describe("the lab for an ordinary user with Node from nvm, with the real sudo", () => {
  for (const bramble of ["./bramble", "sudo ./bramble", 'sudo env "PATH=$PATH" ./bramble']) {
    it(`${bramble} finds the user's lab, and leaves them no file of root`, async () => {
      const { code, stdout, stderr } = await onLaptop(`
        printf piped | BRAMBLE_WORD=passed node --import tsx test/tiers/lab/sudo/stackOnly.ts bramble-sudo
        cat written
        echo '# mine' >>~/.cache/bramble/labs/bramble-sudo/stack/Pulumi.local.yaml
        ${bramble} lab down --name bramble-sudo >&2
        ls ~/.cache/bramble/labs
        find ~ -name node_modules -prune -o -user root -print`);
      assert.equal(code, 0, stderr);
      assert.match(stderr, /bramble-sudo is down/);
      assert.equal(stdout, "piped passed\n");
    });
  }

  it("gives the user the downloads that a command has written to the folders that they named", async () => {
    const { code, stdout, stderr } = await onLaptop(`
      mkdir ~/empty
      printf piped | node --import tsx test/tiers/lab/sudo/stackOnly.ts bramble-sudo ~/new/one ../empty
      cat ~/new/one/download ~/empty/download
      rm -r ~/new ~/empty`);
    assert.equal(code, 0, stderr);
    assert.equal(stdout, "piped \npiped \n");
  });

  it("says first that the memory is too little", async () => {
    const { code, stdout, stderr } = await onLaptop("./bramble lab up --name bramble-sudo", 5);
    assert.deepEqual([code, stdout], [1, ""]);
    assert.match(stderr, /^this lab needs about 6 GiB .* has 5\.0 GiB: .*lab up --small.*\n$/);
  });

  for (const option of ["--small", "--ignore-memory"]) {
    it(`goes on with ${option}, and says why it needs programs to build its parts`, async () => {
      const { code, stderr } = await onLaptop(`./bramble lab up --name bramble-sudo ${option}`, 5);
      assert.equal(code, 1);
      assert.match(stderr, /^no release of k3s .*: github\.com: .+; a lab from packages needs/);
    });
  }
});
