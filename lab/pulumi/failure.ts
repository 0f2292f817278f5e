/** The errors in Pulumi's closing summary, each once, without Pulumi's own words around them. */
function errorsIn(output: string): string[] {
  const summary = output.split(/^Diagnostics:$/m).at(-1) ?? "";
  const errors = summary
    .split(/^(?= *(?:error|warning): | {2}\S+ \(.*\):$|(?:Resources|Outputs):$)/m)
    .filter((part) => /^ *error: /.test(part))
    .map((part) =>
      part
        .replace(
          /^ *error: (?:update failed: )?(?:step .*? failed: )?(?:\w+ hook ".*?" failed: )?/,
          "",
        )
        .replaceAll(/^ {4}/gm, "")
        .trim(),
    );
  return [...new Set(errors)].filter((text) => text !== "update failed");
}

/** What `lab up` prints when `pulumi up` has failed. `log` is the file with the whole output. */
export function failureReport(output: string, log: string): string {
  const reason = errorsIn(output).join("\n") || output.trim().split("\n").slice(-5).join("\n");
  return `pulumi up has failed: ${reason}\nFix the cause, and run the same command again: it continues where it stopped. Pulumi's whole output is in ${log}`;
}
