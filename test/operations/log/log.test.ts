import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { stringify } from "yaml";
import { addRecord, logRecord } from "../../../operations/lib/records/records";
import { recordSecrets } from "../../../operations/lib/secrets/record";
import { addNote, showLog } from "../../../operations/log/log";
import { withFolder } from "../../support/folders";
import { existingCluster } from "../../support/program";

const resource = (name: string, input: unknown) => ({
  urn: `urn:pulumi:home::bramble::example:Thing::${name}`,
  ...{ type: "example:Thing", custom: true, inputs: { input } },
});

/** A secret as Pulumi encrypts it in the state. */
const secret = (ciphertext: string) => ({
  "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
  ciphertext,
});

const state = (...resources: object[]) => ({ version: 3, checkpoint: { latest: { resources } } });

const update = (minute: number, result: string, resourceChanges: Record<string, number>) => ({
  ...{ version: 0, kind: "update", message: "Give Plex less memory", result, resourceChanges },
  startTime: `2026-03-01T21:0${String(minute)}:00.000Z`,
  endTime: `2026-03-01T21:0${String(minute)}:42.000Z`,
  ...{ environment: { "git.committer": "laptop" }, config: {} },
});

const silence = {
  ...{ id: "1", status: { state: "expired" }, updatedAt: "2026-03-01T21:10:00.000Z" },
  matchers: [{ name: "alertname", value: "BrambleDiskSlow", isRegex: false, isEqual: true }],
  ...{ startsAt: "2026-03-01T21:10:00.000Z", endsAt: "2026-03-01T23:10:00.000Z" },
  ...{ createdBy: "admin", comment: "new SSD ordered" },
};

/** Runs in the folder of a stack with a Pulumi state and an Alertmanager. */
function withHistory(work: (directory: string) => Promise<void>): Promise<void> {
  return withFolder(async (directory) => {
    const write = (path: string, value: unknown) => {
      mkdirSync(join(directory, path, ".."), { recursive: true });
      const text = typeof value === "string" ? value : JSON.stringify(value);
      writeFileSync(join(directory, path), text, { mode: 0o755 });
    };
    const sections = {
      ...existingCluster,
      cluster: { ...existingCluster.cluster, kubeconfigPath: join(directory, "kubeconfig") },
    };
    const config = Object.entries(sections).map(([key, value]) => [`bramble:${key}`, value]);
    write("Pulumi.home.yaml", stringify({ config: Object.fromEntries(config) as object }));
    const kept = "state/.pulumi/history/bramble/home/home";
    const plex = (memory: string) => resource("plex", { memory, key: secret(memory) });
    write(`${kept}-1.checkpoint.json`, state(plex("8Gi")));
    write(`${kept}-2.checkpoint.json`, state(plex("4Gi"), resource("radarr", "new")));
    write("history", [update(5, "failed", { update: 1, create: 1 }), update(1, "succeeded", {})]);
    write("whoami", { url: `file://${directory}/state` });
    write("silences", [silence]);
    const answer = (file: string) => `cat '${join(directory, file)}'`;
    write(
      "bin/pulumi",
      `#!/bin/sh\ncase $2 in export) echo '{"deployment":{}}' ;; history) ${answer("history")} ;; *) ${answer("whoami")} ;; esac\n`,
    );
    const expired = `case "$*" in *--expired) ${answer("silences")} ;; *) echo [] ;; esac`;
    write("bin/kubectl", `#!/bin/sh\n${expired}\n`);
    const { PATH = "" } = process.env;
    process.env["PATH"] = `${join(directory, "bin")}${delimiter}${PATH}`;
    try {
      await work(directory);
    } finally {
      process.env["PATH"] = PATH;
    }
  });
}

async function shown(directory: string, options: { diff?: boolean; json?: boolean } = {}) {
  let text = "";
  const print = (more: string) => void (text += more);
  const common = { stack: "home", directory, number: 20, diff: false, json: false, print };
  assert.equal(await showLog({ ...common, ...options }), 0);
  return text;
}

const started = (time: string) =>
  ({ type: "change", time, operator: "root", kind: "update", outcome: "running" }) as const;

describe("bramble log", () => {
  it("tells who changed what by a plain `pulumi up`, and how it ended, without secrets", () =>
    withHistory(async (directory) => {
      addRecord("home", started("2026-03-01T21:05:03.000Z"), directory);
      const text = await shown(directory, { diff: true });
      assert.match(text, /root +pulumi update: \+ Thing radarr, ~ Thing plex +failed after 42 s$/m);
      assert.match(text, /^ {8}- input\.memory: 8Gi\n {8}\+ input\.memory: 4Gi$/m);
      // Nobody noted who started this one.
      assert.match(text, /laptop +pulumi update: \+ Thing plex +succeeded after 42 s$/m);
      assert.doesNotMatch(text, /ciphertext/);
    }));

  it("has acknowledged alerts and notes on the same timeline, newest first", () =>
    withHistory(async (directory) => {
      const use = { stack: "home", directory, reason: "to reach the cluster" };
      recordSecrets(use, "read", ["kubeconfig"]);
      addNote("home", directory, "Replaced the power supply of pi-2");
      const [, ...rows] = (await shown(directory)).trim().split("\n");
      assert.match(rows[0] ?? "", /Replaced the power supply of pi-2$/);
      assert.match(
        rows[1] ?? "",
        /admin +saw alertname=BrambleDiskSlow: new SSD ordered +silent until/,
      );
      assert.match(rows[2] ?? "", /pulumi update/);
    }));

  it("shows an `up` that was killed, of which Pulumi keeps nothing", () =>
    withHistory(async (directory) => {
      addRecord("home", started("2026-03-01T22:00:00.000Z"), directory);
      assert.match(await shown(directory), /root +pulumi update: started +running, or killed$/m);
    }));

  it("prints JSON that follows the contract", () =>
    withHistory(async (directory) => {
      const records = JSON.parse(await shown(directory, { json: true })) as unknown[];
      assert.equal(records.length, 3);
      for (const record of records) logRecord.parse(record);
    }));
});
