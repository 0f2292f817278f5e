import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { accountLines, accountOf } from "../../../components/platform/valkey/accounts";
import { accountsScript, valkeyValues } from "../../../components/platform/valkey/values";
import { freePort } from "../../../operations/apps/podCommands";
import { eventually } from "../support/eventually";
import { installDatabase, jobsPrefix } from "./programs";

describe("the accounts of a real Valkey", () => {
  const folder = mkdtempSync(join(tmpdir(), "bramble-valkey-"));
  let [programs, port] = ["", ""];
  let server: ChildProcess | undefined;

  /** Sends commands as a client that has got the URL of this database. */
  function ask(database: number, ...commands: string[]): string {
    const { user, password } =
      database === 0 ? { user: "default", password: "default" } : accountOf(database, "admin");
    const url = `redis://${user}:${password}@127.0.0.1:${port}/${database}`;
    return execFileSync(join(programs, "valkey-cli"), ["--no-auth-warning", "-u", url], {
      input: `${commands.join("\n")}\n`,
      encoding: "utf8",
    }).trim();
  }

  async function stop(): Promise<void> {
    if (server?.kill()) await once(server, "exit");
  }

  /** Starts it on the files of the chart's init container. Each password is its user's name. */
  async function start(users: Record<string, { permissions: string }>, runs: number) {
    await stop();
    const lines = Object.entries(users).map(
      ([name, { permissions }]) => `user ${name} on >${name} ${permissions}\n`,
    );
    writeFileSync(join(folder, "users.acl"), lines.join(""));
    // It ends like an `extraConfig` of the owner.
    const settings = `bind 127.0.0.1\nport ${port}\naclfile users.acl\ndatabases 16`;
    writeFileSync(join(folder, "valkey.conf"), settings);
    writeFileSync(join(folder, "accounts"), accountLines("admin"));
    for (let run = 0; run < runs; run++)
      execFileSync(join(jobsPrefix, "bin/busybox"), [
        ...["sh", "-c", accountsScript, "accounts", folder, join(folder, "accounts")],
      ]);
    server = spawn(join(programs, "valkey-server"), ["valkey.conf"], {
      cwd: folder,
      stdio: "ignore",
    });
    await eventually(
      () => ask(0, "PING"),
      (answer) => answer === "PONG",
      30,
    );
  }

  const { aclUsers } = valkeyValues("1Gi").auth;

  before(async () => {
    [programs, port] = [join(await installDatabase("valkey"), "bin"), String(await freePort())];
    await start({ default: { permissions: "~* &* +@all" } }, 0);
    ask(0, "SET task old", "SELECT 15", "SET task advised", "SAVE");
    await start(aclUsers, 1);
    assert.equal(ask(16, "SET task first") + ask(255, "SET task last"), "OKOK");
  });

  after(async () => {
    await stop();
    rmSync(folder, { recursive: true });
  });

  it("leave the apps of earlier releases their data, and give each other app its own", () => {
    assert.equal(ask(0, "GET task", "SELECT 15", "GET task"), "old\nOK\nadvised");
    assert.deepEqual(
      [16, 17, 255].map((database) => ask(database, "GET task")),
      ["first", "", "last"],
    );
  });

  it("keep every app out of the other databases", () => {
    const commands = [
      ...["SELECT 255", "MOVE task 255", "COPY task task DB 255", "SWAPDB 16 255", "FLUSHALL"],
      ...["ACL SETUSER db16 alldbs", "CONFIG SET maxmemory 1", "SHUTDOWN"],
    ];
    for (const database of [0, 16]) {
      for (const command of commands) assert.match(ask(database, command), /^NOPERM/, command);
      const script = `EVAL "redis.call('SELECT', 255) return redis.call('GET', 'task')" 0`;
      assert.match(ask(database, script), /permissions/);
    }
    // A connection begins in database 0.
    const { user, password } = accountOf(16, "admin");
    for (const command of ["GET task", "KEYS *", "SCAN 0", "FLUSHDB"])
      assert.match(ask(0, `AUTH ${user} ${password}`, command), /^OK\nNOPERM/, command);
  });

  it("allow what caches and queues need", () => {
    const commands = [
      ...["INFO", "CLIENT SETNAME worker", "CLIENT LIST", "CONFIG GET maxmemory-policy"],
      ...["MULTI", "LPUSH queue 1", "EXEC", "BRPOP queue 1", "PUBLISH news 1", "FLUSHDB"],
      `EVAL "return redis.call('INCR', KEYS[1])" 1 count`,
    ];
    assert.doesNotMatch(ask(100, ...commands), /^(NOPERM|ERR)/m);
    assert.equal(ask(16, "GET task"), "first");
  });

  it("let the backup job save all databases, which a restart reads, also after a repeated init container", async () => {
    assert.equal(ask(0, "SAVE"), "OK");
    if (server?.kill("SIGKILL")) await once(server, "exit");
    await start(aclUsers, 2);
    assert.equal(ask(255, "GET task"), "last");
  });
});
