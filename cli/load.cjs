// Loads a module of Bramble by its path without extension. A package has it compiled in dist/. A
// clone runs its TypeScript, and so does a package from Git that npm was not allowed to build.
require("./checkNode.cjs");
const { existsSync } = require("node:fs");
const { join } = require("node:path");

const root = join(__dirname, "..");
const isCompiled = existsSync(join(root, "dist")) && !existsSync(join(root, "tsconfig.json"));

module.exports = (path) => {
  if (isCompiled) return require(join(root, "dist", `${path}.js`));
  require("tsx/cjs");
  return require(join(root, `${require("./moves.json")[path] ?? path}.ts`));
};

if (require.main === module) module.exports(process.argv[2]);
