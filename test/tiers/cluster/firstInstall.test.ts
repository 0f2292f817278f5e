import assert from "node:assert/strict";
import { join } from "node:path";
import { writeChart } from "../../../lab/charts/archive";
import { failureReport } from "../../../lab/pulumi/failure";
import { createWorkspace, update, type Workspace } from "../engine/pulumi";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { kubectl, lab, list, startCluster } from "./server";

/** A webhook whose pod is not up yet. It concerns the ConfigMaps of the test's charts. */
const webhook = {
  apiVersion: "admissionregistration.k8s.io/v1",
  kind: "ValidatingWebhookConfiguration",
  metadata: { name: "starting" },
  webhooks: [
    {
      name: "starting.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig: { service: { namespace: "default", name: "starting" } },
      objectSelector: { matchLabels: { checked: "yes" } },
      rules: [
        { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] },
      ],
      timeoutSeconds: 2,
    },
  ],
};

const settings = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "settings", labels: { checked: "yes" } },
};

const seed = {
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "seed", annotations: { "helm.sh/hook": "post-install" } },
};

const revisions = (release: string) =>
  list("secrets", release).flatMap(({ metadata }) => metadata.labels?.["status"] ?? []);
const has = (release: string, name: string) =>
  list("configmaps", release).some(({ metadata }) => metadata.name === name);

describe("the first install of a chart, while a webhook does not answer", () => {
  inTurn();
  let workspace: Workspace;
  const mirror = () => join(workspace.folder, "charts");
  const pulumi = (args: readonly string[], charts: string) =>
    workspace.tryRun(args, { variables: { CHARTS: charts, MIRROR: mirror() } });

  before(async () => {
    const config = { "bramble:kubeconfig": await startCluster() };
    const program = join(__dirname, "chartProgram.ts");
    workspace = await createWorkspace({ config, secretKeys: Object.keys(config) }, lab, program);
    kubectl("create service clusterip starting --tcp 443");
    for (const [chart, objects] of Object.entries({
      plain: [settings],
      seeded: [settings, seed],
    })) {
      const text = objects.map((one) => JSON.stringify(one)).join("\n---\n");
      const source = { chart, repository: "https://charts.invalid", version: "1.0.0" };
      await writeChart(mirror(), source, { "templates/all.yaml": text });
    }
  });

  after(() => {
    workspace.remove();
  });

  /** Runs `up`, and takes the webhook away once the API has refused an object because of it. */
  async function refusedOnce(...charts: string[]) {
    kubectl("apply --filename -", webhook);
    const failures = () =>
      kubectl("get --raw /metrics")
        .match(/^\w+_rejection_count\{.*starting.*/gm)
        ?.join();
    const before = failures();
    const running = pulumi(update, charts.join(" "));
    await Promise.race([running, eventually(failures, (now) => now !== before)]);
    kubectl("delete --filename -", webhook);
    return running;
  }

  it("is repeated in the same run, which records the release", async () => {
    const { code, said } = await refusedOnce("plain");
    assert.equal(code, 0, said);
    assert.match(said, /waiting for the Kubernetes API: failed calling webhook "starting/);
    assert.equal(revisions("plain").at(-1), "deployed");
    assert.ok(has("plain", "settings"));
    const preview = await pulumi(["preview", "--expect-no-changes"], "plain");
    assert.equal(preview.code, 0, preview.said);
  });

  it("is left to the next run if the chart has a hook that only an install runs", async () => {
    const { code, said } = await refusedOnce("plain", "seeded");
    assert.notEqual(code, 0, said);
    assert.match(
      failureReport(said, "up.log"),
      /only a new install runs its hook seed: run pulumi up again\nFix the cause/,
    );
    const next = await pulumi(update, "plain seeded");
    assert.equal(next.code, 0, next.said);
    assert.deepEqual(revisions("seeded"), ["deployed"]);
    assert.ok(has("seeded", "settings") && has("seeded", "seed"));
  });
});
