import { CustomResource } from "@pulumi/kubernetes/apiextensions";
import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import { Role, RoleBinding } from "@pulumi/kubernetes/rbac/v1";
import {
  ComponentResource,
  type Input,
  log,
  output,
  type Output,
  type Resource,
  unsecret,
} from "@pulumi/pulumi";
import type { Api } from "../cluster/api";
import { readPause } from "./pause";
import { childOptions, type ChildScope } from "../shared/options";
import {
  checksumPatch,
  type DeliverySettings,
  type KustomizePatch,
  renderApplication,
  renderApplicationSet,
  renderDeliverRights,
  renderProject,
  renderRepositoryShell,
  type RepositoryLogin,
  type Resumed,
} from "./renderApplication";

/** What Argo CD needs to deliver a workload. */
export interface AccessArgs {
  readonly settings: DeliverySettings;
  readonly login: RepositoryLogin<Output<string>>;
  /** Checksum of the secrets of each app that has any. */
  readonly secretChecksums: ReadonlyMap<string, Output<string>>;
  /** `dependsOn`: the Argo CD release and the resources that the workloads need first. */
  readonly scope: ChildScope;
}

interface DeliveryArgs extends AccessArgs {
  readonly resumed: Output<Resumed>;
}

/**
 * Creates what an Application needs first: the repository's Secret, RBAC rules and the project.
 *
 * @returns resource options: `here` for Applications that deliver to this namespace, `elsewhere`
 *   for those that deliver to other environments.
 */
export function createAccess(name: string, args: AccessArgs, parent: Resource) {
  const { settings, scope } = args;
  const { argoCdNamespace, namespace, subject } = settings;
  const after = (...needs: readonly Resource[]) =>
    childOptions(parent, { ...scope, dependsOn: [...(scope.dependsOn ?? []), ...needs] });
  const repository = new Secret(
    `${name}-repository`,
    { ...renderRepositoryShell(settings), data: repositoryData(args) },
    after(),
  );
  const rights = renderDeliverRights(argoCdNamespace, namespace, subject.kinds);
  const role = new Role(`${name}-deliver`, rights.role, after());
  const binding = new RoleBinding(`${name}-deliver`, rights.binding, after(role));
  const project = new CustomResource(`${name}-project`, renderProject(settings), after());
  return { here: after(repository, project, binding), elsewhere: after(repository, project) };
}

/**
 * Reads from the cluster what the Application must declare to run. If that fails, it only warns.
 *
 * @param isOwnArgoCd whether Bramble installs Argo CD, whose version then has `automated.enabled`.
 */
export function resumedOf(
  api: Input<Api | undefined>,
  namespace: string,
  isOwnArgoCd: boolean,
): Output<Resumed> {
  const warn = async (error: unknown): Promise<Resumed> => {
    await log.warn(`Argo CD may be paused: its Application cannot be read (${String(error)})`);
    return {};
  };
  const resumed = output(api).apply(async (found) => {
    const live = found && (await readPause(found, namespace).catch(warn));
    return { ...live, ...(isOwnArgoCd && { hasSwitch: true }) };
  });
  return unsecret(resumed);
}

/**
 * Argo CD's objects for a stack that it deploys: RBAC rules, project, repository and Application.
 */
export class Delivery extends ComponentResource {
  constructor(name: string, args: DeliveryArgs) {
    super("bramble:gitops:Delivery", name);
    const { settings, secretChecksums } = args;
    const { here, elsewhere } = createAccess(name, args, this);
    const patches = [...secretChecksums]
      .sort(([left], [right]) => (left < right ? -1 : 1))
      .map(([deployment, digest]): KustomizePatch<Output<string>> => ({
        target: { kind: "Deployment", name: deployment },
        patch: digest.apply((text) => checksumPatch(deployment, text)),
      }));
    const application = renderApplication(settings, patches);
    const running = args.resumed.apply((resumed) => renderApplication(settings, [], resumed));
    new CustomResource(
      `${name}-application`,
      {
        ...application,
        metadata: { ...application.metadata, annotations: running.metadata.annotations },
        spec: { ...application.spec, syncPolicy: running.spec.syncPolicy },
      },
      here,
    );
    if (settings.environments.length > 0)
      new CustomResource(`${name}-environments`, renderApplicationSet(settings), elsewhere);
    this.registerOutputs();
  }
}

/**
 * Data of the repository's Secret. All values are base64-encoded, including those that are not
 * secret.
 */
function repositoryData({ settings, login }: AccessArgs) {
  const encode = (text: string) => Buffer.from(text).toString("base64");
  const { username, token, sshKey } = login;
  return {
    type: encode("git"),
    url: encode(settings.repository),
    project: encode(settings.subject.project),
    ...(token && { username: encode(username), password: token.apply(encode) }),
    ...(sshKey && { sshPrivateKey: sshKey.apply(encode) }),
  };
}
