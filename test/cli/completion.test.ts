import assert from "node:assert/strict";
import { join } from "node:path";
import { outputOf } from "../../components/shared/run";
import { projectDirectory } from "../../operations/lib/ownPackage";

describe("the completion script", () => {
  it("offers the commands and options that can follow", async () => {
    const bramble = join(projectDirectory, "bramble");
    const script = `source <("${bramble}" completion)
      offer() { COMP_WORDS=(bramble "$@") COMP_CWORD=$#; _bramble; echo "\${COMPREPLY[@]}"; }
      offer apps rest; offer apps restore radarr --co`;
    assert.equal(await outputOf("bash", ["-c", script]), "restart restore\n--copy\n");
  });
});
