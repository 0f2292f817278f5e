import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { batch, core, rbac } from "@pulumi/kubernetes/types/input";
import { type ChartRow, isChartDirectory, releaseName } from "../../catalogue/charts";
import { leastPrivilege } from "../shared/podSecurity";
import { chartReference } from "./chartReference";
import { imageReference, images } from "../../catalogue/images";
import { labelsOf } from "../shared/metadata";
import { resources } from "../shared/resources";

/** Input of the Job that applies a chart's CRDs. */
export interface DefinitionsSettings {
  readonly row: ChartRow;
  /** Names of the CRDs. */
  readonly definitions: readonly string[];
  /** See {@link chartReference}. */
  readonly mirror?: string | undefined;
}

const script = "fetch-definitions.sh";

const scriptFolder = "/scripts";

const workFolder = "/work";

const archiveFolder = "/chart";

const archiveKey = "chart.tgz";

const nobody = 65534;

const container = { resources: resources("10m", "32Mi", "128Mi"), securityContext: leastPrivilege };

function metadata({ row }: DefinitionsSettings) {
  const name = `${releaseName(row)}-definitions`;
  return {
    name,
    labels: labelsOf(name, "definitions", releaseName(row), row.version),
    annotations: { description: `Applies the custom resource definitions of ${row.chart}` },
  };
}

/** The chart archive from a local directory, which must be copied into the cluster. */
function archiveOf({ row, mirror }: DefinitionsSettings): string | undefined {
  return mirror !== undefined && isChartDirectory(mirror)
    ? chartReference(row, mirror).chart
    : undefined;
}

function fetchArguments(settings: DefinitionsSettings): string[] {
  const { row, definitions, mirror } = settings;
  const { chart, version, repositoryOpts } = chartReference(row, mirror);
  const source = archiveOf(settings) === undefined ? chart : `${archiveFolder}/${archiveKey}`;
  return [workFolder, source, version, repositoryOpts?.repo ?? "-", ...definitions];
}

/** A ConfigMap with the script and, for a chart from a local directory, its archive. */
export function renderDefinitionsConfigMap(settings: DefinitionsSettings): core.v1.ConfigMap {
  const archive = archiveOf(settings);
  return {
    metadata: { ...metadata(settings), namespace: settings.row.namespace },
    data: { [script]: readFileSync(join(__dirname, "container", script), "utf8") },
    ...(archive !== undefined && {
      binaryData: { [archiveKey]: readFileSync(archive).toString("base64") },
    }),
  };
}

export function renderDefinitionsAccount(settings: DefinitionsSettings): core.v1.ServiceAccount {
  return {
    metadata: { ...metadata(settings), namespace: settings.row.namespace },
    automountServiceAccountToken: false,
  };
}

/** Allows the Job to create and update these CRDs, but not to delete them. */
export function renderDefinitionsRole(settings: DefinitionsSettings): rbac.v1.ClusterRole {
  return {
    metadata: metadata(settings),
    rules: [
      {
        apiGroups: ["apiextensions.k8s.io"],
        resources: ["customresourcedefinitions"],
        resourceNames: [...settings.definitions],
        verbs: ["get", "create", "patch"],
      },
    ],
  };
}

export function renderDefinitionsBinding(
  settings: DefinitionsSettings,
): rbac.v1.ClusterRoleBinding {
  const { name } = metadata(settings);
  const { namespace } = settings.row;
  return {
    metadata: metadata(settings),
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name },
    subjects: [{ kind: "ServiceAccount", name, namespace }],
  };
}

/**
 * A Job that extracts the CRDs from the chart and applies them, even if another tool created them.
 *
 * Helm's own mechanism, `crds/`, only creates missing CRDs.
 */
export function renderDefinitionsJob(settings: DefinitionsSettings): batch.v1.Job {
  const meta = metadata(settings);
  const temporary = { name: "temporary", mountPath: "/tmp" };
  const work = { name: "work", mountPath: workFolder };
  const files = { name: "files", readOnly: true };
  return {
    metadata: {
      ...meta,
      namespace: settings.row.namespace,
      // If it failed, the next `pulumi up` runs it again.
      annotations: { ...meta.annotations, "pulumi.com/replaceUnready": "true" },
    },
    spec: {
      // With the growing delay between restarts, the tries then span more than two minutes.
      backoffLimit: 6,
      template: {
        metadata: { labels: meta.labels },
        spec: {
          restartPolicy: "OnFailure",
          serviceAccountName: meta.name,
          automountServiceAccountToken: true,
          securityContext: {
            runAsNonRoot: true,
            runAsUser: nobody,
            runAsGroup: nobody,
            fsGroup: nobody,
            seccompProfile: { type: "RuntimeDefault" },
          },
          initContainers: [
            {
              ...container,
              name: "fetch",
              image: imageReference(images.helm),
              command: ["sh", `${scriptFolder}/${script}`, ...fetchArguments(settings)],
              env: ["HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME"].map((name) => ({
                name,
                value: "/tmp/helm",
              })),
              volumeMounts: [
                work,
                temporary,
                { ...files, mountPath: scriptFolder },
                { ...files, mountPath: archiveFolder },
              ],
            },
          ],
          containers: [
            {
              ...container,
              name: "apply",
              image: imageReference(images.kubectl),
              command: ["kubectl"],
              args: [
                ...["apply", "--server-side", "--force-conflicts", "--field-manager", "bramble"],
                ...["--filename", workFolder],
              ],
              env: [{ name: "HOME", value: "/tmp" }],
              volumeMounts: [work, temporary],
            },
          ],
          volumes: [
            { name: "work", emptyDir: {} },
            { name: "temporary", emptyDir: {} },
            { name: "files", configMap: { name: meta.name } },
          ],
        },
      },
    },
  };
}
