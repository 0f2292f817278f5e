import assert from "node:assert/strict";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { powerCut } from "../../../lab/hosts";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { show } from "./support/drills";
import { assertAllHave, doomed, moveIn, write } from "./support/homelab/moveIn";
import { command, edit, kubectl, lab, up } from "./support/lab";

describe("a homelab on one host", () => {
  moveIn();

  it("comes back on the other hosts when its host dies", async () => {
    await command("apps", "backup");
    const there = await kubectl(
      `get pods --all-namespaces --output name --field-selector spec.nodeName=${doomed},status.phase=Running`,
    );
    for (const name of ["postgres", "radicale", "syncthing"])
      assert.ok(there.includes(`pod/${name}-`), there);
    await powerCut(lab, doomed);
    // The media library has no backup, nor have the media apps that are turned off.
    const off = mediaAppNames.filter((name) => name !== "radarr").map((name) => `configs-${name}`);
    edit({
      "hosts.3.state": "gone",
      "hosts.3.discardVolumes": inShortLines(
        ["storage", ...off].map((name) => `media/media-${name}`),
      ),
    });
    show(await up());
    await write("moved");
    await assertAllHave("first", "moved");
  });
});
