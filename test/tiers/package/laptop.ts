import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { outputOf, run } from "../../../components/shared/run";
import { condaFolder } from "../../../lab/conda";

const nobody = 65534;

/**
 * Sets up a user without root, with zsh and the newest Node, npm and pnpm, and a home folder whose
 * name needs quotes. That user becomes the owner of `folder`.
 *
 * @returns a function that runs lines in that user's shell, and returns all that they print.
 */
export async function newLaptop(folder: string) {
  const [programs, HOME] = [join(folder, "programs"), join(folder, "Pat O'Neil")];
  const TMPDIR = join(HOME, "tmp");
  mkdirSync(TMPDIR, { recursive: true });
  const isRoot = process.getuid?.() === 0;
  // This comes first, because the programs are hard links into the cache.
  if (isRoot) await outputOf("chown", ["-R", `${nobody}:${nobody}`, folder]);
  await condaFolder(programs, "nodejs", "zsh");
  const inherited = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => /_(CERTS?|PROXY)(_|$)/i.test(name)),
  );
  const environment = {
    HOME,
    TMPDIR,
    PATH: `${HOME}/.local/bin:${programs}/bin:/usr/bin:/bin`,
    npm_config_registry: (await outputOf("npm", ["config", "get", "registry"])).trim(),
    npm_config_prefer_offline: "true",
    npm_config_audit: "false",
    // `true` takes the place of the Pulumi CLI.
    BRAMBLE_ENGINE: "true",
  };
  const user = isRoot
    ? ["setpriv", `--reuid=${nobody}`, `--regid=${nobody}`, "--clear-groups"]
    : [];
  async function shell(lines: string): Promise<string> {
    const words = [...user, "zsh", "-fc", `exec 2>&1\n${lines}`];
    const { code, stdout, stderr } = await run("env", words, { cwd: HOME, inherited, environment });
    if (code !== 0) throw new Error(`${lines}\n${stdout}${stderr}`);
    return stdout;
  }
  await shell("npm install --global --prefix ~/.local npm@latest pnpm@latest");
  return shell;
}
