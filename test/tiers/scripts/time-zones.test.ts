import assert from "node:assert/strict";
import { packagesOf, prepareArgs, upkeepArgs } from "../../../components/host/requirements";
import { parseConfig } from "../../../config/read/parse";
import { calendarIn, timeZone } from "../../../config/values/schedules";
import { presentZone } from "../../../config/values/timeZones";
import { ownCluster } from "../../support/program";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { withHostNeeds } from "../../../config/hostNeeds";

const zoneinfo = "/usr/share/zoneinfo";

/** Runs prepare.sh as a stack with this zone does. */
function prepare(host: Host, zone: string, mode: "check" | "converge" = "converge") {
  const cluster = { name: "home", timeZone: zone };
  const { config } = parseConfig({ ...ownCluster, cluster, updates: { window: "04:00-06:00" } });
  const row = config?.hosts[0];
  assert.ok(config && row);
  const packages = packagesOf(withHostNeeds(config), row).filter((name) => name === "tzdata");
  return host.script(
    "prepare.sh",
    prepareArgs(mode, "pi-1", packages, upkeepArgs(withHostNeeds(config), "pi-1")),
  );
}

const schedule = (host: Host, event: string) =>
  host.script("k3s-snapshot.sh", ["converge", "--files", "", "--schedule", event, "--delay", "0"]);

describe("the time zones of prepare.sh and k3s-snapshot.sh", () => {
  it(
    "are all in Debian's tzdata, whatever Node offers or the schema accepts",
    onHost((host) => {
      // This file also lists the names that are in tzdata-legacy.
      const known = host
        .sh(`awk '$1 == "Z" {print $2} $1 == "L" {print $3}' ${zoneinfo}/tzdata.zi`)
        .trim()
        .split("\n");
      const withdrawn = ["US/Pacific-New", "Canada/East-Saskatchewan"];
      const misspelt = known.map((name) => name.replace(/[a-z]$/, (last) => last.toUpperCase()));
      const names = [...Intl.supportedValuesOf("timeZone"), ...known, ...withdrawn, ...misspelt];
      const accepted = names.filter((name) => timeZone.safeParse(name).success);
      for (const name of ["Asia/Calcutta", "US/Pacific", "CET", "Asia/KolkatA"])
        assert.ok(accepted.includes(name), name);
      const zones = [...new Set(accepted.map(presentZone))];
      assert.deepEqual(zones.map(presentZone), zones);
      const lacking = `while read -r zone; do [ -f ${zoneinfo}/$zone ] || echo $zone; done`;
      assert.equal(host.sh(lacking, `${zones.join("\n")}\n`), "");
      const events = zones.map((zone) => calendarIn("daily", zone));
      host.sh("xargs -d '\\n' systemd-analyze calendar >/dev/null", events.join("\n"));
    }),
  );

  it(
    "give timers that systemd takes for an old name",
    onHost((host) => {
      succeeded(prepare(host, "Asia/Calcutta"));
      succeeded(schedule(host, calendarIn("03:00 US/Pacific", "Asia/Calcutta")));
      const units = "/etc/systemd/system/bramble-*.timer";
      assert.equal(
        host.sh(`systemd-analyze verify --man=no ${units} apt-daily-upgrade.timer 2>&1`),
        "",
      );
      assert.equal(
        host.sh(`grep -h '^OnCalendar=.' ${units}`),
        "OnCalendar=03:00 America/Los_Angeles\nOnCalendar=*-*-* 4,5,6:0/2 Asia/Kolkata\n",
      );
    }),
  );

  it(
    "come with an update of tzdata where the host's is too old",
    onHost((host) => {
      const offer = (version: string) =>
        host.sh(`cd /srv; mkdir -p tzdata/DEBIAN
        printf 'Package: tzdata\\nVersion: ${version}\\nArchitecture: all\\nMaintainer: nobody\\nDescription: zones\\n' >tzdata/DEBIAN/control
        dpkg-deb --build tzdata ${version}.deb
        { cat tzdata/DEBIAN/control; echo Filename: ./${version}.deb; stat -c 'Size: %s' ${version}.deb
          echo "SHA256: $(sha256sum ${version}.deb | cut -c -64)"; } >Packages
        echo 'deb [trusted=yes] file:/srv ./' >/etc/apt/sources.list; rm -rf /var/lib/apt/lists/*`);
      host.sh(`mv ${zoneinfo}/Europe/Kyiv /srv`);
      assert.match(prepare(host, "Europe/Kiev", "check").stdout, /would change: update tzdata/);
      offer("9998a");
      const { code, stderr } = prepare(host, "Europe/Kiev");
      assert.equal(code, 1);
      assert.match(stderr, /lacks the time zone Europe\/Kyiv: add the system's updates/);
      assert.ok(!host.exists("/etc/systemd/system/bramble-updates.timer"));
      host.sh(`install -D /srv/Kyiv /srv/tzdata${zoneinfo}/Europe/Kyiv`);
      offer("9999a");
      succeeded(prepare(host, "Europe/Kiev"));
      assert.equal(succeeded(prepare(host, "Europe/Kiev")), "unchanged\n");
    }),
  );

  it(
    "are named when systemd refuses a schedule for its zone alone",
    onHost((host) => {
      assert.match(schedule(host, "daily PST").stderr, /does not know the time zone PST: /);
      assert.match(schedule(host, "25:00 UTC").stderr, /'25:00 UTC' is no calendar expression/);
    }),
  );
});
