import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ssh } from "../../../../components/remote/openSsh";
import { parseConfig } from "../../../../config/read/parse";
import type { Config, HostConfig } from "../../../../config/schema";
import { bastionOf } from "../../../../config/sections/hosts";
import { sshTarget } from "../../../../operations/lib/ssh/options";
import { withFolder } from "../../../support/folders";

const key = (letter: string) => `ssh-ed25519 ${letter.repeat(68)}`;

function stack(bastion?: object): { config: Config; host: HostConfig } {
  const { draft } = parseConfig({
    hosts: [{ name: "pi-1", address: "10.0.0.11", role: "server", hostKey: key("A") }],
    ssh: { user: "pi", ...(bastion === undefined ? {} : { bastion }) },
  });
  assert.ok(draft?.hosts[0]);
  return { config: draft, host: draft.hosts[0] };
}

/** Stands for ssh: prints its arguments, and the known hosts on standard error. */
const standIn = `#!/bin/sh
printf '%s\\n' "$@"
for word; do case $word in UserKnownHostsFile=*) cat "\${word#*=}" >&2 ;; esac; done
`;

function call(bastion?: object) {
  const { config, host } = stack(bastion);
  return withFolder(async (folder) => {
    writeFileSync(join(folder, "ssh"), standIn, { mode: 0o755 });
    const environment = { PATH: `${folder}:${process.env["PATH"] ?? ""}` };
    const options = { identity: "/home/me/my key", environment };
    const { stdout, stderr } = await ssh(sshTarget(config, host), ["true"], options);
    return { options: stdout.split("\n"), knownHosts: stderr };
  });
}

describe("operations/lib/ssh/options", () => {
  it("accept the pinned key and no other, and never ask", async () => {
    const { options } = await call();
    for (const wanted of [
      "BatchMode=yes",
      "StrictHostKeyChecking=yes",
      "HostKeyAlgorithms=ssh-ed25519",
    ])
      assert.ok(options.includes(wanted), wanted);
    assert.ok(!options.some((one) => one.startsWith("ProxyCommand=")));
  });

  it("check the bastion's key as well, with the same key file, at its port and as its user", async () => {
    const bastion = { address: "gate.lan", port: 2222, user: "guest", hostKey: key("B") };
    const { options, knownHosts } = await call(bastion);
    const proxy = options.find((one) => one.startsWith("ProxyCommand=")) ?? "";
    assert.match(proxy, /^ProxyCommand=ssh .* -p 2222 -W %h:%p guest@gate\.lan$/);
    for (const wanted of [
      "StrictHostKeyChecking=yes",
      "BatchMode=yes",
      `'IdentityFile="/home/me/my key"'`,
      options.find((one) => one.startsWith("UserKnownHostsFile=")) ?? "the known hosts",
    ])
      assert.ok(proxy.includes(wanted), `${wanted} in ${proxy}`);
    assert.equal(knownHosts, `10.0.0.11 ${key("A")}\n[gate.lan]:2222 ${key("B")}\n`);
  });

  it("go straight to a bastion that is a host itself", async () => {
    const bastion = { address: "10.0.0.11", hostKey: key("A") };
    assert.ok(!(await call(bastion)).options.some((one) => one.startsWith("ProxyCommand=")));
    const { config, host } = stack(bastion);
    assert.equal(bastionOf(config, host), undefined);
    assert.equal(bastionOf(config)?.user, "pi");
  });
});
