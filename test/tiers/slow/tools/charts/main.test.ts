import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withFolder } from "../../../../support/folders";
import { projectDirectory } from "../../../../../operations/lib/ownPackage";

describe("npm run charts", () => {
  it("gives Helm each release's values, and names the programs that are missing", () =>
    withFolder((folder) => {
      const helm = `#!/bin/sh\nprintf '%s ' "$@" >>${folder}/calls\ncat >>${folder}/calls\necho 'kind: ConfigMap'\n`;
      writeFileSync(join(folder, "helm"), helm, { mode: 0o755 });
      const { status, stdout, stderr } = spawnSync(
        process.execPath,
        ["--import", "tsx", join(projectDirectory, "tools", "charts", "main.ts"), "staging"],
        {
          cwd: projectDirectory,
          encoding: "utf8",
          env: { ...process.env, PATH: `${folder}:/usr/bin:/bin:${dirname(process.execPath)}` },
        },
      );
      assert.equal(status, 0, stderr);
      assert.match(stdout, /^metallb: skipped: kubeconform is not on PATH/m);
      const calls = readFileSync(join(folder, "calls"), "utf8");
      assert.match(calls, /template metallb metallb .*--version 0\.\S+ .*--values - \{"/);
      return Promise.resolve();
    }));
});
