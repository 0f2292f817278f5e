import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasAppBackups } from "../../config/derived";
import { hasSnapshotCopies } from "../../config/keepers";
import { parseConfig } from "../../config/read/parse";
import { labConfig, labHostSpecs, type LabOverrides } from "../../lab/settings";

const key = `ssh-ed25519 ${"A".repeat(68)}`;
const overrides: LabOverrides = {
  hosts: labHostSpecs().map(({ name, address }) => ({ name, address, hostKey: key })),
  k3s: { version: "v1.36.3+k3s0", directory: "/cache/standin", sha256: "0".repeat(64) },
  workloads: "packaged",
};

describe("lab/settings", () => {
  let folder = "";
  before(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-settings-"));
    writeFileSync(join(folder, "key"), "the key\n");
  });
  after(() => {
    rmSync(folder, { recursive: true });
  });

  function configOf(values: LabOverrides) {
    const { config, secretKeys } = labConfig(values, join(folder, "key"));
    const entries = Object.entries(config)
      .filter(([name]) => !secretKeys.includes(name))
      .map(([name, text]) => [name.replace("bramble:", ""), JSON.parse(text) as unknown]);
    return parseConfig(Object.fromEntries(entries) as Record<string, unknown>);
  }

  it("makes a configuration without a mistake of the local stack's file", () => {
    const parsed = configOf(overrides);
    assert.deepEqual(parsed.problems, []);
    assert.ok(parsed.config?.hosts.every(({ hostKey }) => hostKey === key));
    assert.equal(parsed.config?.k3s.airGapDirectory, "/cache/standin");
    assert.equal(parsed.config.media.awaitReady, false);
    const { traefik, metallb, certManager, monitoring, logging, argocd } = parsed.config.platform;
    assert.ok(traefik.enabled && metallb.enabled);
    const switches = [certManager, monitoring, logging, argocd];
    assert.ok(switches.every(({ enabled }) => !enabled));
  });

  it("still has backups with one server and no media stack", () => {
    const { config } = configOf({ ...overrides, oneServer: true });
    assert.ok(config);
    const hosts = config.hosts.map(({ name, address }) => ({ name, address }));
    assert.deepEqual(hosts, labHostSpecs(true));
    assert.deepEqual(
      config.hosts.map(({ role }) => role),
      ["server", "agent"],
    );
    assert.equal(config.media.enabled, false);
    assert.ok(hasAppBackups(config) && hasSnapshotCopies(config));
  });

  it("has certificates but no monitoring in a small lab with real images", () => {
    const { config } = configOf({ ...overrides, workloads: "all", oneServer: true });
    assert.ok(config);
    const { certManager, monitoring, logging, tracing, argocd } = config.platform;
    assert.ok(certManager.enabled);
    assert.ok([monitoring, logging, tracing, argocd].every(({ enabled }) => !enabled));
  });

  it("hands the SSH key over as a secret only", () => {
    const { config, secretKeys } = labConfig(overrides, join(folder, "key"));
    assert.deepEqual(secretKeys, ["bramble:sshPrivateKey"]);
    assert.equal(config["bramble:sshPrivateKey"], "the key\n");
  });
});
