import assert from "node:assert/strict";
import { chromium } from "playwright-core";
import { mediaAppNames } from "../../../catalogue/media";
import { pageAddress } from "../../../lab/services";
import { finish } from "../support/finish";
import { skipBecause } from "../support/slow";
import { lab, askGuestbook, gatePassword, kubectl, labIsUp } from "./lab";

describe("the lab's apps through MetalLB and Traefik", () => {
  let password: string;

  before(async () => {
    await labIsUp();
    password = await gatePassword();
  });

  it("run on a platform that Helm installed", async () => {
    const names =
      "get secrets -A --selector owner=helm,status=deployed --output 'jsonpath={..labels.name}'";
    assert.equal(await kubectl(names), "cloudnative-pg metallb traefik valkey");
  });

  it("answer over HTTPS only with the gate's password", async () => {
    for (const wrong of [undefined, "wrong"]) {
      assert.match(await askGuestbook(wrong, "--data", "text=uninvited"), /401$/);
    }
    const page = await askGuestbook(password, "--data-urlencode", "text=Zoë's <b>1+1</b>");
    assert.match(page, /Zoë's &lt;b&gt;1\+1&lt;\/b&gt;[^]*200$/);
    assert.doesNotMatch(page, /uninvited/);
  });

  it("are on the start page, which names the stand-ins and leads to each app's pod", async function () {
    const executablePath = (await finish(["which", "chromium"])).stdout.trim();
    if (executablePath === "") skipBecause(this, "no chromium on PATH");
    const browser = await chromium.launch({ executablePath });
    try {
      const context = await browser.newContext({
        httpCredentials: { username: "admin", password },
      });
      const [start, page] = [await context.newPage(), await context.newPage()];
      await start.goto(pageAddress(lab));
      for (const name of [...mediaAppNames, "guestbook"]) {
        const link = start.getByRole("link", { name, exact: true });
        const row = await start.getByRole("row").filter({ has: link }).innerText();
        assert.match(row, name === "guestbook" ? /real\s+running/ : /stand-in\s+running/);
        await page.goto((await link.getAttribute("href")) ?? "");
        assert.match(await page.innerText("h1"), new RegExp(name, "i"));
      }
    } finally {
      await browser.close();
    }
  });
});
