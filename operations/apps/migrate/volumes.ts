import { dirname, posix } from "node:path";
import type { apps, batch, core } from "@pulumi/kubernetes/types/output";
import { imageReference, images } from "../../../catalogue/images";
import { mediaClaim } from "../../../catalogue/media/definition";
import { leastPrivilege, runtimeSeccomp } from "../../../components/shared/podSecurity";
import { shellQuote } from "../../../components/remote/render";
import { writableFiles } from "../../../config/apps/container";
import { wholeOutput } from "../../lib/kubectl/kubectl";
import type { RunningApp } from "../findApp";
import { type OldContainer, onOldHost, quoted, stream } from "./oldHost";

/** The volumes of an app that move. */
export interface Migration {
  readonly app: RunningApp;
  /** SSH destination of the old host. */
  readonly from: string;
  readonly old: OldContainer;
  readonly volumes: ReturnType<typeof volumesOf>;
}

function podSpecOf({ workload: { spec } }: RunningApp) {
  type Spec = Partial<apps.v1.DeploymentSpec & batch.v1.CronJobSpec>;
  const { template, jobTemplate } = (spec ?? {}) as Spec;
  const pod: Partial<core.v1.PodSpec> = (template ?? jobTemplate?.spec.template)?.spec ?? {};
  return pod;
}

/**
 * Pairs the folders and writable files that a container has in claims with their paths on the old
 * host. Skips existing folders (`nfs`, `hostPath`) and the media library, which do not move.
 */
export function volumesOf(app: RunningApp, sidecar: string | undefined, old: OldContainer) {
  const { containers = [], initContainers = [], volumes = [] } = podSpecOf(app);
  const claims = new Map(
    (volumes as Partial<core.v1.Volume>[]).map((one) => [one.name, one.persistentVolumeClaim]),
  );
  const container: Partial<core.v1.Container> | undefined =
    sidecar === undefined ? containers[0] : initContainers.find(({ name }) => name === sidecar);
  const row = app.config.apps[app.app];
  const settings = sidecar === undefined ? row : row?.sidecars[sidecar];
  const files = settings ? writableFiles(settings) : [];
  const mounts = container?.volumeMounts ?? [];
  const paths = new Set([...mounts.map(({ mountPath }) => mountPath), ...files]);
  return [...paths].flatMap((path) => {
    const [mount] = mounts
      .filter(({ mountPath }) => isWithin(mountPath, path))
      .sort((one, other) => other.mountPath.length - one.mountPath.length);
    const claim = mount && claims.get(mount.name)?.claimName;
    const source = old.volumes.get(posix.resolve(path));
    if (!mount || claim === undefined || claim === mediaClaim || source === undefined) return [];
    const subPath = (mount as Partial<core.v1.VolumeMount>).subPath ?? "";
    const target = posix.join("/claims", claim, subPath, posix.relative(mount.mountPath, path));
    return { path, source, claim, target, isFile: files.includes(path) };
  });
}

export const isWithin = (folder: string, path: string): boolean =>
  `${path}/`.startsWith(folder.replace(/\/*$/, "/"));

export const copyPodName = ({ app }: RunningApp): string => `migrate-${app}`;

/** A pod with the app's claims that writes as the app's user, or as root for an app that starts so. */
export function renderPod({ app, volumes }: Migration) {
  const { securityContext: own, nodeSelector, tolerations } = podSpecOf(app);
  const isRoot = ((own as Partial<core.v1.PodSecurityContext> | undefined)?.runAsUser ?? 0) === 0;
  const capabilities = { drop: ["ALL"], add: ["CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID"] };
  const claims = [...new Set(volumes.map(({ claim }) => claim))];
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: copyPodName(app), namespace: app.namespace },
    spec: {
      automountServiceAccountToken: false,
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 1,
      nodeSelector,
      tolerations,
      securityContext: isRoot ? { ...runtimeSeccomp, runAsUser: 0 } : own,
      containers: [
        {
          name: "files",
          // This image has GNU find and GNU tar.
          image: imageReference(images.postgres),
          command: ["sleep", "infinity"],
          resources: { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "512Mi" } },
          securityContext: isRoot ? { ...leastPrivilege, capabilities } : leastPrivilege,
          volumeMounts: claims.map((claim, index) => ({
            name: `data-${index}`,
            mountPath: `/claims/${claim}`,
          })),
        },
      ],
      volumes: claims.map((claimName, index) => ({
        name: `data-${index}`,
        persistentVolumeClaim: { claimName },
      })),
    },
  };
}

