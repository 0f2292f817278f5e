import assert from "node:assert/strict";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { DashboardError } from "../../../config/dashboards/formats";
import { dashboardOf, readDashboards } from "../../../config/dashboards/read";
import { stackDataSources } from "../../../config/dashboards/references";
import { problemLine, valueAt } from "../../../config/problems/problems";
import { platform } from "../../../config/sections/platform";
import { classic, dataQuery, resource, v2Spec } from "../../support/dashboardExports";
import { withFiles } from "../../support/files";

const seed = Number(process.env["BRAMBLE_SEED"] ?? 1);

const sourcesWith = (grafana: object = {}) =>
  stackDataSources(platform.parse({ monitoring: { values: { grafana } } }));

const usual = sourcesWith();

function provisioned(content: unknown, sources = usual, file = "a.json") {
  const text = file.endsWith(".json") ? JSON.stringify(content) : stringify(content);
  const { dashboard, warnings } = dashboardOf(file, Buffer.from(text), sources);
  return { ...dashboard, content: JSON.parse(dashboard.json) as unknown, warnings };
}

const read = (files: Record<string, string>, dashboards = ["boards"], enabled = true) =>
  withFiles(files, (folder) => {
    const found = readDashboards(platform.parse({ monitoring: { dashboards, enabled } }), folder);
    return {
      files: found.dashboards.map(({ file }) => file),
      problems: found.problems.map(problemLine),
      warnings: found.warnings.map(problemLine),
    };
  });

const text = (more: object = {}) => JSON.stringify(classic(more));

describe("the formats of a dashboard", () => {
  it("give one classic file: bare, from the API, and as a resource in JSON or YAML", () => {
    const board = classic({ uid: "adx7k2p" });
    const wanted = { uid: "adx7k2p", title: "NAS", schemaVersion: 41, panels: [] };
    const asResource = resource("v1beta1", classic({ uid: undefined }));
    for (const form of [board, { dashboard: board, meta: { slug: "nas" } }, asResource])
      assert.deepEqual(provisioned(form).content, wanted);
    assert.deepEqual(provisioned(asResource, usual, "a.YML").content, wanted);
  });

  it("keep a v2 resource and its version, without the other Grafana's folder and organization", () => {
    for (const version of ["v2beta1", "v2"]) {
      assert.deepEqual(provisioned(resource(version, v2Spec()), usual, "a.yaml").content, {
        apiVersion: `dashboard.grafana.app/${version}`,
        kind: "Dashboard",
        metadata: { name: "adx7k2p" },
        spec: v2Spec(),
      });
    }
  });

  it("put a bare v2 spec into a resource of the version that it is written in", () => {
    const query = dataQuery("prometheus");
    const specs = {
      v2: v2Spec(query, [{ kind: "Transformation", group: "merge", spec: {} }]),
      v2beta1: v2Spec(query, [{ kind: "merge", spec: { id: "merge" } }]),
      v2alpha1: v2Spec({ kind: "prometheus", spec: { expr: "up" } }),
    };
    for (const [version, spec] of Object.entries(specs)) {
      const { content, uid } = provisioned(spec);
      const apiVersion = `dashboard.grafana.app/${version}`;
      assert.deepEqual(content, { apiVersion, kind: "Dashboard", metadata: { name: uid }, spec });
    }
  });

  it("take a missing title from the file's name, and a uid that is unusable from its path", () => {
    assert.equal(provisioned(classic({ title: " " }), usual, "b/Küche 2.json").title, "Küche 2");
    const unusable = [null, "", "a b", "x".repeat(41), "bramble-hosts", "alertmanager-overview"];
    const uids = new Set(unusable.map((uid) => provisioned(classic({ uid })).uid));
    assert.match([...uids].join(), /^[0-9a-f]{14}$/);
    assert.ok(!uids.has(provisioned(classic({ uid: null }), usual, "b.json").uid));
  });

  it("read the same however the file is saved, and keep every text", async () => {
    const savings = [
      (saved: string) => Buffer.from(saved),
      (saved: string) => Buffer.from(`\uFEFF${saved.replaceAll("\n", "\r\n")}`),
      (saved: string) => Buffer.from(`\uFEFF${saved}`, "utf16le"),
    ];
    const description = fc.string({ unit: "grapheme" });
    const property = fc.property(description, fc.constantFrom(...savings), (given, save) => {
      const board = classic({ description: `{{ $x }} ${given}` });
      const files = { "a.json": JSON.stringify(board, null, 2), "a.yaml": stringify(board) };
      for (const [file, saved] of Object.entries(files)) {
        const { json } = dashboardOf(file, save(saved), usual).dashboard;
        assert.equal(valueAt(JSON.parse(json), ["description"]), `{{ $x }} ${given}`);
      }
    });
    await fc.assert(property, { seed });
  });

  it("give a file that Grafana can name, or one line, whatever the content is", async () => {
    const keys =
      `uid title panels elements layout spec metadata name dashboard datasource group type
      __inputs __elements libraryPanel templating list variables kind`.split(/\s+/);
    const values = [fc.constantFrom(null, 1, "${DS_X}", "PanelQuery", "QueryGroup"), fc.string()];
    const content = fc.object({ key: fc.constantFrom(...keys), values, maxDepth: 4 });
    const files = fc.oneof(
      fc.string(),
      content.map((one) => JSON.stringify(one)),
      content.map((one) => JSON.stringify({ ...one, panels: [one] })),
      content.map((one) => JSON.stringify({ ...one, elements: one, layout: {} })),
    );
    const property = fc.property(files, fc.constantFrom("a.json", "a.yaml"), (saved, file) => {
      try {
        const { uid, title } = dashboardOf(file, Buffer.from(saved), usual).dashboard;
        assert.match(uid, /^[\w-]{1,40}$/);
        assert.notEqual(title, "");
      } catch (error) {
        if (!(error instanceof DashboardError)) throw error;
        assert.match(error.message, /^.+: .+$/);
      }
    });
    await fc.assert(property, { seed, numRuns: 400 });
  });
});

