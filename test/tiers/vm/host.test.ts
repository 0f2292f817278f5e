import assert from "node:assert/strict";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { packagesOf, prepareArgs, upkeepArgs } from "../../../components/host/requirements";
import { renderCall } from "../../../components/remote/render";
import { Vm } from "../../../lab/vm/vm";
import { inTurn } from "../support/order";
import { asRoot, booted, exported, hostsCard, hostsCheck, lab, pi } from "./pi";
import { pulumiUp, stackConfig, writeStack } from "./pi";
import { withHostNeeds } from "../../../config/hostNeeds";

const copy = "cmdline.txt.before-bramble";

const bootId = () => asRoot("cat /proc/sys/kernel/random/boot_id");
const swaps = () => asRoot("swapon --noheadings --show=NAME");
const controllers = () => asRoot("cat /sys/fs/cgroup/cgroup.controllers");
const failedUnits = () => asRoot("systemctl --failed --no-legend --plain");

/** Runs a script in the exported folder, mounted over the network. */
const overNfs = (version: string, script: string) =>
  asRoot(`mount -t nfs -o nfsvers=${version},hard '${pi.address}:${exported}' /mnt
    (cd /mnt; ${script}); umount /mnt`);

/** The command that `pulumi up` sends for the preparation. */
function prepare(): string {
  const config = stackConfig();
  const packages = config.hosts.flatMap((host) => packagesOf(withHostNeeds(config), host));
  const args = prepareArgs(
    "converge",
    pi.name,
    packages,
    upkeepArgs(withHostNeeds(config), pi.name),
  );
  return renderCall({ script: "prepare.sh", args, timeoutSeconds: 1200, user: "root" }, []);
}

describe("a host with its own kernel", () => {
  let vm: Vm;
  /** `cmdline.txt` as it was flashed, and as a system has it that was installed without Bramble. */
  let flashed = "";

  /** Boots the host as a system that was installed without `hosts card`. */
  async function bootAsInstalled(): Promise<void> {
    await vm.powerCut();
    await vm.inReader(async (volume) => {
      await writeFile(join(volume, "cmdline.txt"), flashed);
      await rm(join(volume, copy), { force: true });
    });
    await vm.powerOn();
    await booted();
    assert.doesNotMatch(await controllers(), /\bmemory\b/);
  }

  before(async () => {
    vm = await Vm.flash(lab);
    flashed = await vm.bootFile("cmdline.txt");
    await writeStack();
  });
  inTurn();
  afterEach(function () {
    if (this.currentTest?.state === "failed") console.log(vm.console().slice(-4000));
  });

  it("boots from the card of `hosts card`, with its name, the pinned key and the memory cgroup", async () => {
    await vm.inReader(hostsCard);
    await vm.powerOn();
    await booted();
    assert.equal(await asRoot("uname -n"), `${pi.name}\n`);
    assert.match(await controllers(), /\bmemory\b/);
    assert.equal(await failedUnits(), "");
  });

  it("survives a power cut right after its first boot, and leaves no key on the card", async () => {
    await vm.powerCut();
    assert.deepEqual(await vm.bootPartitionFaults(), []);
    const userData = await vm.bootFile("user-data");
    assert.match(userData, /hostname: pi-1/);
    assert.doesNotMatch(userData, /PRIVATE KEY/);
    await bootAsInstalled();
    assert.equal(await asRoot("uname -n"), `${pi.name}\n`);
    assert.equal(await failedUnits(), "");
  });

  it("gets its packages from apt, and has no swap after its preparation", async () => {
    assert.equal(await swaps(), "/dev/zram0\n");
    const log = await pulumiUp({ reboot: false });
    assert.match(log, /install packages: .*iptables nfs-common nfs-kernel-server/);
    assert.equal(await swaps(), "");
  });

  it("is rebooted for the memory cgroup, and swap stays off", async () => {
    const before = await bootId();
    await pulumiUp({ reboot: true });
    assert.notEqual(await bootId(), before);
    assert.match(await controllers(), /\bmemory\b/);
    assert.equal(await swaps(), "");
  });

  it("exports its folder to NFS 3, 4.1 and 4.2", async () => {
    for (const version of ["3", "4.1", "4.2"])
      await overNfs(version, `echo ${version} >>versions; chown 1000:1000 versions`);
    assert.equal(await asRoot(`cat '${exported}/versions'`), "3\n4.1\n4.2\n");
  });

  for (const seconds of [0, 8]) {
    it(`has cmdline.txt and its copy whole after a power cut ${seconds} s after prepare.sh`, async () => {
      // With the memory cgroup on, the kernel has written everything so soon that no sync is missed.
      await bootAsInstalled();
      assert.match(await asRoot(prepare()), /write \/boot\/firmware\/cmdline.txt/);
      // Unless it is synced, a part of a change reaches the card after 5 s, and the rest after 30 s.
      await sleep(seconds * 1000);
      await vm.powerCut();
      assert.deepEqual(await vm.bootPartitionFaults(), []);
      const wanted = `${flashed.trim()} cgroup_memory=1 cgroup_enable=memory\n`;
      assert.equal(await vm.bootFile("cmdline.txt"), wanted);
      assert.equal(await vm.bootFile(copy), flashed);
    });
  }

  it("then boots with the memory cgroup, its export and no swap, and nothing is left to change", async () => {
    await vm.powerOn();
    await booted();
    assert.match(await controllers(), /\bmemory\b/);
    assert.equal(await swaps(), "");
    assert.equal(await overNfs("4.1", "cat versions"), "3\n4.1\n4.2\n");
    assert.equal(await failedUnits(), "");
    assert.match(await hostsCheck(), /^pi-1 +\S+ +server +ok +ok /m);
  });
});