/**
 * Arguments for GNU find that print each file with the attributes that its copy must have. The size
 * of a folder is omitted, because it differs between file systems.
 */
const listing = (owner: string): string[] => [
  ...["-name", "lost+found", "-prune", "-o", "-type", "s", "-o"],
  ...["-type", "d", "-printf", `./%P\\0d%m %T@${owner}\\0`, "-o"],
  ...["-printf", `./%P\\0%y%m %s %T@ %l${owner}\\0`],
];

function filesIn(list: string): ReadonlyMap<string, string> {
  const pairs = list.matchAll(/([^\0]+)\0([^\0]*)\0/g);
  return new Map([...pairs].map(([, path = "", file = ""]) => [path, file]));
}

/**
 * Makes a claim equal to the old volume. Files that are equal already are not copied again.
 *
 * @param all all volumes that move. Some may be mounted inside this one.
 * @returns the number of files that differed.
 */
export async function copyFiles(
  migration: Migration,
  volume: Migration["volumes"][number],
  all: Migration["volumes"],
): Promise<number> {
  const { app, from, old } = migration;
  const [source, folder] = [shellQuote(volume.source), volume.target];
  const pod = ["--namespace", app.namespace, copyPodName(app)];
  const inPod = [...pod, "--"];
  const onClaim = (command: readonly string[], input?: string) =>
    app.kubectl(["exec", "--stdin", ...inPod, ...command], input);
  const route = { cluster: app.cluster, from };
  if (volume.isFile) {
    const [sum, copied] = await Promise.all([
      onOldHost(from, `${old.inside} cat ${source} | sha256sum`),
      onClaim(["sh", "-c", '[ ! -e "$0" ] || sha256sum <"$0"', folder]),
    ]);
    if (sum === copied) return 0;
    const write = ["sh", "-c", 'umask 0 && mkdir -p "${0%/*}" && cat >"$0"', folder];
    await stream(route, `${old.inside} cat ${source}`, [...inPod, ...write]);
    return 1;
  }

  // Skip the volumes inside this one: the old volume has only their empty mount points.
  const inner = all.flatMap(({ target }) =>
    target !== folder && isWithin(folder, target) ? `./${posix.relative(folder, target)}` : [],
  );
  const ownFiles = (text: string) =>
    new Map([...filesIn(text)].filter(([path]) => !inner.some((one) => isWithin(one, path))));
  // Only root may give files to other users, and not on every NFS server.
  const probe =
    'mkdir -p "$0"; user=$(stat -c %u "$0"); chown 1 "$0" && chown "$user" "$0" && echo yes; true';
  const keepsOwner = (await onClaim(["sh", "-c", probe, folder])) !== "";
  const list = keepsOwner ? listing(" %U:%G") : ["-mindepth", "1", ...listing("")];
  const [there, here] = await Promise.all([
    onOldHost(from, `${old.inside} find -H ${source} ${quoted(list)}`).then(ownFiles),
    // Call find by its path: a BusyBox shell would run its built-in find, which lacks -printf.
    wholeOutput(app.kubectl, pod, ["/usr/bin/find", folder, ...list]).then(ownFiles),
  ]);
  const typeOf = (file: string | undefined) => file?.charAt(0);
  const changed = [...there.keys()].filter((path) => here.get(path) !== there.get(path));
  const gone = [...here.keys()].filter(
    (path) =>
      typeOf(here.get(path)) !== typeOf(there.get(path)) &&
      !inner.some((one) => isWithin(path, one)),
  );
  if (gone.length > 0) {
    await onClaim(["sh", "-c", 'cd "$0" && xargs -0 rm -rf', folder], gone.join("\0"));
  }
  if (changed.length > 0) {
    // Replacing a file changes the time of its folder, so pack that folder too. The top folder is
    // `./`.
    const packed = new Set([...changed, ...changed.map(dirname)]);
    const names = [...there.keys()].filter((path) => packed.has(path.replace(/\/$/, "")));
    // tar exits with 1 if a file changed while it was read. The next copy gets that file.
    const options = "--format=posix --no-recursion --ignore-failed-read --null -T -";
    const pack = `${old.inside} tar -c -C ${source} ${options} || [ $? = 1 ]`;
    const owner = keepsOwner ? "--same-owner" : "--no-same-owner";
    const unpack = ["tar", "-x", "-C", folder, "--same-permissions", owner];
    await stream(route, pack, [...inPod, ...unpack], { input: names.join("\0") });
  }
  return changed.length + gone.length;
}
