import { StorageClass } from "@pulumi/kubernetes/storage/v1";
import * as pulumi from "@pulumi/pulumi";
import { readFileSync } from "node:fs";
import { K3sCluster } from "../components/k3s/K3sCluster";
import { K3sIdentity } from "../components/k3s/K3sIdentity";
import { registriesOf } from "../components/k3s/plainCluster";
import { renderDockerLogins } from "../components/k3s/registries";
import { withRelease } from "../components/k3s/release";
import { renewedKubeconfig } from "../components/k3s/renewedKubeconfig";
import { renderRetainingClass } from "../components/k3s/storageClass";
import { retainingClass } from "../catalogue/storageClasses";
import type { KubectlPlace } from "../components/namespace/keepVolumes";
import { childOptions, type ClusterScope } from "../components/shared/options";
import { localPath } from "../config/rules/localFiles";
import { readRegistryCredentials } from "../config/secrets/values";
import type { Config } from "../config/schema";
import { access } from "./access";
import { checkHosts, reportFit } from "../components/capacity/fit";
import { prepareHosts } from "../components/k3s/prepareHosts";
import { snapshots } from "./snapshots";
import type { Keyring } from "../components/keyring/Keyring";
import { type Comparisons, connect } from "../components/cluster/connect";
import { ClusterIdentity } from "../components/cluster/ClusterIdentity";
import type { Connected } from "../components/cluster/ClusterProvider";
import type { Resumption } from "../components/cluster/resume/Resumption";
import { stackWorkloads, wantedClaims } from "../components/workloads/workloads";
import { FoundVolumes } from "../components/backup/FoundVolumes";
import { quotaFindings } from "../components/capacity/quotas";
import { taintFindings } from "../components/capacity/taints";
import { backedUpClaims } from "../components/workloads/backups";
import { checkData } from "../components/dataChecks/checkData";
import { registerExportMark } from "../components/volumeMoves/markExport";
import type { Secrets } from "../config/secrets/given";
import { withHostNeeds } from "../config/hostNeeds";

/** A cluster to deploy to. */
interface ClusterHandle extends Omit<ClusterScope, "provider">, Connected {
  /** Where kubectl runs for this cluster. */
  readonly kubectl: KubectlPlace;
  /** What tells an existing cluster from others. Bramble's own has a kubeconfig that fits no other. */
  readonly uid?: Promise<string | undefined>;
  /** Resources that must be ready before anything is installed. */
  readonly ready: readonly pulumi.Resource[];
  /** For each agent at another site, by name: the resource that its apps wait for. */
  readonly elsewhere: ReadonlyMap<string, pulumi.Resource>;
  /**
   * Logins of private registries as Docker's config.json, for pods; secret. Unset on Bramble's own
   * cluster, whose hosts log in.
   */
  readonly registryLogins: pulumi.Output<string> | undefined;
  /** Addresses of the k3s servers; empty on an existing cluster. */
  readonly serverAddresses: readonly string[];
  /** Address of the host that exports `storage.nfs.path`, if one of the stack's hosts does. */
  readonly nfsServer: string | undefined;
  /**
   * Admin kubeconfig; secret. Unset on an existing cluster, because you already have its
   * kubeconfig.
   */
  readonly kubeconfig: pulumi.Output<string> | undefined;
  /** Private key that signs SSH certificates for the hosts, if enabled; secret. */
  readonly sshAuthority: pulumi.Output<string> | undefined;
  /**
   * Decrypts the off-host copies of snapshots and volumes; secret. Unset on an existing cluster.
   */
  readonly recoveryKey: pulumi.Output<string> | undefined;
  /** SSH key for the keepers, if the stack has no other destination for its backups; secret. */
  readonly keepersKey: pulumi.Output<string> | undefined;
  /** Cluster Node Profile of each host. */
  readonly nodes: readonly pulumi.Output<unknown>[];
}

