import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { imageReference, images } from "../../catalogue/images";
import { ownAppSpec } from "../../components/ownApps/spec";
import { renderApp } from "../../components/app/renderApp";
import { apps as appsSchema, type OwnAppConfig } from "../../config/apps/schema";
import type { Config } from "../../config/schema";
import { inspectRunning } from "../lib/inspect/inspect";
import { type HostAccess, presentServers, runOnHost } from "../lib/ssh/run";

const file = "docs/benchmarks/k8s_vs_podman_resource_usage.md";
const rounds = 3;
const chartedApps = 50;
const namespace = "bramble-benchmark";

// `ab` speaks HTTP 1.0, so Node.js closes the connection after each request without
// `shouldKeepAlive`.
const server = `process.on("SIGTERM", () => process.exit());
require("http").createServer((_, answer) => {
answer.shouldKeepAlive = true; answer.setHeader("Content-Length", 5); answer.end("hello");
}).listen(8080);`;

/** Eight small web servers, as many as there are media apps. */
export const benchmarkApps = appsSchema.parse(
  Object.fromEntries(
    [1, 2, 3, 4, 5, 6, 7, 8].map((number) => [
      `${namespace}-${number}`,
      {
        image: imageReference(images.node),
        args: ["--eval", server.replaceAll("\n", " ")],
        port: 8080,
        user: 1000,
        // Node.js sizes its heap by this limit.
        resources: { memory: "256Mi" },
      },
    ]),
  ),
);

/** The objects of the apps in Kubernetes, for one node. */
export function renderObjects(rows: Config["apps"], node: string): object {
  const objects = Object.entries(rows).flatMap(([name, row]) => {
    const spec = { ...ownAppSpec(rows, name, row), namespace, pod: { nodeName: node } };
    const { serviceAccount, deployment, service } = renderApp(spec);
    return [serviceAccount, deployment, service];
  });
  const owner = { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } };
  return { apiVersion: "v1", kind: "List", items: [owner, ...objects] };
}

/** Renders an app as a Podman Quadlet unit, with its port published on the host. */
export function renderQuadlet({ image, args = [], user, port }: OwnAppConfig, published: number) {
  return `[Container]
Image=${image}
Exec=${args.map((text) => `"${text.replaceAll('"', '\\"')}"`).join(" ")}
PublishPort=${published}:${String(port)}
User=${String(user)}
PodmanArgs=--memory=256m
`;
}

/** What `benchmark.sh` prints of a host. */
interface BenchmarkHost {
  readonly machine: string;
  readonly cores: number;
  /** Bytes. */
  readonly memory: number;
  readonly system: string;
  readonly virtual: string;
  readonly k3s: string;
  readonly podman: string;
  readonly apps: number;
  /** Pods beside those of k3s and of the benchmark. */
  readonly others: number;
}

/**
 * What `benchmark.sh` prints for one phase of a round. The phase `empty` is k3s without the apps.
 */
interface Phase {
  readonly side: "k3s" | "podman";
  readonly phase: "empty" | "idle" | "load";
  readonly seconds: number;
  /** One sample each second, in bytes. */
  readonly memory: readonly number[];
  /** Microseconds. */
  readonly cpu: number;
  /** Bytes. */
  readonly written: number;
  /** Only for `idle`: seconds from the start until all apps answered. */
  readonly start?: number;
  /** Only for `load`: requests per second. */
  readonly requests?: number;
}

/** What was measured on a host. */
export interface Benchmark {
  readonly date: string;
  readonly host: BenchmarkHost;
  readonly phases: readonly Phase[];
}

