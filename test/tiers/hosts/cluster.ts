import assert from "node:assert/strict";
import type { ProgramResult } from "../support/run";
import {
  forget,
  asRoot,
  blank,
  clusterNames,
  converge,
  type HostRow,
  row,
  type StackOptions,
} from "./lab";
import { bootId, readyNodes, webAnswer } from "./observe";
import { eventually } from "../support/eventually";

/** The stack of the shared cluster. */
export const stack = "cluster";

/** The host whose published port must answer whatever is done to its k3s. */
export const podmanHost = "bramble-2";

/** A server on which every process's arguments are written down while the cluster comes up. */
export const sampledHost = "bramble-3";

/** The shared cluster's nodes when all is well; those that vote in etcd end in `*`. */
export const whole = ["bramble-1*", "bramble-2*", "bramble-3*", "bramble-4"];

const generations = new Map<string, number>();

/** The rows of the shared cluster, with more to say of some of the hosts. */
export function clusterRows(more: Readonly<Record<string, object>> = {}): HostRow[] {
  return clusterNames.map((name) =>
    row(name, { generation: generations.get(name) ?? 1, ...more[name] }),
  );
}

/** Says in a host's row that it is to join anew. */
export function raiseGeneration(name: string): void {
  generations.set(name, (generations.get(name) ?? 1) + 1);
}

let k3s: { readonly rotation?: object } = {};

/** Changes `bramble:k3s` for all later runs, since neither a version nor a counter can go back. */
export function changeK3s(values: object, rotation: object = {}): void {
  k3s = { ...k3s, ...values, rotation: { ...k3s.rotation, ...rotation } };
}

/** The shared cluster's stack as the tests so far have changed it. */
export const clusterStack = (hosts = clusterRows()): StackOptions => ({ stack, hosts, k3s });

/** Gives a host of the shared cluster a blank disk, and says so in its row. */
export async function replaceDisk(name: string): Promise<void> {
  raiseGeneration(name);
  await blank(name);
}

/** The shared cluster's nodes, once it is whole. */
export function settledNodes(through = "bramble-1"): Promise<string[]> {
  return eventually(
    () => readyNodes(through),
    (names) => names.join() === whole.join(),
  );
}

/** A server's API takes a change, once etcd has a leader again. */
export async function takesChanges(through: string): Promise<void> {
  await eventually(() => asRoot(through, "k3s kubectl get namespace default --request-timeout 5s"));
  await asRoot(through, 'k3s kubectl annotate namespace default --overwrite "at=$(date +%s%N)"');
}

export async function wholeAgain(): Promise<void> {
  assert.deepEqual(await settledNodes(), whole);
}

/** What was seen while the cluster came up. */
export interface BringUp extends ProgramResult {
  /** Boot ids from before, by host. */
  readonly bootIds: Readonly<Record<string, string>>;
  /** Answers of the published port, one a second. */
  readonly answers: readonly string[];
  /** Arguments of every process that was seen on the sampled host. */
  readonly processes: string;
  readonly containerBefore: string;
}

/** The id and start of the container that publishes the port. */
export function container(): Promise<string> {
  return asRoot(podmanHost, "podman inspect web --format '{{.Id}} {{.State.StartedAt}}'");
}

/** A service that was on the host first: a static page, published by Podman. */
async function startPodmanService(): Promise<string> {
  await asRoot(
    podmanHost,
    `mkdir -p /tmp/image/bin /tmp/image/www
     cp /bin/busybox /tmp/image/bin/
     echo hello >/tmp/image/www/index.html
     tar -C /tmp/image -c . | podman import -q - localhost/tiny:1 >/dev/null
     podman run -d --name web -p 8080:80 localhost/tiny:1 \\
       /bin/busybox httpd -f -p 80 -h /www >/dev/null`,
  );
  return container();
}

const sampler = `while :; do cat /proc/[0-9]*/cmdline 2>/dev/null; sleep 0.02; done >/run/sampled`;

async function bringUp(): Promise<BringUp> {
  forget(stack);
  generations.clear();
  k3s = {};
  await blank(...clusterNames);
  const containerBefore = await startPodmanService();
  const bootIds: Record<string, string> = {};
  for (const name of clusterNames) bootIds[name] = await bootId(name);
  await asRoot(sampledHost, `systemd-run --quiet --unit=sampler /bin/sh -c '${sampler}'`);
  const answers: string[] = [];
  const asking = setInterval(() => answers.push(webAnswer(podmanHost)), 1000);
  try {
    const result = await converge(clusterStack());
    await asRoot(sampledHost, "systemctl stop sampler");
    const processes = await asRoot(sampledHost, "tr '\\0' '\\n' </run/sampled | sort -u");
    return { ...result, bootIds, answers, processes, containerBefore };
  } finally {
    clearInterval(asking);
  }
}

let current: Promise<BringUp> | undefined;

/** The shared cluster, whole. It is brought up on blank hosts at first, and where a test has left it in pieces. */
export async function clusterUp(): Promise<BringUp> {
  const isWhole = await current?.then(() => settledNodes()).catch(() => false);
  return isWhole && current ? current : (current = bringUp());
}
