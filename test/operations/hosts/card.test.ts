import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { card, type CardOptions } from "../../../operations/hosts/card";
import type { OwnNetwork } from "../../../operations/lib/ownNetwork";
import { readStackConfig, stackFilePath } from "../../../operations/lib/stackFile/read";
import { withFakeStack } from "../../support/fakePulumi";
import { withFolder } from "../../support/folders";
import { makeSshKey, needsOpenSsh } from "../../support/openSsh";

const stackText = `config:
  bramble:hosts:
    - { name: pi-1, address: 10.69.1.11, role: server } # in the cupboard
    - { name: pi-2, address: 10.69.1.12, role: server }
`;

const trixie = {
  "config.txt": "arm_64bit=1\n",
  "cmdline.txt": "console=tty1 rootwait\n",
  "issue.txt": "Raspberry Pi reference 2025-11-24\n",
  "meta-data": "instance_id: rpios-image\n",
};

const userData = z.object({
  users: z.array(z.object({ ssh_authorized_keys: z.array(z.string()) })),
  ssh_keys: z.object({ ed25519_private: z.string(), ed25519_public: z.string() }),
});

/** Works with a card that holds the files, and a stack with two hosts. */
async function withCard(
  files: Readonly<Record<string, string>>,
  work: (place: {
    folder: string;
    volume: string;
    write: (
      yes?: boolean,
      network?: OwnNetwork,
      more?: Partial<CardOptions>,
    ) => Promise<{ code: number; output: string }>;
  }) => Promise<void>,
): Promise<void> {
  await withFolder(async (folder) => {
    const volume = join(folder, "bootfs");
    mkdirSync(volume);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(volume, name), text);
    writeFileSync(stackFilePath("home", folder), stackText);
    const identity = join(folder, "login");
    makeSshKey(identity);
    const write = async (yes = true, network?: OwnNetwork, more: Partial<CardOptions> = {}) => {
      let output = "";
      const code = await card({
        stack: "home",
        directory: folder,
        host: "pi-1",
        yes,
        identity,
        volumes: [folder, volume],
        findNetwork: () => Promise.resolve(network),
        confirm: () => Promise.resolve(false),
        print: (text) => {
          output += text;
        },
        ...more,
      });
      return { code, output };
    };
    await work({ folder, volume, write });
  });
}

