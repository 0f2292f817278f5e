import assert from "node:assert/strict";
import { join } from "node:path";
import { hintFor } from "../../cli/hints";
import { checks, program } from "../../cli/program";
import { run } from "../../components/shared/run";
import { refused } from "../support/commandLine";
import { projectDirectory } from "../../operations/lib/ownPackage";

const bramble = (...words: string[]) => run(join(projectDirectory, "bramble"), words);

describe("the help", () => {
  it("says what deploys, and which check to start with", async () => {
    const { stdout } = await bramble("--help");
    assert.match(stdout, /To deploy, edit the stack file and run `pulumi up`/);
    assert.match(stdout, /^Is all well\?\n +doctor +start here/m);
  });

  it("names only checks that exist", () => {
    assert.deepEqual(
      Object.keys(checks).flatMap((words) => refused(words.split(" "))),
      [],
    );
  });
});

describe("a word that is no command", () => {
  it("fails with one line that names the right command", async () => {
    const { code, stdout, stderr } = await bramble("up", "--stack", "home", "--yes");
    assert.deepEqual(
      { code, stdout, stderr },
      { code: 1, stdout: "", stderr: "error: unknown command 'up': run `pulumi up`\n" },
    );
  });

  for (const [word, meant] of Object.entries({
    preview: "`pulumi preview`",
    destroy: "`pulumi destroy`",
    status: "`bramble cluster status`",
    backup: "`bramble cluster backup` or `bramble apps backup`",
    failover: "`bramble cluster drill failover`",
  })) {
    it(`leads from ${word} to ${meant}`, () => {
      assert.equal(hintFor(word, program), `error: unknown command '${word}': run ${meant}`);
    });
  }

  it("is still corrected if it is misspelt", async () => {
    assert.match((await bramble("docter")).stderr, /Did you mean doctor\?/);
  });
});
