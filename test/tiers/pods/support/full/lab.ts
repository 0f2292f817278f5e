import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { imageReference, images } from "../../../../../catalogue/images";
import { kubeconfigFile } from "../../../../../lab/cluster";
import { type Message, messagesFile, startReceiver } from "../../../../../lab/full/receiver";
import { inside } from "../../../../../lab/hosts";
import { baseImages } from "../../../../../lab/images/images";
import { startRegistry } from "../../../../../lab/images/registry";
import { labUp } from "../../../../../lab/lab";
import { readStackConfig } from "../../../../../operations/lib/stackFile/read";
import { finish, succeeded } from "../../../support/finish";
import { cameBack, savedCluster } from "../../../support/saved";
import {
  asRoot,
  deploy,
  edit,
  folder,
  gatePassword,
  kubectl,
  lab,
  labOptions,
  onlyRadarr,
  stack,
} from "../lab";

/** Counts its requests. `/work` takes processor time, and it crashes while the file `crash` exists. */
const script = `
let count = 0;
const crash = () => require("node:fs").existsSync("/data/crash") && process.exit(1);
crash();
setInterval(crash, 500);
require("node:http").createServer(({ url }, answer) => {
  for (const end = Date.now() + (url === "/work" ? 10 : 0); Date.now() < end; );
  answer.setHeader("Content-Type", "text/plain").end("requests_total " + ++count + "\\n");
}).listen(8080);
process.on("SIGTERM", () => process.exit());`;

const app = {
  image: imageReference(images.node),
  command: ["node", "--eval", script],
  port: 8080,
  health: "/",
  user: 1000,
  resources: { cpu: "100m", memory: "64Mi" },
};

export const webAddress = "10.77.0.170";

/** Adds two apps of the user, and leaves one media app each of the first two waves. */
export async function deployTestApps(): Promise<void> {
  edit({ ...onlyRadarr, "media.apps.prowlarr.enabled": true, "ops.probes.gateway": "10.77.0.1" });
  await deploy({
    web: { ...app, host: "web", address: webAddress, replicas: { min: 1, max: 2 } },
    notes: { ...app, metrics: "/metrics", volumes: { "/data": { size: "1Gi" } } },
  });
}

export const saved = savedCluster(lab, __filename, async () => {
  const options = {
    k3s: "stand-in",
    full: true,
    mirror: process.env["BRAMBLE_LAB_CHARTS"],
  } as const;
  assert.equal(await labUp({ ...labOptions, ...options }), 0);
  await deployTestApps();
});

/** Starts the saved cluster of `bramble lab up --full`, unless a test before has. */
export async function fullLabIsUp(): Promise<void> {
  if (existsSync(kubeconfigFile(lab))) return;
  await saved.start();
  await Promise.all([startRegistry(lab, baseImages(true)), startReceiver(lab)]);
  await asRoot("bramble-1", cameBack);
}

let password: Promise<string> | undefined;

/** Asks Traefik for a page behind the gate. */
export async function page(host: string, path: string, query: Record<string, string> = {}) {
  const name = `${host}.${readStackConfig(stack, folder()).network.domain}`;
  const url = `https://${name}${path}?${String(new URLSearchParams(query))}`;
  const curl = ["curl", "-skS", "--fail-with-body", "--max-time", "30", "--config", "-"];
  const login = `user = "admin:${await (password ??= gatePassword())}"`;
  const command = inside(lab, [...curl, "--resolve", `${name}:443:10.77.0.150`, url]);
  return succeeded(await finish(command, login), url);
}

/** The `data` of an answer of Prometheus or Jaeger. */
export const dataOf = async <T>(...request: Parameters<typeof page>) =>
  (JSON.parse(await page(...request)) as { data: T }).data;

export type Labels = Record<string, string | undefined>;

export async function promql(query: string) {
  type Sample = Record<"metric", Labels> & Record<"value", [number, string]>;
  return (await dataOf<{ result: Sample[] }>("prometheus", "/api/v1/query", { query })).result;
}

// After a restart of Prometheus, the series `up` and `ALERTS` keep their old values for five minutes.

export async function targets() {
  type Target = Record<"health" | "lastError", string> & Record<"labels", Labels>;
  const found = await dataOf<{ activeTargets: Target[] }>("prometheus", "/api/v1/targets", {
    state: "active",
  });
  return found.activeTargets.map(({ labels, health, lastError }) => ({
    job: labels["job"],
    health,
    lastError,
  }));
}

/** The labels of the alerts that are firing or pending. */
export async function openAlerts() {
  const found = await dataOf<{ alerts: { labels: Labels }[] }>("prometheus", "/api/v1/alerts");
  return found.alerts.map(({ labels }) => labels);
}

/** What the lab's webhook has got at a path. */
export const messages = (path: string, since: number) =>
  readFileSync(messagesFile(lab), "utf8")
    .split("\n")
    .filter(Boolean)
    .map((line) => JSON.parse(line) as Message)
    .filter((one) => one.path === path && one.at >= since);

export const fieldOf = (namespace: string, what: string, path: string) =>
  kubectl(`get --namespace ${namespace} ${what} --ignore-not-found --output 'jsonpath={${path}}'`);
