const load = require("../cli/load.cjs");

module.exports = load("components/index");
// Never runs: Node reads the names for `import { … }` from it.
0 && (module.exports = { App, ChartRelease, K3sCluster });
