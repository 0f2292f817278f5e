import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import { CustomResourcePatch } from "@pulumi/kubernetes/apiextensions/customResourcePatch";
import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import * as pulumi from "@pulumi/pulumi";
import type { Priority } from "../../../catalogue/eviction";
import { pods } from "../../../catalogue/network";
import { ChartRelease, type ChartReleaseArgs } from "../../helm/ChartRelease";
import { createGuardedNamespace } from "../../namespace/createGuard";
import { componentOptions, inheritOptions } from "../../shared/options";
import {
  accountSecret,
  cloudNativePgValues,
  type PostgresSettings,
  renderAccount,
  renderCluster,
} from "./renderPostgres";
import type { Backups } from "../../backup/AppBackups";
import type { Keyring } from "../../keyring/Keyring";
import { postgresHost } from "../../../catalogue/services";
import { newPassword } from "../../shared/password";

interface PostgresArgs {
  /** The operator's release. */
  readonly release: ChartReleaseArgs;
  readonly settings: PostgresSettings;
  /** Each database gets a role of the same name. */
  readonly databases: readonly { readonly name: string; readonly extensions: readonly string[] }[];
  /** Date of the last rotation of the passwords. */
  readonly passwordsSince: string | undefined;
  readonly priority?: Priority;
  readonly keyring: Keyring;
  readonly backups: Backups;
}

/** Images are large for an SD card, and each instance copies the data of the one before. */
const customTimeouts = { create: "30m", update: "30m" };

/**
 * PostgreSQL by CloudNativePG, with a role and a database for each app.
 *
 * The database cluster and its namespace stay in Kubernetes when no app uses PostgreSQL any more.
 * When an app needs them again, they are taken over with their data.
 */
export class Postgres extends pulumi.ComponentResource {
  private readonly passwords: ReadonlyMap<string, pulumi.Output<string>>;

  constructor(name: string, args: PostgresArgs, opts: pulumi.ResourceOptions) {
    super("bramble:services:Postgres", name, {}, componentOptions(opts));
    const { settings, databases, backups, release, priority } = args;
    const first = inheritOptions(this, opts);
    const { guards } = release;
    const defaults = cloudNativePgValues();
    const operator = new ChartRelease(release.chart, { ...release, defaults }, first);
    const { namespace } = pods.postgres;
    const [namespaceResource, ...guard] = createGuardedNamespace(namespace, guards, first, true);
    const jobs = backups.protect(namespace, [namespaceResource, ...guard]);
    const isBackedUp = jobs.length > 0;
    const cluster = new CustomResourcePatch(name, renderCluster(settings, isBackedUp, priority), {
      ...inheritOptions(this, opts, [operator, namespaceResource, ...guard]),
      retainOnDelete: true,
      customTimeouts,
    });
    // Roles do not wait for the database cluster. An instance that starts before its role exists
    // may not read the role's Secret yet, and retries only after 30 s.
    const options = inheritOptions(this, opts, [operator, namespaceResource]);
    this.passwords = new Map(
      databases.map((database) => [
        database.name,
        this.createAccount(database, args, isBackedUp, [cluster, ...jobs], options),
      ]),
    );
    this.registerOutputs({});
  }

  /** Creates the role and the database of an app, and returns the password. */
  private createAccount(
    { name: app, extensions }: PostgresArgs["databases"][number],
    { passwordsSince: since, keyring }: PostgresArgs,
    isBackedUp: boolean,
    server: readonly pulumi.Resource[],
    options: pulumi.ResourceOptions,
  ): pulumi.Output<string> {
    const name = `postgres-${app}`;
    const generated = newPassword(name, 32, { parent: this, since }).result;
    // The keyring keeps the password, because some apps write it into their own files at setup.
    const password = keyring.keep(name, since, generated).value;
    const { role, database } = renderAccount(app, isBackedUp, extensions);
    const secret = new Secret(
      name,
      {
        metadata: {
          name: accountSecret(app),
          namespace: role.metadata.namespace,
          // CloudNativePG then applies a new password at once.
          labels: { "cnpg.io/reload": "true" },
        },
        type: "kubernetes.io/basic-auth",
        stringData: { username: pulumi.secret(app), password },
      },
      options,
    );
    const after = (...dependsOn: pulumi.Resource[]) => ({ ...options, dependsOn, customTimeouts });
    const owner = new CustomResource(name, role, after(secret));
    new CustomResource(name, database, after(owner, ...server));
    return password;
  }

  /** Variables of an app, by the names that PostgreSQL's own clients read. */
  variables(app: string) {
    const password = this.passwords.get(app) ?? pulumi.secret("");
    const port = "5432";
    return {
      environment: { PGHOST: postgresHost, PGPORT: port, PGUSER: app, PGDATABASE: app },
      secrets: {
        PGPASSWORD: password,
        DATABASE_URL: pulumi.interpolate`postgresql://${app}:${password}@${postgresHost}:${port}/${app}`,
      },
    };
  }
}
