import assert from "node:assert/strict";
import { parseAllDocuments } from "yaml";
import { renderKubeVip } from "../../../components/k3s/kubeVipManifest";
import { matchesGoldenYaml } from "../../support/golden";

interface KubernetesObject {
  readonly kind: string;
  readonly spec?: {
    readonly template: {
      readonly spec: {
        readonly containers: readonly {
          readonly env: readonly { readonly name: string; readonly value: string }[];
        }[];
      };
    };
  };
}

const objects = (text: string) =>
  parseAllDocuments(text).map((document) => document.toJS() as KubernetesObject);

function variables(): Record<string, string> {
  const daemonSet = objects(renderKubeVip({ address: "10.69.1.10" })).at(-1);
  const env = daemonSet?.spec?.template.spec.containers[0]?.env ?? [];
  return Object.fromEntries(env.map(({ name, value }) => [name, value]));
}

describe("renderKubeVip", () => {
  it("writes the reviewed manifest", () => {
    matchesGoldenYaml("k3s/kube-vip.yaml", objects(renderKubeVip({ address: "10.69.1.10" })));
    const named = renderKubeVip({ address: "10.69.1.10", networkInterface: "end0" });
    assert.match(named, /- name: vip_interface\n +value: end0\n/);
  });

  it("gives the access rules before the pods that need them", () => {
    const kinds = objects(renderKubeVip({ address: "10.69.1.10" })).map(({ kind }) => kind);
    assert.deepEqual(kinds, ["ServiceAccount", "Role", "RoleBinding", "DaemonSet"]);
  });

  it("renews its lease only through the API server of its own host", () => {
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = variables();
    assert.deepEqual([host, port], ["127.0.0.1", "6443"]);
  });

  it("moves the address within 20 seconds, also while etcd elects a leader", () => {
    const seconds = (name: string) => Number(variables()[`vip_${name}`]);
    const [longestRetry, election] = [2.2 * seconds("retryperiod"), 5];
    // Another server sees the last renewal one retry late, and the lease's end another one late.
    assert.ok(seconds("leaseduration") + 2 * longestRetry + election <= 20);
    // The holder outlasts an election, and has let go before another takes over.
    assert.ok(seconds("renewdeadline") > election);
    assert.ok(seconds("retryperiod") + seconds("renewdeadline") < seconds("leaseduration"));
  });

  it("leaves addresses of Services to MetalLB", () => {
    const daemonSet = objects(renderKubeVip({ address: "10.69.1.10" })).at(-1);
    const env = daemonSet?.spec?.template.spec.containers[0]?.env ?? [];
    assert.equal(env.find(({ name }) => name === "svc_enable")?.value, "false");
    assert.equal(env.find(({ name }) => name === "address")?.value, "10.69.1.10");
    // Kubernetes takes nothing but text there.
    for (const { name, value } of env) assert.equal(typeof value, "string", name);
  });
});
