import { posix } from "node:path";
import type { apps, core } from "@pulumi/kubernetes/types/output";
import { type Api, list, read } from "../cluster/api";
import type { StoredObject } from "../cluster/objects";
import { renderCluster } from "../platform/postgres/renderPostgres";
import { containerPath, containersOf, formerNames } from "../../config/apps/schema";
import { type Mount, mountsOf } from "../../config/apps/volumes";
import { postgresSettings, usedServices } from "../../config/derived";
import {
  isPostgresImage,
  postgresFolders,
  postgresMajor,
  postgresUpgrade,
} from "../../config/apps/postgresImages";
import { withoutLink } from "../../config/hostFolders";
import type { Config } from "../../config/schema";
import { appsNamespace } from "../../catalogue/network";
import type { Sparse } from "../shared/sparse";

interface ClusterImage {
  readonly imageName?: string;
  readonly imageCatalogRef?: { readonly major: number };
}

interface Cluster {
  readonly spec: ClusterImage;
  /** After a failed upgrade, the data is older than `spec` says. */
  readonly status?: { readonly pgDataImageInfo?: { image: string; majorVersion: number } };
}

const majorOf = ({ imageCatalogRef, imageName = "" }: ClusterImage) =>
  imageCatalogRef?.major ?? postgresMajor(imageName);

const refusal = (path: string, wanted: number, found: number, value: string | number) =>
  `bramble:${path}: PostgreSQL ${wanted} cannot open the data of PostgreSQL ${found}: set ${value}; to change the version, ${postgresUpgrade}`;

/**
 * Refuses another major version for the shared server. CloudNativePG would stop all databases and
 * convert their files, with no way back.
 */
async function sharedServer(config: Config, api: Api): Promise<string[]> {
  if (!usedServices(config).includes("postgres")) return [];
  const { apiVersion, metadata, spec } = renderCluster(postgresSettings(config));
  const path = `/apis/${apiVersion}/namespaces/${metadata.namespace}/clusters/${metadata.name}`;
  const cluster = await read<Cluster>(api, path);
  if (cluster === undefined) return [];
  const { image = cluster.spec.imageName ?? "", majorVersion: found = majorOf(cluster.spec) } =
    cluster.status?.pgDataImageInfo ?? {};
  // CloudNativePG itself refuses a tag without a version.
  const wanted = majorOf(spec);
  if (wanted === undefined || found === undefined || wanted === found) return [];
  const own: ClusterImage = config.services.postgres.spec ?? {};
  const [key, value] = own.imageCatalogRef
    ? ["spec.imageCatalogRef.major", found]
    : own.imageName
      ? ["spec.imageName", image]
      : ["version", image.replace(/@.*/, "").replace(/.*:/, "")];
  return [refusal(`services.postgres.${key}`, wanted, found, value)];
}

/** Names a folder in the same way for the stack file and for a pod. */
const folderId = (source = "", subPath = "") => posix.join(source, subPath, ".");

const folderIdOf = ({ claim, volume }: Mount) =>
  folderId(claim ?? volume.hostPath ?? volume.nfs, volume.subPath);

const sourceOf = ({ persistentVolumeClaim, hostPath, nfs }: Sparse<core.v1.Volume> = {}) =>
  persistentVolumeClaim?.claimName ??
  withoutLink(hostPath?.path ?? [nfs?.server, nfs?.path].join(":"));

/** The containers of the user's apps in the cluster, including those of stopped apps. */
async function deployedContainers(api: Api) {
  const path = `/apis/apps/v1/namespaces/${appsNamespace}/deployments`;
  const deployments = await list<StoredObject<apps.v1.Deployment>>(api, path);
  return deployments.flatMap(({ metadata, spec }) => {
    const { containers = [], initContainers = [], volumes = [] } = spec?.template?.spec ?? {};
    const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === "Always");
    return [...containers, ...sidecars].map(({ name, image = "", volumeMounts = [] }) => ({
      app: metadata.name,
      name,
      image,
      places: volumeMounts.map((mount) =>
        folderId(sourceOf(volumes.find((one) => one.name === mount.name)), mount.subPath),
      ),
    }));
  });
}

const digestOf = (image: string) => image.split("@")[1];

/** Refuses to give the data of a PostgreSQL server to another major version. */
export async function comparePostgres(config: Config, api: Api) {
  const [errors, warnings] = [await sharedServer(config, api), [] as string[]];
  let deployed: Awaited<ReturnType<typeof deployedContainers>> | undefined;
  for (const [app, row] of Object.entries(config.apps)) {
    for (const [sidecar, container] of containersOf(row)) {
      const folders = postgresFolders(container);
      if (folders.length === 0) continue;
      deployed ??= await deployedContainers(api);
      const mounts = mountsOf(app, row).filter(
        (mount) => mount.sidecar === sidecar && folders.includes(mount.mountPath),
      );
      const folderIds = mounts.map(folderIdOf);
      const holders = deployed.filter((one) => one.places.some((at) => folderIds.includes(at)));
      const names = [app, ...formerNames(row)];
      const itself = deployed.find(
        (one) => names.includes(one.app) && one.name === (sidecar ?? one.app),
      );
      const holder =
        holders.find((one) => one === itself) ?? holders.find((one) => isPostgresImage(one.image));
      const [{ image }, before] = [container, (holder ?? itself)?.image];
      if (!before || (digestOf(before) ?? before) === (digestOf(image) ?? image)) continue;
      const [wanted, found] = [postgresMajor(image), postgresMajor(before)];
      if (wanted !== undefined && wanted === found) continue;
      const path = `${containerPath(app, sidecar)}.image`;
      if (holder === undefined) {
        // The images of PostgreSQL 18 need another mount path, and a claim is named after its path.
        // So an upgrade can get a new, empty claim by accident.
        const isAccidental =
          Number(wanted) > Number(found) &&
          mounts.every(({ claim, volume }) => claim && !volume.name);
        (isAccidental ? errors : warnings).push(
          `bramble:${path}: ${image} gets another volume, without the databases of ${before}: to move them, ${postgresUpgrade}`,
        );
      } else if (wanted !== undefined && found !== undefined) {
        errors.push(refusal(path, wanted, found, before));
      } else {
        // Refuse only if the user can settle the question by naming the version in a tag.
        const isRefused = isPostgresImage(image) && (found ?? digestOf(before)) !== undefined;
        (isRefused ? errors : warnings).push(
          `bramble:${path}: ${image} may be another major version of PostgreSQL than ${before}, whose data it could not open: name the version in both tags; ${postgresUpgrade}`,
        );
      }
    }
  }
  return { errors, warnings };
}
