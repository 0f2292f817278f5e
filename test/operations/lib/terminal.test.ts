import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const program = `
const { answerTo, runMain } = require("./operations/lib/terminal.ts");
runMain(async () => {
  const answers = [await answerTo(""), await answerTo("", true), await answerTo("")];
  console.log(JSON.stringify(answers));
});`;

async function answersTo(input: string, isEnded: boolean): Promise<unknown> {
  const child = spawn(process.execPath, ["--require", "tsx/cjs", "--eval", program], {
    cwd: projectDirectory,
  });
  child.stdin.write(input);
  if (isEnded) child.stdin.end();
  const [said] = await Promise.all([text(child.stdout), once(child, "exit")]);
  child.stdin.destroy();
  return JSON.parse(said);
}

describe("answers from a pipe", () => {
  it("go to one question each, and the command ends while the pipe is open", async () => {
    assert.deepEqual(await answersTo(" a \r\n b \nc\n", false), ["a", " b ", "c"]);
  });

  it("are empty after the last one", async () => {
    assert.deepEqual(await answersTo("a", true), ["a", "", ""]);
  });
});
