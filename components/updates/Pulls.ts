import { deadHost } from "../cluster/nodes";
import { patience } from "../cluster/rollout/pods";
import { runError } from "../engine/runError";
import { leastPrivilege } from "../shared/podSecurity";
import { actionLabel } from "../backup/restorer/jobs.ts";
import {
  type App,
  type Cluster,
  type Controller,
  keyOf,
  livePods,
  podTemplate,
  readDeployed,
  runsBesideApp,
  savedFolder,
  type Template,
} from "./deployed";
import { runJob } from "../backup/runJobs";

/** Pulls new images before they are needed, each once in a run. */
export class Pulls {
  private readonly begun = new Map<string, Promise<void>>();

  /**
   * Pulls the new images of an app, and of its canary.
   *
   * @param nextOf the controller that is to replace a live one.
   */
  async forApp(
    cluster: Cluster,
    app: App,
    nextOf: (live: Controller) => Controller | undefined,
  ): Promise<void> {
    for (const live of app.controllers) {
      const next = nextOf(live);
      if (next?.spec)
        await this.once(keyOf(next), () => pullImages(cluster, app, live, podTemplate(next)));
    }
  }

  /** Pulls a backup job's new client image. The jobs of all databases on a server share one pull. */
  forBackupJob(cluster: Cluster, old: Controller, wanted: Controller): Promise<void> {
    const key = [old.metadata.namespace, clientImage(old), clientImage(wanted)].join();
    return this.once(key, () => pullClient(cluster, old, wanted));
  }

  private once(key: string, work: () => Promise<void>): Promise<void> {
    const begun = this.begun.get(key) ?? work();
    this.begun.set(key, begun);
    return begun;
  }
}

const imagesIn = ({ spec }: Template) => [
  ...new Set(
    [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((one) => one.image),
  ),
];

/**
 * Pulls an app's new images while its old version still serves. Once the app is stopped, the pull
 * would add to its downtime, and a typo in an image would be an outage.
 *
 * @throws RunError if an image cannot be pulled.
 */
export async function pullImages(cluster: Cluster, app: App, live: Controller, wanted: Template) {
  const images = imagesIn(wanted).filter((one) => !imagesIn(podTemplate(live)).includes(one));
  if (images.length === 0) return;
  const { nodeSelector } = wanted.spec ?? {};
  const pods = (await livePods(cluster.api, live)).filter((pod) => !pod.metadata.deletionTimestamp);
  const volumes = app.data.filter(({ cronJob }) => savedFolder(cronJob) && !runsBesideApp(cronJob));
  const host =
    nodeSelector?.["kubernetes.io/hostname"] ?? pods[0]?.spec.nodeName ?? volumes[0]?.hosts[0];
  const serves = live.spec.jobTemplate !== undefined || pods.some((pod) => pod.spec.nodeName);
  // An app that has no pod on a live host is down already, so an early pull gains nothing.
  if (serves && !(await deadHost(cluster.api, [host])))
    await pull(cluster, live.metadata, images, wanted, host);
}

/** Pulls an app's present images on the host to which it is about to move. */
export const pullOnHost = (cluster: Cluster, app: Controller, host: string): Promise<void> =>
  pull(cluster, app.metadata, imagesIn(podTemplate(app)), podTemplate(app), host);

/**
 * Pulls a backup job's new client image before the job gets it. The job uses the image of the
 * database server, and is updated before that server. A typo in the image would otherwise break the
 * backups of a server that keeps running.
 *
 * @throws RunError if the image cannot be pulled.
 */
export async function pullClient(cluster: Cluster, old: Controller, wanted: Controller) {
  const [before, image] = [old, wanted].map(clientImage);
  if (before === undefined || image === undefined || image === before) return;
  const { data } = await readDeployed(cluster.api, { namespaces: [old.metadata.namespace] });
  const host = data.find(({ cronJob }) => keyOf(cronJob) === keyOf(old))?.hosts[0];
  if (host !== undefined && !(await deadHost(cluster.api, [host])))
    await pull(cluster, old.metadata, [image], podTemplate(wanted), host);
}

/** The image of a backup job's step that talks to a database server. */
export const clientImage = (job: Controller): string | undefined =>
  podTemplate(job).spec?.initContainers?.find(({ name }) =>
    ["postgres", "mariadb", "dump"].includes(name ?? ""),
  )?.image;

async function pull(
  cluster: Cluster,
  { name, namespace }: Controller["metadata"],
  images: readonly (string | undefined)[],
  wanted: Template,
  host: string | undefined,
) {
  const { nodeSelector, tolerations, imagePullSecrets } = wanted.spec ?? {};
  const spec = {
    ...(host === undefined ? { nodeSelector } : { nodeName: host }),
    tolerations,
    imagePullSecrets,
    restartPolicy: "Never",
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65534,
      seccompProfile: { type: "RuntimeDefault" },
    },
    containers: images.map((image, index) => ({
      name: `image-${index}`,
      image,
      imagePullPolicy: "IfNotPresent",
      command: ["true"],
      resources: { requests: { cpu: "1m", memory: "8Mi" }, limits: { memory: "32Mi" } },
      securityContext: leastPrivilege,
    })),
  };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: `pull-${name}`, namespace, labels: { [actionLabel]: "pull" } },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: patience.pulling,
      ttlSecondsAfterFinished: 60,
      template: { spec },
    },
  };
  const { result, notes } = await runJob(cluster, job);
  // The Job is only a means, so its name would distract from the image.
  const reason = notes.join().replace(`job ${job.metadata.name} does not start: `, "");
  if (result === "failed") throw runError(`${name} is not updated, and runs on: ${reason}`);
}
