import * as pulumi from "@pulumi/pulumi";
import { pods } from "../../catalogue/network";
import type { PreparedHost } from "../host/Host";
import type { K3sCluster } from "../k3s/K3sCluster";
import { remoteScript } from "../remote/remoteScript";
import type { WantedClaim } from "./settings";

interface FoundVolumesArgs {
  readonly hosts: readonly PreparedHost[];
  readonly cluster: K3sCluster;
  readonly claims: readonly WantedClaim[];
  readonly mediaNamespace: string;
  readonly postgresSize: string;
}

const run = (...args: string[]) =>
  ({ script: "found-volumes.sh", args, timeoutSeconds: 1800 }) as const;

/** A list of folders is true only when it is made: nothing acts on it a second time. */
const nothing = { script: "k3s-node.sh", args: ["none"], timeoutSeconds: 60 } as const;

/**
 * The folders that `pulumi destroy` has left on the hosts become the volumes of the new cluster. They
 * have every write, which a backup has not, and nothing is copied.
 */
export class FoundVolumes extends pulumi.ComponentResource {
  /** Claims may be created after it. */
  readonly bound: pulumi.Resource;

  constructor(
    name: string,
    { hosts, cluster, claims, mediaNamespace, postgresSize }: FoundVolumesArgs,
  ) {
    super("bramble:backup:FoundVolumes", name);
    const namespaces = new Set([
      mediaNamespace,
      ...[pods.apps, pods.postgres, pods.mariadb, pods.valkey, ...claims].map(
        (one) => one.namespace,
      ),
    ]);
    const once = (host: PreparedHost) => ({
      host: { ...host, generation: 1 },
      update: nothing,
      constant: true,
    });
    const found = hosts.map((host) => {
      const create = run("list", "--namespaces", [...namespaces].join(" "));
      // After the cluster, so that an interrupted destroy leaves no outdated list in the state.
      const options = { parent: this, dependsOn: [cluster.ready], ignoreChanges: ["create"] };
      return {
        host,
        list: remoteScript(
          `${host.name}-folders`,
          { ...once(host), create, update: undefined },
          options,
        ).stdout,
      };
    });
    const sizes = claims.map(
      (one) => `${one.namespace}/${one.name}=${one.size}=${one.storageClass ?? ""}`,
    );
    const bound = remoteScript(
      "found-volumes",
      {
        ...once(cluster.first),
        create: run("bind", "--claims", [...sizes, `postgres/postgres=${postgresSize}=`].join(" ")),
        update: run("used"),
        stdin: pulumi.all(found.map(({ list }) => list)).apply((lists) => `${lists.join("\n")}\n`),
      },
      { parent: this, dependsOn: [cluster.ready], ignoreChanges: ["create"] },
    );
    for (const { host, list } of found) {
      const stdin = pulumi.interpolate`${list}\n${bound.stdout}\n`;
      remoteScript(
        `${host.name}-unused-folders`,
        { ...once(host), create: run("retire"), stdin },
        { parent: this, ignoreChanges: ["stdin"] },
      );
    }
    this.bound = bound;
    this.registerOutputs();
  }
}
