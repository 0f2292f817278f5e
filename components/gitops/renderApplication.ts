import { charts } from "../../catalogue/charts";
import { appKinds, type DeliveredKind, deliveredKinds, resourceOf } from "../../catalogue/kinds";
import type { Config } from "../../config/schema";
import { labelsOf } from "../shared/metadata";

/** The namespace in which Argo CD looks for Applications. */
export const argoCdNamespace = ({
  platform,
  delivery,
}: Pick<Config, "platform" | "delivery">): string =>
  platform.argocd.enabled ? charts.argoCd.namespace : delivery.namespace;

/** What is delivered: the media stack, or the user's own apps. */
export interface Subject {
  /** Type of the component that owns the objects while Pulumi delivers them. */
  readonly owner: "MediaStack" | "OwnApps";
  /** Name of its AppProject. */
  readonly project: string;
  readonly partOf: string;
  readonly title: string;
  readonly kinds: readonly DeliveredKind[];
  /** Whether Argo CD may create and label its namespace. */
  readonly hasNamespace: boolean;
}

/** Source and destination of the stack's Application. */
export interface DeliverySettings {
  readonly subject: Subject;
  /** Namespace in which Argo CD looks for Applications. */
  readonly argoCdNamespace: string;
  readonly repository: string;
  /** Branch or tag. */
  readonly revision: string;
  /** Directory in the repository. */
  readonly path: string;
  /** Namespace of the workloads. */
  readonly namespace: string;
  /** Labels for the namespace, in case Argo CD has to create it. */
  readonly namespaceLabels: Readonly<Record<string, string>>;
  /** Environments on other clusters or in other namespaces. */
  readonly environments: readonly DeliveredEnvironment[];
}

/** Another environment that the same Argo CD deploys. */
interface DeliveredEnvironment {
  readonly name: string;
  /** URL of the cluster's API, as registered in Argo CD. */
  readonly server: string;
  readonly namespace: string;
  readonly revision: string;
  readonly path: string;
}

/** Credentials for the repository: a token or an SSH key, or neither for a public repository. */
export interface RepositoryLogin<Value> {
  readonly username: string;
  readonly token?: Value | undefined;
  readonly sshKey?: Value | undefined;
}

export const applicationName = "media-stack";

export const mediaSubject: Subject = {
  owner: "MediaStack",
  project: "media",
  partOf: applicationName,
  title: "the media stack",
  kinds: deliveredKinds,
  hasNamespace: true,
};

export const appsSubject: Subject = {
  owner: "OwnApps",
  project: "apps",
  partOf: "apps",
  title: "the namespace apps",
  kinds: appKinds,
  hasNamespace: false,
};

/**
 * Annotation of an Application that a restore has paused: its `syncPolicy.automated` before the
 * pause.
 */
export const automatedNote = "bramble.dev/automated-before-copy";

/** Annotation of the Application: its `metadata.generation` when Pulumi last found it paused. */
export const resumedAt = "bramble.dev/resumed-at";

/** What the Application declares so that it is not paused after `pulumi up`. */
export interface Resumed {
  /** Value of {@link resumedAt}. */
  readonly at?: string | undefined;
  /** Whether Argo CD knows `automated.enabled`. Before 3.1 it would refuse the field. */
  readonly hasSwitch?: boolean;
}

/** URL of the cluster that Argo CD itself runs on. */
const ownServer = "https://kubernetes.default.svc";

const apiVersion = "argoproj.io/v1alpha1";

/** A Kustomize patch that Argo CD applies to the manifests from Git. */
export interface KustomizePatch<Text> {
  readonly target: { readonly kind: string; readonly name: string };
  readonly patch: Text;
}

function metadata(settings: DeliverySettings, name: string, description: string) {
  return {
    name,
    namespace: settings.argoCdNamespace,
    labels: labelsOf(name, undefined, settings.subject.partOf),
    annotations: { description },
  };
}

/**
 * A patch that adds the checksum of a Deployment's secrets as a pod annotation. It is not in Git
 * because it is derived from the Pulumi state. Rotating a secret changes the patch, which restarts
 * only the Deployments that use it.
 */
