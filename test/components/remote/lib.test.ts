import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { scriptText } from "../../../components/remote/scripts";
import { withFolder } from "../../support/folders";

const secret = "c4nary-token";

/** Runs own.sh, whose text begins in line 3, with a secret in `$token`. */
function run(text: string, other = "") {
  return withFolder((folder) => {
    const start = "source ./lib.sh\ntoken=$(first_line)\n";
    writeFileSync(join(folder, "lib.sh"), scriptText("lib.sh"));
    writeFileSync(join(folder, "own.sh"), `${start}${text}\n`);
    writeFileSync(join(folder, "other.sh"), other);
    const options = { cwd: folder, input: secret, encoding: "utf8" } as const;
    const { status, stdout, stderr } = spawnSync("bash", ["own.sh"], options);
    return { code: status, stdout, stderrText: stderr.replace(/^(bramble: )?\S+: /gm, "") };
  });
}

describe("lib.sh", () => {
  before(function () {
    if (process.platform === "linux") return;
    process.stdout.write("skipped: lib.sh needs the bash and the /proc of Linux\n");
    this.skip();
  });

  const unexpected = {
    "a command": ['test -z "$token"', "own.sh line 3"],
    "a pipeline": ['say "$token" | grep none | wc -l', "own.sh line 3"],
    "a subshell": [":\n(false; say late)", "own.sh line 4"],
    "a substitution": ["x=$(false)", "own.sh line 3"],
    "a function": ["f() {\nfalse\n}\nf", "own.sh line 4, from own.sh line 6"],
    "a function whose errors are hidden": [
      "f() { false; }\nf 2>/dev/null",
      "own.sh line 3, from own.sh line 4",
    ],
    "a function at the end of a pipeline": [
      "f() { false; }\n: | f",
      "own.sh line 3, from own.sh line 4",
    ],
    "a sourced file": ["source ./other.sh\ng", "other.sh line 1, from own.sh line 4"],
    "a command after an expected refusal": ["(fail why) 2>/dev/null || :\nfalse", "own.sh line 4"],
    "a script with a trap of its own": ["trap : EXIT\nfalse", "own.sh line 4"],
  } as const;
  for (const [what, [text, place]] of Object.entries(unexpected)) {
    it(`names script and line once, and nothing else, when ${what} fails`, async () => {
      const { code, stdout, stderrText } = await run(`${text}\nsay late`, "g() { false; }");
      assert.equal(stderrText, `unexpected exit with code 1 at ${place}\n`);
      assert.equal(code, 1);
      assert.doesNotMatch(stdout, /late/);
    });
  }

  for (const text of [
    "fail why",
    "x=$(fail why)",
    "x=$(y=$(fail why); say late)",
    "x=$(fail why) || exit",
    "(fail why)",
    "fail why | cat",
    "f() { fail why; }; f 2>/dev/null",
    "bash other.sh || exit",
  ]) {
    it(`adds nothing to the reason of ${text}`, async () => {
      const ended = await run(text, "source ./lib.sh; fail why");
      assert.deepEqual(ended, { code: 1, stdout: "", stderrText: "why\n" });
    });
  }

  it("is silent about failures that the script expects", async () => {
    const ended = await run("x=$(false; say a); (false) || :; cat < <(false); ! false; say $x");
    assert.deepEqual(ended, { code: 0, stdout: "a\n", stderrText: "" });
  });

  it("leaves a process in the background nothing that would keep the session open", async () => {
    const { stdout } = await run(
      "bash -c 'for fd in {3..20}; do [[ ! -S /dev/fd/$fd ]] || echo $fd; done'",
    );
    assert.equal(stdout, "");
  });

  it("keeps the code of a failure, unless callers take it for something else", async () => {
    const codes = [7, 10, 255].map(async (code) => (await run(`(exit ${code})`)).code);
    assert.deepEqual(await Promise.all(codes), [7, 1, 1]);
  });

  it("counts a change at the end of a pipeline", async () => {
    const ended = await run("set_mode check; say text | install_text new 0644; finish");
    assert.deepEqual(ended, { code: 10, stdout: "would change: write new\n", stderrText: "" });
  });
});
