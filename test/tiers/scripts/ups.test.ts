import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { parseFacts } from "../../../operations/lib/inspect/facts";

const watching = "--ups ups@localhost --at 30 --wait 0";

const prepare = (host: Host, ...more: string[]) =>
  succeeded(host.script("prepare.sh", ["converge", "--name", "pi-1", ...more]));

const withCable = ["--ups-driver", "dummy-ups", "--ups", watching];

function setUps(host: Host, status: string, charge: number): void {
  host.sh(
    `printf 'ups.status: ${status}\\nbattery.charge: ${charge}\\n' >/etc/nut/next; mv /etc/nut/next /etc/nut/auto`,
  );
}

/** A host whose units start NUT's own server and its driver for a simulated UPS. */
const withNut = (test: (host: Host) => void | Promise<void>) =>
  onHost((host) => {
    setUps(host, "OL", 100);
    host.sh("install -d -o nut -g nut /run/nut");
    host.write(
      "/run/stand-in/units/nut-driver-enumerator.service.restart",
      "upsdrvctl start >/dev/null 2>&1 || :",
    );
    host.write("/run/stand-in/units/nut-server.service.restart", "upsd >/dev/null 2>&1 || :");
    host.standIn("udevadm");
    host.standIn("/usr/local/lib/bramble/power.sh");
    return test(host);
  });

/** Starts the watch, with a clock that runs fast. */
function watch(host: Host): void {
  host.write("/usr/local/sbin/sleep", "#!/bin/sh\nexec /bin/sleep 0.1\n", "755");
  host.sh(`/usr/local/lib/bramble/ups.sh watch ${watching} >/run/watch.log 2>&1 &`);
}

const logged = (host: Host, text: RegExp) =>
  eventually(
    () => host.read("/run/watch.log"),
    (log) => text.test(log),
    60,
  );

const called = (host: Host, call: string) =>
  eventually(
    () => host.read("/run/stand-in/calls"),
    (calls) => calls.includes(call),
    60,
  );

describe("ups.sh and host-metrics.sh", () => {
  it(
    "switch the host off at the charge that is set, and have the UPS cut the power",
    withNut(async (host) => {
      assert.doesNotMatch(prepare(host, ...withCable), /note:/);
      assert.match(
        host.calls().join("\n"),
        /udevadm trigger --subsystem-match=usb[^]*restart nut-driver/,
      );
      await eventually(
        () => host.sh("upsc ups@192.0.2.11 battery.charge") === "100\n",
        Boolean,
        60,
      );
      setUps(host, "OB", 31);
      watch(host);
      await logged(host, /the UPS says OB/);
      assert.deepEqual(host.calls(), []);
      setUps(host, "OB", 30);
      await called(host, "power.sh off");
      assert.equal(host.try("upsmon -K").code, 0);
    }),
  );

  it(
    "switch it off when the UPS falls silent on battery, even if its pods cannot be stopped",
    withNut(async (host) => {
      setUps(host, "OB", 90);
      prepare(host, ...withCable);
      host.standIn("/usr/local/lib/bramble/power.sh", "exit 1");
      watch(host);
      await logged(host, /the UPS says OB/);
      host.sh("upsd -c stop");
      await called(host, "systemctl poweroff");
    }),
  );

  it(
    "report a UPS that does not answer, until it does",
    withNut(async (host) => {
      const reports = () => {
        succeeded(host.script("host-metrics.sh", ["write"]));
        const facts = parseFacts(
          succeeded(host.operate("lib/inspect/inspect.sh", ["--system", "yes"])),
        );
        return [
          host
            .read("/var/lib/bramble/metrics/bramble-host.prom")
            .includes("\nbramble_ups_silent 1\n"),
          facts?.silentUps,
        ];
      };
      host.sh("rm /run/stand-in/units/nut-driver-enumerator.service.restart");
      const reason = "the UPS ups@localhost does not answer (Driver not connected)";
      assert.ok(prepare(host, ...withCable).includes(`note: ${reason}`));
      watch(host);
      await logged(host, /does not answer/);
      assert.deepEqual(reports(), [true, reason]);
      host.sh("upsdrvctl start >/dev/null 2>&1");
      await logged(host, /answers again/);
      assert.deepEqual(reports(), [false, null]);
      assert.ok(!host.calls().some((call) => call.includes("power")));
    }),
  );

  it(
    "leave NUT as it was once the UPS is gone from the settings",
    withNut((host) => {
      const files = () => host.sh("cd /etc/nut; stat -c '%n %a %G' *; cat * | sha256sum");
      const before = files();
      prepare(host, ...withCable);
      prepare(host);
      assert.equal(files(), before);
      assert.equal(host.sh("find /etc/systemd -name 'bramble-ups*'"), "");
    }),
  );
});
