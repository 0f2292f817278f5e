import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseConfig } from "../../../config/read/parse";
import { findDrift } from "../../../operations/drift/drift";
import type { Registration } from "../../../operations/lib/program/inProcess";
import { withFolder } from "../../support/folders";

/**
 * A stand-in for ssh and the host scripts. If its API answers, it has one Helm release, whose
 * record is unreadable.
 */
const standIn = (answering: readonly string[]) => `#!${process.execPath}
const { appendFileSync, readFileSync } = require("node:fs");
const address = /192\\.0\\.2\\.\\d+/.exec(process.argv.join(" "))[0];
const calls = readFileSync(0, "utf8").match(/^\\d+\\t.*/gm) ?? [];
if (calls.length > 0) appendFileSync(__dirname + "/asked", address + "\\n");
const packed = (text) => require("node:zlib").gzipSync(text).toString("base64");
const stdout = packed('{"name":"v1","labels":{"status":"deployed","version":"1"}}');
const cluster = {
  objects: { items: [] },
  compared: calls.map(() => ({ code: 0, stdout, stderr: packed("") })),
};
const answers = ${JSON.stringify(answering)}.includes(address);
const service = { unit: "k3s", state: "active", restarts: 0 };
const checks = [{ code: 0, changes: [], output: "" }];
console.log(JSON.stringify({ started: 0, ended: 0, service, checks, ...(answers && cluster) }));
`;

const inputs = { name: "shop", namespace: "shop" };
const release: Registration = {
  urn: "urn:shop",
  type: "kubernetes:helm.sh/v3:Release",
  name: "shop",
  custom: true,
  inputs,
  shown: inputs,
  aliases: [],
  parent: undefined,
  provider: undefined,
  dependsOn: [],
  deletedWith: undefined,
  secretInputs: [],
  additionalSecretOutputs: [],
  ignoreChanges: [],
  protect: false,
  retainOnDelete: false,
};

const servers = ["192.0.2.1", "192.0.2.2", "192.0.2.3"] as const;

/** The failures of a check, and the servers that were sent calls of kubectl, in that order. */
const checked = (answering: readonly string[]) =>
  withFolder(async (folder) => {
    const hostKey = `ssh-ed25519 ${"A".repeat(68)}`;
    const hosts = servers.map((address, index) => {
      return { name: `pi-${String(index + 1)}`, address, role: "server", hostKey };
    });
    const config = parseConfig({ hosts }).draft ?? assert.fail();
    writeFileSync(join(folder, "ssh"), standIn(answering), { mode: 0o755 });
    const path = process.env["PATH"];
    process.env["PATH"] = folder;
    try {
      const { failures } = await findDrift({ stack: "home", config }, [release], folder);
      return { failures, asked: readFileSync(join(folder, "asked"), "utf8").trim().split("\n") };
    } finally {
      process.env["PATH"] = path;
    }
  });

describe("the server through which drift reads the cluster", () => {
  const [first, , third] = servers;
  const failures = ["release shop/shop was not compared", "Secret shop/v1 is no record of Helm"];

  it("is the first", async () => {
    assert.deepEqual(await checked(servers), { failures, asked: [first, first] });
  });

  it("is one whose API answers, for all further calls, if that of the first does not", async () => {
    assert.deepEqual(await checked([third]), { failures, asked: [first, third, third] });
  });

  it("is missed in one line if no API answers", async () => {
    assert.deepEqual(await checked([]), {
      failures: [
        "the cluster was not checked: the Kubernetes API of stack home does not answer: run bramble doctor -s home",
      ],
      asked: [first],
    });
  });
});
