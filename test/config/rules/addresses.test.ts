import assert from "node:assert/strict";
import * as fc from "fast-check";
import { addressFindings } from "../../../config/rules/addresses";
import { configSchema } from "../../../config/schema";

const host = (name: string, address: string, role = "server") => ({ name, address, role });
const pool = (range: string) => ({ pools: [{ name: "lan", addresses: [range] }] });
const two = [host("pi-1", "192.0.2.11"), host("pi-2", "192.0.2.12")];
const lan = { subnet: "192.0.2.0/24", gateway: "192.0.2.1" };
const nas = (server: string) => ({ storage: { nfs: { server, path: "/export" } } });

interface Change {
  readonly network?: object;
  readonly k3s?: object;
  readonly [section: string]: unknown;
}

/** The paths of problems, and of warnings with a `?`. */
function found({ network, k3s, ...rest }: Change): string {
  const { problems, warnings } = addressFindings(
    configSchema.parse({
      hosts: two,
      k3s: { virtualIp: "192.0.2.10", ...k3s },
      network: { ...pool("192.0.2.150-192.0.2.180"), ...network },
      ...rest,
    }),
  );
  return [...problems.map(({ path }) => path), ...warnings.map(({ path }) => `${path}?`)].join(" ");
}

const range = "network.pools[0].addresses[0]";
const far = "198.51.100.13";
const cases: Readonly<Record<string, readonly [Change, string]>> = {
  "one network": [{ network: lan, ...nas("198.51.100.5") }, ""],
  "a larger network": [
    { network: { subnet: "192.0.2.0/23" }, k3s: { virtualIp: "192.0.3.0" } },
    "",
  ],
  "a virtual IP elsewhere": [{ network: lan, k3s: { virtualIp: far } }, "k3s.virtualIp"],
  "the same without a subnet": [{ k3s: { virtualIp: far } }, "k3s.virtualIp?"],
  "the same on a second interface": [
    { network: lan, k3s: { virtualIp: far, virtualIpInterface: "eth1" } },
    "k3s.virtualIp?",
  ],
  "a server elsewhere": [{ network: lan, hosts: [...two, host("c", far)] }, "hosts[2].address"],
  "a gone server elsewhere": [
    { network: lan, hosts: [...two, { ...host("c", far), state: "gone" }] },
    "",
  ],
  "an agent elsewhere": [
    { network: lan, hosts: [...two, host("c", far, "agent")] },
    "hosts[2].address?",
  ],
  "a pool elsewhere": [{ network: { ...lan, ...pool("198.51.100.16/28") } }, `${range}?`],
  "a router elsewhere": [{ network: { ...lan, gateway: far } }, "network.gateway?"],
  "the router in a pool": [{ network: { ...lan, gateway: "192.0.2.160" } }, "network.gateway"],
  "the usual router in a pool": [{ network: pool("192.0.2.1-192.0.2.9") }, `${range}?`],
  "the router as virtual IP": [{ network: lan, k3s: { virtualIp: lan.gateway } }, "k3s.virtualIp"],
  "a host as router": [{ network: { ...lan, gateway: "192.0.2.11" } }, ""],
  "the NAS in a pool": [nas("192.0.2.160"), "storage.nfs.server?"],
  "the NAS as ingress": [
    { ...nas("192.0.2.150"), network: { ingressAddress: "192.0.2.150" } },
    "network.ingressAddress",
  ],
  "the NAS among the pods": [nas("10.42.0.5"), "k3s.clusterCidr?"],
  "a NAS at no address": [nas("192.0.2.300"), "storage.nfs.server"],
  "its own DNS server": [
    { network: { dnsAddress: "192.0.2.153", nameservers: ["192.0.2.153"] } },
    "",
  ],
  "the broadcast address": [{ network: lan, k3s: { virtualIp: "192.0.2.255" } }, "k3s.virtualIp"],
  "the same in a pool": [{ network: { ...lan, ...pool("192.0.2.240/28") } }, `${range}?`],
  "the network's address": [{ network: lan, hosts: [host("a", "192.0.2.0")] }, "hosts[0].address"],
  "a bastion through a tunnel": [{ ssh: { bastion: { address: "127.0.0.1" } } }, ""],
  "pod ranges for two hosts": [{ k3s: { clusterCidr: "10.42.0.0/23" } }, ""],
  "a pod range for one": [{ k3s: { clusterCidr: "10.42.0.0/24" } }, "k3s.clusterCidr"],
  "a pod range above /8": [{ k3s: { clusterCidr: "12.0.0.0/7" } }, "k3s.clusterCidr"],
  "multicast for pods": [{ k3s: { clusterCidr: "224.1.0.0/16" } }, "k3s.clusterCidr"],
  "no room for the DNS Service": [{ k3s: { serviceCidr: "10.43.0.0/29" } }, "k3s.serviceCidr"],
  "room for few Services": [{ k3s: { serviceCidr: "10.43.0.0/27" } }, "k3s.serviceCidr?"],
};

describe("config/rules/addresses", () => {
  for (const [name, [change, expected]] of Object.entries(cases)) {
    it(`judges ${name}`, () => {
      assert.equal(found(change), expected);
    });
  }

  it("refuses addresses that no machine has, wherever one is set", async () => {
    const places: Readonly<Record<string, (address: string) => Change>> = {
      "hosts[0].address": (address) => ({ hosts: [host("a", address)] }),
      "k3s.virtualIp": (virtualIp) => ({ k3s: { virtualIp } }),
      "network.gateway": (gateway) => ({ network: { gateway } }),
      "network.ingressAddress": (ingressAddress) => ({ network: { ingressAddress, pools: [] } }),
      [range]: (address) => ({ network: pool(`${address}/32`) }),
    };
    const first = fc.oneof(fc.constantFrom(0, 127), fc.integer({ min: 224, max: 255 }));
    const address = fc.tuple(first, fc.nat(255), fc.nat(255), fc.nat(255));
    await fc.assert(
      fc.property(fc.constantFrom(...Object.entries(places)), address, ([path, set], parts) =>
        found(set(parts.join(".")))
          .split(" ")
          .includes(path),
      ),
      { seed: 1 },
    );
  });
});
