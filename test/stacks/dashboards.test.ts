import assert from "node:assert/strict";
import { loadSettings } from "../../stacks/loadSettings";
import { valueAt } from "../../config/problems/problems";
import { lackWarning, recoveryContents } from "../../config/stored/recoveryFile";
import { recoveredFiles } from "../../operations/init/recoveredCode";
import { runInProcess } from "../../operations/lib/program/inProcess";
import { environment } from "../../stacks/environment";
import { classic, v2Spec } from "../support/dashboardExports";
import { withFiles } from "../support/files";
import { ownCluster } from "../support/program";

/** The ConfigMaps of the user's dashboards in a preview of a folder with these files. */
const planned = (files: Record<string, string>) =>
  withFiles(files, async (folder) => {
    const platform = { monitoring: { dashboards: ["boards"] } };
    const sections = Object.entries({ ...ownCluster, platform, media: { enabled: false } });
    const config = Object.fromEntries(
      sections.map(([key, value]) => [`bramble:${key}`, JSON.stringify(value)]),
    );
    const { registrations } = await runInProcess(() => environment(loadSettings(folder)), {
      stack: "home",
      config: { ...config, "bramble:sshPrivateKey": "key" },
      secretKeys: ["bramble:sshPrivateKey"],
      preview: true,
      make: () => Promise.resolve({}),
    });
    return registrations.filter(({ name }) => name.startsWith("dashboard-custom-"));
  });

describe("the user's dashboards", () => {
  const nas = JSON.stringify(classic({ title: "Büro: NAS {{ .Values }}" }));

  it("are one ConfigMap each, which goes with its file and outlasts a new file name", async () => {
    const [first, second] = await planned({
      "boards/a.json": nas,
      "boards/b.json": JSON.stringify(v2Spec()),
    });
    assert.ok(first && second);
    const name = String(valueAt(first.inputs, ["metadata", "name"]));
    assert.match(name, /^custom-b-ro-nas-values-[0-9a-f]{8}$/);
    assert.equal(valueAt(first.inputs, ["metadata", "labels", "grafana_dashboard"]), "1");
    assert.equal(valueAt(first.inputs, ["metadata", "annotations", "grafana_folder"]), "Custom");
    assert.match(
      String(valueAt(first.inputs, ["data", `${name}.json`])),
      /Büro: NAS {{ .Values }}/,
    );
    const left = await planned({ "boards/renamed.json": nas });
    assert.deepEqual(
      left.map(({ urn }) => urn),
      [first.urn],
    );
  });

  it("stop the run before any resource if one is no JSON", () =>
    assert.rejects(
      planned({ "boards/a.json": "{" }),
      /no changes made\n.*dashboards\[0\]: boards\/a.json is not valid JSON/,
    ));

  it("come back with the recovery file, or the run names those that do not", () => {
    const large = " ".repeat(600_000);
    const files = {
      "index.js": 'require("./more.js");',
      "more.js": "1;",
      "boards/a.json": large,
      "boards/net/b.yaml": "b",
      "others/c.json": large,
    };
    return withFiles(files, (folder) => {
      const named = ["boards", "./others/"];
      const contents = recoveryContents("home", {}, folder, undefined, [], named);
      const back = recoveredFiles(contents.code ?? {}, undefined);
      assert.deepEqual(Object.keys(back).sort(), [
        "boards/a.json",
        "boards/net/b.yaml",
        "index.js",
        "more.js",
        "others/.gitkeep",
      ]);
      assert.equal(String(back["boards/a.json"]), large);
      assert.equal(
        lackWarning(contents, named),
        "the recovery file lacks others/c.json (unreadable, or beyond 1 MB of dashboards in all): keep a copy that outlasts this machine",
      );
    });
  });
});
