import { k3sDefaults } from "../../catalogue/k3s";
import type { HostConfig } from "../../config/schema";
import type { HostRequirements } from "../host/requirements";
import { airGapArchitectures } from "../../config/rules/localFiles";
import { k3sKeysOf } from "./k3sConfig";
import type { HostSections } from "../../config/hostSections";

export function requirementsOf(config: HostSections, host: HostConfig): HostRequirements {
  // The releases that a cluster may keep without naming them need the same of a host.
  const k3s = { ...config.k3s, version: config.k3s.version ?? k3sDefaults.version };
  const { "flannel-iface": flannelInterface, "kubelet-arg": kubeletArgs = [] } = k3sKeysOf({
    ...k3s,
    ...host,
  });
  const defaults = k3sKeysOf({ ...k3s, ...host, kubeletArgs: [], config: {}, k3sConfig: {} });
  const defaultArgs = [defaults["kubelet-arg"]].flat();
  return {
    role: host.role,
    k3sVersion: k3s.version,
    kubeletArgs: [kubeletArgs]
      .flat()
      .flatMap((argument) => (defaultArgs.includes(argument) ? [] : String(argument))),
    embeddedRegistry: k3s.embeddedRegistry,
    architectures:
      k3s.airGapDirectory === undefined ? undefined : airGapArchitectures(k3s.airGapDirectory),
    flannelInterface: flannelInterface === undefined ? undefined : String(flannelInterface),
  };
}
