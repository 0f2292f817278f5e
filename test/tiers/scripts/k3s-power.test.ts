import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { background, k3sAnswers, startServer, until } from "./k3s";

/** A shim that outlives its container, as containerd's does. */
function startPod(host: Host, name: string, container: string): void {
  host.write(`/run/${name}`, `${container}\ntouch /run/${name}.up\nread -r _ <>/run/never`);
  const shim = `exec -a containerd-shim-runc-v2 bash -c 'bash /run/${name}; read -r _ <>/run/never' -address /run/k3s/containerd/containerd.sock`;
  host.sh(`[ -e /run/never ] || mkfifo /run/never
    ${background(shim)}
    ${until(`[ -e /run/${name}.up ]`)}`);
}

/** A server below an entry point, and a client that needs it a second after SIGTERM. */
function startClientAndServer(host: Host): void {
  host.sh("cp /bin/sleep /usr/local/bin/postgres");
  startPod(host, "server", "postgres 600 & trap 'kill $!; touch /run/closed; exit' TERM");
  startPod(host, "client", "trap '/bin/sleep 1; pgrep -x postgres && touch /run/saved; exit' TERM");
}

describe("power.sh and stopping.sh", () => {
  for (const [verb, isClosed] of [
    ["stop", true],
    ["stop-clients", false],
  ] as const)
    it(
      `lets a client save to its database in ${verb}`,
      onHost((host) => {
        startClientAndServer(host);
        succeeded(host.script("power.sh", [verb]));
        assert.deepEqual([host.exists("/run/saved"), host.exists("/run/closed")], [true, isClosed]);
      }),
    );

  it(
    "keeps a database for the clients on other hosts when the UPS runs low",
    onHost((host) => {
      startClientAndServer(host);
      host.standIn(
        "sleep",
        '[ "$1" -lt 10 ] || ls /run/saved /run/closed >/run/meanwhile; /bin/sleep 0.5',
      );
      succeeded(host.script("power.sh", ["off", "--wait", "0"]));
      assert.equal(host.read("/run/meanwhile"), "/run/saved\n");
      assert.ok(host.exists("/run/closed"));
    }),
  );

  it(
    "switches off after the pods have ended, of which pause ends at once",
    onHost((host) => {
      startPod(host, "pause", "");
      startPod(host, "database", "trap 'sleep 0.5; touch /run/saved; exit' TERM");
      succeeded(host.script("power.sh", ["off"]));
      assert.ok(host.exists("/run/saved"));
      host.sh(until("! pgrep -f '^containerd-shim'"));
      assert.ok(host.calls().includes("systemctl poweroff"));
    }),
  );

  it(
    "switches off although k3s does not stop",
    onHost((host) => {
      host.write("/etc/systemd/system/k3s.service", "");
      host.write("/run/stand-in/units/k3s.service.stop", "exit 1");
      host.script("power.sh", ["off"]);
      assert.ok(host.calls().includes("systemctl poweroff"));
    }),
  );

  it(
    "fails to uncordon where the API does not list the nodes",
    onHost((host) => {
      host.standIn("/usr/local/bin/k3s", "exit 1");
      assert.equal(host.script("power.sh", ["uncordon"]).code, 1);
    }),
  );
});

describe("updates.sh", () => {
  const hours = Array.from({ length: 24 }, (_, hour) => hour).join();

  function reboots(host: Host): boolean {
    host.script("updates.sh", ["run", "--hours", hours, "--zone", "UTC", "--drain-timeout", "9"]);
    return host.calls().includes("systemctl reboot");
  }

  it(
    "reboots only once the upgrade has ended",
    onHost((host) => {
      startServer(host);
      host.write("/run/reboot-required", "");
      host.write("/run/stand-in/units/apt-daily-upgrade.service", "activating\n");
      assert.ok(!reboots(host));
      host.write("/run/stand-in/units/apt-daily-upgrade.service", "inactive\n");
      assert.ok(reboots(host));
    }),
  );

  it(
    "does not drain a node on which it could not note that, nor try again that night",
    onHost((host) => {
      startServer(host);
      host.sh("rm -r /run/bramble; touch /run/reboot-required");
      const cluster = `*"get node pi-1"*metadata.name*) echo pi-1; exit ;;
        *"get nodes"*unschedulable*) echo pi-2 True; exit ;;
        *drain*) touch /run/drained; exit ;;`;
      k3sAnswers(host, `${cluster} *annotate*maintenance=*) exit 1 ;;`);
      assert.ok(!reboots(host));
      k3sAnswers(host, cluster);
      assert.ok(!reboots(host));
      assert.ok(!host.exists("/run/drained"));
      host.sh("rm /run/bramble/reboot-refused");
      assert.ok(reboots(host));
      assert.ok(host.exists("/run/drained"));
    }),
  );
});
