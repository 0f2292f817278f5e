import { strict as assert } from "node:assert";
import { randomUUID } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "playwright-core";
import { labFolder } from "../../../lab/folders";
import { inside } from "../../../lab/hosts";
import { buildLayer } from "../../../lab/images/layers";
import { storeImages } from "../../../lab/images/registry";
import { stackFilePath } from "../../../operations/lib/stackFile";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { openBrowser } from "./browser";
import { composeImages, projectNames, writeProjects } from "./composeProjects";
import { inApp, placeOf } from "./diary";
import {
  answer,
  asRoot,
  command,
  deploy,
  folder,
  kubectl,
  lab,
  labIsUp,
  pulumi,
  stack,
  up,
  writeApps,
} from "./lab";

const password: string = randomUUID();
const domain = "local.bramble.home.arpa";
const ingress = "10.77.0.150";
const broker = "10.77.0.176";
const blog = `https://wordpress.${domain}/`;
const hosts = ["bramble-1", "bramble-2", "bramble-3", "bramble-4"];

/** The host of the folders, the device and `beacon`. */
const host = { name: "bramble-3", address: "10.77.0.13" };

/** Addresses for documentation, which policies count as the Internet. That host answers for them. */
const [vpnServer, otherServer] = ["203.0.113.5", "203.0.113.6"];

const answers = {
  "mosquitto.address": broker,
  "meter.node": host.name,
  "/srv/readings": "host",
  "/srv/manuals": "host",
  "beacon.node": host.name,
  "parts-fetcher.internet": `${vpnServer}:8097`,
};

const stackFile = () => stackFilePath(stack, folder());
const projects = () => join(labFolder(lab), "projects");

/** What an app gets for a URL. */
const call = (app: string, url: string) =>
  inApp(
    app,
    `node --eval "fetch(\\"${url}\\", { signal: AbortSignal.timeout(5000) }).then((one) => one.text(), () => \\"no answer\\").then(console.log)"`,
  );

/** The first answer: network policies let a new pod in some seconds later. */
const reached = (app: string, url: string) =>
  eventually(
    () => call(app, url),
    (text) => text !== "no answer",
    120,
  );

/** A page from Traefik. */
async function routed(name: string, path = ""): Promise<string> {
  const curl = ["curl", "-skSf", "-m", "60", "--resolve", `${name}.${domain}:443:${ingress}`];
  return succeeded(await finish(inside(lab, [...curl, `https://${name}.${domain}/${path}`])));
}

/** Traefik takes a moment to learn of a route. */
const firstRouted = (name: string, path = "") => eventually(() => routed(name, path), Boolean, 120);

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

const hostFolders = () =>
  asRoot(
    host.name,
    "cd /srv; stat -c '%n %u:%g %a' readings manuals */*.txt; cat readings/old.txt manuals/*",
  );

