import assert from "node:assert/strict";
import { monitoringSettings } from "../../../../components/alerting/settings";
import { grafanaValues } from "../../../../components/platform/monitoring/grafana";
import { readDeployed } from "../../../../components/updates/deployed";
import { guardedStack } from "../../../../components/workloads/declaredApps";
import { valueAt } from "../../../../config/problems/problems";
import { configSchema } from "../../../../config/schema";
import { existingCluster, ownCluster, runProgram, type Sections } from "../../../support/program";

const claim = "kube-prometheus-stack-grafana";

/** What a stack without apps deploys for Grafana. */
async function deployed(sections: Sections, grafana: object = {}) {
  const platform = { metallb: { enabled: false }, monitoring: { values: { grafana } } };
  const { registrations } = await runProgram({ ...sections, media: { enabled: false }, platform });
  const inputsOf = (kind: string, name: string) =>
    registrations.find((one) => one.name === name && one.type.endsWith(`:${kind}`))?.inputs;
  const values = valueAt(inputsOf("Release", "monitoring"), ["values", "grafana"]);
  return {
    at: (...path: PropertyKey[]) => valueAt(values, path),
    job: JSON.stringify(inputsOf("CronJob", "grafana-backup-grafana")) as string | undefined,
  };
}

const withBackups = { ...ownCluster, ops: { appBackups: { nfs: { server: "nas", path: "/b" } } } };

describe("Grafana's volume", () => {
  it("is backed up with a whole copy of its database, and awaited before anything writes to it", async () => {
    const { at, job = "" } = await deployed(withBackups);
    assert.equal(at("persistence", "enabled"), true);
    assert.equal(at("deploymentStrategy", "type"), "Recreate");
    assert.match(job, new RegExp(`"claimName":"${claim}"`));
    assert.match(job, /databases\.py","copy"/);
    const names = [0, 1].map((index) => at("extraInitContainers", index, "name"));
    assert.deepEqual(names, ["await-storage", "end-access"]);
    assert.ok(at("extraContainerVolumes", 0, "downwardAPI"));
  });

  it("is the claim that a stack has given Grafana itself", async () => {
    const own = await deployed(withBackups, { persistence: { enabled: true, size: "1Gi" } });
    const sizeAndClaim = ["size", "existingClaim"].map((key) => own.at("persistence", key));
    assert.deepEqual(sizeAndClaim, ["1Gi", undefined]);
    assert.match(own.job ?? "", new RegExp(`"claimName":"${claim}"`));
    const persistence = { enabled: true, existingClaim: "mine", subPath: "g" };
    const { job = "" } = await deployed(withBackups, { persistence });
    assert.match(job, /"subPath":"g".*"claimName":"mine"/);
  });

  it("is not awaited, nor refused, in a stack without a place for backups", async () => {
    const { at, job } = await deployed({ ...existingCluster, ops: {} });
    assert.deepEqual(
      [at("persistence", "enabled"), at("extraInitContainers", 0, "name"), job],
      [true, "end-access", undefined],
    );
  });

  it("is left to values that keep the data in another way", () => {
    for (const grafana of [
      { enabled: false },
      { persistence: { enabled: false } },
      { persistence: { enabled: true, type: "sts" } },
      { replicas: 2 },
      { env: { GF_DATABASE_HOST: "db:5432" } },
    ]) {
      const config = configSchema.parse({ platform: { monitoring: { values: { grafana } } } });
      assert.equal(grafanaValues(monitoringSettings(config, [])).persistence, undefined);
      assert.ok(!guardedStack(config).declared.some(({ name }) => name === "grafana"));
    }
  });

  it("is restored while the chart's Deployment is stopped, and no other", async () => {
    const items = [claim, "kube-prometheus-stack-operator"].map((name) => ({
      metadata: { name, namespace: "monitoring" },
      spec: {},
    }));
    const api = (path: string) =>
      Promise.resolve(JSON.stringify({ items: path.includes("deployments") ? items : [] }));
    const { apps } = await readDeployed(api, guardedStack(configSchema.parse(withBackups)));
    const { controllers = [] } = apps.find(({ name }) => name === "grafana") ?? {};
    assert.deepEqual(controllers, items.slice(0, 1));
  });
});
