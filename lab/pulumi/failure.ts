/** What the SDK prints if its calls fail because the run has ended. */
const lostMessages = /^ *failed to deliver log message\.[^]*?message severity: \w+/gm;
const endedCall = /^[^\n]*(?:\b14 UNAVAILABLE|\b1 CANCELLED|Resource monitor is terminating)/;

/** The CLI ends the error of a step with the lines of code that have made its resource. */
const sourceLines = /\n *\n(?: {9,}\S[^\n]*:\d+\b| +┌─ )[^]*/;

const pulumisWords =
  /^ *error: (?:update failed: )?(?:step .*? failed: )?(?:\w+ hook ".*?" failed: )?(?:1 error occurred:\s+\* )?/;

/** The errors of one resource in the summary, without Pulumi's own words around them. */
function errorsOf(block: string): string[] {
  return block
    .replace(lostMessages, "")
    .split(/^(?= *(?:error|warning): )/m)
    .filter((part) => /^ *error: /.test(part) && !endedCall.test(part))
    .map((part) =>
      part
        .replace(sourceLines, "")
        .replace(pulumisWords, "")
        .replaceAll(/rpc error: code = \w+ desc = /g, "")
        .replaceAll(/^ {4}/gm, "")
        .trim(),
    )
    .filter((text) => !/^update failed$/m.test(text));
}

/**
 * The errors in Pulumi's closing summary, each once. The CLI lists the resources in a random order.
 * Here the stack comes last, because Bramble logs the next step there.
 */
function errorsIn(output: string): string[] {
  const summary = output.split(/^Diagnostics:$/m).at(-1) ?? "";
  const blocks = summary.split(/^(?= {2}\S+ \(.*\):$|(?:Resources|Outputs):$)/m);
  const isOfStack = (block: string) => Number(block.startsWith("  pulumi:pulumi:Stack "));
  return [...new Set(blocks.sort((a, b) => isOfStack(a) - isOfStack(b)).flatMap(errorsOf))];
}

/** What `lab up` prints when `pulumi up` has failed. `log` is the file with the whole output. */
export function failureReport(output: string, log: string): string {
  const reason = errorsIn(output).join("\n") || output.trim().split("\n").slice(-5).join("\n");
  return `pulumi up has failed: ${reason}\nFix the cause, and run the same command again: it continues where it stopped. Pulumi's whole output is in ${log}`;
}