describe("bramble hosts card", () => {
  before(function () {
    needsOpenSsh(this);
  });

  it("pins the host key that is on the card, also when the card is written again", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      const seen = new Set<string>();
      for (const round of ["first", "second"]) {
        const { code, output } = await write();
        assert.equal(code, 0);
        assert.match(output, /Next: the card of pi-2\.\n$/);
        const text = readFileSync(join(volume, "user-data"), "utf8");
        const { ssh_keys: keys, users } = userData.parse(parse(text));
        const file = join(folder, round);
        writeFileSync(file, keys.ed25519_private, { mode: 0o600 });
        const onCard = execFileSync("ssh-keygen", ["-y", "-f", file], { encoding: "utf8" });
        const pinned = readStackConfig("home", folder).hosts[0]?.hostKey ?? "";
        assert.equal(keys.ed25519_public, pinned);
        assert.ok(onCard.startsWith(pinned));
        const login = readFileSync(join(folder, "login.pub"), "utf8");
        assert.ok(login.startsWith(users[0]?.ssh_authorized_keys[0] ?? "none"));
        const stackFile = readFileSync(stackFilePath("home", folder), "utf8");
        assert.match(stackFile, /# in the cupboard/);
        for (const told of [output, stackFile]) assert.doesNotMatch(told, /PRIVATE/);
        seen.add(pinned).add(readFileSync(join(volume, "meta-data"), "utf8"));
      }
      assert.equal(seen.size, 4);
      const line = readFileSync(join(volume, "cmdline.txt"), "utf8");
      assert.equal(line, "console=tty1 rootwait cgroup_memory=1 cgroup_enable=memory\n");
    });
  });

  it("recognises Ubuntu, and finds its kernel arguments and the router", async () => {
    const ubuntu = { "config.txt": "[all]\nos_prefix=current/\n", "meta-data": "dsmode: local\n" };
    await withCard(ubuntu, async ({ volume, write }) => {
      mkdirSync(join(volume, "current"));
      writeFileSync(join(volume, "current", "cmdline.txt"), "console=tty1\n");
      assert.match((await write()).output, /bootfs \(ubuntu\)/);
      const read = (name: string) => readFileSync(join(volume, name), "utf8");
      assert.match(read("current/cmdline.txt"), /^console=tty1 .*cgroup_enable=memory\n$/);
      assert.match(
        read("network-config"),
        /- 10\.69\.1\.11\/24\n.*routes:\n.*\n +via: 10\.69\.1\.1\n/s,
      );
    });
  });

  it("takes the router of this machine if the host is on its network, unless the stack has one", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      const written = async (network: OwnNetwork) => {
        await write(true, network);
        return readFileSync(join(volume, "network-config"), "utf8").match(/10\.[\d./]+/g);
      };
      const here = { subnet: "10.69.0.0/22", gateway: "10.69.3.254", address: "10.69.2.7" };
      assert.deepEqual(await written(here), ["10.69.1.11/22", "10.69.3.254", "10.69.3.254"]);
      const away = { subnet: "10.8.0.0/24", gateway: "10.8.0.254", address: "10.8.0.7" };
      assert.deepEqual(await written(away), ["10.69.1.11/24", "10.69.1.1", "10.69.1.1"]);
      const named = `${stackText}  bramble:network: { gateway: 10.69.1.2 }\n`;
      writeFileSync(stackFilePath("home", folder), named);
      assert.deepEqual(await written(here), ["10.69.1.11/22", "10.69.1.2", "10.69.1.2"]);
    });
  });

  it("adds the router where the host would ask only the cluster's own DNS server", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      const network = "{ gateway: 10.69.1.2, dnsAddress: 10.69.1.153, nameservers: [10.69.1.153] }";
      writeFileSync(stackFilePath("home", folder), `${stackText}  bramble:network: ${network}\n`);
      await write(true);
      const addresses = readFileSync(join(volume, "network-config"), "utf8").match(/10\.[\d.]+/g);
      assert.deepEqual(addresses?.slice(2), ["10.69.1.153", "10.69.1.2"]);
    });
  });

  it("authorizes the key that Pulumi logs in with", async () => {
    await withCard(trixie, async ({ folder, volume }) => {
      const sshPrivateKey = readFileSync(join(folder, "login"), "utf8");
      const options = { host: "pi-1", yes: true, volumes: [volume] };
      await withFakeStack((fake) => card({ ...fake.target, ...options }), { sshPrivateKey });
      const [type, body] = readFileSync(join(folder, "login.pub"), "utf8").split(" ");
      const { users } = userData.parse(parse(readFileSync(join(volume, "user-data"), "utf8")));
      assert.deepEqual(users[0]?.ssh_authorized_keys, [`${type ?? ""} ${body ?? ""}`]);
    });
  });

  /** Expects a refusal, and that neither the card nor the stack file has changed. */
  async function refuses(folder: string, write: () => Promise<unknown>, reason: RegExp) {
    const volume = join(folder, "bootfs");
    const contents = () =>
      [stackFilePath("home", folder), ...readdirSync(volume).map((one) => join(volume, one))].map(
        (file) => readFileSync(file, "utf8"),
      );
    const before = contents();
    await assert.rejects(write(), reason);
    assert.deepEqual(contents(), before);
  }

  it("overwrites the card of another host only with --overwrite, and asks for a new one", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      await write();
      const reason =
        /bootfs: this is the card of pi-1; no changes made: .* pi-2, or add --overwrite$/;
      for (const yes of [true, false])
        await refuses(folder, () => write(yes, undefined, { host: "pi-2" }), reason);
      const { output } = await write(true, undefined, { host: "pi-2", overwrite: true });
      assert.match(output, /OVERWRITES +this is the card of pi-1\n.*Next: the card of pi-1/s);
      assert.match(readFileSync(join(volume, "user-data"), "utf8"), /hostname: pi-2/);
    });
  });

  it("refuses the card of another stack's host with the same name and address", async () => {
    await withCard(trixie, async ({ folder, write }) => {
      writeFileSync(stackFilePath("cabin", folder), stackText);
      await write(true, undefined, { stack: "cabin" });
      await refuses(folder, write, /card of pi-1 of another stack/);
    });
  });

  it("refuses a card that has booted, also for the same host", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      await write();
      // As the first boot does.
      const file = join(volume, "user-data");
      writeFileSync(file, readFileSync(file, "utf8").replace(/^ssh_keys:.*/ms, ""));
      await refuses(folder, write, /pi-1 has booted from this card/);
    });
    const prepared = { ...trixie, "cmdline.txt.before-bramble": "console=tty1\n" };
    await withCard(prepared, ({ folder, write }) => refuses(folder, write, /a host has booted/));
  });

  it("writes over the settings of an image or of Imager, unless they name another host", async () => {
    for (const text of ["#cloud-config\n#hostname: pi-2\n", "hostname: raspberrypi\n", "{ [\0"]) {
      await withCard({ ...trixie, "user-data": text }, async ({ write }) => {
        assert.equal((await write()).code, 0);
      });
    }
    await withCard({ ...trixie, "user-data": "hostname: pi-2\n" }, ({ folder, write }) =>
      refuses(folder, write, /the card of pi-2/),
    );
  });

  it("writes nothing without a yes", async () => {
    await withCard(trixie, async ({ folder, volume, write }) => {
      const { code } = await write(false);
      assert.equal(code, 1);
      assert.equal(existsSync(join(volume, "user-data")), false);
      assert.equal(readFileSync(stackFilePath("home", folder), "utf8"), stackText);
    });
  });

  it("refuses images that ignore the files, and says which to flash", async () => {
    const old = { ...trixie, "issue.txt": "Raspberry Pi reference 2025-10-01\n" };
    await withCard(old, async ({ write }) => {
      await assert.rejects(write(), /is of 2025-10-01, older than 2025-11-24.*: flash the current/);
    });
    const { "meta-data": _, ...bookworm } = trixie;
    await withCard(bookworm, async ({ write }) => {
      await assert.rejects(write(), /is Bookworm \(Legacy\).*: flash the current/);
    });
  });
});
