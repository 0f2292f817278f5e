import { request, type RequestOptions } from "node:https";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { parseQuietly } from "../../../config/read/parseQuietly";
import { runOnHost } from "../../lib/ssh/run";
import { renderTable } from "../../lib/table";
import { type AppAddress, type ClusterState, type DrillOptions, otherServer } from "./drill";

/** A period without a response, in milliseconds since 1970. */
export interface Outage {
  readonly from: number;
  readonly to: number;
}

export interface Attempt {
  readonly began: number;
  readonly ended: number;
  readonly answered: boolean;
}

/**
 * Returns the outages: from the first failed request to the next response. An ongoing outage ends
 * with the last request.
 */
export function outagesOf(attempts: readonly Attempt[]): Outage[] {
  const outages: Outage[] = [];
  let from: number | undefined;
  for (const { began, ended, answered } of attempts) {
    if (!answered) from ??= began;
    else if (from !== undefined) {
      outages.push({ from, to: ended });
      from = undefined;
    }
  }
  const last = attempts.at(-1);
  return from === undefined || last === undefined
    ? outages
    : [...outages, { from, to: last.ended }];
}

/** Returns the periods in which all endpoints were down at once. */
export function sharedOutages(all: readonly (readonly Outage[])[]): Outage[] {
  const [first = [], ...rest] = all;
  return rest.reduce<readonly Outage[]>(
    (shared, outages) =>
      shared.flatMap((one) =>
        outages.flatMap((other) => {
          const from = Math.max(one.from, other.from);
          const to = Math.min(one.to, other.to);
          return from < to ? [{ from, to }] : [];
        }),
      ),
    first,
  ) as Outage[];
}

/** Total duration of the outages, in seconds. */
export function outageSeconds(outages: readonly Outage[]): number {
  return outages.reduce((sum, { from, to }) => sum + to - from, 0) / 1000;
}

const intervalMs = 250;
const timeoutMs = 1000;

/** An endpoint that is requested repeatedly. */
interface Probe {
  readonly name: string;
  /** Whether the endpoint responds. Never rejects. */
  readonly responds: () => Promise<boolean>;
}

/** Whether an HTTPS server responds on a new connection with a status below `limit`. */
function answers(options: RequestOptions, limit: number): Promise<boolean> {
  return new Promise((resolve) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const call = request({ ...options, agent: false, signal });
    call.once("error", () => {
      resolve(false);
    });
    call.once("response", (response) => {
      response.resume().once("error", () => undefined);
      resolve((response.statusCode ?? limit) < limit);
    });
    call.end();
  });
}

/** Whether a server accepts a TCP connection. */
function accepts(host: string, port: number): Promise<boolean> {
  return new Promise<boolean>((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs });
    for (const event of ["connect", "error", "timeout"]) {
      socket.once(event, () => {
        socket.destroy();
        resolve(event === "connect");
      });
    }
  });
}

/**
 * Builds the probe for an app: a TCP connection to a Service, or a request with the host name of an
 * Ingress.
 */
function appProbe({ name, address, port, host }: AppAddress): Probe {
  if (host === undefined) {
    return { name: `${name} ${address}:${port}`, responds: () => accepts(address, port) };
  }
  const headers = { Host: host };
  const options = { host: address, port, servername: host, headers, rejectUnauthorized: false };
  return { name: `${name} ${host}`, responds: () => answers(options, 500) };
}

const kubeconfigSchema = z.object({
  clusters: z.tuple([
    z.object({ cluster: z.object({ "certificate-authority-data": z.base64() }) }),
  ]),
  users: z.tuple([
    z.object({
      user: z.object({ "client-certificate-data": z.base64(), "client-key-data": z.base64() }),
    }),
  ]),
});

