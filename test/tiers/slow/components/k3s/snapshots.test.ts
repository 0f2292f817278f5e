import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { withFolder } from "../../../../support/folders";
import { runSourced } from "../../../../support/shell";
import { zipped } from "../../../../support/zip";

/** A snapshot as etcd writes it: pages of 512 bytes, then the digest of them. */
function snapshot(): Buffer {
  const pages = randomBytes(512 * 200);
  return Buffer.concat([pages, createHash("sha256").update(pages).digest()]);
}

function flipped(content: Buffer, at: number): Buffer {
  const copy = Buffer.from(content);
  copy.writeUInt8(copy.readUInt8(at) ^ 1, at);
  return copy;
}

const good = snapshot();
const archive = zipped(good);
const cases = [
  ["a whole snapshot", "snapshot", good, true],
  ["a whole archive", "snapshot.zip", archive, true],
  ["a snapshot with one wrong bit", "snapshot", flipped(good, 5000), false],
  ["an archive with one wrong bit", "snapshot.zip", flipped(archive, 5000), false],
  ["an archive of a damaged snapshot", "snapshot.zip", zipped(flipped(good, 5000)), false],
  ["half a snapshot", "snapshot", good.subarray(0, 51_232), false],
  ["half an archive", "snapshot.zip", archive.subarray(0, 50_000), false],
  ["an empty file", "snapshot", Buffer.alloc(0), false],
  ["an empty archive", "snapshot.zip", Buffer.alloc(0), false],
] as const;

/** A row of etcd as it is stored: its key, when it was made and last changed, and its value. */
function bootstrapRow(token: string, revision: number): Buffer {
  const digest = createHash("sha256").update(token).digest("hex").slice(0, 12);
  const varint = Buffer.from([(revision & 127) | 128, revision >> 7]);
  return Buffer.concat([
    ...[Buffer.from(`\0\x0a\x17/bootstrap/${digest}\x10`), varint, Buffer.from("\x18"), varint],
    Buffer.from("\x20\x01\x2a\x05value\0"),
  ]);
}

/** Finds a snapshot's token on a server whose token was `first`, then `second`, and is `third`. */
function tokenFor(rows: readonly Buffer[]): Promise<string> {
  return withFolder((folder) => {
    writeFileSync(join(folder, "snapshot"), Buffer.concat(rows));
    const rotate = (old: string, token: string) =>
      `echo ${token} >server-token; keep_old_token ${old}; mv kept/tokens/2*.enc kept/tokens/${token}.enc`;
    const { stdout, stderr } = runSourced(
      ["snapshots.sh", "tokens.sh"],
      `cd ${folder}; { ${rotate("first", "second")}; ${rotate("second", "third")}; } 2>/dev/null
       token_for ${folder}/snapshot`,
      folder,
      { tokens_kept: `${folder}/kept/tokens`, tokens_wanted: folder },
    );
    return `${stdout}${stderr}`;
  });
}

describe("the token that opens a snapshot", () => {
  it("is the present one, or one of two rotations ago", async () => {
    assert.equal(await tokenFor([bootstrapRow("third", 300)]), "third\n");
    assert.equal(await tokenFor([bootstrapRow("first", 300)]), "first\n");
  });

  it("is that of the newest row: those of former tokens may still lie in the file", async () => {
    const rows = [bootstrapRow("third", 300), bootstrapRow("second", 1300)];
    assert.equal(await tokenFor([...rows, bootstrapRow("first", 200)]), "second\n");
  });

  it("is asked for where it was never known here", async () => {
    assert.match(
      await tokenFor([bootstrapRow("foreign", 300)]),
      /former server token that is not kept/,
    );
  });
});

describe("snapshots.sh", () => {
  for (const [title, name, content, expected] of cases) {
    it(`takes ${title} for ${expected ? "good" : "damaged"}`, () =>
      withFolder((folder) => {
        const file = join(folder, name);
        writeFileSync(file, content);
        const { stdout, stderr } = runSourced(
          ["snapshots.sh"],
          `if is_good ${file}; then say good; else say damaged; fi`,
          folder,
        );
        assert.equal(stdout, expected ? "good\n" : "damaged\n", stderr);
      }));
  }
});
