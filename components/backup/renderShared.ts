import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { core, networking } from "@pulumi/kubernetes/types/input";
import { images } from "../../catalogue/images";
import { toClusterDns } from "../namespace/renderGuard";
import { checksum } from "../shared/checksum";
import { caKey, homePath } from "./repository";
import { type AppBackupSettings, sharedName } from "./settings";
import { labelsOf } from "../shared/metadata";

export const labels = (name: string) => labelsOf(name, "backup", sharedName, images.restic.tag);

export function metadata({ namespace }: AppBackupSettings, name: string, description: string) {
  return { name, namespace, labels: labels(name), annotations: { description } };
}

/** ServiceAccount of the jobs, without a token because they do not use the Kubernetes API. */
export function renderServiceAccount(settings: AppBackupSettings) {
  return {
    apiVersion: "v1" as const,
    kind: "ServiceAccount" as const,
    metadata: metadata(settings, sharedName, "Copies of the apps' configurations"),
    automountServiceAccountToken: false,
  } satisfies core.v1.ServiceAccount;
}

const folder = join(__dirname, "container");

const scripts = () =>
  readdirSync(folder)
    .filter((name) => /\.(sh|py|sed)$/.test(name))
    .map((name) => [name, readFileSync(join(folder, name), "utf8")] as const);

export const passwdLine = (user: number, group: number): string =>
  `backup:x:${String(user)}:${String(group)}::${homePath}:/sbin/nologin\n`;

/** The scripts, the ssh configuration, and the name of the stack, with which its backups are tagged. */
export function renderConfigMap(settings: AppBackupSettings, stack: string) {
  const { repository, userId, groupId } = settings;
  const volumes = [
    ...settings.backedUp.filter((one) => "claim" in one),
    ...(settings.charts ?? []).flatMap(({ volume }) => volume?.("") ?? []),
  ];
  const ssh = repository.ssh && {
    config: repository.ssh.config,
    known_hosts: repository.ssh.knownHosts,
    users: [...new Set([userId, ...volumes.map(({ user }) => user)])]
      .map((id) => passwdLine(id, groupId))
      .join(""),
  };
  return {
    apiVersion: "v1" as const,
    kind: "ConfigMap" as const,
    metadata: metadata(settings, sharedName, "How the apps' configurations are copied"),
    data: {
      ...Object.fromEntries(scripts()),
      stack,
      ...ssh,
      ...(repository.ca !== undefined && { [caKey]: repository.ca }),
    },
  } satisfies core.v1.ConfigMap;
}

/** Allows the jobs DNS and the port of the destination. An NFS export is mounted by the node. */
export function renderNetworkPolicy(settings: AppBackupSettings) {
  const { ports } = settings.repository;
  return {
    apiVersion: "networking.k8s.io/v1" as const,
    kind: "NetworkPolicy" as const,
    metadata: metadata(settings, sharedName, "Lets copies out to where they are kept"),
    spec: {
      podSelector: { matchLabels: { "app.kubernetes.io/part-of": sharedName } },
      policyTypes: ["Ingress", "Egress"],
      egress:
        ports.length === 0
          ? []
          : [toClusterDns, { ports: ports.map((port) => ({ port, protocol: "TCP" as const })) }],
    },
  } satisfies networking.v1.NetworkPolicy;
}

/** PersistentVolume and claim for an NFS export; `undefined` for other destinations. */
export function renderExport(
  settings: AppBackupSettings,
  claim = sharedName,
  nfs = settings.repository.nfs,
) {
  if (nfs === undefined) return undefined;
  // The name depends on the export, because a bound volume can be neither changed nor deleted.
  const suffix = checksum({ server: nfs.server, path: nfs.path }).slice(0, 6);
  const name = `${settings.namespace}-${claim}-${suffix}`;
  const size = { storage: "1Gi" };
  const accessModes = ["ReadWriteMany"];
  const shared = metadata(settings, claim, "Where the apps' configurations are copied to");
  const { namespace: _none, ...clusterWide } = { ...shared, name };
  return {
    volume: {
      apiVersion: "v1" as const,
      kind: "PersistentVolume" as const,
      metadata: clusterWide,
      spec: {
        accessModes,
        capacity: size,
        storageClassName: "",
        persistentVolumeReclaimPolicy: "Retain",
        mountOptions: ["nfsvers=4.1", "hard"],
        nfs: { ...nfs },
        claimRef: { name: claim, namespace: settings.namespace },
      },
    } satisfies core.v1.PersistentVolume,
    claim: {
      apiVersion: "v1" as const,
      kind: "PersistentVolumeClaim" as const,
      metadata: {
        ...shared,
        annotations: { ...shared.annotations, "pulumi.com/skipAwait": "true" },
      },
      spec: {
        accessModes,
        storageClassName: "",
        volumeName: name,
        resources: { requests: size },
      },
    } satisfies core.v1.PersistentVolumeClaim,
  };
}
