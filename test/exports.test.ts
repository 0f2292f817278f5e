import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { projectDirectory } from "../operations/lib/ownPackage";
import { writeFiles } from "./support/files";
import { withFolder } from "./support/folders";
import { moves, releasedModules } from "./support/released";

const exists = (file: string) => existsSync(join(projectDirectory, file));

describe("the table of moves", () => {
  it("has each module of a release that is no longer at its path", () => {
    const moved = Object.keys(moves).map((from) => from.split("#")[0]);
    assert.ok(releasedModules.includes("config/parse"));
    assert.deepEqual(
      releasedModules.filter((path) => !exists(`${path}.ts`) && !moved.includes(path)),
      [],
      "add them to cli/moves.json",
    );
  });

  it("leads from paths that are free, to files and exports that exist", () => {
    const wrong = Object.entries(moves).filter(([from, to]) => {
      const [path = "", name = from.split("#")[1]] = to.split("#");
      const file = path.endsWith(".sh") ? path : `${path}.ts`;
      if (!exists(file)) return true;
      if (name === undefined) return exists(from.endsWith(".sh") ? from : `${from}.ts`);
      const text = readFileSync(join(projectDirectory, file), "utf8");
      return !new RegExp(`^export (\\w+\\*? )+${name}\\b`, "m").test(text);
    });
    assert.deepEqual(wrong, []);
  });
});

describe("the old paths in a built package", () => {
  const { keepOldPaths } = createRequire(__filename)("../cli/oldPaths.cjs") as {
    keepOldPaths: (root: string, dist: string, table: typeof moves) => void;
  };
  const table = {
    "old/moved": "deep/new",
    "old/moved#formerName": "deep/new#one",
    "old/split#two": "stays",
    "stays#one": "deep/new",
    "stays#OnlyAType": "deep/new",
    "operations/old.sh": "operations/deep/new.sh",
  };

  /** Runs an ES module beside the built files, in a process without tsx. */
  const printedBy = (program: string) =>
    withFolder((folder) => {
      writeFiles(folder, {
        "dist/deep/new.js": "exports.one = 1;\n",
        "dist/stays.js": "exports.two = 2;\n",
        "operations/deep/new.sh": "true",
        "program.mjs": `import { createRequire } from "node:module";
          const require = createRequire(import.meta.url);\n${program}`,
      });
      keepOldPaths(folder, join(folder, "dist"), table);
      const options = { cwd: folder, encoding: "utf8", env: {} } as const;
      return execFileSync(process.execPath, ["program.mjs"], options).trim();
    });

  it("give moved, renamed and split modules their old exports, for require and for import", async () => {
    const printed = await printedBy(`import { one, formerName } from "./dist/old/moved.js";
      import { two } from "./dist/old/split.js";
      import * as stays from "./dist/stays.js";
      const all = ["old/moved", "old/split", "stays"].map((path) => require("./dist/" + path));
      console.log(one, formerName, two, stays.one, JSON.stringify(all));`);
    assert.equal(printed, '1 1 2 1 [{"one":1,"formerName":1},{"two":2},{"two":2,"one":1}]');
  });

  it("load no other module until an old name is used", async () => {
    const printed = await printedBy(`const stays = require("./dist/stays");
      const isLoaded = () => require.resolve("./dist/deep/new") in require.cache;
      console.log(isLoaded(), stays.one, isLoaded());`);
    assert.equal(printed, "false 1 true");
  });

  it("have a moved script under both of its paths", async () => {
    const printed = await printedBy(`for (const path of ["old.sh", "deep/new.sh"])
      console.log(require("node:fs").readFileSync("dist/operations/" + path, "utf8"));`);
    assert.equal(printed, "true\ntrue");
  });
});