export function checksumPatch(deployment: string, digest: string): string {
  return [
    "apiVersion: apps/v1",
    "kind: Deployment",
    `metadata: {name: ${deployment}}`,
    `spec: {template: {metadata: {annotations: {checksum/secrets: "${digest}"}}}}`,
    "",
  ].join("\n");
}

/**
 * The AppProject. It allows only this repository, these namespaces and these kinds. The only
 * cluster-scoped resources it allows are the namespaces themselves, so that Argo CD can create and
 * label them.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/operator-manual/project-specification/
 */
export function renderProject(settings: DeliverySettings) {
  const { environments, namespace, repository, subject } = settings;
  const targets = [{ server: ownServer, namespace }, ...environments];
  const destinations = new Map(
    targets.map(({ server, namespace }) => [`${server} ${namespace}`, { server, namespace }]),
  );
  const names = [...new Set(targets.map((place) => place.namespace))];
  return {
    apiVersion,
    kind: "AppProject",
    metadata: metadata(settings, subject.project, `What may be delivered to ${subject.title}`),
    spec: {
      sourceRepos: [repository],
      destinations: [...destinations.values()],
      ...(subject.hasNamespace && {
        clusterResourceWhitelist: names.map((name) => ({ group: "", kind: "Namespace", name })),
      }),
      namespaceResourceWhitelist: subject.kinds.map(({ group, kind }) => ({ group, kind })),
    },
  };
}

/**
 * Automated sync with pruning, self-healing and retries with backoff. An empty directory is never
 * synced.
 */
export function syncPolicy(namespaceLabels: Readonly<Record<string, string>>, hasSwitch = false) {
  return {
    automated: {
      ...(hasSwitch && { enabled: true }),
      prune: true,
      selfHeal: true,
      allowEmpty: false,
    },
    syncOptions: ["CreateNamespace=true", "PrunePropagationPolicy=foreground", "PruneLast=true"],
    retry: { limit: 5, backoff: { duration: "5s", factor: 2, maxDuration: "3m" } },
    managedNamespaceMetadata: { labels: { ...namespaceLabels } },
  };
}

/** The `spec` of an Application, or of the template in an ApplicationSet. */
export function applicationSpec<Text, Policy>(
  settings: DeliverySettings & { readonly server?: string },
  policy: Policy,
  patches: readonly KustomizePatch<Text>[] = [],
) {
  const { subject, repository, revision, path, server = ownServer, namespace } = settings;
  return {
    project: subject.project,
    source: {
      repoURL: repository,
      targetRevision: revision,
      path,
      ...(patches.length > 0 && { kustomize: { patches: [...patches] } }),
    },
    destination: { server, namespace },
    syncPolicy: policy,
    revisionHistoryLimit: 10,
  };
}

/**
 * The Application. It has no finalizer, so deleting it keeps all deployed resources.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/application-specification/
 */
export function renderApplication<Text>(
  settings: DeliverySettings,
  patches: readonly KustomizePatch<Text>[],
  { at, hasSwitch }: Resumed = {},
) {
  const own = metadata(settings, applicationName, "Delivers the media stack from Git");
  return {
    apiVersion,
    kind: "Application",
    metadata: { ...own, annotations: { ...own.annotations, ...(at && { [resumedAt]: at }) } },
    spec: applicationSpec(settings, syncPolicy(settings.namespaceLabels, hasSwitch), patches),
  };
}

/** @see https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/ */
export function renderSet<Spec>(
  settings: DeliverySettings,
  name: string,
  description: string,
  spec: Spec,
) {
  return {
    apiVersion,
    kind: "ApplicationSet",
    metadata: metadata(settings, name, description),
    spec: { goTemplate: true, goTemplateOptions: ["missingkey=error"], ...spec },
  };
}

/**
 * The ApplicationSet for the other environments. Deleting it keeps its Applications and their
 * resources.
 */
