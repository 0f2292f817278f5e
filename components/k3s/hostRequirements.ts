import type { HostConfig } from "../../config/schema";
import type { HostRequirements } from "../host/requirements";
import { airGapArchitectures } from "../../config/rules/localFiles";
import { k3sKeysOf } from "./k3sConfig";
import type { HostSections } from "../../config/hostSections";

export function requirementsOf({ k3s }: HostSections, host: HostConfig): HostRequirements {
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
