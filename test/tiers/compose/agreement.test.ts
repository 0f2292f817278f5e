import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { installCompose } from "../../../lab/conda";
import { readCompose } from "../../../operations/import/compose/read";
import { hasKeys } from "../../../config/problems/schemaTree";
import { withFiles } from "../../support/files";
import { assignment, command, project, template, type Tree } from "./projects";

const seed = Number(process.env["BRAMBLE_SEED"] ?? 1);
const environment = { HOME: "/home/someone", SET: "value", EMPTY: "" };
const sections = ["networks", "volumes", "secrets", "configs"] as const;

/** Undoes what only printing adds: extensions, files that are read, and keys without a value. */
function revive(key: string, value: unknown): unknown {
  if (["x-common", "x-first", "label_file"].includes(key)) return undefined;
  const isEmpty = JSON.stringify(value) === "{}";
  if (isEmpty && ["ipam", "placement", "resources", "environment"].includes(key)) return undefined;
  return value === null && !["default", "front", "back"].includes(key) ? undefined : value;
}

/** One line for each value that differs. */
function differences(ours: unknown, theirs: unknown, path = ""): string[] {
  if (isDeepStrictEqual(ours, theirs)) return [];
  if (!hasKeys(ours) || !hasKeys(theirs)) {
    const [one, other] = [ours, theirs].map((value) =>
      inspect(value, { breakLength: Infinity, compact: true, depth: path === "" ? 0 : 3 }),
    );
    return [`${path}: ${one ?? ""}, but Compose has ${other ?? ""}`];
  }
  const input =
    hasKeys(ours["labels"]) && typeof ours["labels"]["given"] === "string"
      ? inspect(ours["labels"]["given"])
      : "";
  return Object.keys({ ...ours, ...theirs }).flatMap((key) =>
    differences(ours[key], theirs[key], `${path}${input}.${key}`),
  );
}

function assertNone(found: readonly string[]): void {
  assert.ok(found.length === 0, found.join("\n"));
}

describe(`the reader of Compose files, with seed ${seed}`, () => {
  let program = "";
  before(async () => {
    program = await installCompose();
  });

  /** What Compose prints, or its error. */
  function theirs(folder: string): object | string {
    const { status, stdout, stderr } = spawnSync(program, ["config", "--format", "json"], {
      cwd: folder,
      env: environment,
      encoding: "utf8",
    });
    if (status !== 0) return stderr.replace(/^time=.*\n/gm, "");
    const empty = Object.fromEntries(sections.map((section) => [section, {}]));
    return { ...empty, ...(JSON.parse(stdout.replaceAll("$$", "$"), revive) as object) };
  }

  function ours(folder: string): object | string {
    try {
      const [read] = readCompose([folder], environment);
      assert.ok(read);
      const { name, services, networks, volumes, secrets, configs } = read;
      const byName = Object.fromEntries(services.map((one) => [one.name, one.values]));
      // Compose prints no secret.
      const hidden = Object.entries(secrets).map(
        ([key, { content, ...rest }]) => [key, rest] as const,
      );
      const all = { name, services: byName, networks, volumes, configs };
      return JSON.parse(
        JSON.stringify({ ...all, secrets: Object.fromEntries(hidden) }),
        revive,
      ) as object;
    } catch (error) {
      return String(error);
    }
  }

  const compare = (tree: Tree, name = "app") =>
    withFiles(tree, (root) => differences(ours(join(root, name)), theirs(join(root, name))));

  it("merges projects as Compose does", async () => {
    const found: string[] = [];
    for (const [index, tree] of (await fc.sample(project, { seed, numRuns: 20 })).entries()) {
      found.push(...(await compare(tree, "My App")).map((line) => `project ${index}${line}`));
    }
    assertNone(found);
  });

  /** Compose is slow to start: it gets all that the reader takes at once, and some of the rest. */
  async function agreeOnEach<T>(cases: fc.Arbitrary<T>, treeOf: (cases: readonly T[]) => Tree) {
    const [taken, refused]: [T[], T[]] = [[], []];
    for (const one of await fc.sample(cases, { seed, numRuns: 500 })) {
      const result = await withFiles(treeOf([one]), (root) => ours(join(root, "app")));
      (typeof result === "string" ? refused : taken).push(one);
    }
    assert.ok(taken.length > 100 && refused.length > 10, `${taken.length} are taken`);
    assertNone(await compare(treeOf(taken)));
    for (const tree of refused.slice(0, 10).map((one) => treeOf([one]))) {
      const result = await withFiles(tree, (root) => theirs(join(root, "app")));
      assert.equal(typeof result, "string", `Compose takes ${JSON.stringify(tree)}`);
    }
  }

  const escaped = (text: string) => text.replaceAll("$", () => "$$");

  const withServices = (services: readonly object[]): Tree => ({
    "app/compose.yaml": JSON.stringify({
      services: Object.fromEntries(
        services.map((one, index) => [`s${index}`, { image: "a", ...one }]),
      ),
    }),
  });

  it("replaces variables as Compose does", () =>
    agreeOnEach(template, (texts) =>
      withServices(texts.map((text) => ({ labels: { given: escaped(text), text } }))),
    ));

  it("splits commands as Compose does", () =>
    agreeOnEach(command, (texts) =>
      withServices(texts.map(escaped).map((text) => ({ labels: { given: text }, command: text }))),
    ));

  it("reads files of variables as Compose does", () =>
    agreeOnEach(assignment, (lines) => ({
      ...withServices(
        lines.map((line, index) => ({
          labels: { given: escaped(line) },
          env_file: `${index}.env`,
        })),
      ),
      ...Object.fromEntries(lines.map((line, index) => [`app/${index}.env`, line])),
    })));
});
