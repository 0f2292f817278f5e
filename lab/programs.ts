import { run, type RunOptions } from "../components/shared/run";

/**
 * Runs a program and returns its standard output. For programs whose error messages have several
 * lines.
 *
 * @throws Error with the end of its combined output if it fails.
 */
export async function fullOutputOf(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const { code, stdout, stderr } = await run(program, args, options);
  if (code === 0) return stdout;
  const end = `${stdout}${stderr}`.trim().split("\n").slice(-40).join("\n");
  throw new Error(`${program} ${args[0] ?? ""} ended with code ${String(code)}:\n${end}`);
}
