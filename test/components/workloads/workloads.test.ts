import assert from "node:assert/strict";
import { configSchema } from "../../../config/schema";
import { stackWorkloads, wantedClaims } from "../../../components/workloads/workloads";
import { existingCluster } from "../../support/program";
import { backupsByNamespace } from "../../../components/workloads/backups";

const chart = { chart: "any", repository: "oci://ghcr.io/acme", version: "1.0.0" };
const volumes = { "/data": { size: "1Gi" } };

const sections = {
  ...existingCluster,
  ops: { appBackups: { nfs: { server: "nas.lan", path: "/copies" } } },
  apps: {
    shop: { image: "acme/shop:1", uses: ["postgres", "valkey", "mariadb", "hydra"], volumes },
    report: { image: "acme/report:1", schedule: "0 3 * * *" },
  },
  releases: {
    "wiki-db": { ...chart, namespace: "wiki", backup: { claims: ["db"] } },
    blog: { ...chart, backup: { claims: ["posts"] } },
    wiki: { ...chart, backup: { claims: ["pages"] } },
  },
};

describe("components/workloads/workloads", () => {
  const config = configSchema.parse(sections);

  it("keep the names and the order of the backups that stacks have", () => {
    assert.deepEqual(
      backupsByNamespace(config).map(({ prefix, settings: { startOffset: turn, backedUp } }) => [
        prefix,
        turn,
        backedUp.length,
      ]),
      [
        ["", 0, 8],
        ["databases-", 20, 2],
        ["apps-", 34, 1],
        ["valkey-", 47, 1],
        ["mariadb-", 60, 1],
        ["objects-", 73, 1],
        ["releases.wiki.", 86, 2],
        ["releases.blog.", 100, 1],
        ["grafana-", 216, 1],
      ],
    );
  });

  it("keep the order of the claims", () => {
    const namespaces = wantedClaims(stackWorkloads(config)).map(({ namespace }) => namespace);
    assert.deepEqual(
      [...new Set(namespaces)],
      ["apps", "media", "valkey", "mariadb", "wiki", "blog"],
    );
  });

  it("say what a restore stops, and which Application would start it again", () => {
    const delivery = { by: "argocd", apps: "argocd", repository: "https://git.example.org/a.git" };
    const stopped = stackWorkloads(configSchema.parse({ ...sections, delivery })).flatMap(
      ({ namespace, pods }) =>
        pods.map(({ app, controller = `release ${app}`, application = "pulumi" }) =>
          [namespace, controller, application].join(" "),
        ),
    );
    assert.deepEqual(stopped.slice(7), [
      "media deployment/plex media-stack",
      "apps deployment/shop apps-shop",
      "apps cronjob/report apps-report",
      "valkey deployment/valkey pulumi",
      "wiki release wiki-db pulumi",
      "blog release blog pulumi",
      "wiki release wiki pulumi",
      "hydra deployment/hydra pulumi",
      "monitoring deployment/kube-prometheus-stack-grafana pulumi",
    ]);
  });
});