const median = (values: readonly number[]): number =>
  [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;

const mebi = 2 ** 20;

/** What the table shows of a phase. */
const measures = {
  memory: ({ memory }: Phase) => Math.max(...memory) / mebi,
  cpu: ({ cpu, seconds }: Phase) => cpu / 10_000 / seconds,
  written: ({ written, seconds }: Phase) => (written / mebi / seconds) * 3600,
  start: ({ start = 0 }: Phase) => start,
  requests: ({ requests = 0 }: Phase) => requests,
};

export function renderBenchmark({ date, host, phases }: Benchmark): string {
  const values = (side: Phase["side"], phase: Phase["phase"], measure: keyof typeof measures) =>
    phases.filter((row) => row.side === side && row.phase === phase).map(measures[measure]);
  const shown = (value: number) => value.toFixed(value < 10 ? 1 : 0);
  const cell = (...wanted: Parameters<typeof values>) => {
    const found = values(...wanted);
    return `${shown(median(found))} (${shown(Math.min(...found))}–${shown(Math.max(...found))})`;
  };
  const row = (title: string, phase: Phase["phase"], measure: keyof typeof measures) => {
    const hasEmpty = phase === "idle" && measure !== "start";
    const empty = hasEmpty ? cell("k3s", "empty", measure) : "-";
    return `| ${title} | ${empty} | ${cell("k3s", phase, measure)} | ${cell("podman", phase, measure)} |`;
  };

  const fixed = median(values("k3s", "empty", "memory"));
  const inK3s = (median(values("k3s", "idle", "memory")) - fixed) / host.apps;
  const inPodman = median(values("podman", "idle", "memory")) / host.apps;
  const isStandIn = host.k3s.includes("not k3s");
  const subject = isStandIn ? "the stand-in" : "k3s";
  const column = isStandIn ? "stand-in" : "k3s";
  const verdict =
    inK3s < inPodman
      ? `Podman needs less memory up to ${Math.floor(fixed / (inPodman - inK3s))} apps like these`
      : "Podman needs less memory for any number of apps like these";
  const line = (first: number, each: number) =>
    `line [${first.toFixed(0)}, ${(first + chartedApps * each).toFixed(0)}]`;
  const perDay = (median(values("k3s", "empty", "written")) * 24) / 1024;
  const virtual = host.virtual === "none" ? "" : `, virtual (${host.virtual})`;
  return `# Kubernetes and Podman: what the same apps cost

<!-- Written by \`bramble benchmark podman\`. -->

Measured ${date}, ${rounds} rounds, on one host:

- ${host.machine}, ${host.cores} cores, ${shown(host.memory / 2 ** 30)} GiB${virtual}
- ${host.system}
- ${host.k3s}
- ${host.podman}, with Quadlet units
- other pods on the host: ${host.others}
${
  isStandIn
    ? `
**This was not k3s**, but the lab's [stand-in](../../lab/k3s-standin/README.md), which starts upstream Kubernetes and etcd
without k3s's savings and add-ons. The figures do not show what k3s needs. Run the command on your own host for that.
`
    : ""
}
The apps are ${host.apps} small web servers in Node.js, from one image. Each cell is the median of the rounds, with the lowest
and the highest in brackets.

| | ${column} without apps | ${column} with apps | Podman with apps |
| --- | --- | --- | --- |
${[
  row("memory idle, MiB", "idle", "memory"),
  row("memory under load, MiB", "load", "memory"),
  row("CPU idle, % of a core", "idle", "cpu"),
  row("CPU under load, % of a core", "load", "cpu"),
  row("disk writes idle, MiB an hour", "idle", "written"),
  row("disk writes under load, MiB an hour", "load", "written"),
  row("start until all answer, seconds", "idle", "start"),
  row("requests a second, to one app", "load", "requests"),
].join("\n")}

## How it was measured

- Each state was measured for 20 seconds. Disk writes are scaled up from that to an hour, so they are rough.
- Memory is the highest of one sample a second: anonymous and kernel memory of the cgroups, without the file cache. CPU is the
  mean, from \`cpu.stat\`. Disk writes are the processes' \`write_bytes\`.
- The figures of ${subject} cover its service, the pods in \`kube-system\` and the apps. Other pods are left out, but the work
  that the service does for them is not. Those of Podman cover the apps' services; ${subject} ran idle meanwhile.
- \`ab\` sent the load from the same host, over 16 connections. All images were pulled beforehand.

## Which one to choose

**${verdict}.** It takes ${shown(inPodman)} MiB for each app and has no fixed
cost; ${subject} takes ${shown(fixed)} MiB before the first app, then ${shown(inK3s)} MiB for each. The chart extrapolates
these figures from ${host.apps} apps in straight lines.

Without apps, ${subject} writes about ${shown(perDay)} GiB a day to the disk, which wears out an SD card sooner than an SSD.
On a single host that is short of memory, choose Podman. Kubernetes pays off with several hosts: apps move when one fails.

\`\`\`mermaid
xychart-beta
  title "Memory in MiB by number of apps: ${subject} (first line) and Podman"
  x-axis "apps" 0 --> ${chartedApps}
  y-axis "MiB" 0 --> ${(Math.ceil((fixed + chartedApps * Math.max(inK3s, inPodman)) / 100) * 100).toFixed(0)}
  ${line(fixed, inK3s)}
  ${line(0, inPodman)}
\`\`\`
`;
}

/**
 * Measures the same apps under k3s and under Podman, and writes the result to `docs/benchmarks/` of
 * the current folder.
 *
 * @param name a server of the stack. Default: the first one.
 */
export async function benchmarkPodman(
  access: HostAccess,
  name: string | undefined,
  print: (text: string) => void,
): Promise<number> {
  const servers = presentServers(access.config);
  const host = servers.find((server) => name === undefined || server.name === name);
  if (host === undefined) {
    const names = servers.map((server) => server.name).join(", ");
    throw new Error(`${name ?? "server"}: the stack ${access.stack} has the servers: ${names}`);
  }
  await inspectRunning(access, "nodes");
  const script = "benchmark.sh";
  const units = Object.entries(benchmarkApps).map(([app, row], index) => [
    `${app}.container`,
    renderQuadlet(row, 18_081 + index),
  ]);
  const scripts = {
    [script]: readFileSync(join(__dirname, script), "utf8"),
    "apps.json": `${JSON.stringify(renderObjects(benchmarkApps, host.name))}\n`,
    ...(Object.fromEntries(units) as Record<string, string>),
  };
  const onHost = async (verb: string): Promise<unknown> => {
    const wanted = { host, script, args: [verb], timeoutSeconds: 1200 };
    const lines = (await runOnHost({ ...access, scripts }, wanted)).trim().split("\n");
    return JSON.parse(`[${lines.join()}]`);
  };
  print(`${host.name}: pulling images\n`);
  const [described] = (await onHost("prepare")) as [BenchmarkHost];
  const phases: Phase[] = [];
  for (let round = 1; round <= rounds; round++) {
    print(`${host.name}: round ${round} of ${rounds}, about 3 minutes\n`);
    phases.push(...((await onHost("round")) as Phase[]));
  }
  const date = new Date().toISOString().slice(0, 10);
  const text = renderBenchmark({ date, host: described, phases });
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  print(`\n${text}\nwritten to ${file}\n`);
  return 0;
}
