// Runs the command lines of its argument in one process, which saves a second for each.
// After the output of each, it prints a NUL, the exit code and a NUL.
import { program } from "../../../../cli/program";

async function main(lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    process.exitCode = 0;
    await program.parseAsync(line.split(" "), { from: "user" }).catch((error: unknown) => {
      // As `runMain` does.
      process.stdout.write(`${error instanceof Error ? error.message : String(error)}\n`);
      process.exitCode = 1;
    });
    process.stdout.write(`\0${String(process.exitCode)}\0`);
  }
  process.exitCode = 0;
}

void main(process.argv.slice(2));