describe("the references of a dashboard", () => {
  const sourceOf = ({ content }: { content: unknown }, panel = 0) =>
    valueAt(content, ["panels", panel, "datasource"]);
  const prometheus = (uid: string) => ({ type: "prometheus", uid });
  const influx = { name: "Solar", type: "influxdb", uid: "solar" };

  it("get the inputs of an export for sharing filled in", () => {
    const __inputs = [
      { name: "DS_MAIN", label: "Main", type: "datasource", pluginId: "prometheus" },
      { name: "VAR_JOB", type: "constant", value: "$&node" },
    ];
    const more = { __inputs, description: "of ${VAR_JOB}" };
    const board = provisioned(classic(more, prometheus("${DS_MAIN}"), "${DS_MAIN}"));
    assert.deepEqual(sourceOf(board), prometheus("prometheus"));
    assert.equal(sourceOf(board, 1), "Prometheus");
    assert.equal(valueAt(board.content, ["description"]), "of $&node");
    assert.doesNotMatch(board.json, /__inputs/);
    const expression = provisioned(classic({}, { type: "__expr__", uid: "${DS_EXPRESSION}" }));
    assert.deepEqual(sourceOf(expression), { type: "__expr__", uid: "__expr__" });
    assert.deepEqual(board.warnings, []);
  });

  it("lead from another Grafana's data source to this one's of the same type", () => {
    const board = provisioned(classic({}, { type: "loki", uid: "P8E8" }, "${DS_PROMETHEUS}"));
    assert.deepEqual(sourceOf(board), { type: "loki", uid: "loki" });
    assert.equal(sourceOf(board, 1), "Prometheus");
    const { content } = provisioned(v2Spec(dataQuery("ce9x")));
    assert.deepEqual(valueAt(content, ["spec"]), v2Spec(dataQuery("prometheus")));
  });

  it("follow the labels of a v2 export for another instance", () => {
    const sources = sourcesWith({ additionalDataSources: [{ ...influx, type: "prometheus" }] });
    const queries = [
      { ...dataQuery("solar"), labels: { "grafana.app/export-datasource-name": "Solar" } },
      { ...dataQuery("loki", "loki"), labels: { "grafana.app/export-label": "loki-1" } },
      {
        ...dataQuery("__expr__", "__expr__"),
        labels: { "grafana.app/export-label": "__expr__-1" },
      },
    ];
    for (const query of queries) {
      const board = provisioned(v2Spec({ ...query, datasource: undefined }), sources);
      assert.deepEqual([valueAt(board.content, ["spec"]), board.warnings], [v2Spec(query), []]);
    }
  });

  it("stay if they name a variable, a part of Grafana, or a data source of the stack file", () => {
    const sources = sourcesWith({
      additionalDataSources: [influx, { name: "prometheus", type: "prometheus" }],
    });
    const kept = [
      prometheus("${source}"),
      // Grafana derives this uid from the name `prometheus`.
      prometheus("P1809F7CD0C75ACF3"),
      { type: "datasource", uid: "-- Mixed --" },
      { type: "__expr__", uid: "__expr__" },
      "Solar",
      null,
    ];
    const given = classic({ templating: { list: [{ name: "source" }] } }, ...kept);
    const { content, warnings } = provisioned(given, sources);
    assert.deepEqual([valueAt(content, ["panels"]), warnings], [given.panels, []]);
  });

  it("cause one warning if no data source fits, or if the choice is a guess", () => {
    const foreign = { type: "influxdb", uid: "x1" };
    const warningsWith = (grafana: object) =>
      provisioned(classic({}, foreign, foreign), sourcesWith(grafana)).warnings.join("\n");
    assert.match(warningsWith({}), /^uses the data source x1 \(influxdb\).*additionalDataSources$/);
    assert.match(warningsWith({ additionalDataSources: [influx] }), /so it gets Solar/);
    const two = [influx, { ...influx, name: "Heat", uid: "heat" }];
    assert.match(warningsWith({ additionalDataSources: two }), /gets Solar: .* solar or heat/);
  });

  it("get the library panels that the export has, and name the others", () => {
    const panels = ["a", "b"].map((uid, id) => ({ id, libraryPanel: { uid, name: uid } }));
    const __elements = { a: { model: { id: 9, type: "stat", datasource: prometheus("${DS}") } } };
    const { content, warnings } = provisioned(classic({ panels, __elements }));
    const wanted = { id: 0, type: "stat", datasource: prometheus("prometheus") };
    assert.deepEqual(valueAt(content, ["panels", 0]), wanted);
    assert.match(warnings.join("\n"), /^lacks its library panel b: unlink[^\n]*$/);
  });
});

