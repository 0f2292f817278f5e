import { strict as assert } from "node:assert";
import { renderInstall } from "../../../components/remote/render";
import { scriptBundle } from "../../../components/remote/scripts";
import { eventually } from "../support/eventually";
import { fault } from "../support/faults";
import { setUp } from "../support/order";
import type { Hooks } from "../support/run";
import { when, forget, asRoot, blank, converge, row, spare, testedK3s, tryOn } from "./lab";
import { readyNodes, runningSince } from "./observe";
import { failure } from "../support/run";

const stack = "one-host";

/** Runs the stack of one server on the spare host. */
function run(hooks: Hooks = {}, k3s: Readonly<Record<string, unknown>> = {}) {
  return converge({ stack, hosts: [row(spare)], k3s }, hooks);
}

/** Fills the spare host's disk but for some MiB. */
async function fillBut(megabytes: number): Promise<void> {
  await asRoot(
    spare,
    `free=$(df --output=avail -m /var/lib | tail -n 1)
     fallocate -l "$((free - ${megabytes} - 8))M" /var/lib/fill
     # df rounds up, and a large write that is refused leaves room: the rest is filled block by block.
     [ ${megabytes} -gt 0 ] || ! dd if=/dev/zero bs=4k >>/var/lib/fill
     sync`,
  );
}

/** Fills the disk when the run has nothing else to do: another script would fail first, or free a block. */
async function fillBeforeToken(_kill: unknown, made: () => string[]): Promise<void> {
  const others = [
    "config",
    "admission",
    "audit-policy",
    "agent-token",
    "registration",
    "30-eviction",
    "drained",
  ];
  await eventually(made, (names) => others.every((step) => names.includes(`${spare}-${step}`)));
  await fillBut(0);
}

/** What a run has put in place of k3s. */
function installed(): Promise<string> {
  return asRoot(
    spare,
    `find /usr/local/bin /etc/systemd/system/k3s* /var/lib/rancher /etc/rancher 2>/dev/null |
       grep -v '^/usr/local/bin$' || true`,
  );
}

/** Holds apt's and dpkg's locks on the host, as unattended-upgrades does, for some seconds. */
const holdLocks = `
  use Fcntl qw(F_SETLK F_WRLCK SEEK_SET);
  my @held;
  for my $path (qw(/var/lib/dpkg/lock-frontend /var/lib/dpkg/lock /var/lib/apt/lists/lock)) {
    open(my $file, ">>", $path) or die "$path: $!";
    my $lock = pack("ssx4qqi", F_WRLCK, SEEK_SET, 0, 0, 0);
    fcntl($file, F_SETLK, $lock) or die "$path: $!";
    push @held, $file;
  }
  $| = 1;
  print "held\n";
  open(my $mark, ">", "/run/apt-held");
  sleep 5;
`;

/** A package source on the host itself, with one small package. */
const ownSource = `
  mkdir -p /srv/source/probe/DEBIAN
  printf '%s\\n' 'Package: bramble-probe' 'Version: 1' 'Architecture: all' \\
    'Maintainer: nobody <nobody@localhost>' 'Description: probe' >/srv/source/probe/DEBIAN/control
  chmod -R go-ws,go+rX /srv/source
  dpkg-deb --build /srv/source/probe /srv/source/probe.deb >/dev/null
  {
    cat /srv/source/probe/DEBIAN/control
    echo 'Filename: ./probe.deb'
    echo "Size: $(stat -c %s /srv/source/probe.deb)"
    echo "SHA256: $(sha256sum /srv/source/probe.deb | cut -d ' ' -f 1)"
  } >/srv/source/Packages
  mv /etc/apt/sources.list.d/debian.sources /etc/apt/debian.sources.aside
  echo 'deb [trusted=yes] file:/srv/source ./' >/etc/apt/sources.list.d/probe.list
`;

const prepare = `sudo -n /usr/local/lib/bramble/prepare.sh converge --name ${spare} --modules vxlan --packages`;

