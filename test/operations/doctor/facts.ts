import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import type { Config, HostConfig } from "../../../config/schema";
import { type InspectedHost, inspectionOf } from "../../../operations/lib/inspect/inspect";
import { ownCluster } from "../../support/program";
import { parseFacts } from "../../../operations/lib/inspect/facts";

const version = "v1.36.4+k3s1";

/** The configuration of three servers and an agent. */
export function configOf(k3s: object = {}): Config {
  const snapshots = { offHost: { nfs: { server: "nas.lan", path: "/copies" } } };
  const all = { ...ownCluster.k3s, snapshots, version, ...k3s };
  const { config } = parseConfig({ ...ownCluster, k3s: all });
  return config ?? assert.fail("the configuration of the tests is refused");
}

/** When the hosts were inspected. */
export const now = Date.parse("2026-03-01T12:00:00Z") / 1000;

const day = 86_400;

const conditions = (ready: boolean, voter: boolean) => [
  { type: "Ready", status: ready ? "True" : "Unknown" },
  ...(voter ? [{ type: "EtcdIsVoter", status: "True" }] : []),
];

/** What is different on some hosts, as inspect.sh prints it; undefined: the host is off. */
export type Changes = Readonly<Record<string, object | undefined>>;

/** What inspect.sh prints on a healthy Raspberry Pi, with changes. */
function printed(config: Config, { name, role }: HostConfig, changes: Changes): string {
  const isOn = (host: HostConfig) => !(host.name in changes && changes[host.name] === undefined);
  const server = role === "server";
  const nodes = config.hosts.map((host) => ({
    kind: "Node",
    metadata: {
      name: host.name,
      labels: host.role === "server" ? { "node-role.kubernetes.io/control-plane": "true" } : {},
    },
    spec: {},
    status: {
      nodeInfo: { kubeletVersion: version },
      conditions: conditions(isOn(host), host.role === "server"),
    },
  }));
  const members = config.hosts
    .filter((host) => host.role === "server")
    .map((host) => ({ name: host.name, voter: true, healthy: isOn(host) }));
  const ofServer = {
    etcd: {
      members,
      leader: name === "pi-1",
      bytes: 40_000_000,
      quota: 2_147_483_648,
      writes: [
        { seconds: 0.008, count: 9_990 },
        { seconds: 0.016, count: 10_000 },
        { seconds: null, count: 10_000 },
      ],
    },
    objects: { kind: "List", items: nodes },
    newestSnapshot: now - 3 * 3600,
    failedCreations: { items: [] },
    releases: [],
    ledgers: { items: [] },
  };
  return JSON.stringify({
    started: now + 1,
    service: { unit: server ? "k3s" : "k3s-agent", state: "active", restarts: 0 },
    ...(server ? ofServer : {}),
    certificates: [{ path: "server/tls/client-admin.crt", end: now + 300 * day }],
    filesystems: [
      {
        mount: "/",
        sizeKb: 240_000_000,
        freeKb: 180_000_000,
        inodes: 1_000_000,
        freeInodes: 900_000,
        readOnly: false,
        errors: 0,
      },
    ],
    disk: { kind: "ssd", life: null },
    memory: { totalKb: 8_000_000, availableKb: 5_000_000 },
    board: { milliCelsius: 52_000, throttled: 0 },
    rebootReason: null,
    virtualIp: { held: name === "pi-1", answers: true },
    ended: now + 4,
    ...changes[name],
  });
}

/** Three healthy servers and an agent, with changes. */
export function inspected(changes: Changes = {}) {
  const config = configOf();
  const hosts = config.hosts.map((host): InspectedHost => {
    const { name, address } = host;
    const times = { host, requestedAt: now, answeredAt: now + 5 };
    if (name in changes && changes[name] === undefined) {
      return { ...times, problem: `${name}: does not answer SSH at ${address}: is it on?` };
    }
    const facts = parseFacts(printed(config, host, changes)) ?? assert.fail(`${name}: no facts`);
    return { ...times, facts };
  });
  return { config, inspection: inspectionOf(hosts) };
}
