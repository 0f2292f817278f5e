import assert from "node:assert/strict";
import { buildMirror } from "../../../lab/charts/charts";
import { choose, keepChoices } from "../../../lab/choices";
import { sshKeyPath, up as bootHosts } from "../../../lab/hosts";
import { registryUrl, startRegistry } from "../../../lab/images/registry";
import { chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { configureStack } from "../../../lab/pulumi/stack";
import { labConfig, labHostSpecs, stackOf, unpackaged } from "../../../lab/settings";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { inApp } from "./support/diary";
import {
  askGuestbook,
  command,
  edit,
  gatePassword,
  lab,
  labOptions,
  onlyRadarr,
  pulumi,
  up,
  upWithPreview,
} from "./support/lab";
import { holders, keys, releasedProgram, useThisCheckout } from "./support/release";

const release = "2ccd8a2";

/** Not by `lab up`: its stack has an app and values of charts, which that release does not know. */
async function deployRelease() {
  const [k3s, charts] = await Promise.all([chosenK3s(), buildMirror()]);
  const hosts = await bootHosts(lab, labHostSpecs());
  const names = hosts.map(({ name }) => name);
  await startRegistry(lab);
  if (k3s.real) await prepareForRealK3s(lab, names, k3s);
  keepChoices(lab, await choose(labOptions));
  const { config, secretKeys } = labConfig(
    { hosts, k3s, charts, workloads: "all", registry: registryUrl },
    sshKeyPath(lab),
  );
  const { "bramble:apps": apps, ...known } = config;
  await configureStack(
    await stackOf(lab),
    { config: { ...known, "bramble:platform": JSON.stringify(unpackaged) }, secretKeys },
    await releasedProgram(release),
  );
  edit(onlyRadarr);
  await up();
}

const inRadarr = (script: string) => inApp("radarr", script, "media");

describe(`an update from the first release, ${release}`, () => {
  inTurn();
  before(async () => {
    await deployRelease();
    await inRadarr("echo films >/config/precious");
  });

  it("replaces nothing that holds data or a key", async () => {
    const [held, known] = await Promise.all([holders(), keys()]);
    await useThisCheckout();
    await upWithPreview();
    const now = await holders();
    for (const kind of ["RandomPassword", "PersistentVolume", "Release", "Command"])
      assert.match(held.join("\n"), new RegExp(`${kind} `));
    assert.deepEqual(
      held.filter((line) => !now.includes(line)),
      [],
    );
    assert.deepEqual(await keys(), known);
    assert.equal(await inRadarr("cat /config/precious"), "films");
  });

  it("leaves nothing to do for the next run", async () => {
    await pulumi(["preview", "--expect-no-changes"]);
  });

  it("serves its app through Traefik", async () => {
    const password = await gatePassword();
    await eventually(
      () => askGuestbook(password, "--header", "Host: radarr.local.bramble.home.arpa"),
      (page) => /radarr[^]*200$/i.test(page),
    );
  });

  it("backs up and restores the volume of that release", async () => {
    await command("apps", "backup", "radarr");
    await inRadarr("echo spoilt >/config/precious");
    await command("apps", "restore", "radarr", "--yes");
    assert.equal(await inRadarr("cat /config/precious"), "films");
  });
});
