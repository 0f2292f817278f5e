import assert from "node:assert/strict";
import { charts } from "../../../catalogue/charts";
import { problemLine } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { checkRules } from "../../../config/rules/all";
import { household, householdConfig, site } from "../../support/household";
import type { Sections } from "../../support/program";

const problems = (changes: Sections) => parseConfig(household(changes)).problems.map(problemLine);

describe("an older version of a chart of the platform", () => {
  it("is refused for Traefik if a request could pass gatedPaths", () => {
    const withTraefik = (version: string, access: object) =>
      problems({
        platform: { traefik: { version } },
        apps: { wiki: site("wiki", { login: "gate", ...access }) },
      });
    const gated = { gatedPaths: ["/admin"] };
    assert.deepEqual(withTraefik("41.3.1", gated), [
      "bramble:platform.traefik.version: the Traefik of chart 41.3.1 lets a malformed request pass `gatedPaths`: remove the key, or set 41.5.0 or newer",
    ]);
    for (const version of ["41.5.0", "41.10.0", charts.traefik.version])
      assert.deepEqual(withTraefik(version, gated), [], version);
    assert.deepEqual(withTraefik("41.3.1", { openPaths: ["/api"] }), []);
  });

  it("is refused for Valkey if it does not know the values for the volume", () => {
    const withValkey = (version: string) =>
      problems({
        services: { valkey: { version } },
        apps: { wiki: site("wiki", { uses: ["valkey"] }) },
      });
    assert.deepEqual(withValkey("0.12.1"), [
      "bramble:services.valkey.version: chart 0.12.1 would start Valkey without its volume: remove the key, or set 1.0.0 or newer",
    ]);
    for (const version of ["1.0.0", charts.valkey.version])
      assert.deepEqual(withValkey(version), [], version);
  });

  it("is refused for an image of Valkey that has no rights by database", () => {
    const withTag = (tag: string) =>
      problems({
        services: { valkey: { values: { image: { tag } } } },
        apps: { wiki: site("wiki", { uses: ["valkey"] }) },
      });
    for (const tag of ["8.1.4", "9.0-alpine"])
      assert.match(withTag(tag).join(), /image.tag: .*or set 9.1 or newer$/);
    for (const tag of ["9", "9.1.0", "10.0"]) assert.deepEqual(withTag(tag), [], tag);
  });

  it("leaves values for Valkey behind, which are refused with their new names", () => {
    const found = problems({
      services: { valkey: { values: { valkeyConfig: "maxmemory 400mb", resources: {} } } },
      apps: { wiki: site("wiki", { uses: ["valkey"] }) },
    });
    assert.match(
      found.join("\n"),
      /^bramble:services.valkey.values.valkeyConfig: .*`extraConfig`.*$/,
    );
  });

  it("is refused for monitoring if it sends the token over HTTP", () => {
    const count = (version: string) => problems({ platform: { monitoring: { version } } }).length;
    assert.deepEqual(
      ["96.9.0", charts.kubePrometheusStack.version, "100.0.0"].map(count),
      [1, 0, 0],
    );
  });

  it("gets a warning as a pinned image of Traefik that lets a request pass gatedPaths", () => {
    const apps = { wiki: site("wiki", { login: "gate", gatedPaths: ["/admin"] }) };
    const warns = (tag: string) =>
      checkRules(
        householdConfig({ platform: { traefik: { values: { image: { tag } } } }, apps }),
      ).warnings.some(({ path }) => path === "platform.traefik.values.image.tag");
    assert.deepEqual(["v3.7.11", "v3.7.13", "v3.8.3"].map(warns), [true, false, false]);
  });
});
