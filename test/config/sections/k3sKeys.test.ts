import assert from "node:assert/strict";
import * as fc from "fast-check";
import { k3sDefaults } from "../../../catalogue/k3s";
import { parse } from "yaml";
import { renderK3sConfig } from "../../../components/k3s/k3sConfig";
import { parseConfig } from "../../../config/read/parse";
import { problemLine } from "../../../config/problems/problems";
import { hostRow, ownCluster } from "../../support/program";

function parsed(config: object, server: object = {}, agent: object = {}) {
  const hosts = [
    hostRow(1, "server", { k3sConfig: server }),
    hostRow(2, "agent", { k3sConfig: agent }),
  ];
  return parseConfig({ ...ownCluster, hosts, k3s: { ...ownCluster.k3s, config } });
}

/** config.yaml of the server and of the agent, read as k3s reads it. */
function files(...keys: Parameters<typeof parsed>) {
  const { config, problems } = parsed(...keys);
  assert.ok(config, problems.map(problemLine).join("\n"));
  const [server = {}, agent = {}] = config.hosts.map(
    (host) =>
      parse(renderK3sConfig({ ...config.k3s, ...k3sDefaults, ...host }), {
        version: "1.1",
      }) as Record<string, unknown>,
  );
  return { server, agent };
}

const refusals = (...keys: Parameters<typeof parsed>) => parsed(...keys).problems.map(problemLine);

describe("k3s.config and hosts[].k3sConfig", () => {
  const usual = files({});

  it("give server keys to servers only, and a host's own keys to that host", () => {
    const { server, agent } = files(
      { "flannel-iface": "eth1", "service-node-port-range": "20000-32767" },
      {},
      { "flannel-iface": "wg0" },
    );
    const range = { "service-node-port-range": "20000-32767" };
    assert.deepEqual(server, { ...usual.server, "flannel-iface": "eth1", ...range });
    assert.deepEqual(agent, { ...usual.agent, "flannel-iface": "wg0" });
  });

  it("restart agents for a server key that they are told of, and for no other", () => {
    const agentFile = (keys: object) => {
      const { config } = parsed(keys);
      assert.ok(config?.hosts[1]);
      return renderK3sConfig({ ...config.k3s, ...k3sDefaults, ...config.hosts[1] });
    };
    assert.notEqual(agentFile({ "egress-selector-mode": "disabled" }), agentFile({}));
    assert.equal(agentFile({ "tls-san": ["k3s.lan"] }), agentFile({}));
  });

  it("add to Bramble's lists, also with one value or a plus", () => {
    const { server } = files(
      { disable: "metrics-server", "tls-san+": ["k3s.lan"] },
      { "tls-san": "a.lan" },
    );
    assert.deepEqual(server["disable"], [
      "servicelb",
      "traefik",
      "gateway-api-crd",
      "metrics-server",
    ]);
    assert.deepEqual(server["tls-san"], ["10.69.1.10", "k3s.lan", "a.lan"]);
  });

  it("know the keys of k3s 1.37", () => {
    const keys = { "apiserver-lb-policy": "random", "etcd-snapshot-restrictions": ["s3-bucket"] };
    const { server, agent } = files(keys);
    assert.deepEqual(server["etcd-snapshot-restrictions"], ["s3-bucket"]);
    assert.equal(agent["apiserver-lb-policy"], "random");
    assert.match(refusals({ "write-kubeconfig-name": "home" }).join(), /Bramble sets it/);
  });

  it("replace an argument of the same name, and lose no admission plugin", () => {
    const given = ["audit-log-maxage=7", "enable-admission-plugins=AlwaysPullImages"];
    const found = files({ "kube-apiserver-arg": given }).server["kube-apiserver-arg"] as string[];
    assert.deepEqual(
      found.filter((one) => /^(audit-log-maxage|enable-admission)/.test(one)),
      [
        "audit-log-maxage=7",
        "enable-admission-plugins=NodeRestriction,EventRateLimit,AlwaysPullImages",
      ],
    );
    assert.equal(found.length, (usual.server["kube-apiserver-arg"] as string[]).length);
  });

  it("refuse every key that Bramble writes, unless it is a list, with what to do instead", () => {
    const own = Object.entries(usual.server).filter(([, value]) => !Array.isArray(value));
    assert.ok(own.length > 10);
    for (const [key, value] of own)
      assert.match(
        refusals({ [key]: value }).join(),
        new RegExp(`^bramble:k3s.config.${key}: Bramble .*: `),
      );
    assert.deepEqual(refusals({}, { "data-dir": "/mnt/ssd" }), [
      "bramble:hosts[0].k3sConfig.data-dir: Bramble sets it: use hosts[].dataDisk instead",
    ]);
  });

  it("refuse keys that are misplaced, misspelt or of the wrong shape", () => {
    assert.deepEqual(
      refusals(
        { "kubelet-args": ["a=b"], debug: [true] },
        { disable: ["coredns"] },
        { "tls-san": ["a"] },
      ),
      [
        "bramble:k3s.config.kubelet-args: is no key of k3s: did you mean `kubelet-arg`?",
        "bramble:k3s.config.debug: takes one value, not a list",
        "bramble:hosts[0].k3sConfig.disable: must be the same on all servers: move it to k3s.config",
        "bramble:hosts[1].k3sConfig.tls-san: is for servers only: move it to k3s.config",
      ],
    );
    assert.match(
      refusals({ "kubelet-arg": { "max-pods": 9 } }).join(),
      /write arguments as \[name=value\]/,
    );
    assert.match(refusals({ "--debug": true }).join(), /--debug is not a key of k3s/);
  });

  it("pass a key of a later k3s on to servers, with a warning", () => {
    const later = { "quantum-tunnel-mode": "fast" };
    assert.match(
      parsed(later).warnings.map(problemLine).join(),
      /quantum-tunnel-mode: is not known/,
    );
    assert.deepEqual(files(later), { ...usual, server: { ...usual.server, ...later } });
  });

  it("keep any text as it is", async () => {
    const text = fc.oneof(fc.string(), fc.constantFrom("on", "no", "022", "1:30", "a\nb: c", "~"));
    await fc.assert(
      fc.property(text, (value) => {
        assert.deepEqual(files({ "pause-image": value }).agent, {
          ...usual.agent,
          "pause-image": value,
        });
      }),
      { seed: 30, numRuns: 60 },
    );
  });
});
