import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFileIn } from "../../config/read/stackFile";

/** Each package manager's lockfile, and its words to install exactly that and to add packages. */
const managers = {
  npm: {
    name: "npm",
    lockfile: "package-lock.json",
    installLocked: ["ci", "--no-audit", "--no-fund"],
    install: ["install", "--no-audit", "--no-fund"],
    add: ["install", "--save-exact", "--no-audit", "--no-fund"],
  },
  pnpm: {
    name: "pnpm",
    lockfile: "pnpm-lock.yaml",
    installLocked: ["install", "--frozen-lockfile"],
    install: ["install"],
    add: ["add", "--save-exact"],
  },
} as const;

/** The package manager of a user's folder. npm fails on the `node_modules` that pnpm has made. */
export function packageManagerOf(directory: string) {
  // npm does not know versions such as `link:../lib`.
  const signs = /packageManager"?\s*:\s*["']?pnpm|":\s*"(link|workspace):/i;
  const namesPnpm = (file: string) => existsSync(file) && signs.test(readFileSync(file, "utf8"));
  const isPnpm =
    [managers.pnpm.lockfile, "node_modules/.pnpm"].some((one) =>
      existsSync(join(directory, one)),
    ) || [join(directory, "package.json"), projectFileIn(directory)].some(namesPnpm);
  return isPnpm ? managers.pnpm : managers.npm;
}
