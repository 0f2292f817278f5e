import { CronJob } from "@pulumi/kubernetes/batch/v1/cronJob";
import { ConfigMap } from "@pulumi/kubernetes/core/v1/configMap";
import { PersistentVolume } from "@pulumi/kubernetes/core/v1/persistentVolume";
import { PersistentVolumeClaim } from "@pulumi/kubernetes/core/v1/persistentVolumeClaim";
import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import { Service } from "@pulumi/kubernetes/core/v1/service";
import { ServiceAccount } from "@pulumi/kubernetes/core/v1/serviceAccount";
import { NetworkPolicy } from "@pulumi/kubernetes/networking/v1/networkPolicy";
import * as pulumi from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random/randomPassword";
import { type KubectlPlace, volumesCommand } from "../namespace/keepVolumes";
import type { GuardSettings } from "../namespace/renderGuard";
import { renderDumpAccess } from "./dump";
import type { Keyring } from "../keyring/Keyring";
import { type Access, addProof } from "./proof";
import {
  type RenderedCronJob,
  renderBackups,
  renderSamples,
  renderTrials,
  renderVerify,
} from "./renderJobs";
import {
  renderConfigMap,
  renderExport,
  renderNetworkPolicy,
  renderServiceAccount,
} from "./renderShared";
import { passwordKey, secretKeys } from "./repository";
import { Restorer } from "./Restorer";
import { type AppBackupSettings, type BackedUpVolume, sharedName } from "./settings";
import { appsNamespace, pods } from "../../catalogue/network";
import { inheritOptions } from "../shared/options";
import { valueOf } from "../engine/outside";
import { keyedChecksum } from "../shared/checksum";
import { asFile, type Destination, nameOf } from "./destination";

export interface AppBackupsArgs {
  /** What to back up, by namespace. `prefix` starts the names of that namespace's resources. */
  readonly namespaces: readonly { readonly prefix: string; readonly settings: AppBackupSettings }[];
  /** Rotation of the password. Increase by one to rotate it. */
  readonly rotation: number;
  readonly keyring: Keyring;
  /** Namespace of the {@link Restorer}. */
  readonly restorer: string;
  readonly guards: GuardSettings;
  readonly kubectl: KubectlPlace;
  /** It is proven when it is new or has changed. Unset if the hosts keep the backups. */
  readonly destination?: Destination | undefined;
  /** Credentials for the destination. Those that its kind does not need are unset. */
  readonly credentials: {
    readonly s3AccessKey: pulumi.Output<string> | undefined;
    readonly s3SecretKey: pulumi.Output<string> | undefined;
    readonly sshKey: pulumi.Output<string> | undefined;
    /** Credentials for the places that are only read, by their key in the Secret. */
    readonly former?: Readonly<Record<string, pulumi.Output<string> | undefined>>;
  };
}

/**
 * Encrypted backups of the apps' volumes and databases, a weekly restore test, and the restorer.
 *
 * The password is created in any case, so that old backups can still be opened if the feature is
 * turned off and on again. Previous passwords are kept too, because the repository may still use
 * one of them.
 */
export class AppBackups extends pulumi.ComponentResource {
  /** Password of the restic repository; secret. */
  readonly password: pulumi.Output<string>;
  /** The resource that is created last in each namespace. */
  readonly ready: pulumi.Resource[] = [];
  private readonly passwords: Readonly<Record<string, pulumi.Output<string>>>;
  private readonly restorer: Restorer | undefined;
  private readonly served: readonly string[];
  private readonly access: pulumi.Output<Access> | undefined;
  /** Proofs run one after the other, because two jobs that create a repository may corrupt it. */
  private lastProof: Promise<unknown> = Promise.resolve();

