import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../../catalogue/charts";
import type { Config } from "../../../config/schema";
import { ChartRelease, type ChartReleaseArgs } from "../../helm/ChartRelease";
import { inheritOptions } from "../../shared/options";
import { withHook } from "../../engine/outside";
import { formerPoolsHook } from "./formerPools";
import { metallbValues } from "./values";

interface MetalLbArgs {
  readonly release: ChartReleaseArgs;
  readonly pools: Config["network"]["pools"];
}

/**
 * MetalLB with its address pools, announced in layer 2 mode (ARP).
 *
 * @see https://metallb.io/configuration/
 */
export class MetalLb extends pulumi.ComponentResource {
  readonly chart: ChartRelease;

  constructor(name: string, args: MetalLbArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:MetalLb", name, {}, opts);
    this.chart = new ChartRelease(
      name,
      { ...args.release, defaults: metallbValues() },
      inheritOptions(this, opts),
    );

    const { namespace } = charts.metallb;
    const deletesFormerPools = formerPoolsHook(args.pools, opts);
    const pools = args.pools.map(
      (pool) =>
        new CustomResource(
          `${name}-pool-${pool.name}`,
          {
            apiVersion: "metallb.io/v1beta1",
            kind: "IPAddressPool",
            metadata: { name: pool.name, namespace },
            spec: { addresses: [...pool.addresses] },
          },
          withHook(inheritOptions(this, opts, [this.chart.release]), "before", deletesFormerPools),
        ),
    );
    if (pools.length > 0) {
      new CustomResource(
        `${name}-l2`,
        {
          apiVersion: "metallb.io/v1beta1",
          kind: "L2Advertisement",
          metadata: { name: "layer2", namespace },
          spec: { ipAddressPools: args.pools.map((pool) => pool.name) },
        },
        inheritOptions(this, opts, pools),
      );
    }
    this.registerOutputs({});
  }
}
