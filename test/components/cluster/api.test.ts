import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { foreignApi } from "../../../components/cluster/api";
import { withFolder } from "../../support/folders";

/** Asks a cluster whose kubectl is this script. */
function ask(script: string, method?: string, body?: object) {
  return withFolder(async (folder) => {
    writeFileSync(join(folder, "kubectl"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    const path = process.env["PATH"] ?? "";
    process.env["PATH"] = `${folder}:${path}`;
    try {
      return await foreignApi("token: secret\n", "home")("/api/v1/pods", method, body);
    } finally {
      process.env["PATH"] = path;
    }
  });
}

describe("the API of an existing cluster", () => {
  it("gets the kubeconfig in a private file that is gone afterwards, and the body as input", async () => {
    const script = 'echo "$2"; ls -l "$2" | cut -c -10; cat "$2"; shift 2; echo "$@"; cat';
    const [file = "", ...rest] = (await ask(script, "PUT", { a: 1 }))?.split("\n") ?? [];
    const words =
      "--context home replace --raw /api/v1/pods --validate=false --filename - --request-timeout=10s";
    assert.deepEqual(rest, ["-rw-------", "token: secret", words, '{"a":1}']);
    assert.ok(!existsSync(file));
  });

  it("tells an object that is missing from one that may not be read", async () => {
    const refusal = (reason: string) => `echo 'Error from server (${reason}): no' >&2; exit 1`;
    assert.equal(await ask(refusal("NotFound")), undefined);
    await assert.rejects(ask(refusal("Forbidden")), /\(Forbidden\): no$/);
  });
});
