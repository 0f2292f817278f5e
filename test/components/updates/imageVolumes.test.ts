import assert from "node:assert/strict";
import type { ResourceHook, ResourceHookArgs, ResourceTransformationArgs } from "@pulumi/pulumi";
import { ImageVolumes } from "../../../components/updates/imageVolumes";
import { stackApps } from "../../../config/apps/stackApps";
import { configSchema } from "../../../config/schema";
import { ownCluster, runProgram } from "../../support/program";

const declared: Record<string, string[]> = {
  "acme/vault:1": ["/data/", "/tmp", "/var/log/vault"],
  "acme/vault:2": ["/data", "/keys"],
  "mongo:8.0": ["/data/db", "/data/configdb"],
};

const [image, size] = ["acme/vault:1", { size: "1Gi" }];
const fill = { image, volumes: { "/volume": { name: "pages" } } };
const apps = {
  bare: { image, files: { "/etc/vault": "text" } },
  kept: { image, volumes: { "/data": size } },
  temporary: { image, volumes: { "/data": { tmpfs: "8Mi" } } },
  above: { image: "acme/above:1", volumes: { "/app": size } },
  nightly: { image, schedule: "0 3 * * *" },
  pod: { image: "acme/web:1", volumes: { "/data": size }, sidecars: { vault: { image } } },
  tried: {
    ...{ image, port: 80, host: "tried", volumes: { "/data": { tmpfs: "8Mi" } } },
    canary: { image: "acme/vault:2", percent: 10 },
  },
  filled: {
    image,
    volumes: { "/data": { ...size, name: "pages" } },
    sidecars: { "fill-pages": fill },
  },
  store: { image: "mongo:8.0", volumes: { "/data/db": size } },
  away: { image: "away.example/app:1" },
};
const sections = { ...ownCluster, apps };

describe("an app whose image declares a volume", () => {
  /** Runs the hooks of one resource, as the engine does if that resource changes. */
  async function change(name: string, { kind = "Deployment", isRunning = false } = {}) {
    const { registrations } = await runProgram(sections);
    const [asked, said]: [string[], string[]] = [[], []];
    const { transformation } = new ImageVolumes(
      {
        past: { resources: isRunning ? registrations : [], pending: [], isIncomplete: false },
        hook: (_name, callback, options) =>
          options?.onDryRun ? ({ callback } as ResourceHook) : undefined,
        announce: (line) => Promise.resolve(void said.push(line)),
      },
      stackApps(configSchema.parse(sections)),
      (one) => {
        asked.push(one);
        return one.startsWith("away")
          ? Promise.reject(new Error("away.example does not answer"))
          : Promise.resolve(one === apps.above.image ? ["/app/data"] : (declared[one] ?? []));
      },
    );
    const steps = registrations.map((one) => ({
      ...one,
      hooks: transformation({
        type: one.type,
        props: one.inputs,
        opts: {},
      } as ResourceTransformationArgs)?.opts.hooks,
    }));
    assert.deepEqual([...asked], []);
    const { hooks } =
      steps.find((one) => one.name === name && one.type.endsWith(`:${kind}`)) ?? assert.fail(name);
    try {
      for (const hook of (isRunning ? hooks?.beforeUpdate : hooks?.beforeCreate) ?? [])
        await (hook as ResourceHook).callback({} as ResourceHookArgs);
      return { asked, said, refusal: "" };
    } catch (error) {
      return { asked, said, refusal: (error as Error).message };
    }
  }

  it("is refused with the lines to write, and no other app's image is looked up", async () => {
    assert.deepEqual(await change("bare"), {
      asked: [image],
      said: [],
      refusal:
        "bramble:apps.bare.volumes: acme/vault:1 keeps files in /data, and loses them at each restart: add `/data: { size: 1Gi }` to keep them, or `/data: { tmpfs: 64Mi }` to start empty each time",
    });
  });

  it("is told how to save its files if it runs, before its first part changes", async () => {
    const { refusal } = await change("bare", { kind: "ConfigMap", isRunning: true });
    const save =
      "`mkdir bare-data && kubectl -n apps exec deploy/bare -c bare -- tar -cC /data . | tar -xC bare-data`";
    assert.ok(refusal.includes(save), refusal);
  });

  for (const [what, name, kind, refusal] of [
    ["its volume is above that path", "above", "Deployment", /apps.above.volumes: .* \/app\/data,/],
    ["it has a schedule", "nightly", "CronJob", /apps.nightly.volumes: /],
    ["the image is a sidecar's", "pod", "Deployment", /apps.pod.sidecars.vault.volumes: /],
    ["the image is a canary's", "tried-canary", "Deployment", /vault:2 keeps files in \/keys,/],
  ] as const)
    it(`is refused if ${what}`, async () => {
      assert.match((await change(name, { kind })).refusal, refusal);
    });

  it("passes with a volume or tmpfs, with the import's filler, and as a known database", async () => {
    for (const name of ["kept", "temporary", "filled", "store"])
      assert.equal((await change(name)).refusal, "", name);
  });

  it("passes without a question if the image is one of Bramble's", async () => {
    assert.deepEqual((await change("radarr")).asked, []);
    assert.deepEqual((await change("kept")).asked, [image]);
  });

  it("passes if no registry can tell, and the run says so", async () => {
    const { refusal, said } = await change("away");
    assert.equal(refusal, "");
    assert.match(said.join(), /is unknown, because away.example does not answer$/);
  });
});
