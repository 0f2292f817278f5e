import { strict as assert } from "node:assert";
import { randomUUID } from "node:crypto";
import { eventually } from "../support/eventually";
import { inApp } from "./support/diary";
import { assertNoClearSecret, firstRouted, importProjects, password } from "./support/imported";
import { answer, asRoot, command, deploy, kubectl, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const hosts = ["bramble-1", "bramble-4"];

/** The host of the folders, the device and `beacon`. */
const host = { name: "bramble-4", address: "10.77.0.14" };

/** Addresses for documentation, which policies count as the Internet. That host answers for them. */
const [vpnServer, otherServer] = ["203.0.113.5", "203.0.113.6"];

const answers = {
  "meter.node": host.name,
  "/srv/readings": "host",
  "/srv/manuals": "host",
  "beacon.node": host.name,
  "parts-fetcher.internet": `${vpnServer}:8097`,
};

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

describe("imported Compose projects", () => {
  let foldersBefore = "";

  before(async () => {
    await oneServerIsUp();
    await prepareHosts();
    foldersBefore = await hostFolders();
    await importProjects(["meter", "shop", "wiki", "parts"], answers);
  });

  after(async () => {
    if (foldersBefore === "") return;
    await asRoot(host.name, "ip address flush dev lo to 203.0.113.0/24");
    for (const name of hosts) await asRoot(name, "ip route flush 203.0.113.0/24");
  });

  it("have no secret in clear in the stack file", assertNoClearSecret);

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

  it("find the files of an image in the new volume that it shares", async () => {
    assert.match(await inApp("wiki", "cat /editor/a11y.js"), /aria-live/);
    assert.doesNotMatch(await inApp("wiki", "ls -A /editor"), /\.filling/);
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

  it("have backups of a shared volume and of a writable file", async () => {
    for (const app of ["shop-db", "console"])
      assert.match(await command("apps", "backup", app), /: backed up/);
  });

  it("are not changed by another up", async () => {
    await up("--expect-no-changes");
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