export function renderApplicationSet(settings: DeliverySettings) {
  const elements = settings.environments.map(({ name, ...rest }) => ({
    environment: name,
    ...rest,
  }));
  const each = {
    ...settings,
    revision: "{{.revision}}",
    path: "{{.path}}",
    server: "{{.server}}",
    namespace: "{{.namespace}}",
  };
  const name = `${applicationName}-environments`;
  return renderSet(settings, name, "Delivers the media stack of other environments", {
    syncPolicy: { preserveResourcesOnDeletion: true },
    generators: [{ list: { elements } }],
    template: {
      metadata: { name: `${applicationName}-{{.environment}}` },
      spec: applicationSpec(each, syncPolicy(settings.namespaceLabels)),
    },
  });
}

/** The Secret with the repository's credentials, without its data. */
export function renderRepositoryShell(settings: DeliverySettings) {
  const { project, title } = settings.subject;
  const { labels, ...rest } = metadata(
    settings,
    `${project}-repository`,
    `Opens the repository that ${title} is delivered from`,
  );
  return {
    apiVersion: "v1" as const,
    kind: "Secret" as const,
    metadata: { ...rest, labels: { ...labels, "argocd.argoproj.io/secret-type": "repository" } },
    type: "Opaque",
  };
}

const readVerbs = ["get", "list", "watch"];

const writeVerbs = [...readVerbs, "create", "update", "patch", "delete"];

const rbacGroup = "rbac.authorization.k8s.io";

/** Kinds that Argo CD must watch in addition: the children of deployed objects, and CRDs. */
const watchedKinds: readonly DeliveredKind[] = [
  { group: "", kind: "Namespace" },
  { group: "", kind: "Pod" },
  { group: "apps", kind: "ReplicaSet" },
  { group: "apiextensions.k8s.io", kind: "CustomResourceDefinition" },
];

/**
 * Combines all kinds into one rule, which is safe because no resource name exists in two of the
 * groups.
 */
function rule(kinds: readonly DeliveredKind[], verbs: string[]) {
  const names = kinds.map(({ group, kind }) => resourceOf(`${group}/v1`, kind).split(".")[0] ?? "");
  return { apiGroups: [...new Set(kinds.map(({ group }) => group))], resources: names, verbs };
}

function binding(kind: "ClusterRole" | "Role", name: string, namespace: string) {
  return {
    roleRef: { apiGroup: rbacGroup, kind, name },
    subjects: ["argocd-application-controller", "argocd-server"].map((account) => ({
      kind: "ServiceAccount",
      name: account,
      namespace,
    })),
  };
}

/**
 * Gives Argo CD read access to the deployed kinds in the whole cluster, because it watches all
 * namespaces. Argo CD checks its permissions when it starts, so these rules are part of its
 * release.
 *
 * @param delivered namespace that Argo CD may create and label.
 * @param hasApps whether it delivers the user's own apps, which have more kinds.
 * @see https://argo-cd.readthedocs.io/en/stable/operator-manual/security/#cluster-rbac
 */
export function renderWatchRights(
  argoNamespace: string,
  delivered: string | undefined,
  hasApps = false,
) {
  const name = "argocd-watch";
  const common = { apiVersion: `${rbacGroup}/v1`, metadata: { name } };
  const namespaceRule = {
    ...rule([{ group: "", kind: "Namespace" }], ["create", "patch"]),
    resourceNames: [delivered],
  };
  return [
    {
      ...common,
      kind: "ClusterRole",
      rules: [
        rule(
          [...new Set([...deliveredKinds, ...(hasApps ? appKinds : [])]), ...watchedKinds],
          readVerbs,
        ),
        ...(delivered === undefined ? [] : [namespaceRule]),
      ],
    },
    { ...common, kind: "ClusterRoleBinding", ...binding("ClusterRole", name, argoNamespace) },
  ];
}

/** Gives Argo CD write access to the deployed kinds in the stack's namespace. */
export function renderDeliverRights(
  argoNamespace: string,
  namespace: string,
  kinds = deliveredKinds,
) {
  const name = "argocd-deliver";
  const metadata = { name, namespace, labels: labelsOf(name) };
  return {
    role: {
      metadata,
      rules: [
        rule(kinds, writeVerbs),
        // For the events and logs in its web interface.
        { apiGroups: [""], resources: ["events", "pods/log"], verbs: ["get", "list"] },
      ],
    },
    binding: { metadata, ...binding("Role", name, argoNamespace) },
  };
}
