import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { openRecovery, recoveryContents, sealRecovery } from "../../../config/stored/recoveryFile";
import { withFolder } from "../../support/folders";

const key = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNz\naC1rZXk=\n-----END-----\n";

describe("config/stored/recoveryFile", () => {
  it("brings stack file and passphrase to a new machine, with the key from paper", async () => {
    await withFolder((folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), "config: {}\n");
      const passphrase = join(folder, "passphrase");
      writeFileSync(passphrase, "correct horse\n");
      const environment = { PULUMI_CONFIG_PASSPHRASE_FILE: passphrase };
      const contents = recoveryContents("home", environment, folder);
      const sealed = sealRecovery(contents, key);
      assert.deepEqual(openRecovery(sealed, key.replaceAll("\n", " \r\n")), {
        stack: "home",
        stackFile: "config: {}\n",
        passphrase: "correct horse",
      });
      assert.equal(sealed, sealRecovery(contents, key), "every `up` would write the file");
      assert.throws(() => openRecovery(sealed, `${key}x`), /does not open with this recovery key/);
      assert.throws(() => openRecovery(sealed.slice(0, 60), key), /or is damaged/);
    });
  });

  it("has a first line that changes with keys and secrets, and with no other edit", () => {
    const stackFile =
      "config:\n  a: 1\n  b:\n    secure: v1:AAAA:b+/=\n  c: { secure: 'v1:C:D' }\n";
    const line = (changes: object, recoveryKey = key) =>
      sealRecovery({ stack: "home", stackFile, passphrase: "p", ...changes }, recoveryKey).split(
        "\n",
      )[0];
    const edited = (from: string, to: string) => line({ stackFile: stackFile.replace(from, to) });
    assert.equal(edited("a: 1", "a: 2"), line({}));
    assert.equal(line({ code: { "index.js": "" } }), line({}));
    const others = [edited("b+/=", "b+/A"), edited("C:D", "C:E"), line({ passphrase: "q" })];
    assert.equal(new Set([line({}), line({}, `${key}x`), ...others]).size, 5);
  });
});