describe("bad days of one host", () => {
  setUp(async () => {
    forget(stack);
    await blank(spare);
    await tryOn(spare, renderInstall("pi", spare), scriptBundle());
    await tryOn(spare, `${prepare} curl`);
  });

  it(fault("corrupted binary", "nothing is installed when a checksum does not match"), async () => {
    const wanted = "0".repeat(64);
    const { message } = await failure(run({}, { checksums: { amd64: wanted, arm64: wanted } }));
    assert.match(message, /bramble-5: checksum mismatch for k3s\S* v\S+: wanted 0+, got [0-9a-f]+/);
    assert.match(message, /nothing was installed/);
    const left = (await installed()) + (await asRoot(spare, "ls /var/lib/bramble/k3s"));
    // A real release has images. They are staged before the binary, and their own checksum is right.
    const images = /^(\/var\/lib\/rancher(\/k3s(\/agent(\/images.*)?)?)?|images\.sha256)\n/gm;
    assert.equal((await testedK3s()).real ? left.replaceAll(images, "") : left, "");
  });

  it("waits for whoever holds apt's locks, then installs", async () => {
    await asRoot(spare, ownSource);
    const unlocked = await tryOn(spare, `${prepare} "ca-certificates curl"`);
    assert.equal(unlocked.stdout, "unchanged\n", "needs no apt when nothing is missing");
    const holding = tryOn(spare, "sudo -n perl -w -", holdLocks);
    await when(spare, "test -e /run/apt-held");
    const { code, stdout, stderr } = await tryOn(spare, `${prepare} "curl bramble-probe"`);
    assert.equal(code, 0, stderr);
    assert.equal(stdout, "install packages: bramble-probe\n");
    const { stdout: held } = await holding;
    assert.equal(held, "held\n");
    assert.match(await asRoot(spare, "dpkg-query --status bramble-probe"), /ok installed/);
  });

  it(
    fault("full disk", "stops before k3s, tells no secret, and goes on when there is room"),
    async () => {
      const staging = await failure(run({ [`${spare}-binary`]: () => fillBut(300) }));
      assert.match(staging.message, /bramble-5: disk full: \d+ MB free .* k3s needs 400 MB/);
      await asRoot(spare, "rm -f /var/lib/fill");

      const writing = await failure(run({ [`${spare}-server-token`]: fillBeforeToken }));
      assert.match(writing.message, /server-token cannot be written, and is as it was/);
      assert.match(writing.message, /No space left on device/);
      await asRoot(spare, "rm -f /var/lib/fill");

      // Room for the settings, and not for a binary: the stand-in's has 56 MiB.
      const placing = await failure(run({ [`${spare}-k3s`]: () => fillBut(10) }));
      assert.match(placing.message, /bin\/k3s cannot be written, and is as it was/);
      assert.match(placing.message, /No space left on device/);
      assert.doesNotMatch(await installed(), /\/usr\/local\/bin\/k3s$/m);
      await asRoot(spare, "rm -f /var/lib/fill");

      const said = [staging, writing, placing].map(({ message, log }) => [message, ...log]).flat();
      const secrets = placing.passwords;
      // Two tokens, and the password of the apps' backups.
      assert.equal(secrets.length, 3);
      for (const secret of secrets) assert.ok(!said.join("\n").includes(secret));
    },
  );

  it(
    fault("leftovers of an older cluster", "refused, with the way to keep or to wipe them"),
    async () => {
      await run();
      const before = await runningSince(spare);
      const stranger = converge({ stack: "stranger", hosts: [row(spare)] });
      const { message } = await failure(stranger);
      assert.match(
        message,
        /bramble-5: k3s of another cluster is installed here; it was not touched/,
      );
      assert.match(message, /Keep it: deploy to it with cluster\.source: existing\./);
      assert.equal(await runningSince(spare), before);
      assert.deepEqual(await readyNodes(spare), [`${spare}*`]);

      const wipe = /Wipe it: (sudo \S+ teardown --another-cluster yes)/.exec(message)?.[1];
      assert.ok(wipe, message);
      assert.match((await tryOn(spare, wipe)).stdout, /k3s is gone from bramble-5/);
      assert.equal(await installed(), "");
    },
  );
});