async function prepareHosts(): Promise<void> {
  await asRoot(
    host.name,
    `rm -rf /srv/readings /srv/manuals; mkdir -p /srv/readings /srv/manuals
    echo 17 kWh >/srv/readings/old.txt; echo Plug it in >/srv/manuals/meter.txt
    chown -R 1234:2345 /srv/readings /srv/manuals; chmod 750 /srv/readings
    for address in ${vpnServer} ${otherServer}; do ip address replace $address/32 dev lo; done`,
  );
  for (const name of hosts.filter((one) => one !== host.name))
    await asRoot(name, `ip route replace 203.0.113.0/24 via ${host.address}`);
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

/** Deletes the files of a volume, as a new disk would, and then the pods that had it. */
async function loseVolume(claim: string, namespace: string, app: string): Promise<void> {
  const { node, folder: path } = await placeOf(claim);
  assert.ok(path.endsWith(`_${namespace}_${claim}`), path);
  // A server that ends in order would write its data anew.
  await asRoot(node, `rm -r ${path}; install -d -m 777 ${path}`);
  await kubectl(`delete pods --namespace ${namespace} --selector app.kubernetes.io/name=${app}`);
}

describe("imported Compose projects", () => {
  let foldersBefore = "";

  before(async () => {
    await labIsUp();
    await Promise.all([
      storeImages(lab, composeImages),
      writeProjects(projects(), password),
      prepareHosts(),
      unpackClients(),
    ]);
    foldersBefore = await hostFolders();
    writeApps({});
    const files = projectNames.map((name) => join(projects(), name, "compose.yaml"));
    const given = Object.entries(answers).map(([id, text]) => `--answer=${id}=${text}`);
    await command("apps", "import", ...files, "--offline", "--yes", ...given);
    await up();
  });

  after(async () => {
    if (foldersBefore === "") return;
    await asRoot(host.name, "ip address flush dev lo to 203.0.113.0/24");
    for (const name of hosts) await asRoot(name, "ip route flush 203.0.113.0/24");
  });

  it("have no secret in clear in the stack file", () => {
    const text = readFileSync(stackFile(), "utf8");
    for (const secret of [password, "sensor:$7$", "PRIVATE KEY"])
      assert.ok(!text.includes(secret), secret);
  });

  it("each reach their own db by that name, and not that of the other", async () => {
    assert.equal(await reached("shop", "http://db:8080"), "db of shop");
    assert.equal(await reached("wiki", "http://db:8080"), "db of wiki");
    for (const [app, other] of [
      ["shop", "wiki"],
      ["wiki", "shop"],
    ] as const) {
      const pods = `--namespace apps --selector app.kubernetes.io/name=${other}-db`;
      const address = await kubectl(`get pods ${pods} --output 'jsonpath={..status.podIP}'`);
      assert.match(address, /^10\.42\./);
      assert.equal(await call(app, `http://${address}:8080`), "no answer");
    }
  });

  it("share a volume, which one of them may only read", async () => {
    await inApp("shop", "echo a photo >/uploads/new");
    assert.equal(await inApp("shop-db", "cat /seen/new"), "a photo");
    await assert.rejects(inApp("shop-db", "touch /seen/more"), /Read-only file system/);
  });

  it("use a host's folders, and leave their owners and files alone", async () => {
    assert.equal(await inApp("meter", "cat /readings/old.txt /manuals/*"), "17 kWh\nPlug it in");
    await inApp("meter", "echo 18 kWh >/readings/new");
    assert.equal(await asRoot(host.name, "cat /srv/readings/new"), "18 kWh\n");
    await assert.rejects(inApp("meter", "touch /manuals/more"), /Read-only file system/);
    assert.equal(await hostFolders(), foldersBefore);
  });

  it("open a host's device", async () => {
    assert.equal(await inApp("meter", "exec 3<>/dev/stick; stat -c %t:%T /dev/stick"), "a:e5");
  });

  it("give these rights to no other app", async () => {
    const container = { name: "try", image: "docker.io/example/tools:1" };
    const rights = {
      hostPath: { volumes: [{ name: "try", hostPath: { path: "/srv/readings" } }] },
      privileged: { containers: [{ ...container, securityContext: { privileged: true } }] },
      hostNetwork: { hostNetwork: true },
    };
    const create = (serviceAccountName: string, more: object) => {
      const spec = { serviceAccountName, containers: [container], ...more };
      const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "try" }, spec };
      return kubectl(`create -n apps --dry-run=server -f - <<<'${JSON.stringify(pod)}'`);
    };
    assert.match(await create("wiki", {}), /created/);
    assert.match(await create("meter", { ...rights.hostPath, ...rights.privileged }), /created/);
    for (const [name, more] of Object.entries(rights)) {
      await assert.rejects(create("wiki", more), new RegExp(`violates PodSecurity.*${name}`));
    }
  });

  it("read a secret file, run a script, and keep what they write to a file", async () => {
    assert.equal(await inApp("console", "cat /run/secrets/token"), password);
    assert.equal(await inApp("console", "greet you"), "Hello, you");
    assert.equal(await inApp("console", "head -n 1 /etc/settings.ini"), "theme = light");
    const line = `saved = ${randomUUID()}`;
    await inApp("console", `echo ${line} >>/etc/settings.ini`);
    await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=console");
    assert.equal(await eventually(() => inApp("console", "tail -n 1 /etc/settings.ini")), line);
  });

  it("have a sysctl that the kubelet does not allow, and their hosts do not", async () => {
    const read = "cat /proc/sys/net/core/somaxconn";
    assert.equal(await inApp("console", read), "1234");
    for (const name of hosts) assert.notEqual(await asRoot(name, read), "1234\n");
  });

  it("answer through Traefik from an HTTPS server", async () => {
    assert.equal(await firstRouted("console"), "over TLS");
  });

  it("answer through Traefik from a host's network", async () => {
    assert.equal(await answer(`http://${host.address}:8098`), "from the host");
    assert.equal(await firstRouted("beacon"), "from the host");
  });

  it("reach a sidecar, and of the Internet only the server in their list", async () => {
    const urls = [`${vpnServer}:8098`, `${otherServer}:8097`];
    assert.equal(await reached("parts-fetcher", "http://localhost:8000"), "the tunnel");
    assert.equal(await reached("parts-fetcher", `http://${vpnServer}:8097`), "from the host");
    for (const url of urls) assert.equal(await reached("wiki", `http://${url}`), "from the host");
    for (const url of [...urls, `${host.address}:8097`])
      assert.equal(await call("parts-fetcher", `http://${url}`), "no answer", url);
    await kubectl(
      "exec --namespace apps deploy/parts-fetcher --container tunnel -- tunctl -t tun0",
    );
    assert.equal(await inApp("parts-fetcher", "ls /sys/class/net | grep -x tun0"), "tun0");
  });

  describe("with data", () => {
    const title = "Brambles in winter";
    const sql = (app: string, text: string) => inApp(app, `psql "$DATABASE_URL" -qtAc "${text}"`);
    const nearest = () =>
      eventually(() =>
        sql("search-worker", "SELECT id FROM items ORDER BY place <-> ARRAY[4,4]::vector LIMIT 1"),
      );
    inTurn();

    it("share a PostgreSQL database that has pgvector", async () => {
      await eventually(() => sql("search", "SELECT 1"));
      await sql(
        "search",
        "CREATE TABLE items (id int, place vector(2)); INSERT INTO items VALUES (1, ARRAY[0,0]), (2, ARRAY[5,5])",
      );
      assert.equal(await nearest(), "2");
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
      await pulumi(["up", "--yes", "--skip-preview", "--expect-no-changes"]);
    });
  });

  describe("when they are removed", () => {
    it("leave the host's folders as they were", async () => {
      await deploy({});
      assert.equal(
        await kubectl("get deployments --namespace apps --output name"),
        "deployment.apps/guestbook",
      );
      assert.equal(await hostFolders(), foldersBefore);
    });
  });
});
