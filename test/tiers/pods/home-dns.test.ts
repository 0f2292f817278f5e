import assert from "node:assert/strict";
import { boot, inside, powerCut, running } from "../../../lab/hosts";
import type { LabImage } from "../../../lab/images/layers";
import { storeImages } from "../../../lab/images/registry";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { guestbookPage, inApp } from "./support/diary";
import { show } from "./support/drills";
import { command, edit, kubectl, lab, up, writeApps, writeSection } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

// The lab reaches its registry and its backups by address, and its CoreDNS forwards
// nothing. So this story does not show which DNS server a pull or a backup asks.

const [client, address] = ["10.77.0.1", "10.77.0.173"];
const repository = "registry.example.org/home/dnsmasq";

/** Debian's dnsmasq, which tells the tag of its image as the last number of `version.home`. */
const dnsmasq = (tag: string): LabImage => ({
  replaces: { repository, tag },
  layers: ["base", "dnsmasq"],
  entrypoint: [
    ...["/usr/sbin/dnsmasq", "--keep-in-foreground", "--pid-file=", "--no-resolv"],
    ...["--log-queries", "--log-facility=-", "--hostsdir=/data"],
    `--host-record=version.home,192.0.2.${tag}`,
  ],
});

const names = {
  image: `${repository}:1`,
  user: 1000,
  address,
  ports: { dns: "53/udp", "dns-tcp": 53 },
  volumes: { "/data": { size: "1Gi" } },
  resources: { cpu: "10m", memory: "64Mi" },
};

const query = `
const resolver = new (require("node:dns").promises.Resolver)({ timeout: 2000, tries: 1 });
resolver.setServers([process.argv[1]]);
resolver.resolve4(process.argv[2]).then((found) => console.log(found.join()));`;

/** The first address that the app gives a device in the lab's network. */
async function lookUp(name: string): Promise<string> {
  const argv = inside(lab, [process.execPath, "--eval", query, address, name]);
  return (await eventually(async () => succeeded(await finish(argv)))).trim();
}

const addRecord = (name: string, to: string) =>
  inApp("names", `echo ${to} ${name} >>/data/hosts; sync /data/hosts /data`);

async function assertServes(tag: string): Promise<void> {
  assert.equal(await lookUp("version.home"), `192.0.2.${tag}`);
  assert.equal(await lookUp("printer.home"), "192.0.2.50");
  const logged = /query\[A\] printer\.home from (\S+)/;
  const log = await eventually(
    () => kubectl("logs --namespace apps deployment/names --container names"),
    (text) => logged.test(text),
  );
  const [line = "", from] = logged.exec(log) ?? [];
  console.log(`      | ${line}`);
  assert.equal(from, client, log);
}

describe("dnsmasq as the DNS server of a home", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await storeImages(lab, ["1", "2"].map(dnsmasq));
  });

  it("comes with a warning about the router, and sees its client", async () => {
    writeApps({ names });
    const said = await up();
    const [warning] = /network\.nameservers: is not set: if your router.*/.exec(said) ?? [];
    assert.ok(warning, said);
    console.log(`      | ${warning}`);
    await addRecord("printer.home", "192.0.2.50");
    await assertServes("1");
  });

  it("is updated, without the warning once the hosts' DNS server is named", async () => {
    edit({ "apps.names.image": `${repository}:2` });
    writeSection("network", (before) => ({ ...before, nameservers: [client] }));
    const said = await up();
    show(said);
    assert.doesNotMatch(said, /network\.nameservers/);
    await assertServes("2");
  });

  it("answers again by itself after a power cut of all hosts", async () => {
    const hosts = running(lab);
    await Promise.all(hosts.map((name) => powerCut(lab, name)));
    await Promise.all(hosts.map((name) => boot(lab, name)));
    await assertServes("2");
    assert.match(await command("cluster", "on"), /2 of 2 nodes are Ready/);
    // The backup before the rebuild needs the databases.
    assert.match(await guestbookPage(), /200$/);
  });
});
