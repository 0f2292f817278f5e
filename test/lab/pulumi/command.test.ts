import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { command as types } from "../../../lab/pulumi/stand-ins/command";
import { diffOf } from "../../../lab/pulumi/stand-ins/provider";
import { type Fields, markSecret } from "../../../operations/lib/program/values";

const secret = "canary-3f1c9a";

/** In ssh's place: fails to dial as often as a file says, then runs the command here. */
const client = `#!/usr/bin/env bash
folder=$(dirname "$0")
echo "$*" >>"$folder/arguments"
if [[ -s $folder/refusals ]]; then
  sed -i '$d' "$folder/refusals"
  echo 'ssh: connect to host: Connection refused' >&2
  exit 255
fi
if [[ -e $folder/silent && $* != *ConnectTimeout=0* ]]; then
  echo 'Connection timed out during banner exchange' >&2
  exit 255
fi
for argument in "$@"; do
  [[ $argument == LocalCommand=* ]] && bash -c "\${argument#LocalCommand=}"
done
exec bash -c "\${@: -1}"
`;

/** In sftp's place: runs the batch here. */
const sftp = `#!/usr/bin/env bash
put() { cp "$@"; }
eval "$(sed 's/^-//')"
`;

const connection = markSecret({
  host: "127.0.0.1",
  port: 22,
  user: "pi",
  hostKey: "ssh-ed25519 AAAA",
  privateKey: secret,
  dialErrorLimit: 2,
});
const command = (create: string, inputs: Fields = {}) => ({ connection, create, ...inputs });
const remote = types["command:remote:Command"];

describe("the stand-in for the provider command", () => {
  const path = process.env.PATH;
  let folder = "";
  let notes: string[] = [];
  const log = (line: string) => notes.push(line);
  const run = (inputs: Fields) => remote.create(inputs, log);

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-remote-"));
    writeFileSync(join(folder, "ssh"), client, { mode: 0o755 });
    writeFileSync(join(folder, "sftp"), sftp, { mode: 0o755 });
    process.env.PATH = `${folder}:${path ?? ""}`;
    notes = [];
  });
  afterEach(() => {
    process.env.PATH = path;
    rmSync(folder, { recursive: true });
  });

  it("fails with the command and its output, as the real one does, but without its standard input", async () => {
    const failing = command("cat >/dev/null; echo replace the disk >&2; exit 3", { stdin: secret });
    await assert.rejects(run(failing), (error: Error) => {
      assert.match(error.message, /status 3: running "cat >.*":\nreplace the disk/);
      assert.ok(!error.message.includes(secret));
      return true;
    });
  });

  it("keeps key and standard input out of the client's arguments, and leaves no file", async () => {
    await run(command("cat >/dev/null", { stdin: secret }));
    assert.ok(!readFileSync(join(folder, "arguments"), "utf8").includes(secret));
    const [key] =
      /\/[^\s"]+\/key\b/.exec(readFileSync(join(folder, "arguments"), "utf8")) ?? assert.fail();
    assert.ok(!existsSync(key));
  });

  it("fails on an ssh-agent that has ended although it has a key, as the real one does", async () => {
    const { SSH_AUTH_SOCK = "" } = process.env;
    process.env.SSH_AUTH_SOCK = join(folder, "agent");
    try {
      await assert.rejects(run(command("true")), /dial unix .*agent/);
    } finally {
      process.env.SSH_AUTH_SOCK = SSH_AUTH_SOCK;
    }
  });

  it("tells nothing of a script whose output is secret", async () => {
    const outcome = await run(command(`echo ${secret}`, { logging: "none" }));
    assert.deepEqual(notes, []);
    assert.equal(outcome.outputs["stdout"], secret);
  });

  it("dials again, and gives up after the limit", async () => {
    writeFileSync(join(folder, "refusals"), "1\n2\n");
    assert.equal((await run(command("echo unchanged"))).outputs["stdout"], "unchanged");
    writeFileSync(join(folder, "refusals"), "1\n2\n3\n");
    await assert.rejects(run(command("true")), /after 2 failed attempts: .*Connection refused/);
  });

  it("waits without a limit for a host that has accepted the connection, as the real one does", async () => {
    writeFileSync(join(folder, "silent"), "");
    assert.equal((await run(command("echo late"))).outputs["stdout"], "late");
  });

  it("refuses to log a line on which the real one hangs", async () => {
    const long = "printf %065536d 0";
    await assert.rejects(run(command(long)), /would hang/);
    assert.equal(
      String((await run(command(long, { logging: "none" }))).outputs["stdout"]).length,
      65_536,
    );
  });

  it("refuses inputs of the wrong type, but not unknown ones", () => {
    const check = (inputs: Fields) => () => remote.check?.(command("true", inputs));
    assert.throws(check({ stdin: 1 }), /^Error: stdin: /);
    assert.throws(check({ connection: { host: "a", port: "22" } }), /connection\.port: /);
    assert.doesNotThrow(check({ connection: "04da6b54-80e4-46f7-96ec-b56ff0331ba9" }));
  });

  it("never runs a command twice, though it ends as a failed dial does", async () => {
    const mark = join(folder, "ran");
    await assert.rejects(
      run(command(`test ! -e ${mark} && touch ${mark} && exit 255`)),
      /status 255/,
    );
    assert.ok(existsSync(mark));
  });

  it("is replaced by its triggers, and by nothing else", () => {
    const olds = command("true", { triggers: [1], stdin: "one" });
    assert.deepEqual(diffOf(remote, olds, structuredClone(olds)), { changed: [], replaced: [] });
    assert.deepEqual(diffOf(remote, olds, { create: "true", triggers: [2], stdin: "two" }), {
      changed: ["connection", "triggers", "stdin"],
      replaced: ["triggers"],
    });
  });

  it("runs `update` on a change, or else `create`, and `delete` with the stored input", async () => {
    await remote.update?.({}, command("echo create", { update: "echo update" }), log);
    await remote.update?.({}, command("echo create"), log);
    await remote.remove?.(command("echo create"), log);
    await remote.remove?.(
      command("echo create", { delete: "cat", stdin: markSecret("stored") }),
      log,
    );
    assert.deepEqual(notes, ["update", "create", "stored"]);
  });

  it("copies a file again only when its content or its path changes", async () => {
    const remotePath = join(folder, "a folder", "copy");
    const inputs = (hash: string) => ({
      connection,
      remotePath,
      source: { path: join(folder, "ssh"), hash },
    });
    const { update } = types["command:remote:CopyToRemote"];
    await update({ ...inputs("one"), connection: {} }, inputs("one"));
    assert.ok(!existsSync(remotePath));
    await update(inputs("one"), inputs("two"));
    assert.equal(readFileSync(remotePath, "utf8"), client);
  });
});
