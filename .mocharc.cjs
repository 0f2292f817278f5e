const { availableParallelism } = require("node:os");

/** Every unit test, or those that are named: `npx mocha test/config/parse.test.ts`. */
const named = process.argv.slice(2).some((word) => word.endsWith(".test.ts"));

module.exports = {
  spec: named ? [] : ["test/**/*.test.ts"],
  // Each of those is in a slot, see test/tiers/slots.ts.
  ignore: ["test/tiers/**"],
  require: ["./test/support/quiet.ts"],
  // Files share nothing, and most of their time goes into planning whole stacks.
  parallel: !named,
  jobs: Math.max(2, availableParallelism() - 1),
  // A plan makes many small objects that are gone at once: with room for them, a third is saved.
  "node-option": ["import=tsx", "max-semi-space-size=128"],
  // Ends what hangs. How fast a test is says more of the machine than of the program.
  timeout: 600_000,
  reporter: "dot",
};
