import * as pulumi from "@pulumi/pulumi";
import { RandomPassword, RandomUuid } from "@pulumi/random";
import type { RotationConfig } from "../../config/sections/k3s";

/** The tokens and the unique ID of a cluster, generated once. */
export class K3sIdentity extends pulumi.ComponentResource {
  readonly serverToken: pulumi.Output<string>;
  readonly agentToken: pulumi.Output<string>;
  readonly clusterId: pulumi.Output<string>;
  /** Never replaced, and only deleted together with the whole stack. */
  readonly anchor: RandomUuid;

  /** @param prefix prefix of the children's names. */
  constructor(
    name: string,
    rotation: RotationConfig,
    opts?: pulumi.ComponentResourceOptions,
    prefix = "",
  ) {
    super("bramble:k3s:K3sIdentity", name, {}, opts);
    const token = (kind: "server" | "agent") => {
      const counter = rotation[`${kind}Token`];
      const keepers = counter > 1 ? { rotation: String(counter) } : undefined;
      return new RandomPassword(
        `${prefix}${kind}-token`,
        { length: 48, special: false, keepers },
        { parent: this },
      ).result;
    };
    this.anchor = new RandomUuid(`${prefix}cluster-id`, {}, { parent: this });
    this.clusterId = this.anchor.result;
    this.serverToken = token("server");
    this.agentToken = token("agent");
    this.registerOutputs({});
  }
}
