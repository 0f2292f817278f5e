const load = require("../cli/load.cjs");

// Each class is loaded at its first use, so a program that only wants k3s loads nothing for apps.
const modules = { App: "app/App", ChartRelease: "helm/ChartRelease", K3sCluster: "k3s/K3sCluster" };
Object.defineProperty(module.exports, "__esModule", { value: true });
for (const [name, path] of Object.entries(modules)) {
  const get = () => load(`components/${path}`)[name];
  Object.defineProperty(module.exports, name, { enumerable: true, get });
}
// Never runs: Node reads the names for `import { … }` from it.
0 && (module.exports = { App, ChartRelease, K3sCluster });