function existingCluster(
  config: Config,
  secrets: Secrets,
  comparisons: Comparisons,
): ClusterHandle {
  const { kubeconfigPath: path, context } = config.cluster;
  const kubeconfig =
    secrets.kubeconfig ?? pulumi.secret(readFileSync(localPath(path ?? ""), "utf8"));
  const identity = new ClusterIdentity(context);
  const { provider, api, admitted } = connect(config.cluster, kubeconfig, [], {
    ...comparisons,
    // What the other checks would say of a wrong cluster only misleads.
    refusals: async (reached) => {
      const refusal = await identity.refusal(reached);
      return refusal === undefined ? comparisons.refusals(reached) : [refusal];
    },
  });
  return {
    provider,
    api,
    uid: identity.record(admitted),
    anchor: undefined,
    kubectl: { kubeconfig, context },
    ready: [],
    elsewhere: new Map(),
    registryLogins: secrets.registryCredentials?.apply((text) =>
      renderDockerLogins(readRegistryCredentials(text)),
    ),
    serverAddresses: [],
    nfsServer: undefined,
    kubeconfig: undefined,
    sshAuthority: undefined,
    recoveryKey: undefined,
    keepersKey: undefined,
    nodes: [],
  };
}

function ownCluster(
  config: Config,
  secrets: Secrets,
  keyring: Keyring,
  comparisons: Comparisons,
): ClusterHandle {
  const identity = new K3sIdentity(config.cluster.name, config.k3s.rotation);
  const k3s = withRelease(config.k3s, config.hosts);
  const { prepared, exported } = prepareHosts(
    withHostNeeds({ ...config, k3s }),
    secrets,
    identity.clusterId,
    {},
    (hosts) => {
      checkHosts(config, hosts);
    },
  );
  const cluster = new K3sCluster(config.cluster.name, {
    identity,
    hosts: prepared,
    gone: config.hosts.filter(({ state }) => state === "gone"),
    claims: wantedClaims(stackWorkloads(config)),
    beforeTaints: (): Promise<unknown> => checked,
    k3s,
    domain: config.network.domain,
    registries: registriesOf(config),
    registryLogins: secrets.registryCredentials?.apply(readRegistryCredentials),
  });
  const kubeconfig = renewedKubeconfig(cluster.kubeconfig, prepared);
  const { provider, api, checked } = connect(config.cluster, kubeconfig, [cluster.ready], {
    ...comparisons,
    // The folders of an earlier cluster have to be volumes before anything compares or places them.
    laterSteps: () => found.bound,
  });
  const scope = { provider, anchor: identity.anchor };
  const localStorage = new StorageClass(
    retainingClass,
    renderRetainingClass(),
    childOptions(cluster, { ...scope, dependsOn: [cluster.ready] }),
  );
  const found: FoundVolumes = new FoundVolumes("volumes", {
    hosts: prepared,
    cluster,
    claims: wantedClaims(stackWorkloads(config)),
    saved: backedUpClaims(config),
    mediaNamespace: config.media.namespace,
    postgresSize: config.services.postgres.storage,
  });
  return {
    ...scope,
    api,
    kubectl: { server: cluster.first },
    ready: [cluster.ready, localStorage, ...found.bound, ...exported],
    elsewhere: found.elsewhere,
    registryLogins: undefined,
    serverAddresses: prepared.filter(({ role }) => role === "server").map(({ address }) => address),
    nfsServer: config.hosts.find(({ name }) => name === config.storage.nfs?.host)?.address,
    kubeconfig,
    sshAuthority: access(config, prepared),
    ...snapshots(config, secrets, prepared, identity, keyring, exported),
    nodes: prepared.map(({ component }) => component.profile),
  };
}

/** The cluster of a stack: k3s installed on the hosts, or an existing cluster. */
export function cluster(
  config: Config,
  secrets: Secrets,
  keyring: Keyring,
  resumption?: Resumption,
  beforeChanges?: Comparisons["beforeChanges"],
): ClusterHandle {
  reportFit(config, quotaFindings(config));
  reportFit(config, taintFindings(config));
  const markExport = registerExportMark(config, keyring);
  const comparisons: Comparisons = {
    resumption,
    beforeChanges: async (readiness) => {
      await markExport?.(readiness);
      await beforeChanges?.(readiness);
    },
    refusals: (api) => checkData(config, api),
  };
  return config.cluster.source === "existing"
    ? existingCluster(config, secrets, comparisons)
    : ownCluster(config, secrets, keyring, comparisons);
}
