import assert from "node:assert/strict";
import { parse } from "yaml";
import { minorOf } from "../../../components/k3s/installation";
import {
  type K3sNodeSettings,
  renderK3sConfig,
  renderRegistration,
} from "../../../components/k3s/k3sConfig";
import { renderEviction } from "../../../components/k3s/renderEviction";
import { matchesGolden } from "../../support/golden";

const server: K3sNodeSettings = {
  role: "server",
  name: "pi-1",
  address: "10.69.1.11",
  version: "v1.36.4+k3s1",
  labels: {},
  taints: [],
  kubeletArgs: [],
  protectKernelDefaults: true,
  embeddedRegistry: false,
  flannelBackend: "vxlan",
  tlsSans: ["10.69.1.10"],
  clusterCidr: "10.42.0.0/16",
  serviceCidr: "10.43.0.0/16",
  snapshots: { schedule: "0 */6 * * *", retention: 12 },
  audit: { enabled: true, maxAgeDays: 30, maxBackups: 10, maxSizeMegabytes: 20 },
  podSecurity: {
    enforce: "baseline",
    audit: "restricted",
    warn: "restricted",
    exemptNamespaces: [],
  },
};

const everything: K3sNodeSettings = {
  ...server,
  labels: { disk: "ssd", "example.org/rack": "a" },
  taints: [{ key: "dedicated", value: "etcd", effect: "NoSchedule" }],
  kubeletArgs: ["max-pods=150", "fail-cgroupv1=false"],
  protectKernelDefaults: false,
  embeddedRegistry: true,
  flannelBackend: "wireguard-native",
  tlsSans: ["10.69.1.10", "k3s.example.org"],
};

describe("the leases of k3s", () => {
  const added = (settings: K3sNodeSettings) =>
    parse(renderRegistration(settings, settings)) as object;
  const times = ["leader-elect-lease-duration=35s", "leader-elect-renew-deadline=30s"];

  it("outlast a pause of the API on servers, without a change that would drain them", () => {
    assert.deepEqual(added(server), {
      "kube-controller-manager-arg+": times,
      "kube-scheduler-arg+": times,
      "kube-cloud-controller-manager-arg+": times,
    });
    assert.deepEqual(added({ ...server, role: "agent" }), {});
    assert.doesNotMatch(renderK3sConfig(server), /leader-elect/);
  });

  it("stay as the user has set them, for all hosts or for one", () => {
    const config = {
      "kube-controller-manager-arg": ["leader-elect-lease-duration=20s"],
      "kube-cloud-controller-manager-arg": ["v=2"],
    };
    const k3sConfig = { "kube-scheduler-arg+": "--config=/etc/scheduler.yaml" };
    assert.deepEqual(added({ ...server, config, k3sConfig }), {
      "kube-cloud-controller-manager-arg+": times,
    });
  });
});

describe("renderEviction", () => {
  const added = (changes: Partial<K3sNodeSettings>) =>
    (parse(renderEviction({ ...server, ...changes })) as Record<string, string[]>)["kubelet-arg+"];
  const disk = [
    "eviction-minimum-reclaim=imagefs.available=2048Mi,nodefs.available=2048Mi",
    "eviction-pressure-transition-period=60s",
  ];

  it("guards the memory without a hard threshold or a reserve, so the same pods fit", () => {
    for (const role of ["server", "agent"] as const) {
      assert.deepEqual(added({ role }), [
        ...disk,
        "eviction-soft=memory.available<100Mi",
        "eviction-soft-grace-period=memory.available=0s",
      ]);
    }
  });

  it("leaves out what the user sets, wherever that is", () => {
    const soft = { "kubelet-arg": ["--eviction-soft=nodefs.available<9%"] };
    assert.deepEqual(added({ config: soft }), disk);
    assert.deepEqual(added({ k3sConfig: soft }), disk);
    assert.deepEqual(added({ kubeletArgs: ["eviction-hard=memory.available<50Mi"] }), disk);
    assert.equal(added({ kubeletArgs: ["config=/etc/kubelet.yaml"] }), undefined);
  });
});

describe("renderK3sConfig", () => {
  for (const version of ["v1.21.14+k3s1", "v1.28.15+k3s1", "v1.36.4+k3s1", "v1.37.4+k3s1"]) {
    it(`writes the reviewed file of a server of ${version}`, () => {
      const path = `k3s/1.${minorOf(version)}-server.yaml`;
      matchesGolden(path, renderK3sConfig({ ...server, version }));
    });
  }

  it("writes the reviewed files where every setting is set", () => {
    for (const role of ["server", "agent"] as const) {
      matchesGolden(`k3s/${role}-everything.yaml`, renderK3sConfig({ ...everything, role }));
    }
  });

  it("gives servers alike what has to be equal on all of them", () => {
    const read = (settings: K3sNodeSettings) =>
      parse(renderK3sConfig(settings)) as Record<string, unknown>;
    const own = ["node-name", "node-ip"];
    const rest = (settings: K3sNodeSettings) =>
      Object.entries(read(settings)).filter(([key]) => !own.includes(key));
    const second = { ...server, name: "pi-2", address: "10.69.1.12" };
    assert.deepEqual(rest(second), rest(server));
  });

  it("holds no token: a preview may show all of it", () => {
    for (const role of ["server", "agent"] as const) {
      const keys = Object.keys(parse(renderK3sConfig({ ...everything, role })) as object);
      assert.ok(keys.includes("token-file"));
      assert.ok(!keys.includes("token") && !keys.includes("agent-token"));
    }
  });

  it("holds no label and no taint: a change of one restarts no k3s", () => {
    assert.equal(
      renderK3sConfig({ ...everything, labels: {}, taints: [] }),
      renderK3sConfig(everything),
    );
  });

  it("neither begins nor joins a cluster: that is decided on the host, once", () => {
    const keys = Object.keys(parse(renderK3sConfig(everything)) as object);
    assert.ok(!keys.includes("cluster-init") && !keys.includes("server"));
  });
});
