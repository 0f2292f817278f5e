import type { Resource, ResourceOptions } from "@pulumi/pulumi";
import { remoteScript } from "./remoteScript";

/** A script call that does nothing, for the `create` or `update` of a command. */
export const nothing = { script: "k3s-node.sh", args: ["none"], timeoutSeconds: 60 } as const;

/** A script that a component runs on a host once other resources are ready. */
export function step(
  parent: Resource,
  name: string,
  dependsOn: ResourceOptions["dependsOn"],
  script: Parameters<typeof remoteScript>[1],
) {
  return remoteScript(name, script, { parent, dependsOn });
}
