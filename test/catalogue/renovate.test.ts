import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";

const root = join(__dirname, "..", "..");

interface Renovate {
  readonly customManagers: readonly {
    readonly managerFilePatterns: readonly string[];
    readonly matchStrings: readonly string[];
  }[];
}

const renovate = JSON.parse(readFileSync(join(root, "renovate.json"), "utf8")) as Renovate;
const manager = renovate.customManagers[0] ?? assert.fail("renovate.json has no manager of ours");

const files = [
  ...readdirSync(join(root, "catalogue"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith(".ts"))
    .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1)),
  "lab/full/programs.ts",
];

/** What Renovate finds in a text. */
function found(text: string, by = manager): Record<string, string | undefined>[] {
  return by.matchStrings.flatMap((pattern) =>
    [...text.matchAll(new RegExp(pattern, "g"))].map(({ groups }) => ({ ...groups })),
  );
}

/** The managers of a configuration that read a file. */
const managersFor = ({ customManagers }: Renovate, file: string) =>
  customManagers.filter(({ managerFilePatterns }) =>
    managerFilePatterns.some((one) => new RegExp(one.slice(1, -1)).test(file)),
  );

describe("Renovate", () => {
  const preset = JSON.parse(
    readFileSync(join(root, ".github", "renovate-apps.json"), "utf8"),
  ) as Renovate;

  for (const [where, settings, folder] of [
    ["here", renovate, "recipes"],
    ["in a user's copy", preset, "apps"],
  ] as const) {
    it(`finds the image of each recipe ${where}`, () => {
      const names = readdirSync(join(root, "recipes"));
      assert.ok(names.length > 0);
      for (const name of names) {
        const text = readFileSync(join(root, "recipes", name), "utf8");
        const { apps } = parse(text) as { apps: Record<string, { image: string }> };
        assert.deepEqual(
          managersFor(settings, `${folder}/${name}`)
            .flatMap((one) => found(text, one))
            .map(({ depName = "", currentValue = "" }) => `${depName}:${currentValue}`),
          Object.values(apps).map(({ image }) => image),
        );
      }
    });
  }

  it("leaves a user's rendered files and Compose files alone", () => {
    for (const file of ["gitops/home/apps/wiki.yaml", "apps/wiki/compose.yaml", "compose.yaml"])
      assert.deepEqual(managersFor(preset, file), [], file);
  });

  it("looks at every source of the catalogue and of programs for tests", () => {
    const patterns = manager.managerFilePatterns.map((one) => new RegExp(one.slice(1, -1)));
    for (const file of files)
      assert.ok(
        patterns.some((one) => one.test(file)),
        file,
      );
  });

  it("finds every version and tag there, or it would grow old unseen", () => {
    for (const file of files) {
      const text = readFileSync(join(root, file), "utf8");
      const written = [...text.matchAll(/^\s+(?:version|tag): "([^"]+)",$/gm)].map(
        ([, one]) => one,
      );
      assert.deepEqual(
        found(text).map(({ currentValue }) => currentValue),
        written,
        file,
      );
    }
    assert.ok(files.flatMap((file) => found(readFileSync(join(root, file), "utf8"))).length > 20);
  });

  it("renews an image's digest with its tag", () => {
    const digest = `sha256:${"0".repeat(64)}`;
    const image = `    // renovate: datasource=docker depName=a/b
    repository: "a/b",
    tag: "1.0",
    digest: "${digest}",
`;
    assert.equal(found(image)[0]?.["currentDigest"], digest);
  });
});
