import { strict as assert } from "node:assert";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { labFolder } from "../../../lab/folders";
import { inside } from "../../../lab/hosts";
import { buildLayer } from "../../../lab/images/layers";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { openBrowser } from "./support/browser";
import { inApp, loseVolume } from "./support/diary";
import {
  assertNoClearSecret,
  domain,
  firstRouted,
  importProjects,
  ingress,
  password,
  routed,
} from "./support/imported";
import { command, kubectl, lab, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const broker = "10.77.0.176";
const blog = `https://wordpress.${domain}/`;

/** Runs one of Debian's clients of Mosquitto in the lab's network. */
async function mqtt(program: "pub" | "sub", words: readonly string[], given = password) {
  const root = join(labFolder(lab), "mosquitto");
  writeFileSync(join(root, `mosquitto_${program}`), `-u sensor\n-P ${given}\n`, { mode: 0o600 });
  const client = [`mosquitto_${program}`, "-h", broker, "-p", "1884", "-t", "garden", ...words];
  return finish(inside(lab, ["chroot", root, ...client]), "", { XDG_CONFIG_HOME: "/" });
}

const publish = async (text: string) => succeeded(await mqtt("pub", ["-r", "-q", "1", "-m", text]));

/** The retained message. It waits only for the broker, never for the right message. */
async function retained(): Promise<string> {
  const timedOut = 27;
  const { stdout } = await eventually(
    () => mqtt("sub", ["-C", "1", "-W", "10"]),
    ({ code }) => code === 0 || code === timedOut,
  );
  return stdout.trim();
}

const inMariaDb = (sql: string) =>
  kubectl(
    `exec --namespace mariadb svc/mariadb -- mariadb --user=root --host=127.0.0.1 --batch --skip-column-names wordpress --execute "${sql}"`,
  );

/** The titles of WordPress's posts, as its visitors get them. */
async function posts(): Promise<string[]> {
  const listed = await eventually(() => routed("wordpress", "?rest_route=/wp/v2/posts"));
  return (JSON.parse(listed) as { title: { rendered: string } }[]).map((one) => one.title.rendered);
}

async function unpackClients(): Promise<void> {
  const root = join(labFolder(lab), "mosquitto");
  const { file } = await buildLayer("mosquitto", () => undefined);
  mkdirSync(root, { recursive: true });
  succeeded(await finish(["tar", "--zstd", "-xf", file, "-C", root]));
}

async function inBrowser(work: (page: Page) => Promise<void>): Promise<void> {
  const browser = await openBrowser(lab, `MAP *.${domain} ${ingress}, MAP * ~NOTFOUND`);
  try {
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    page.setDefaultTimeout(120_000);
    await work(page);
  } finally {
    await browser.close();
  }
}

describe("imported Compose projects with data", () => {
  const title = "Brambles in winter";
  const sql = (app: string, text: string) => inApp(app, `psql "$DATABASE_URL" -qtAc "${text}"`);
  const nearest = () =>
    eventually(() =>
      sql("search-worker", "SELECT id FROM items ORDER BY place <-> ARRAY[4,4]::vector LIMIT 1"),
    );

  inTurn();
  before(async () => {
    await oneServerIsUp();
    await unpackClients();
    await importProjects(["blog", "mqtt", "search"], { "mosquitto.address": broker });
  });

  it("have no secret in clear in the stack file", assertNoClearSecret);

  it("share a PostgreSQL database that has pgvector", async () => {
    await eventually(() => sql("search", "SELECT 1"));
    await sql(
      "search",
      "CREATE TABLE items (id int, place vector(2)); INSERT INTO items VALUES (1, ARRAY[0,0]), (2, ARRAY[5,5])",
    );
    assert.equal(await nearest(), "2");
  });

  it("have a database that compares and sorts text as people do", async () => {
    const compared = "SELECT chr(201) ILIKE chr(233), chr(97) < chr(90)";
    assert.equal(await sql("search", compared), "t|t");
  });

  it("Mosquitto keeps a message, at its own address and port, for those with the password", async () => {
    assert.equal(await retained(), "");
    await publish("21 degrees");
    assert.equal(await retained(), "21 degrees");
    assert.match((await mqtt("sub", ["-C", "1"], "wrong")).stderr, /not authorised/);
  });

  it("WordPress is installed on MariaDB and publishes a post, in a browser", async () => {
    await firstRouted("wordpress", "wp-admin/install.php");
    await inBrowser(async (page) => {
      await page.goto(blog);
      await page.fill("#weblog_title", "The hedge");
      await page.fill("#user_login", "writer");
      await page.fill("#pass1", password);
      await page.fill("#admin_email", "writer@example.org");
      await page.click("#submit");
      await page.getByRole("heading", { name: "Success!" }).waitFor();
      await page.goto(`${blog}wp-admin/post-new.php`);
      // The page moves the focus after it has loaded.
      await page.waitForSelector("#user_login:focus");
      await page.fill("#user_login", "writer");
      await page.fill("#user_pass", password);
      await page.click("#wp-submit");
      await page.getByRole("button", { name: "Close dialog" }).click();
      await page.getByRole("textbox", { name: "Add title" }).fill(title);
      await page.getByRole("button", { name: "Publish", exact: true }).click();
      await page.click(".editor-post-publish-panel .editor-post-publish-button");
      await page.getByRole("link", { name: "View Post" }).first().waitFor();
    });
    await inBrowser(async (visitor) => {
      await visitor.goto(blog);
      await visitor.getByRole("link", { name: title }).click();
      await visitor.getByRole("heading", { name: title, level: 1 }).waitFor();
    });
    assert.deepEqual(await posts(), [title, "Hello world!"]);
    await inApp("wordpress", "echo a picture >/var/www/html/picture.txt");
  });

  async function assertAllData(): Promise<void> {
    assert.deepEqual(await posts(), [title, "Hello world!"]);
    assert.equal(await routed("wordpress", "picture.txt"), "a picture\n");
    assert.equal(await retained(), "21 degrees");
    assert.equal(await nearest(), "2");
  }

  it("have all back after a backup, damage and a restore", async () => {
    const said = await command("apps", "backup");
    assert.match(said, /12 table\(s\) loaded into a scratch server/);
    await inMariaDb("DELETE FROM wp_posts");
    await inApp("wordpress", "rm /var/www/html/picture.txt");
    await publish("frost");
    await sql("search", "DELETE FROM items WHERE id = 2");
    assert.deepEqual([await posts(), await retained(), await nearest()], [[], "frost", "1"]);
    for (const app of ["wordpress", "mosquitto", "search-worker"])
      await command("apps", "restore", app, "--yes");
    await assertAllData();
  });

  it("have all back by itself after MariaDB's and Mosquitto's volumes are lost", async () => {
    await loseVolume("mariadb", "mariadb", "mariadb");
    await loseVolume("mosquitto-mosquitto-data", "apps", "mosquitto");
    await assertAllData();
  });

  it("are not changed by another up", async () => {
    await up("--expect-no-changes");
  });
});
