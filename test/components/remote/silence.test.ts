import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { refuseSilence } from "../../../components/remote/silence";
import { withFolder } from "../../support/folders";

const host = { name: "pi-1", address: "127.0.0.1", user: "pi", port: 22, generation: 1 };

/** Asks a stand-in for ssh that fails with these words, and returns the outcome and the attempts. */
function ask(words: string, attempts = 3) {
  return withFolder(async (folder) => {
    const script = `#!/bin/sh\nprintf . >>${folder}/calls\necho '${words}' >&2\nexit 255\n`;
    writeFileSync(join(folder, "ssh"), script, { mode: 0o755 });
    const path = process.env["PATH"];
    process.env["PATH"] = folder;
    const outcome = await refuseSilence(host, undefined, attempts).catch(String);
    process.env["PATH"] = path;
    return [outcome, readFileSync(join(folder, "calls"), "utf8").length];
  });
}

describe("a host that is about to get a command", () => {
  it("is named if it accepts every connection and answers none", async () => {
    for (const words of [
      "Connection timed out during banner exchange\nConnection to 127.0.0.1 port 22 timed out",
      "Timeout, server 127.0.0.1 not responding.",
    ]) {
      assert.deepEqual(await ask(words), [
        "Error: pi-1 accepts the connection, but SSH does not answer: restart it",
        3,
      ]);
    }
  });

  it("is named if it refuses every login", async () => {
    const [outcome, calls] = await ask("pi@127.0.0.1: Permission denied (publickey).", 2);
    assert.match(String(outcome), /^Error: pi-1 refuses the login \(pi@.*authorized_keys$/);
    assert.equal(calls, 2);
  });

  it("is left to the provider if only OpenSSH cannot read the key", async () => {
    const words = 'Load key "key": invalid format\npi@127.0.0.1: Permission denied (publickey).';
    assert.deepEqual(await ask(words, 1), [undefined, 1]);
  });

  it("is left to the provider if it is off", async () => {
    const words = "ssh: connect to host 127.0.0.1 port 22: Connection timed out";
    assert.deepEqual(await ask(words), [undefined, 1]);
  });
});