/** Builds API server probes. They read an object, which requires etcd quorum. */
function apiProbes(kubeconfig: string, addresses: readonly string[]): Probe[] {
  const { clusters, users } = kubeconfigSchema.parse(parseQuietly(kubeconfig, "the kubeconfig"));
  const [{ user }] = users;
  const options = {
    port: 6443,
    path: "/api/v1/namespaces/kube-system",
    ca: Buffer.from(clusters[0].cluster["certificate-authority-data"], "base64"),
    cert: Buffer.from(user["client-certificate-data"], "base64"),
    key: Buffer.from(user["client-key-data"], "base64"),
  };
  return addresses.map((host) => ({
    name: `API ${host}`,
    responds: () => answers({ ...options, host }, 300),
  }));
}

/** Probes the API servers and apps of a cluster from this machine until `end` is called. */
export interface ClusterWatch {
  /** API outages: of the virtual IP or, without one, of all servers at once. */
  readonly apiOutages: () => readonly Outage[];
  readonly outages: () => ReadonlyMap<string, readonly Outage[]>;
  /**
   * Whether the API and all apps have responded without a failure for the given number of seconds.
   */
  readonly steadyFor: (seconds: number) => boolean;
  readonly end: () => Promise<void>;
}

/**
 * Probes every API server, the virtual IP and each app four times per second. Apps that are down
 * before the drill are skipped.
 *
 * @param node the node that the drill disrupts. Another server provides the credentials.
 */
export async function watchCluster(
  { access, config }: DrillOptions,
  before: ClusterState,
  node: string,
): Promise<ClusterWatch> {
  const host = otherServer(before, node);
  const kubeconfig = await runOnHost(access, { host, script: "k3s-kubeconfig.sh", args: [] });
  const servers = before.inspection.hosts
    .filter((one) => one.host.role === "server" && one.facts !== undefined)
    .map((one) => one.host.address);
  const { virtualIp } = config.k3s;
  const apis = apiProbes(kubeconfig, virtualIp === undefined ? servers : [virtualIp, ...servers]);
  const isReached = await Promise.all(before.apps.map((app) => appProbe(app).responds()));
  const apps = before.apps.filter((_, index) => isReached[index]).map(appProbe);

  const attempts = new Map([...apis, ...apps].map(({ name }) => [name, [] as Attempt[]]));
  let isOver = false;
  const loops = [...apis, ...apps].map(async ({ name, responds }) => {
    while (!isOver) {
      const began = Date.now();
      const answered = await responds();
      attempts.get(name)?.push({ began, ended: Date.now(), answered });
      await sleep(Math.max(0, intervalMs - (Date.now() - began)));
    }
  });
  // Clients use the virtual IP or, without one, any server.
  const clientApis = virtualIp === undefined ? apis : apis.slice(0, 1);
  const isSteady = ({ name }: Probe, since: number) => {
    const recent = (attempts.get(name) ?? []).filter(({ ended }) => ended >= since);
    return recent.length > 0 && recent.every(({ answered }) => answered);
  };
  return {
    apiOutages: () =>
      sharedOutages(clientApis.map(({ name }) => outagesOf(attempts.get(name) ?? []))),
    outages: () => new Map([...attempts].map(([name, rows]) => [name, outagesOf(rows)])),
    steadyFor: (seconds) => {
      const since = Date.now() - seconds * 1000;
      return (
        clientApis.some((probe) => isSteady(probe, since)) &&
        apps.every((probe) => isSteady(probe, since))
      );
    },
    end: async () => {
      isOver = true;
      await Promise.all(loops);
    },
  };
}

export function outageTable({ apiOutages, outages }: ClusterWatch): string {
  const rows = [["API", apiOutages()] as const, ...outages()].map(([name, list]) => {
    const longest = Math.max(0, ...list.map((one) => outageSeconds([one])));
    return [name, outageSeconds(list).toFixed(1), longest.toFixed(1)];
  });
  return renderTable([["ADDRESS", "OUTAGE S", "LONGEST S"], ...rows]);
}
