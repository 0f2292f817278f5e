// Keeps the paths and names of earlier releases loading in the package. Each row of moves.json leads
// from a module, a script, or one export (`module#name`) to where it is today.
const fs = require("node:fs");
const { dirname, join, relative } = require("node:path");
const moves = require("./moves.json");

/** The rows of each old module, as [name, new module, new name]. A whole module has no names. */
function rowsByModule(table) {
  const modules = new Map();
  for (const [from, to] of Object.entries(table).filter(([path]) => !path.endsWith(".sh"))) {
    const [[module, name], [target, newName = name]] = [from.split("#"), to.split("#")];
    modules.set(module, [...(modules.get(module) ?? []), [name, target, newName]]);
  }
  return modules;
}

/**
 * A getter loads the new module only when the old name is used, so the program loads nothing more.
 * The assignment is for Node, which finds the names for `import { … }` by reading the text.
 */
const getter = (name, path, newName) => `module.exports.${name} = undefined;
Reflect.defineProperty(module.exports, "${name}", { get: () => require("${path}").${newName} });`;

function forwardModule(dist, module, rows) {
  const file = join(dist, module);
  const pathTo = (target) => `./${relative(dirname(file), join(dist, target))}.js`;
  const whole = rows.filter(([name]) => name === undefined).map(([, target]) => pathTo(target));
  const [code, types] = [[], whole.map((path) => `export * from "${path}";`)];
  if (!fs.existsSync(`${file}.js`))
    code.push(`module.exports = { ${whole.map((path) => `...require("${path}"), `).join("")}};`);
  for (const [name, target, newName] of rows.filter(([one]) => one !== undefined)) {
    types.push(`export { ${newName} as ${name} } from "${pathTo(target)}";`);
    const isValue = new RegExp(`\\bexports\\.${newName} =`);
    if (isValue.test(fs.readFileSync(join(dist, `${target}.js`), "utf8")))
      code.push(getter(name, pathTo(target), newName));
  }
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.appendFileSync(`${file}.js`, `${code.join("\n")}\n`);
  fs.appendFileSync(`${file}.d.ts`, `${types.join("\n")}\n`);
}

/** The `exports` of package.json look for the commands' scripts in dist/, under old and new paths. */
function copyScripts(root, dist, table) {
  const present = fs
    .readdirSync(join(root, "operations"), { recursive: true })
    .map((name) => [`operations/${name}`, `operations/${name}`]);
  for (const [from, to] of [...present, ...Object.entries(table)])
    if (from.endsWith(".sh")) fs.cpSync(join(root, to), join(dist, from));
}

exports.keepOldPaths = (root, dist, table = moves) => {
  for (const [module, rows] of rowsByModule(table)) forwardModule(dist, module, rows);
  copyScripts(root, dist, table);
};
