import { stringify } from "yaml";
import type { K3sConfig } from "../../config/sections/k3s";
import { k3sConfigDirectory } from "./installation";

/** TLS and authentication settings of a registry. */
interface RegistryAccess {
  /** CA certificate to trust, in PEM format. */
  readonly ca?: string;
  readonly insecureSkipVerify: boolean;
  /** Whether the registry needs credentials. */
  readonly auth: boolean;
}

/** Mirrors and access settings by registry. `*` matches every registry. */
export interface Registries {
  readonly mirrors: K3sConfig["registries"]["mirrors"];
  readonly configs: Readonly<Record<string, RegistryAccess>>;
}

/** Username and password by registry. */
export type RegistryLogins = Readonly<
  Record<string, { readonly username: string; readonly password: string }>
>;

/**
 * File name of a registry's CA certificate on hosts. Registry names contain no underscore, so names
 * cannot collide.
 */
function caFileName(registry: string): string {
  return `registry-ca-${registry === "*" ? "_" : registry.replace(":", "_")}.pem`;
}

/** CA certificates that nodes need, by file name. */
export function registryCaFiles({ configs }: Registries): Record<string, string> {
  return Object.fromEntries(
    Object.entries(configs).flatMap(([registry, { ca }]) =>
      ca === undefined ? [] : [[caFileName(registry), ca] as const],
    ),
  );
}

export function hasRegistries({ mirrors, configs }: Registries): boolean {
  return Object.keys(mirrors).length + Object.keys(configs).length > 0;
}

/** Whether the rendered file contains a secret. */
export function holdsLogins({ configs }: Registries): boolean {
  return Object.values(configs).some(({ auth }) => auth);
}

/**
 * Renders the logins in the format of Docker's config.json. kubelet finds them by the registry in an
 * image's name, and cosign does the same.
 *
 * @see https://kubernetes.io/docs/concepts/containers/images/#config-json
 */
export function renderDockerLogins(logins: RegistryLogins): string {
  const auths = Object.entries(logins).map(([registry, { username, password }]) => [
    registry,
    { auth: Buffer.from(`${username}:${password}`).toString("base64") },
  ]);
  return JSON.stringify({ auths: Object.fromEntries(auths) as object });
}

function renderMirror({ endpoints, rewrite }: Registries["mirrors"][string]): object {
  return {
    ...(endpoints.length === 0 ? {} : { endpoint: endpoints }),
    ...(Object.keys(rewrite).length === 0 ? {} : { rewrite }),
  };
}

function renderAccess(registry: string, access: RegistryAccess, logins: RegistryLogins): object {
  const login = access.auth ? logins[registry] : undefined;
  const tls = {
    ...(access.ca !== undefined && { ca_file: `${k3sConfigDirectory}/${caFileName(registry)}` }),
    ...(access.insecureSkipVerify ? { insecure_skip_verify: true } : {}),
  };
  return {
    ...(login && { auth: { username: login.username, password: login.password } }),
    ...(Object.keys(tls).length === 0 ? {} : { tls }),
  };
}

/** A section of the file, by registry; `undefined` if it would be empty. */
function section<T>(rows: Readonly<Record<string, T>>, render: (row: T, name: string) => object) {
  const entries = Object.entries(rows).map(([name, row]) => [name, render(row, name)] as const);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/**
 * Renders /etc/rancher/k3s/registries.yaml. The result is secret if a registry needs credentials.
 *
 * @see https://docs.k3s.io/installation/private-registry
 */
export function renderRegistries(
  { mirrors, configs }: Registries,
  logins: RegistryLogins = {},
): string {
  const file = {
    mirrors: section(mirrors, renderMirror),
    configs: section(configs, (access, name) => renderAccess(name, access, logins)),
  };
  return stringify(file, { lineWidth: 0 });
}
