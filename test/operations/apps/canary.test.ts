import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { configSchema } from "../../../config/schema";
import { judgeCanary } from "../../../operations/apps/canary";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { withFolder } from "../../support/folders";

/** Requests, errors and seconds, as Prometheus has them. */
type Answers = readonly [requests: number, errors: number, seconds: number];

const image = "ghcr.io/acme/backend:1.9.0";

/** A cluster that has the new version with a share, and what Traefik measured for both versions. */
function cluster(percent: number, old: Answers, next: Answers): Kubectl {
  const since = new Date(Date.now() - 600_000).toISOString();
  return (args) => {
    if (args[1] === "deployment") return Promise.resolve(`${image} ${since}`);
    if (args[0] === "get") return Promise.resolve(`${String(percent)} ${since} ${since}`);
    const expression = args.at(-1) ?? "";
    const which = expression.includes("0.95") ? 2 : expression.includes('"5.."') ? 1 : 0;
    const values = [
      ["apps-backend-8000@kubernetescrd", old[which]],
      ["apps-backend-canary-8000@kubernetescrd", next[which]],
    ].map(([service, value]) => ({ metric: { service }, value: [1, String(value)] }));
    return Promise.resolve(JSON.stringify(values));
  };
}

/** Judges a new version with a share of the requests; returns its app's row afterwards. */
function judge(percent: number, kubectl: Kubectl) {
  const canary = { image, percent };
  const backend = { image: "ghcr.io/acme/backend:1.8.0", port: 8000, host: "api", canary };
  return withFolder(async (directory) => {
    const path = join(directory, "Pulumi.home.yaml");
    writeFileSync(path, stringify({ config: { "bramble:apps": { backend } } }));
    const said: string[] = [];
    await judgeCanary({
      stack: "home",
      directory,
      print: (text) => void said.push(text),
      app: "backend",
      config: configSchema.parse({ apps: { backend } }),
      kubectl,
      attached: () => Promise.resolve(0),
      cluster: [],
      namespace: "apps",
      workload: { kind: "Deployment", metadata: { name: "backend", uid: "1" } },
    });
    const { config } = parse(readFileSync(path, "utf8")) as {
      config: { "bramble:apps": { backend: typeof backend } };
    };
    return { ...config["bramble:apps"].backend, said: said.join("") };
  });
}

describe("bramble apps canary", () => {
  const old: Answers = [2000, 10, 0.1];

  it("gives a version that works more requests, and at last all of them", async () => {
    const works: Answers = [200, 2, 0.12];
    assert.deepEqual((await judge(10, cluster(10, old, works))).canary, { image, percent: 25 });
    const last = await judge(50, cluster(50, old, works));
    assert.equal(last.image, image);
    assert.equal(last.canary, undefined);
  });

  it("takes back a version that fails, even after few requests, and one that is slow", async () => {
    for (const [next, why] of [
      [[12, 6, 0.1], /fails more often/],
      [[200, 0, 0.5], /is slower/],
    ] as const) {
      const { canary, image: runs, said } = await judge(10, cluster(10, old, next));
      assert.equal(canary, undefined);
      assert.match(runs, /1\.8\.0/);
      assert.match(said, why);
    }
  });

  it("changes nothing after few requests, or before the cluster has the share", async () => {
    const waiting = await judge(10, cluster(10, old, [40, 1, 0.1]));
    assert.match(waiting.said, /new version: 40 answers, 1 errors.*\nNo changes: it takes 100/s);
    assert.equal(waiting.canary.percent, 10);
    const early = await judge(25, cluster(10, old, [200, 2, 0.1]));
    assert.match(early.said, /No changes.*Run pulumi up/);
    assert.equal(early.canary.percent, 25);
  });
});