  constructor(
    name: string,
    private readonly args: AppBackupsArgs,
    private readonly options: pulumi.ResourceOptions,
  ) {
    // No resource options here: the password is made before there is a cluster.
    super("bramble:ops:AppBackups", name);
    const { namespaces, rotation, keyring, guards } = args;
    const generated = Array.from({ length: rotation }, (_, index) => {
      const key = passwordKey(rotation - index);
      const { result } = new RandomPassword(
        `${name}-${key}`,
        { length: 48, special: false },
        { parent: this },
      );
      return [key, pulumi.secret(result)] as const;
    });
    const key = keyring.keep(
      "appBackupPassword",
      String(rotation),
      ...generated.map(([, value]) => value),
    );
    this.password = key.value;
    this.passwords = {
      // `bramble cluster adopt` reads the generated passwords from these keys of the Secret.
      ...Object.fromEntries(generated),
      [passwordKey(rotation)]: key.value,
      // Add the earlier passwords in the state: this checkout's keyring may lack a rotation.
      [secretKeys.formerPasswords]: pulumi
        .all([key.former, pulumi.all(generated.slice(1).map(([, value]) => value))])
        .apply((lists) => asFile([...new Set(lists.flat())].join("\n"))),
    };
    // The first password is the salt, because no rotation changes it.
    this.access = accessOf(args, generated.at(-1)?.[1] ?? key.value);
    // A database is backed up in its server's namespace, but the restorer must also be able to
    // start its app. A media app has a volume, and so its namespace is served anyway. Every other
    // database except Hydra's belongs to one of the user's apps.
    const withVolume = namespaces.flatMap(({ settings }) =>
      settings.backedUp.flatMap((one) => ("claim" in one ? one.app : [])),
    );
    const withDataOrApps = namespaces.flatMap(({ settings: { namespace, backedUp } }) => {
      const hasOwnApp = backedUp.some(
        (one) => "server" in one && !["hydra", ...withVolume].includes(one.app),
      );
      return hasOwnApp ? [namespace, appsNamespace] : namespace;
    });
    const served = [...new Set(withDataOrApps)].filter(
      (one) => one !== pods.objectBackups.namespace,
    );
    this.served = served;
    const restorer = { namespace: args.restorer, served, isFirst: keyring.isNew, guards };
    this.restorer =
      served.length > 0 ? new Restorer(restorer, inheritOptions(this, options)) : undefined;
    this.registerOutputs({});
  }

  /** The backed-up volumes of a namespace. Each needs an await container. */
  volumesIn(namespace: string): BackedUpVolume[] {
    return this.entryOf(namespace)?.settings.backedUp.filter((one) => "claim" in one) ?? [];
  }

  /** Lets the restorer resume Applications of Argo CD that an interrupted run has paused. */
  letResume(namespace: string, applications: string[], argoCd: readonly pulumi.Resource[]): void {
    if (applications.length === 0) return;
    this.restorer?.letResume(namespace, applications, inheritOptions(this, this.options, argoCd));
  }

  private entryOf(namespace: string) {
    return this.args.namespaces.find(({ settings }) => settings.namespace === namespace);
  }

  /** Options for what must wait until the destination is proven for a namespace. */
  private afterProof(name: string, settings: AppBackupSettings, needs: pulumi.Resource[]) {
    const [{ access }, options] = [this, inheritOptions(this, this.options, needs)];
    if (access === undefined) return options;
    const turn = this.lastProof.then(() => valueOf(needs.map(({ urn }) => urn)));
    const proof = (this.lastProof = addProof(`${name}-proof`, { settings, access, turn }, options));
    // A dependency on a component is one on its children, and a task has none.
    return { ...options, dependsOn: needs.map((one) => proof.then(() => one)) };
  }

