import assert from "node:assert/strict";
import { mediaAppNames } from "../../../../../catalogue/media/mediaApps";
import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { Deployment } from "@pulumi/kubernetes/apps/v1";
import { Provider } from "@pulumi/kubernetes/provider";
import { CustomResource } from "@pulumi/pulumi";
import { parse, stringify } from "yaml";
import { run } from "../../../../../components/shared/run";
import { projectDirectory } from "../../../../../operations/lib/ownPackage";
import { planStack } from "../../../../../operations/plan/plan";
import { type TestOptions, testStack } from "../../../../../operations/testing/index.ts";
import { withFiles } from "../../../../support/files";

const example = join(projectDirectory, "examples", "testing");
const bramble = JSON.stringify(join(projectDirectory, "index.cjs"));
const components = JSON.stringify(join(projectDirectory, "components", "index.cjs"));

/** The example's stack file, with further keys in its sections. */
function stackFile(more: Readonly<Record<string, object>> = {}): string {
  const text = readFileSync(join(example, "Pulumi.home.yaml"), "utf8");
  const { config } = parse(text) as { config: Record<string, object> };
  for (const [name, keys] of Object.entries(more))
    config[`bramble:${name}`] = { ...config[`bramble:${name}`], ...keys };
  return stringify({ config });
}

/** Tests the stack of a folder with these files, and checks that the folder gets no further file. */
const tested = (files: Readonly<Record<string, string>>, options: TestOptions = {}) =>
  withFiles({ "Pulumi.home.yaml": stackFile(), ...files }, async (directory) => {
    symlinkSync(join(projectDirectory, "node_modules"), join(directory, "node_modules"));
    const before = readdirSync(directory);
    const stack = await testStack("home", { directory, ...options });
    assert.deepEqual(readdirSync(directory), before);
    return stack;
  });

