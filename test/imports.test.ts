import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { files, importsOf } from "./support/imports";

const root = join(__dirname, "..");

/** Follows all imports from some files, and returns each chain that ends in a wrong import. */
function wrongChains(
  starts: readonly string[],
  isWrong: (file: string, importers: readonly string[]) => boolean,
): string[] {
  const seen = new Set<string>();
  const follow = (file: string, importers: readonly string[]): string[] => {
    const chain = [...importers, file];
    if (isWrong(file, importers)) return [chain.join(" → ")];
    if (seen.has(file)) return [];
    seen.add(file);
    return importsOf(file).flatMap((next) => follow(next, chain));
  };
  return starts.flatMap((file) => follow(file, []));
}

/** The folders of `components/`, from the bottom up. Each imports only those before it. */
const componentOrder = `shared engine remote cluster host k3s namespace ingress gitops app backup
  appNamespace helm platform ownApps media ops workloads alerting capacity volumeMoves dataChecks`.split(
  /\s+/,
);

const levelOf = (file: string) =>
  componentOrder.findIndex((folder) => file.startsWith(`components/${folder}/`));

describe("imports", () => {
  it("lead down through the folders of components/, which all have a place in the order", () => {
    const entries = readdirSync(join(root, "components")).filter(
      (one) => !one.startsWith("index."),
    );
    assert.deepEqual(entries.sort(), [...componentOrder].sort());
    const upward = [...files]
      .filter((file) => levelOf(file) >= 0)
      .flatMap((file) =>
        importsOf(file)
          .filter((imported) => levelOf(imported) > levelOf(file))
          .map((imported) => `${file} → ${imported}`),
      );
    assert.deepEqual(upward, []);
  });

  it("form no cycle", () => {
    assert.notEqual(importsOf("index.ts").length, 0);
    assert.deepEqual(
      wrongChains([...files], (file, importers) => importers.includes(file)),
      [],
    );
  });

  it("never lead from the program or a component to the command line or the lab", () => {
    const starts = [...files].filter((file) => /^(index\.ts$|components\/)/.test(file));
    assert.deepEqual(
      wrongChains(starts, (file) => /^(operations|cli|lab|tools)\//.test(file)),
      [],
    );
  });
});
