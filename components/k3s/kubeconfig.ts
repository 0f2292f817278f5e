import { X509Certificate } from "node:crypto";
import { stringify } from "yaml";
import { parseQuietly } from "../../config/read/parseQuietly";

interface Kubeconfig {
  clusters: { name: string; cluster: { server: string } & Record<string, unknown> }[];
  contexts: { name: string; context: Record<string, unknown> }[];
  users: { name: string; user: Record<string, unknown> }[];
  "current-context": string;
}

const parse = (text: string) =>
  parseQuietly(text, "the server's kubeconfig") as Partial<Kubeconfig> | null;

/**
 * Converts the kubeconfig that a server wrote for itself into one for other machines: with the API
 * address instead of loopback, and the cluster's name instead of `default`, so that several
 * kubeconfigs can be merged.
 *
 * @param text kubeconfig as in /etc/rancher/k3s/k3s.yaml.
 * @throws Error when the text contains no cluster. The message never quotes the text.
 */
export function renderKubeconfig(text: string, clusterName: string, address: string): string {
  const config = parse(text);
  const cluster = config?.clusters?.[0];
  const user = config?.users?.[0];
  if (cluster === undefined || user === undefined) {
    throw new Error("the server's kubeconfig names no cluster or user");
  }
  return stringify({
    ...config,
    clusters: [
      {
        name: clusterName,
        cluster: { ...cluster.cluster, server: `https://${address}:6443` },
      },
    ],
    contexts: [
      { name: clusterName, context: { cluster: clusterName, user: `${clusterName}-admin` } },
    ],
    users: [{ name: `${clusterName}-admin`, user: user.user }],
    "current-context": clusterName,
  });
}

/** Days until the client certificate of a kubeconfig expires. */
function daysLeft(text: string): number {
  const data = parse(text)?.users?.[0]?.user["client-certificate-data"];
  if (typeof data !== "string") return Infinity;
  const { validTo } = new X509Certificate(Buffer.from(data, "base64"));
  return (Date.parse(validTo) - Date.now()) / 86_400_000;
}

export const isExpired = (text: string): boolean => daysLeft(text) <= 0;

/**
 * Hosts renew their certificates before only this many days are left; see `keep_certificates` in
 * upkeep.sh.
 */
const renewalDays = 60;

/**
 * Replaces a kubeconfig that expires soon with that of the first server that has renewed its own.
 *
 * @param stored the result of {@link renderKubeconfig}. It is returned if no server has a newer
 *   one.
 * @param read returns a server's own kubeconfig; undefined if the server does not answer.
 */
export async function newerKubeconfig<Server>(
  stored: string,
  servers: readonly Server[],
  read: (server: Server) => Promise<string | undefined>,
): Promise<string> {
  const [cluster] = parse(stored)?.clusters ?? [];
  if (cluster === undefined || daysLeft(stored) > renewalDays) return stored;
  let best = stored;
  for (const server of servers) {
    const text = await read(server);
    if (text && daysLeft(text) > Math.max(0, daysLeft(best) + 1))
      best = renderKubeconfig(text, cluster.name, new URL(cluster.cluster.server).hostname);
    if (daysLeft(best) > renewalDays) break;
  }
  return best;
}