describe("testStack", () => {
  it("returns what plan has, for two stacks at once", async () => {
    const directory = projectDirectory;
    const stacks = await Promise.all([
      testStack("staging", { directory }),
      testStack("production", { directory }),
    ]);
    for (const { config, resources } of stacks) {
      const name = resources[0]?.urn.split(":")[2] ?? "";
      assert.deepEqual(resources, (await planStack(name)).resources);
      assert.equal(config.media.enabled, true);
    }
    const [staging, production] = stacks;
    assert.equal(staging.outputs.urls["grafana"], "https://grafana.staging.home.arpa/");
    assert.equal(production.outputs.urls["grafana"], "https://grafana.home.arpa/");
    assert.deepEqual(production.volumes, [
      ...mediaAppNames
        .toSorted()
        .map((app) => ({ name: `media/media-configs-${app}`, isBackedUp: true })),
      { name: "media/media-storage", isBackedUp: false },
      { name: "monitoring/kube-prometheus-stack-grafana", isBackedUp: true },
    ]);
  });

  it("finds resources by their class, in a stack that lacks all its secrets", async () => {
    const { resourcesOf, access } = await testStack("home", { directory: example });
    const blog = resourcesOf(Deployment).find(({ name }) => name === "blog");
    const [container] = blog?.inputs.spec.template.spec?.containers ?? [];
    assert.equal(container?.image, "ghcr.io/me/blog:1.2.0");
    assert.equal(resourcesOf(Provider).length, 1);
    assert.throws(() => resourcesOf(CustomResource as never), /CustomResource has no fixed type/);
    assert.equal(access.find(({ app }) => app === "notes")?.from, "home");
  });

  it("prints nothing, and returns the warnings of the stack but none of the machine", async () => {
    const files = {
      "Pulumi.home.yaml": `encryptionsalt: v1:salt\n${stackFile({ ssh: { auth: "agent" } })}`,
    };
    const script = `import { testStack } from "@bramble-k3s/bramble/testing";
      console.log(JSON.stringify((await testStack("home", { directory: process.argv[1] })).warnings));`;
    const { stdout, stderr } = await withFiles(files, (folder) =>
      run(process.execPath, ["--input-type=module", "-e", script, folder], {
        cwd: projectDirectory,
        environment: { PULUMI_CONFIG_PASSPHRASE: "", SSH_AUTH_SOCK: join(folder, "agent") },
      }),
    );
    assert.equal(stderr, "");
    assert.deepEqual(
      (JSON.parse(stdout) as string[]).map((line) => line.split(": ")[0]),
      ["bramble:hosts", "bramble:platform.monitoring.receivers"],
    );
  });

  it("rejects a stack with errors with the lines of plan", async () => {
    const wrong = stackFile({
      k3s: { snapshots: {}, virtualIp: "10.77.0.300" },
      apps: { notes: { image: "notes:1", prot: 80 } },
    });
    await withFiles({ "Pulumi.home.yaml": wrong }, async (directory) => {
      const { message } = (await planStack("home", directory).catch((e: unknown) => e)) as Error;
      assert.match(message, /virtualIp[^]*prot|prot[^]*virtualIp/);
      await assert.rejects(testStack("home", { directory }), { message });
      await assert.rejects(testStack("work", { directory }), /Pulumi\.work\.yaml does not exist/);
      await assert.rejects(testStack("my home"), /"my home" is not the name of a stack/);
    });
  });

  it("sees the routes, volumes, secrets and outputs of the folder's own code", async () => {
    const stack = await tested(
      {
        "index.ts": `import * as pulumi from "@pulumi/pulumi";
          import * as k8s from "@pulumi/kubernetes";
          const { options } = require(${bramble});
          const { App } = require(${components});
          const metadata = { namespace: "default" };
          const route = (name: string, entryPoint: string) => new k8s.networking.v1.Ingress(name, {
            metadata: { annotations: { "traefik.ingress.kubernetes.io/router.entrypoints": entryPoint } },
          }, options);
          route("shop", "websecure, public");
          route("family", "websecure");
          new k8s.core.v1.PersistentVolumeClaim("loose", { metadata }, options);
          new App("wiki", { ...metadata, image: "wiki:1", claims: [{ name: "pages", size: "1Gi" }] }, options);
          const volumeClaimTemplates = [{ metadata: { name: "data" } }];
          new k8s.apps.v1.StatefulSet("queue", { metadata, spec: { volumeClaimTemplates } as never }, options);
          void pulumi.log.warn("a warning of my own");
          const config = new pulumi.Config("home");
          export const token = config.requireSecret("token");
          export const login = config.requireSecretObject<{ user: { name: string } }>("login").apply((one) => one.user.name);
          export const zone = new pulumi.CustomResource("a:b:Zone", "zone", { serial: undefined }).serial;`,
      },
      { mock: ({ type }) => (type === "a:b:Zone" ? { serial: 7 } : undefined) },
    );
    assert.deepEqual(stack.outputs, { token: "[secret]", login: "[computed]", zone: 7 });
    assert.deepEqual(stack.publicApps, ["blog", "shop"]);
    assert.deepEqual(
      stack.volumes.filter(({ isBackedUp }) => !isBackedUp).map(({ name }) => name),
      ["default/data-queue", "default/loose", "default/pages"],
    );
    assert.ok(stack.warnings.includes("a warning of my own"));
  });

  it("runs an ES module that does not start Bramble's program", async () => {
    const stack = await tested({ "index.mjs": "export const answer = 42;" });
    assert.deepEqual([stack.outputs, stack.volumes, stack.publicApps], [{ answer: 42 }, [], []]);
    assert.throws(() => stack.config, /index\.mjs does not run Bramble's program/);
  });

  it("rejects with the error of a mock", async () => {
    const program = `new (require("@pulumi/pulumi").CustomResource)("a:b:C", "mine", {});`;
    const mock = () => assert.fail("no such resource");
    await assert.rejects(tested({ "index.js": program }, { mock }), /no such resource/);
  });

  it("lists the data of all kinds of apps, also if Argo CD delivers them", async () => {
    const app = { image: "ghcr.io/me/app:1.0.0", port: 80 };
    const volumes = {
      "/cache": { size: "1Gi", backup: false },
      "/photos": { hostPath: "/srv/photos", backup: false },
      "/music": { nfs: "10.77.0.5:/music", readOnly: true },
      "/tmp": { tmpfs: "10Mi" },
    };
    const chart = { chart: "a", repository: "https://charts.example.org", version: "1.0.0" };
    const stack = await tested({
      "Pulumi.home.yaml": stackFile({
        apps: { album: { ...app, node: "pi-1", uses: ["mariadb", "hydra"], volumes } },
        services: { hydra: { public: true } },
        releases: { forge: { ...chart, backup: { claims: ["repositories"] } } },
        delivery: { apps: "argocd", repository: "https://git.example.org/home.git" },
      }),
    });
    assert.deepEqual(Object.fromEntries(stack.volumes.map((one) => [one.name, one.isBackedUp])), {
      "apps/album-cache": false,
      "apps/album:/photos": false,
      "apps/blog-data": true,
      "apps/notes-uploads": true,
      "forge/repositories": true,
      "mariadb/album": true,
      "monitoring/kube-prometheus-stack-grafana": true,
      "postgres/hydra": true,
      "postgres/notes": true,
    });
    assert.deepEqual(stack.publicApps, ["blog", "hydra"]);
  });

  it("calls nothing backed up if the backups are turned off", async () => {
    const { volumes } = await tested({
      "Pulumi.home.yaml": stackFile({ ops: { appBackups: { enabled: false } } }),
    });
    assert.deepEqual(
      volumes,
      [
        "apps/blog-data",
        "apps/notes-uploads",
        "monitoring/kube-prometheus-stack-grafana",
        "postgres/notes",
      ].map((name) => ({ name, isBackedUp: false })),
    );
  });
});
