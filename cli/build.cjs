// Compiles the package to dist/, when npm packs it or installs it from Git; `clean` removes it.
const { spawnSync } = require("node:child_process");
const { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } = require("node:fs");
const { dirname, join, relative } = require("node:path");
const { keepOldPaths } = require("./oldPaths.cjs");

const root = join(__dirname, "..");
const dist = join(root, "dist");
const { npm_command: command, npm_config_local_prefix: project } = process.env;

const isPackage = !existsSync(join(root, "tsconfig.json"));
// npm also runs this after it has installed the dependencies of a clone, which needs no build.
if (
  isPackage ||
  (project === root && !["pack", "publish", "run", "run-script"].includes(command))
) {
  process.exit();
}
rmSync(dist, { recursive: true, force: true });
if (process.argv[2] === "clean") process.exit();

function node(...args) {
  // Standard output is for the name of the tarball.
  if (spawnSync(process.execPath, args, { cwd: root, stdio: [0, 2, 2] }).status === 0) return;
  rmSync(dist, { recursive: true, force: true });
  process.exit(1);
}
node("cli/ensureDependencies.cjs");
node("node_modules/typescript-native/bin/tsc", "--project", "tsconfig.build.json");
// The command line of a clone imports the lab, which imports package.json.
for (const name of ["lab", "package.json"])
  rmSync(join(dist, name), { recursive: true, force: true });

// Scripts, templates and the TypeScript that pods run are read from beside the sources, as in a clone.
for (const name of readdirSync(dist, { recursive: true }).filter((one) => one.endsWith(".js"))) {
  const file = join(dist, name);
  const code = readFileSync(file, "utf8");
  if (!code.includes("__dirname")) continue;
  const source = JSON.stringify(relative(dirname(file), join(root, dirname(name))));
  const line = `__dirname = require("node:path").join(__dirname, ${source});`;
  writeFileSync(file, code.replace('"use strict";', `$&\n${line}`));
}

keepOldPaths(root, dist);
