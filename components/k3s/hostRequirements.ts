import type { Config, HostConfig } from "../../config/schema";
import type { HostRequirements } from "../host/requirements";
import { airGapArchitectures } from "../../config/rules/localFiles";
import { k3sKeysOf } from "./k3sConfig";

export function requirementsOf({ k3s }: Config, host: HostConfig): HostRequirements {
  const { "flannel-iface": named, "kubelet-arg": all = [] } = k3sKeysOf({ ...k3s, ...host });
  const own = k3sKeysOf({ ...k3s, ...host, kubeletArgs: [], config: {}, k3sConfig: {} });
  const usual = [own["kubelet-arg"]].flat();
  return {
    role: host.role,
    k3sVersion: k3s.version,
    kubeletArgs: [all].flat().flatMap((one) => (usual.includes(one) ? [] : String(one))),
    embeddedRegistry: k3s.embeddedRegistry,
    architectures:
      k3s.airGapDirectory === undefined ? undefined : airGapArchitectures(k3s.airGapDirectory),
    flannelInterface: named === undefined ? undefined : String(named),
  };
}
