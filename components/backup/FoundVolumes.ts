import * as pulumi from "@pulumi/pulumi";
import { pods } from "../../catalogue/network";
import type { PreparedHost } from "../host/Host";
import type { K3sCluster } from "../k3s/K3sCluster";
import { remoteScript } from "../remote/remoteScript";
import type { WantedClaim } from "./settings";
import { nothing } from "../remote/step";

interface FoundVolumesArgs {
  readonly hosts: readonly PreparedHost[];
  readonly cluster: K3sCluster;
  readonly claims: readonly WantedClaim[];
  /** The backed-up volumes, as `NAMESPACE/CLAIM=FOLDER`. */
  readonly saved: readonly string[];
  readonly mediaNamespace: string;
  readonly postgresSize: string;
}

const run = (...args: string[]) =>
  ({ script: "found-volumes.sh", args, timeoutSeconds: 1800 }) as const;

/**
 * Turns the folders that `pulumi destroy` has left on the hosts into volumes of the new cluster.
 * Unlike a backup, such a folder has every write, and needs no download. If its app has run on
 * another host since, the folder is older than the backup, and the restorer replaces its files.
 */
export class FoundVolumes extends pulumi.ComponentResource {
  /** Claims must depend on these resources, or they would get new, empty volumes. */
  readonly bound: readonly pulumi.Resource[];

  /** Like {@link bound}, for the claims on an agent at another site, by the agent's name. */
  readonly elsewhere = new Map<string, pulumi.Resource>();

  constructor(name: string, args: FoundVolumesArgs) {
    super("bramble:backup:FoundVolumes", name);
    const { hosts, cluster } = args;
    const atMainSite = hosts.filter(({ site }) => site === undefined);
    this.bound = this.bind("found-volumes", atMainSite, [cluster.ready], args);
    for (const host of hosts) {
      const ready = cluster.elsewhere.get(host.name);
      if (ready === undefined) continue;
      const bound = this.bind(`${host.name}-found-volumes`, [host], [ready, ...this.bound], args);
      this.elsewhere.set(host.name, bound.at(-1) ?? ready);
    }
    this.registerOutputs();
  }

  /**
   * @param dependsOn the nodes of these hosts. A destroy then deletes the lists of folders before
   *   the nodes, so an interrupted one leaves no outdated list in the state.
   */
  private bind(
    name: string,
    hosts: readonly PreparedHost[],
    dependsOn: pulumi.Resource[],
    { cluster, claims, saved, mediaNamespace, postgresSize }: FoundVolumesArgs,
  ): pulumi.Resource[] {
    const namespaces = new Set([
      mediaNamespace,
      ...[pods.apps, pods.postgres, pods.mariadb, pods.valkey, ...claims].map(
        (one) => one.namespace,
      ),
    ]);
    const common = (host: PreparedHost) => ({
      // A rebuilt host must not run these scripts again, so its generation is no input.
      host: { ...host, generation: 1 },
      // A list of folders is soon outdated, so no script may act on it twice.
      update: nothing,
      constant: true,
    });
    const options = { parent: this, dependsOn, ignoreChanges: ["create"] };
    const members = hosts
      .map((host) => host.name)
      .sort()
      .join();
    const found = hosts.map((host) => {
      const create = run("list", "--namespaces", [...namespaces].join(" "));
      // With a sudo password, `update` must not fall back on the `create` in the state, which may
      // be from before the host had that password.
      const update = host.sudoPassword && create;
      // The hosts' names are an input, so that each host reports its epoch again when the hosts
      // change. The first server alone cannot tell it: that server may be new, or was down for
      // long.
      const args = { ...common(host), create, update, stdin: members };
      return { host, list: remoteScript(`${host.name}-folders`, args, options).stdout };
    });
    const sizes = claims.map(
      (one) => `${one.namespace}/${one.name}=${one.size}=${one.storageClass ?? ""}`,
    );
    const wanted = [...sizes, `postgres/postgres=${postgresSize}=`].join(" ");
    const bound = remoteScript(
      name,
      {
        ...common(cluster.first),
        create: run("bind", "--hosts", members, "--claims", wanted),
        update: run("used", "--hosts", members),
        stdin: pulumi.all(found.map(({ list }) => list)).apply((lists) => `${lists.join("\n")}\n`),
      },
      options,
    );
    const retired = found.map(({ host, list }) =>
      remoteScript(
        `${host.name}-unused-folders`,
        {
          ...common(host),
          create: run("retire", "--saved", saved.join(" ")),
          update: run("stamp"),
          stdin: pulumi.interpolate`${list}\n${bound.stdout}\n`,
        },
        { parent: this, ignoreChanges: ["create"] },
      ),
    );
    return [bound, ...retired];
  }
}
