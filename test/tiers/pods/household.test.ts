import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { mediaPath } from "../../../catalogue/media/definition";
import { inside, wipe } from "../../../lab/hosts";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { show } from "./support/drills";
import {
  browse,
  download,
  listLibraries,
  settingsOf,
  setUpDevice,
  syncCalendar,
  urlOf,
} from "./support/household/clients";
import { hostNames, hubOn, prepareStack, timeZone } from "./support/household/stack";
import { domain, ingress, password } from "./support/imported";
import { assertSettled, command, folder, hasCluster, kubectl, lab, up } from "./support/lab";
import { atHome } from "./support/public/visitors";

const device = "laptop";

const secret = async (name: string) => (await command("secrets", "show", name)).trim();

/** Prints what somebody sees, and returns it. */
function sees<T>(who: string, what: T): T {
  console.log(`      | ${who.padEnd(9)} ${JSON.stringify(what)}`);
  return what;
}

async function servedCertificate(): Promise<X509Certificate> {
  const connect = `timeout 20 openssl s_client -connect ${ingress}:443 -servername radicale.${domain}`;
  return new X509Certificate(succeeded(await finish(inside(lab, connect.split(" ")))));
}

/**
 * Waits until Traefik has its routes and a certificate for the domain, whoever has signed it. This
 * uses nothing of a device, so each client gets one try.
 */
async function awaitTraefik(): Promise<void> {
  for (const app of ["radicale", "radarr", ...hostNames.map(hubOn)])
    await eventually(
      () => atHome(urlOf(app)),
      ({ status }) => [200, 302].includes(status),
    );
  const { serialNumber } = await eventually(
    servedCertificate,
    (one) => one.checkHost(domain) !== undefined,
  );
  sees("Traefik", { serialNumber });
}

/** The CalDAV client adds an event, and must find the earlier ones. */
async function assertClientsWork(earlier: readonly string[], event: string): Promise<void> {
  await awaitTraefik();
  assert.deepEqual(sees("CalDAV", await syncCalendar(device, event)), [...earlier, event]);
  assert.deepEqual(sees("Chromium", await browse(device)), {
    issuer: "Bramble private CA",
    calendar: "Garden",
    afterLogin: urlOf("radarr"),
  });
  assert.deepEqual(sees("script", await listLibraries(device)), [`${mediaPath}/media/movies`]);
}

const inCaller = (script: string) =>
  kubectl(`exec --namespace apps deployment/caller --container caller -- node --eval '${script}'`);

async function assertAppsWork(): Promise<void> {
  const call = `fetch("${urlOf("radicale")}", { method: "OPTIONS" })
    .then(({ status, headers }) => console.log(status, headers.get("dav")))`;
  assert.match(sees("pod", await inCaller(call)), /^200 .*calendar-access/);
  const clock = 'console.log(process.env.TZ, new Date().toTimeString().split(" ")[1])';
  assert.equal(sees("pod", await inCaller(clock)), `${timeZone.name} ${timeZone.offset}`);
  const place = "'jsonpath={..spec.nodeName} {..status.podIP} {..status.hostIP}'";
  const traefik = await kubectl(
    `get pods -n traefik -l app.kubernetes.io/name=traefik -o ${place}`,
  );
  const [ownNode, podAddress = "", hostAddress = ""] = traefik.split(" ");
  // An app such as Home Assistant must trust both addresses as its proxy's.
  for (const node of hostNames) {
    const answer = sees("curl", await download(device, urlOf(hubOn(node))));
    assert.equal(answer, `${node} from ${node === ownNode ? podAddress : hostAddress}`);
  }
}

describe("the household's clients", () => {
  inTurn();
  before(async () => {
    if (!hasCluster()) await prepareStack();
  });

  it("are set up once, and work", async () => {
    await up();
    await setUpDevice(device, {
      authority: await secret("privateAuthority"),
      gatePassword: await secret("ingressPassword"),
      calendarPassword: password,
      mediaPassword: await secret("mediaLoginPassword"),
      apiKey: await secret("radarrApiKey"),
    });
    await kubectl(
      "wait --namespace media --for condition=complete --timeout 300s job/media-wiring",
    );
    await assertClientsWork([], "dig");
  });

  it("would notice another authority, and other passwords", async () => {
    const known = settingsOf(device);
    await setUpDevice("other-authority", { ...known, authority: rootCertificates[0] ?? "" });
    await assert.rejects(browse("other-authority"), /ERR_CERT_AUTHORITY_INVALID/);
    await assert.rejects(syncCalendar("other-authority", "weed"), /CERTIFICATE_VERIFY_FAILED/);
    await assert.rejects(listLibraries("other-authority"), /curl: \(60\)/);
    await setUpDevice("other-passwords", { ...known, gatePassword: "other", apiKey: "other" });
    await assert.rejects(browse("other-passwords"), /the gate answered 401/);
    await assert.rejects(listLibraries("other-passwords"), /error: 401/);
  });

  it(
    "have apps that call a web name, know the time zone and use their host's network",
    assertAppsWork,
  );

  it("work untouched after `cluster restore --everything` on blank hosts", async () => {
    await command("apps", "backup", "radicale");
    await command("cluster", "backup");
    const key = join(folder(), "recovery-key.txt");
    writeFileSync(key, await secret("recoveryKey"), { mode: 0o600 });
    await Promise.all(hostNames.map((name) => wipe(lab, name)));
    await assert.rejects(listLibraries(device), /curl: \((7|28)\)/);
    await command("hosts", "trust", "--yes", "--replace", ...hostNames);
    show(await command("cluster", "restore", "--everything", "--yes", "--recovery-key", key));
    await assertClientsWork(["dig"], "water");
    await assertAppsWork();
  });

  // A restore leaves the checks of the backups' destination to the next run.
  it("work after the next `up`, which leaves nothing to change", async () => {
    await up();
    await assertClientsWork(["dig", "water"], "weed");
    await assertAppsWork();
    await assertSettled();
  });
});
