import type * as pulumi from "@pulumi/pulumi";
import { holds, parseRange } from "../../config/values/addresses";
import { type HostSections, proxyOf } from "../../config/hostSections";
import type { HostConfig } from "../../config/schema";
import type { HostTarget } from "../remote/connection";
import { remoteFile } from "../remote/remoteScript";
import type { PreparedHost } from "./Host";

/**
 * Whole ranges instead of the hosts' addresses, so that adding a host does not change the others.
 */
const privateRanges = [
  "127.0.0.0/8",
  "10.0.0.0/8",
  "172.16.0.0/12",
  "192.168.0.0/16",
  "100.64.0.0/10",
];

/** What hosts reach without the proxy. */
function withoutProxy({ network, k3s, hosts }: HostSections): string[] {
  const isPrivate = (entry: string) =>
    privateRanges
      .flatMap((text) => parseRange(text) ?? [])
      .some((range) => holds(range, entry.replace(/\/.*/, "")));
  const clusterAddresses = [
    k3s.clusterCidr,
    k3s.serviceCidr,
    k3s.virtualIp ?? [],
    hosts.map((h) => h.address),
  ];
  return [
    ...["localhost", "127.0.0.1", ".svc", ".cluster.local", `.${network.domain}`],
    ...privateRanges,
    ...clusterAddresses.flat().filter((entry) => !isPrivate(entry)),
    ...(network.proxy?.noProxy ?? []),
  ];
}

/**
 * Adds a login to a proxy's URL. Quotes are escaped too, because systemd and apt read the URL
 * verbatim.
 */
export function withLogin(url: string, login: string): string {
  const escaped = (text: string) =>
    encodeURIComponent(text).replace(/[!'()*~]/g, (sign) => `%${sign.charCodeAt(0).toString(16)}`);
  const [user = "", ...password] = login.replace(/\r?\n$/, "").split(":");
  return url.replace("://", () => `://${escaped(user)}:${escaped(password.join(":"))}@`);
}

/** Renders the proxy variables in upper and lower case, because curl only reads `http_proxy`. */
export function renderProxyVariables(config: HostSections, url: string): string {
  const values = { HTTP_PROXY: url, HTTPS_PROXY: url, NO_PROXY: withoutProxy(config).join() };
  return Object.entries(values)
    .map(([name, value]) => `${name}=${value}\n${name.toLowerCase()}=${value}\n`)
    .join("");
}

/**
 * Renders apt's proxy settings. apt only accepts exceptions for single servers, not for domains or
 * ranges.
 */
export function renderAptProxy({ network }: HostSections, url: string): string {
  const direct = (network.proxy?.noProxy ?? []).filter((entry) => !/^\.|\//.test(entry));
  return ["http", "https"]
    .flatMap((scheme) => [
      `Acquire::${scheme}::Proxy "${url}";\n`,
      ...direct.map((name) => `Acquire::${scheme}::Proxy::${name} "DIRECT";\n`),
    ])
    .join("");
}

/**
 * Writes a host's proxy for apt and for Bramble's scripts; `forget_proxy` in upkeep.sh removes the
 * files.
 *
 * @param login the secret `proxyLogin`. Only `network.proxy.url` gets it.
 * @returns the resources that must precede the installation of packages, and the file for k3s.
 */
export function setProxy(
  config: HostSections,
  host: HostConfig & HostTarget,
  login: pulumi.Output<string> | undefined,
  opts: pulumi.CustomResourceOptions,
): Pick<PreparedHost, "proxyFile"> & { readonly written: pulumi.Resource[] } {
  const url = proxyOf(config, host);
  if (url === undefined) return { written: [] };
  const proxyLogin = url === config.network.proxy?.url ? login : undefined;
  const fileOf = (render: typeof renderAptProxy) => ({
    content:
      proxyLogin?.apply((text) => render(config, withLogin(url, text))) ?? render(config, url),
    secret: proxyLogin !== undefined,
  });
  const proxyFile = fileOf(renderProxyVariables);
  const apt = { path: "/etc/apt/apt.conf.d/90bramble-proxy", mode: proxyLogin ? "0600" : "0644" };
  return {
    proxyFile,
    written: [
      remoteFile(
        `${host.name}-proxy`,
        { host, path: "/etc/bramble/proxy.env", ...proxyFile },
        opts,
      ),
      remoteFile(`${host.name}-apt-proxy`, { host, ...apt, ...fileOf(renderAptProxy) }, opts),
    ],
  };
}
