import { strict as assert } from "node:assert";
import { randomUUID } from "node:crypto";
import type { Page } from "playwright-core";
import { storeImages } from "../../../lab/images/registry";
import { openBrowser } from "./support/browser";
import { writeSection, deploy, pulumi, kubectl, lab } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";
import { platform, platformImages } from "./support/platform";
import { mergeValues } from "../../../config/values/mergeValues";

const password: string = randomUUID();

describe("the reference platform", () => {
  const home = `https://app.${platform.domain}/`;
  let browser: Awaited<ReturnType<typeof openBrowser>> | undefined;
  let page: Page;

  before(async function () {
    await oneServerIsUp();
    await storeImages(lab, platformImages);
    writeSection("services", (before) => mergeValues(before, { ...platform.services }));
    await pulumi(["config", "set", "--secret", "firstPassword"], password);
    await deploy(platform.apps);
    browser = await openBrowser(lab, `MAP *.${platform.domain} 10.77.0.150`);
  });

  after(() => browser?.close());

  beforeEach("a person without cookies", async () => {
    assert.ok(browser);
    page = await browser.newPage({ ignoreHTTPSErrors: true });
  });

  async function enter(given: string): Promise<void> {
    await page.fill("[name=name]", "admin");
    await page.fill("[name=password]", given);
    await page.click("button");
  }

  async function signIn(path = "", given = password): Promise<void> {
    await page.goto(home + path);
    await enter(given);
  }

  it("lets in who knows the password, and shows the page they wanted", async () => {
    await signIn("?from=mail", "wrong");
    assert.match(await page.innerText("body"), /Name or password is wrong/);
    await enter(password);
    await page.waitForURL(`${home}?from=mail`);
    assert.match(await page.innerText("body"), /Hello, admin/);
  });

  it("keeps notes, and shows them as text", async () => {
    await signIn();
    for (const text of ["Milk & bread", "<b>Water</b>"]) {
      await page.fill("[name=text]", text);
      await page.press("[name=text]", "Enter");
      await page.getByRole("listitem").getByText(text).waitFor();
    }
  });

  it("serves files with their type, to people who are signed in", async () => {
    const file = "'/data/a plan.svg'";
    await kubectl(`exec --namespace apps deploy/mime-server -- sh -c "echo '<svg/>' >${file}"`);
    const address = `${home}files/a%20plan.svg`;
    await signIn("files/a%20plan.svg");
    await page.waitForURL(address);
    const response = await page.reload();
    assert.match(response?.headers()["content-type"] ?? "", /^image\/svg\+xml/);
    await page.goto(home);
    assert.equal(await page.getByText("a plan.svg").getAttribute("href"), "/files/a%20plan.svg");
  });

  it("forgets who signs out", async () => {
    await signIn();
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.goto(home);
    await page.waitForSelector("[type=password]");
  });
});