  /**
   * Creates the backup jobs of a namespace, if it has any.
   *
   * @param home the resources that create the namespace.
   * @returns the resources that the namespace's apps must depend on to be able to start.
   */
  protect(namespace: string, home: readonly pulumi.Resource[]): pulumi.Resource[] {
    const entry = this.entryOf(namespace);
    const after = (resources: readonly pulumi.Resource[]) =>
      inheritOptions(this, this.options, resources);
    if (entry === undefined)
      return this.restorer && this.served.includes(namespace)
        ? [this.restorer.serve(namespace, after(home))]
        : [];
    const { prefix, settings } = entry;
    const stringData = { ...this.passwords, ...secretData(this.args.credentials) };
    const options = after(home);
    const exported = renderExport(settings);
    const { metadata } = renderServiceAccount(settings);
    const name = `${prefix}${sharedName}`;

    const prerequisites: pulumi.Resource[] = [
      new ServiceAccount(name, renderServiceAccount(settings), options),
      new ConfigMap(name, renderConfigMap(settings, this.args.keyring.backupName), options),
      new Secret(name, { metadata, stringData }, options),
    ];
    // These namespaces have network policies of their own that cover the backup jobs.
    const withOwnPolicies: readonly string[] = [
      pods.databaseBackups.namespace,
      pods.mariadbBackups.namespace,
      pods.objectBackups.namespace,
      pods.valkeyBackups.namespace,
    ];
    if (!withOwnPolicies.includes(settings.namespace)) {
      prerequisites.push(new NetworkPolicy(name, renderNetworkPolicy(settings), options));
    }
    if (exported !== undefined) {
      const volume = new PersistentVolume(name, exported.volume, options);
      // Another export needs a new claim, and the pods of finished Jobs would block the deletion of
      // the old one.
      const released = volumesCommand(
        `${name}-release`,
        {
          namespace,
          kubectl: this.args.kubectl,
          create: "release",
          revision: exported.volume.metadata.name,
        },
        { parent: this, dependsOn: [...home] },
      );
      prerequisites.push(
        new PersistentVolumeClaim(name, exported.claim, after([volume, released])),
      );
    }
    for (const [claim, nfs] of Object.entries(settings.repository.formerNfs)) {
      const former = renderExport(settings, claim, nfs);
      if (former === undefined) continue;
      const volume = new PersistentVolume(`${name}-${claim}`, former.volume, options);
      prerequisites.push(
        new PersistentVolumeClaim(`${name}-${claim}`, former.claim, after([volume])),
      );
    }
    for (const volume of this.volumesIn(namespace)) {
      if (volume.dump === undefined) continue;
      const { service, policies } = renderDumpAccess(settings, volume, volume.dump);
      prerequisites.push(
        new Service(service.metadata.name, service, options),
        ...policies.map((one) => new NetworkPolicy(one.metadata.name, one, options)),
      );
    }
    const proven = this.afterProof(name, settings, prerequisites);
    const add = (job: RenderedCronJob, given: pulumi.ResourceOptions) =>
      new CronJob(`${prefix}${job.metadata.name}`, job, {
        ...given,
        // The restorer resumes such a CronJob, and no later run may suspend it again.
        ...(job.spec.suspend && { ignoreChanges: ["spec.suspend"] }),
      });
    const jobs = renderBackups(settings).map((job) => add(job, proven));
    // Depend on the backup jobs: their hook checks that a new image can be pulled.
    const trials = [...renderTrials(settings), ...renderSamples(settings)].map((job) =>
      add(job, after(jobs)),
    );
    const restorer =
      this.restorer && namespace !== pods.objectBackups.namespace
        ? [this.restorer.deployment, this.restorer.serve(namespace, options)]
        : [];
    const last = add(renderVerify(settings), after([...jobs, ...trials, ...restorer]));
    this.ready.push(last);
    return [last];
  }
}

/** The part of {@link AppBackups} that the components of apps use. */
export type Backups = Pick<AppBackups, "volumesIn" | "protect">;

function accessOf(
  { destination, credentials, keyring }: AppBackupsArgs,
  salt: pulumi.Output<string>,
) {
  if (destination === undefined) return undefined;
  const login = pulumi.all(secretData({ ...credentials, former: {} }));
  return pulumi.all([salt, login]).apply(([key, values]): Access => ({
    name: nameOf(destination),
    hasRepository: keyring.standing?.hasRepository === true,
    checksum: keyedChecksum(key, { ...values, destination: JSON.stringify(destination) }),
  }));
}

function secretData({
  s3AccessKey,
  s3SecretKey,
  sshKey,
  former = {},
}: AppBackupsArgs["credentials"]): Record<string, pulumi.Output<string>> {
  const values = {
    ...Object.fromEntries(Object.entries(former).map(([key, text]) => [key, text?.apply(asFile)])),
    [secretKeys.s3AccessKey]: s3AccessKey,
    [secretKeys.s3SecretKey]: s3SecretKey,
    [secretKeys.sshKey]: sshKey?.apply(asFile),
  };
  return Object.fromEntries(
    Object.entries(values).flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])),
  );
}
