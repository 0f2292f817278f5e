import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { chartArchive } from "../../../catalogue/charts";
import { writeChart } from "../../../lab/charts/archive";
import { inTurn } from "../support/order";
import { assertSettled, folder, kubectl, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const source = { chart: "colours", repository: "https://charts.invalid", version: "1.0.0" };

const chart = {
  "values.yaml": "colours: { sky: blue, grass: green }\n",
  "templates/map.yaml": `apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }} }
data: {{ toJson .Values.colours }}\n`,
};

/** The provider itself registers the objects of the first two, past the program's transformations. */
const code = `
const k8s = require("@pulumi/kubernetes");
const { options } = module.exports;
const [namespace, chart] = ["default", "./${chartArchive(source)}"];
const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "group", namespace }, data: { sky: "grey" } };
new k8s.yaml.v2.ConfigGroup("group", { objs: [map] }, options);
new k8s.helm.v4.Chart("chart", { chart, namespace }, options);
new k8s.helm.v3.Release("release", { name: "release", chart, namespace, values: { colours: { grass: null } } }, options);
`;

const dataOf = async (name: string) =>
  JSON.parse(await kubectl(`get configmap ${name} --output 'jsonpath={.data}'`)) as unknown;

describe("manifests and charts in the user's own code", () => {
  const names = ["group", "chart"];

  inTurn();
  before(async () => {
    await oneServerIsUp();
    await writeChart(folder(), source, chart);
    appendFileSync(join(folder(), "index.js"), code);
  });

  it("overwrite nothing that somebody else has made", async () => {
    for (const name of names) await kubectl(`create configmap ${name} --from-literal sky=theirs`);
    await assert.rejects(up(), /ConfigMap default\/(group|chart) exists, and is not of this stack/);
    for (const name of names) assert.deepEqual(await dataOf(name), { sky: "theirs" });
    await kubectl("delete configmap group");
    await assert.rejects(
      up("--skip-preview"),
      /ConfigMap default\/chart exists, and is not of this stack/,
    );
    await kubectl("delete configmap chart");
  });

  it("are created where their names are free, with no second diff", async () => {
    await up();
    assert.deepEqual(await Promise.all(names.map(dataOf)), [
      { sky: "grey" },
      { sky: "blue", grass: "green" },
    ]);
    await assertSettled();
  });

  it("lose a default of their chart that the values set to null", async () => {
    assert.deepEqual(await dataOf("release"), { sky: "blue" });
  });
});
