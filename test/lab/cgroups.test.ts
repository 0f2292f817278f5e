import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { projectDirectory } from "../../operations/lib/ownPackage";
import { withFolder } from "../support/folders";

/** What `make` writes to the top of a cgroup v2 hierarchy of plain files, which has these too. */
function enabledAtTop(...files: string[]): Promise<string> {
  return withFolder((folder) => {
    const top = join(folder, "cgroup");
    mkdirSync(top);
    for (const name of ["cgroup.subtree_control", ...files]) writeFileSync(join(top, name), "");
    writeFileSync(join(folder, "findmnt"), `#!/bin/sh\necho '${top}'\n`, { mode: 0o755 });
    execFileSync("bash", [join(projectDirectory, "lab/hosts/cgroups.sh"), "make", "lab", "host"], {
      env: { PATH: `${folder}:${process.env["PATH"] ?? ""}` },
    });
    return readFileSync(join(top, "cgroup.subtree_control"), "utf8");
  });
}

(process.platform === "linux" ? describe : describe.skip)("the lab's cgroups.sh", () => {
  it("hands down the controllers that k3s and a slowed disk need", async () => {
    assert.equal(await enabledAtTop(), "+cpu\n+cpuset\n+io\n+memory\n+pids\n");
  });

  it("leaves the top of a container's cgroups alone", async () => {
    assert.equal(await enabledAtTop("cgroup.type"), "");
  });
});
