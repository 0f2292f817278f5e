import assert from "node:assert/strict";
import { chromium } from "playwright-core";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { labUp } from "../../../lab/lab";
import { pageAddress } from "../../../lab/services";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { remains } from "../support/hosts";
import { inTurn } from "../support/order";
import { diary, guestbookPage, inApp, read, write } from "./support/diary";
import { show } from "./support/drills";
import {
  ask,
  askGuestbook,
  asRoot,
  command,
  edit,
  gatePassword,
  kubectl,
  lab,
  labOptions,
  onlyRadarr,
  pulumi,
  server,
  up,
  upWithPreview,
  writeApps,
  writeSection,
} from "./support/lab";
import { holders, keys, releasedProgram, useThisCheckout } from "./support/release";

const release = "16f079b";

const addresses = { early: "10.77.0.170", notes: "10.77.0.171" };
const script = `
for (const port of [8080, 8090]) require("node:http").createServer((_, answer) => answer.end("at " + port)).listen(port);
process.on("SIGTERM", () => process.exit());`;
const app = (address: string) =>
  server("1", { address, command: ["node", "--eval", script], health: undefined });

/** Each takes a field of the app's Deployment away, which only its owner may do. */
const edits = { port: 8090, health: "/healthz", volumes: { "/data": { size: "1Gi" } } };
const editOf = (name: string, keys: Partial<typeof edits>) =>
  edit(
    Object.fromEntries(
      Object.entries(keys).map(([key, value]) => [
        `apps.${name}.${key}`,
        typeof value === "object" ? inShortLines(value) : value,
      ]),
    ),
  );

const isEdited = {
  port: (name: keyof typeof addresses) =>
    eventually(
      () => ask(`http://${addresses[name]}:8090/`),
      (text) => text === "at 8090",
    ),
  health: async (name: string) => {
    const path = "jsonpath={..readinessProbe.httpGet.path}";
    assert.equal(await kubectl(`get deployment -n apps ${name} --output '${path}'`), "/healthz");
  },
  volumes: async (name: string) => {
    assert.equal(await inApp(name, 'grep -c " /data " /proc/mounts'), "1");
  },
};

/** The pods that neither the update nor its edits concern. */
const bystanders = () =>
  kubectl(
    `get pods -A --selector 'app.kubernetes.io/name in (diary,guestbook,notes,radarr,traefik,valkey),!job-name' --output name`,
  );

