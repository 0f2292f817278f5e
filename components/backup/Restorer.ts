import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Deployment } from "@pulumi/kubernetes/apps/v1/deployment";
import { ConfigMap, ServiceAccount } from "@pulumi/kubernetes/core/v1";
import { NetworkPolicy } from "@pulumi/kubernetes/networking/v1/networkPolicy";
import { Role, RoleBinding } from "@pulumi/kubernetes/rbac/v1";
import {
  ComponentResource,
  mergeOptions,
  type Resource,
  type ResourceOptions,
} from "@pulumi/pulumi";
import { imageReference, images } from "../../catalogue/images";
import { appMetadata, selectorLabels } from "../app/renderMetadata";
import { renderConfigMap, renderServiceAccount } from "../app/renderPod";
import { renderDeployment } from "../app/renderWorkloads";
import type { AppSpec } from "../app/spec";
import { renderPolicies, type GuardSettings } from "../namespace/renderGuard";
import { inheritOptions } from "../shared/options";
import { createNamespace } from "../namespace/createNamespace";
import { leastPrivilege } from "../shared/podSecurity";
import { ledgerName } from "./restorer/objects.ts";
import type { rbac } from "@pulumi/kubernetes/types/input";
import { codeChecksum } from "../shared/programText";

interface RestorerArgs {
  /** The namespace in which the restorer runs. */
  readonly namespace: string;
  /** The namespaces whose volumes, databases and apps it looks after. */
  readonly served: readonly string[];
  /** Whether the keys are new, so that no earlier cluster has backups; `first` in the `Ledger`. */
  readonly isFirst: boolean;
  readonly guards: GuardSettings;
}

const name = "restorer";

/** The restorer's modules by their path in its pod, which has them all in one folder. */
function restorerFiles(): Record<string, string> {
  const folder = join(__dirname, name);
  const paths = [
    ...readdirSync(folder).map((file) => join(folder, file)),
    ...["client.ts", "kinds.ts", "patience.ts"].map((file) => join(__dirname, "../cluster", file)),
    join(__dirname, "../shared/checksum.ts"),
  ];
  const sources = paths.map((path) => {
    const text = readFileSync(path, "utf8").replaceAll(/from "\.\.\/\.\.\/\w+\//g, 'from "./');
    return [`/${name}/${basename(path)}`, text] as const;
  });
  return { ...Object.fromEntries(sources), [`/${name}/package.json`]: '{ "type": "module" }\n' };
}

export function restorerSpec({
  namespace,
  served,
}: Pick<RestorerArgs, "namespace" | "served">): AppSpec {
  const files = restorerFiles();
  return {
    name,
    namespace,
    partOf: name,
    component: "backup",
    description: "Fills volumes and databases that have lost their data",
    image: imageReference(images.node),
    command: ["node", `/${name}/main.ts`, namespace, ...served],
    files,
    configChecksum: codeChecksum(files),
    requests: { cpu: "10m", memory: "64Mi" },
    limits: { memory: "256Mi" },
    user: 65534,
    security: leastPrivilege,
    exclusive: false,
    pod: { automountServiceAccountToken: true },
    // The run need not wait for the restorer: an app that needs it waits for its data anyway.
    awaitReady: false,
  };
}

const readVerbs = ["get", "list", "watch"];

/**
 * The pod that decides whether an empty volume is new or has lost its data, and restores it; see
 * restorer/reconcile.ts. An init container of the app cannot do that job: every start of the app
 * would depend on an NFS destination, and its network policy would have to let it reach the
 * backups.
 */
export class Restorer extends ComponentResource {
  private readonly app: AppSpec;
  readonly deployment: Resource;

  constructor(args: RestorerArgs, opts: ResourceOptions) {
    super("bramble:backup:Restorer", name, {}, { parent: opts.parent });
    const { namespace, isFirst, guards } = args;
    const app = (this.app = restorerSpec(args));
    const options = inheritOptions(this, opts, [
      createNamespace(namespace, "restricted", inheritOptions(this, opts)),
    ]);
    const from = { name, namespace, labels: selectorLabels(app) };
    const flows = [{ from, to: "apiServer", ports: [], why: "objects of the cluster" }] as const;
    const policies = guards.network ? renderPolicies(app, { ...guards.network, flows }) : [];
    const ledger = {
      metadata: { ...appMetadata(app), name: ledgerName },
      data: { first: String(isFirst) },
    };
    const dependsOn = [
      ...policies.map((one) => new NetworkPolicy(one.metadata.name, one, options)),
      new ServiceAccount(name, renderServiceAccount(app), options),
      new ConfigMap(name, renderConfigMap(app), options),
      new ConfigMap(ledgerName, ledger, { ...options, ignoreChanges: ["data.first"] }),
      this.grant(namespace, options, [
        { apiGroups: [""], resources: ["configmaps"], verbs: readVerbs },
        {
          apiGroups: [""],
          resources: ["configmaps"],
          resourceNames: [ledgerName],
          verbs: ["patch"],
        },
      ]),
    ];
    this.deployment = new Deployment(
      name,
      renderDeployment(app),
      mergeOptions(options, { dependsOn }),
    );
    this.registerOutputs();
  }

  /** Gives the restorer its rights in a namespace. */
  serve(namespace: string, options: ResourceOptions): Resource {
    return this.grant(namespace, options, [
      { apiGroups: [""], resources: ["pods"], verbs: [...readVerbs, "patch"] },
      { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] },
      { apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: readVerbs },
      {
        apiGroups: ["batch"],
        resources: ["jobs"],
        verbs: [...readVerbs, "create", "patch", "delete"],
      },
      {
        apiGroups: ["batch"],
        resources: ["cronjobs"],
        verbs: [...readVerbs, "create", "update", "patch", "delete"],
      },
      {
        apiGroups: ["apps"],
        resources: ["deployments/scale", "statefulsets/scale"],
        verbs: ["get", "patch"],
      },
      { apiGroups: ["batch"], resources: ["cronjobs/status"], verbs: ["patch"] },
      {
        apiGroups: ["postgresql.cnpg.io"],
        resources: ["databases", "databaseroles"],
        verbs: [...readVerbs, "patch"],
      },
    ]);
  }

  /** Lets the restorer resume these Applications of Argo CD. */
  letResume(namespace: string, resourceNames: string[], options: ResourceOptions): Resource {
    const rule = { apiGroups: ["argoproj.io"], resources: ["applications"], verbs: ["patch"] };
    // Several stacks may share one Argo CD, so the Role is named after this restorer's namespace.
    return this.grant(namespace, options, [{ ...rule, resourceNames }], this.app.namespace);
  }

  private grant(
    namespace: string,
    options: ResourceOptions,
    rules: rbac.v1.PolicyRule[],
    roleName: string = name,
  ): Resource {
    const metadata = { ...appMetadata(this.app), namespace, name: roleName };
    const role = new Role(`${namespace}-${name}`, { metadata, rules }, options);
    const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: roleName };
    const subjects = [{ kind: "ServiceAccount", name, namespace: this.app.namespace }];
    return new RoleBinding(
      `${namespace}-${name}`,
      { metadata, roleRef, subjects },
      { ...options, dependsOn: [role] },
    );
  }
}
