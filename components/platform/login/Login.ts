import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import * as pulumi from "@pulumi/pulumi";
import { App } from "../../app/App";
import { appMetadata } from "../../app/renderMetadata";
import { secretChecksum } from "../../app/secretData";
import { componentOptions, inheritOptions } from "../../shared/options";
import { clientSecretKey, loginService, type LoginSettings } from "./renderLogin";
import { newPassword } from "../../shared/password";

/** The login server with a generated password for each user. */
export class Login extends pulumi.ComponentResource {
  /** Password of each user; secret. */
  readonly passwords: pulumi.Output<Record<string, string>>;
  /** OIDC client secrets, as data of the Secrets that the apps read. */
  readonly clients: Record<"grafana" | "argocd", Record<string, pulumi.Output<string>>>;

  constructor(name: string, settings: LoginSettings, opts: pulumi.ResourceOptions) {
    super("bramble:ingress:Login", name, {}, componentOptions(opts));
    const { users, rotated } = settings;
    const generate = (what: string, since: string | undefined) =>
      newPassword(`${name}-${what}`, 24, { parent: this, since });
    // A client secret is rotated with the app's admin password, because the app restarts for that
    // anyway.
    const grafana = generate("client-grafana", rotated["grafanaPassword"]).result;
    const argocd = generate("client-argocd", rotated["argoCdPassword"]).result;
    this.clients = {
      grafana: { [clientSecretKey]: grafana },
      argocd: { [clientSecretKey]: argocd },
    };
    const accounts = users.map(
      (user) => [user.name, generate(`user-${user.name}`, rotated["loginPasswords"])] as const,
    );
    const passwords = accounts.map(([user, { result }]) => [user, result] as const);
    this.passwords = pulumi.secret(pulumi.all(Object.fromEntries(passwords)));
    const hashes = accounts.map(([user, one]) => pulumi.interpolate`${user}:${one.bcryptHash}`);
    const list = pulumi.secret(pulumi.all(hashes).apply((lines) => lines.join(",")));

    const spec = loginService(settings);
    const data = { users: list, grafana, argocd };
    const manifest = { metadata: appMetadata(spec), stringData: data };
    const needs = [new Secret(name, manifest, inheritOptions(this, opts))];
    const app = { ...spec, secretChecksum: secretChecksum(grafana, data) };
    new App(spec.name, app, inheritOptions(this, opts, needs));
    this.registerOutputs({});
  }
}
