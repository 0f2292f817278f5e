import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { projectDirectory } from "../../../operations/lib/ownPackage";

function writeOf(length: number): Buffer {
  const header = Buffer.from([0, 0, 0, 0, 6]);
  header.writeUInt32BE(length);
  return Buffer.concat([header, Buffer.alloc(length - 1)]);
}

describe("the filter of SFTP requests", () => {
  it("passes writes on unchanged, also if their lengths are special characters", () => {
    const lengths = [...Buffer.from(",0\n\\ ")].flatMap((byte) => [byte * 256, byte]);
    const input = Buffer.concat(lengths.map(writeOf));
    const script = join(projectDirectory, "components/backup/container/fsync.sh");
    assert.ok(execFileSync("bash", [script, "false"], { input }).equals(input));
  });
});
