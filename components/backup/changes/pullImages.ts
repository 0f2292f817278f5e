import { deadHost } from "../../cluster/nodes";
import { runError } from "../../cluster/runError";
import { leastPrivilege } from "../../podSecurity";
import { actionLabel } from "../restorer/jobs.ts";
import {
  type App,
  type Cluster,
  type Controller,
  livePods,
  podTemplate,
  runsBesideApp,
  savedFolder,
  type Template,
} from "./deployed";
import { runJob } from "./runJobs";

const imagesIn = ({ spec }: Template) => [
  ...new Set(
    [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((one) => one.image),
  ),
];

/**
 * Pulls an app's new images while its old version serves. Afterwards a download would be downtime,
 * and a typo an outage.
 *
 * @throws RunError if an image cannot be pulled.
 */
export async function pullImages(cluster: Cluster, app: App, live: Controller, wanted: Template) {
  const images = imagesIn(wanted).filter((one) => !imagesIn(podTemplate(live)).includes(one));
  if (images.length === 0) return;
  const { name, namespace } = live.metadata;
  const { nodeSelector, tolerations, imagePullSecrets } = wanted.spec ?? {};
  const pods = (await livePods(cluster.api, live)).filter((pod) => !pod.metadata.deletionTimestamp);
  const volumes = app.data.filter(({ cronJob }) => savedFolder(cronJob) && !runsBesideApp(cronJob));
  const host =
    nodeSelector?.["kubernetes.io/hostname"] ?? pods[0]?.spec.nodeName ?? volumes[0]?.hosts[0];
  const serves = live.spec.jobTemplate !== undefined || pods.some((pod) => pod.spec.nodeName);
  // Without a pod on a host that is up, there is nothing to protect.
  if (!serves || (await deadHost(cluster.api, [host]))) return;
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
      activeDeadlineSeconds: 3600,
      ttlSecondsAfterFinished: 60,
      template: { spec },
    },
  };
  const { result, notes } = await runJob(cluster, job);
  if (result === "failed") throw runError(`${name} is not updated, and runs on: ${notes.join()}`);
}
