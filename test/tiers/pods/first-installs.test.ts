import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { guestbookPage } from "./support/diary";
import { interruptUp } from "./support/interrupt";
import { deploy, kubectl, up, writeApps, writeSection } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer/lab";
import { notes, setValkey, stuck, valkey } from "./support/stuck";

describe("`up` that installs a release, or an address pool", () => {
  inTurn();
  before(oneServerIsUp);

  const installsAgain = (signal: "SIGINT" | "SIGKILL") => async () => {
    // Without the guestbook, nothing uses Valkey.
    writeSection("apps", () => ({ notes: notes("1", { uses: ["postgres"] }) }));
    await up();
    setValkey(stuck);
    writeApps({ notes: notes("1") });
    await interruptUp(signal, "get deployment --namespace valkey --output yaml | grep -q stuck");
    setValkey();
    await up();
    assert.doesNotMatch(await valkey(), /stuck/);
    assert.match(await guestbookPage(), /counts visit/);
  };
  it("installs a release whose first install was killed", installsAgain("SIGKILL"));
  it("installs a release whose first install was cancelled", installsAgain("SIGINT"));

  it("renames an address pool, and keeps the addresses", async () => {
    writeSection("network", ({ pools, ...rest }) => ({
      ...rest,
      pools: (pools as object[]).map((pool) => ({ ...pool, name: "home" })),
    }));
    await deploy({});
    assert.match(await kubectl("get ipaddresspools -A --output name"), /^\S+\/home$/);
    await eventually(guestbookPage, (page) => page.includes("counts visit"));
  });
});
