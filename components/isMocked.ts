import { MockMonitor } from "@pulumi/pulumi/runtime/mocks";
import { getMonitor } from "@pulumi/pulumi/runtime/settings";

/** `bramble plan` and unit tests never talk to a host, a cluster, a repository or the CLI. */
export const isMocked = (): boolean => getMonitor() instanceof MockMonitor;
