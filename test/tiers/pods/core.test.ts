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
import { diary, guestbookPage, read, write } from "./support/diary";
import { show } from "./support/drills";
import { assertEdited, editFields, unedited } from "./support/fieldEdits";
import {
  askGuestbook,
  asRoot,
  assertSettled,
  command,
  deploy,
  destroy,
  edit,
  gatePassword,
  kubectl,
  lab,
  labOptions,
  onlyMedia,
  up,
  writeSection,
} from "./support/lab";
import { assertUpdatesInPlace, keys, releasedProgram } from "./support/release";

const release = "7828f83";

describe(`a stack of the last release, ${release}`, () => {
  let password: string;

  inTurn();
  before(async () => {
    assert.equal(await labUp(labOptions, await releasedProgram(release)), 0);
    password = await gatePassword();
    await deploy({ diary, early: unedited("early"), notes: unedited("notes") });
    await write("released");
    await guestbookPage("--data", "text=before+the+update");
    await command("apps", "backup", "radarr");
  });

  it("is updated and edited in one run, with nothing replaced and no other app restarted", async () => {
    editFields("early");
    await assertUpdatesInPlace();
    await assertEdited("early");
  });

  it("has no second diff", assertSettled);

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

  it("takes a new `port`, `health` and `volumes` of an app, and fewer media apps", async () => {
    editFields("notes");
    edit(onlyMedia("radarr"));
    await up();
    await assertEdited("notes");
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
    const kept = async () => [await read(), await keys()];
    const before = await kept();
    show(await destroy());
    for (const number of [1, 2, 3, 4]) assert.equal(await asRoot(`bramble-${number}`, remains), "");
    // In another order, the hosts get each other's ranges of pod addresses.
    writeSection("hosts", (hosts) => {
      const [first, second, ...others] = Object.values(hosts);
      return [second, first, ...others];
    });
    edit({ "apps.early": inShortLines(unedited("early")) });
    show(await up());
    assert.deepEqual(await kept(), before);
    assert.match(await guestbookPage(), /before the update/);
    assert.match(await command("cluster", "status"), /^apps\/diary-data +\d.* ago$/m);
  });

  it("can be edited after the rebuild", async () => {
    editFields("early");
    const said = await up();
    assert.doesNotMatch(said, /Deployment notes/);
    await assertEdited("early");
  });
});