describe("platform.monitoring.dashboards", () => {
  it("takes each file once, also from subfolders, and leaves out hidden and other files", async () => {
    const files = {
      "boards/NAS (1) – Kopie.JSON": text(),
      "boards/net/router.yaml": stringify(v2Spec()),
      "boards/._nas.json": "\0",
      "boards/README.md": "#",
    };
    assert.deepEqual(await read(files, ["./boards/", "boards/net/router.yaml"]), {
      files: ["boards/NAS (1) – Kopie.JSON", "boards/net/router.yaml"],
      problems: [],
      warnings: [],
    });
  });

  it("gives one line with the file and the fix for what Grafana could not show", async () => {
    const token = `glsa_${"a".repeat(32)}_0123abcd`;
    const cases: [string, string, RegExp][] = [
      ["b.json", " \n", /is empty: remove it/],
      ["b.json", '{\n"title": "a"\n"uid": 1}', /is not valid JSON: look at line 3/],
      ["b.json", "<!DOCTYPE html>", /is not valid JSON: export it again/],
      ["b.yaml", "a: 1\na: 2", /is not valid YAML: look at line 2/],
      ["b.yaml", "panels: &a [*a]", /is not valid YAML/],
      ["b.json", '{"message": "Unauthorized"}', /is no dashboard/],
      ["b.json", text({ title: "Other" }), /has the same uid as boards\/a.json, nas: change/],
      ["b.json", text({ uid: "other" }), /has the same title as boards\/a.json, NAS: change/],
      ["b.json", text({ description: "x ".repeat(500_000) }), /has more than 1 MB/],
      ["b.json", text({ links: [{ url: token }] }), /holds a token of Grafana at links\[0\].url/],
    ];
    for (const [name, content, wanted] of cases) {
      const { problems } = await read({ "boards/a.json": text(), [`boards/${name}`]: content });
      const [line = "", ...others] = problems;
      assert.ok(
        line.startsWith(`bramble:platform.monitoring.dashboards[0]: boards/${name} `),
        line,
      );
      assert.match(line, wanted);
      assert.ok(others.length === 0 && !line.includes(token));
    }
  });

  it("refuses a path that is missing or outside, unless monitoring is off", async () => {
    const [files, entries] = [{ "boards/a.json": text() }, ["bords", "../a.json", "."]];
    const [missing = "", outside = "", whole = ""] = (await read(files, entries)).problems;
    assert.match(missing, /\[0\]: bords does not exist: did you mean `boards`/);
    assert.match(outside, /\[1\]: \.\.\/a.json must be a path inside/);
    assert.match(whole, /\[2\]: \. is the stack's own folder/);
    assert.deepEqual((await read(files, entries, false)).problems, []);
  });

  it("does not take a file that it cannot read for a removed one", () =>
    withFiles({ "boards/a.json": text() }, (folder) => {
      symlinkSync("gone.json", join(folder, "boards/b.json"));
      const config = platform.parse({ monitoring: { dashboards: ["boards"] } });
      const lines = readDashboards(config, folder).problems.map(problemLine);
      assert.match(lines.join(), /boards\/b.json cannot be read \(ENOENT\)/);
    }));

  it("only warns of a folder whose last dashboard was removed", async () => {
    const { problems, warnings } = await read({ "boards/.gitkeep": "" });
    assert.deepEqual(problems, []);
    assert.match(warnings.join(), /boards has no .json or .yaml file/);
  });
});
