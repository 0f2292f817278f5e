import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import * as pulumi from "@pulumi/pulumi";
import type { Priority } from "../../../catalogue/eviction";
import { pods } from "../../../catalogue/network";
import { App } from "../../app/App";
import { secretChecksum } from "../../app/secretData";
import type { Backups } from "../../backup/AppBackups";
import type { Keyring } from "../../keyring/Keyring";
import { createGuardedNamespace } from "../../namespace/createGuard";
import type { GuardSettings } from "../../namespace/renderGuard";
import { componentOptions, inheritOptions } from "../../shared/options";
import { accountName, accountSpec, type MariadbSettings, serverSpec } from "./renderMariadb";
import { mariadbAddress, mariadbName } from "../../../catalogue/services";
import { newPassword } from "../../shared/password";

interface MariadbArgs {
  readonly settings: MariadbSettings;
  /** Each database gets a user of the same name. */
  readonly databases: readonly string[];
  /** Date of the last rotation of the passwords. */
  readonly passwordsSince: string | undefined;
  readonly priority?: Priority;
  readonly keyring: Keyring;
  readonly backups: Backups;
  readonly guards: GuardSettings;
}

/**
 * One MariaDB server, with a user and a database for each app.
 *
 * The volume and the namespace stay in the cluster when no app uses MariaDB any more. When an app
 * needs them again, they are taken over with their data.
 */
export class Mariadb extends pulumi.ComponentResource {
  private readonly accounts = new Map<
    string,
    { readonly password: pulumi.Output<string>; readonly ready: pulumi.Resource }
  >();

  constructor(name: string, args: MariadbArgs, opts: pulumi.ResourceOptions) {
    super("bramble:services:Mariadb", name, {}, componentOptions(opts));
    const { settings, databases, passwordsSince: since, keyring, backups, guards } = args;
    const { namespace } = pods.mariadb;
    const after = (resources: pulumi.Resource[]) => inheritOptions(this, opts, resources);
    const [namespaceResource, ...guard] = createGuardedNamespace(
      namespace,
      guards,
      after([]),
      true,
    );
    const jobs = backups.protect(namespace, [namespaceResource, ...guard]);
    const createLogin = (owner: string) => {
      const generated = newPassword(owner, 32, { parent: this, since }).result;
      // The keyring keeps the password, because some apps write it into their own files at setup.
      const password = keyring.keep(owner, since, generated).value;
      const manifest = { metadata: { name: owner, namespace }, stringData: { password } };
      return { password, secret: new Secret(owner, manifest, after([namespaceResource])) };
    };
    const root = createLogin(mariadbName);
    const restartedBy = ({ password }: typeof root) => ({
      secretChecksum: secretChecksum(root.password, { password }),
    });
    const server = new App(
      mariadbName,
      { ...serverSpec(settings), ...restartedBy(root), pod: { ...args.priority } },
      after([root.secret, ...guard]),
    );
    for (const database of databases) {
      const login = createLogin(accountName(database));
      const { workload } = new App(
        accountName(database),
        { ...accountSpec(settings, database, jobs.length > 0), ...restartedBy(login) },
        after([login.secret, server, ...jobs]),
      );
      this.accounts.set(database, { password: login.password, ready: workload });
    }
    this.registerOutputs({});
  }

  /**
   * The variables for an app that uses a database, and the resource that the app waits for.
   *
   * @param uses the app's services. If PostgreSQL is among them, it sets `DATABASE_URL`.
   */
  access(database: string, uses: readonly string[]) {
    const { password = pulumi.secret(""), ready = this } = this.accounts.get(database) ?? {};
    const { MYSQL_HOST: host, MYSQL_PORT: port } = mariadbAddress;
    const url = pulumi.interpolate`mysql://${database}:${password}@${host}:${port}/${database}`;
    return {
      ready: [ready],
      environment: { ...mariadbAddress, MYSQL_USER: database, MYSQL_DATABASE: database },
      secrets: {
        MYSQL_PASSWORD: password,
        MYSQL_URL: url,
        ...(!uses.includes("postgres") && { DATABASE_URL: url }),
      },
    };
  }
}