describe(`a stack of the last release, ${release}`, () => {
  let password: string;

  inTurn();
  before(async () => {
    assert.equal(await labUp(labOptions, await releasedProgram(release)), 0);
    password = await gatePassword();
    await inApp("lidarr", "echo records >/config/precious", "media");
    writeApps({ diary, early: app(addresses.early), notes: app(addresses.notes) });
    edit({ "media.apps.lidarr.enabled": false });
    await up();
    await write("released");
    await guestbookPage("--data", "text=before+the+update");
    await command("apps", "backup", "radarr");
  });

  it("cannot be edited with that release: the provider creates and refuses as 4.29 does", async () => {
    edit({ "media.apps.lidarr.enabled": true });
    // A preview only says so; a run fails.
    assert.match(
      await pulumi(["preview"]),
      /creation failed: .*"media-configs-lidarr" already exists/,
    );
    edit({ "media.apps.lidarr.enabled": false });
    editOf("early", edits);
    await assert.rejects(pulumi(["preview"]), /Duplicate value: "http"/);
  });

  it("is updated and edited in one run, with nothing replaced and nothing else restarted", async () => {
    const before = await Promise.all([holders(), keys(), bystanders(), read()]);
    edit({ "media.apps.lidarr.enabled": true });
    await useThisCheckout();
    await upWithPreview();
    const [now, ...rest] = await Promise.all([holders(), keys(), bystanders(), read()]);
    assert.deepEqual(
      before[0].filter((line) => !now.includes(line)),
      [],
    );
    assert.deepEqual(rest, before.slice(1));
    assert.match(before[2], /^pod\/notes-/m);
    for (const check of Object.values(isEdited)) await check("early");
    assert.equal(await inApp("lidarr", "cat /config/precious", "media"), "records");
  });

  it("has no second diff", async () => {
    await pulumi(["preview", "--expect-no-changes"]);
  });

  for (const key of ["port", "health", "volumes"] as const) {
    it(`takes a new \`${key}\` of an app, with a preview`, async () => {
      editOf("notes", { [key]: edits[key] });
      await upWithPreview();
      await isEdited[key]("notes");
    });
  }

  it("runs a platform that Helm installed", async () => {
    const names =
      "get secrets -A --selector owner=helm,status=deployed --output 'jsonpath={..labels.name}'";
    assert.equal(await kubectl(names), "cloudnative-pg metallb traefik valkey");
  });

  it("answers over HTTPS only with the gate's password", async () => {
    for (const wrong of [undefined, "wrong"]) {
      assert.match(await askGuestbook(wrong, "--data", "text=uninvited"), /401$/);
    }
    const page = await askGuestbook(password, "--data-urlencode", "text=Zoë's <b>1+1</b>");
    assert.match(page, /Zoë's &lt;b&gt;1\+1&lt;\/b&gt;[^]*200$/);
    assert.doesNotMatch(page, /uninvited/);
  });

  it("has a start page that names the stand-ins and leads to each app's pod", async () => {
    const executablePath = succeeded(await finish(["which", "chromium"]), "no chromium").trim();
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

  it("connects the media apps with each other, and changes nothing the second time", async () => {
    // The first run's log is lost when its pod has to leave a node that was too busy to report.
    const wait = "wait --namespace media --for condition=complete --timeout 300s";
    await kubectl(`${wait} job/media-wiring`);
    await kubectl("create job again --namespace media --from cronjob/media-wiring-regular");
    await kubectl(`${wait} job/again`);
    const log = await kubectl("logs --namespace media job/again");
    assert.match(log, /^wiring: 0 failed, 0 wait for a person$/m);
    assert.doesNotMatch(log, /[1-9]\d* changed/, log);
  });

  it("restores a backup of that release, and one of its own", async () => {
    const before = await read();
    await command("apps", "backup", "diary");
    await write("spoilt");
    for (const name of ["diary", "radarr"]) await command("apps", "restore", name, "--yes");
    // Valkey is shared, and not part of an app's backup.
    assert.deepEqual(await read(), { ...before, valkey: "released\nspoilt" });
  });

  it("refuses to restart a server while another is down, since etcd would lose quorum", async () => {
    const since = () => asRoot("bramble-1", "systemctl show k3s --property ExecMainPID");
    const before = await since();
    await asRoot("bramble-3", "systemctl stop k3s");
    edit({ "k3s.snapshots.retention": 20 });
    await assert.rejects(up(), /would lose quorum: of 3 servers only 2 are healthy/);
    assert.equal(await since(), before);
    await asRoot("bramble-3", "systemctl start k3s");
    // Its kubelet starts after the unit.
    await eventually(() => kubectl("get --raw /api/v1/nodes/bramble-3/proxy/healthz"));
    // If the node has counted as down meanwhile, its pods are back in their Services only later.
    await read();
  });

  it("leaves clean hosts at destroy, and has every write and its keys after up", async () => {
    await write("unsaved");
    // The logins are made anew.
    const kept = async () => [await read(), (await keys()).slice(0, 2)];
    const before = await kept();
    show(await pulumi(["destroy", "--yes", "--skip-preview"]));
    for (const number of [1, 2, 3, 4]) assert.equal(await asRoot(`bramble-${number}`, remains), "");
    // In another order, the hosts get each other's ranges of pod addresses.
    writeSection("hosts", (hosts) => {
      const [first, second, ...others] = Object.values(hosts);
      return [second, first, ...others];
    });
    edit({ ...onlyRadarr, "apps.early": inShortLines(app(addresses.early)) });
    show(await upWithPreview());
    assert.deepEqual(await kept(), before);
    assert.match(await guestbookPage(), /before the update/);
    assert.match(await command("cluster", "status"), /^apps\/diary-data +\d.* ago$/m);
  });

  it("can be edited after the rebuild", async () => {
    editOf("early", edits);
    const said = await upWithPreview();
    assert.doesNotMatch(said, /Deployment notes/);
    for (const check of Object.values(isEdited)) await check("early");
  });
});
