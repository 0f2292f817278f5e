import { run } from "../../components/shared/run";

/**
 * Runs Git in a folder and returns its output without the trailing newline; undefined if it fails.
 */
export async function git(
  directory: string,
  ...args: readonly string[]
): Promise<string | undefined> {
  const { code, stdout } = await run("git", ["-C", directory, ...args], {
    environment: { GIT_TERMINAL_PROMPT: "0" },
    timeoutSeconds: 60,
  });
  return code === 0 ? stdout.trimEnd() : undefined;
}

/** Returns the root of the Git repository, or the folder itself if it is not in one. */
export async function repositoryOf(directory: string): Promise<string> {
  return (await git(directory, "rev-parse", "--show-toplevel")) ?? directory;
}
