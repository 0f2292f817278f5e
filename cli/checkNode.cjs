// Ends the process with one line if Node is too old. npm only warns of that, and the first library
// that needs a newer Node would fail with an error that does not say so.
const needed = parseInt(require("../package.json").engines.node.replace(">=", ""));

if (parseInt(process.versions.node) < needed) {
  const found = `${process.execPath} is ${process.versions.node}`;
  process.stderr.write(
    `Bramble needs Node.js ${needed} or newer, but ${found}: install it from https://nodejs.org\n`,
  );
  process.exit(1);
}
