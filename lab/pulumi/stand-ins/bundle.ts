import { symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { build } from "esbuild";
import { cached, folderFor } from "../../cache";

const plugins = ["language-nodejs", "resource-command", "resource-random", "resource-tls"];

async function bundle(): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: __dirname,
    entryPoints: ["main.ts"],
    bundle: true,
    platform: "node",
    banner: { js: "#!/usr/bin/env node" },
    write: false,
  });
  const code = outputFiles.map(({ text }) => text).join("");
  return cached(folderFor("stand-ins", code), async (folder) => {
    await writeFile(join(folder, "plugin.cjs"), code, { mode: 0o755 });
    for (const name of plugins) await symlink("plugin.cjs", join(folder, `pulumi-${name}`));
  });
}

let bundled: Promise<string> | undefined;

/**
 * Returns a folder with the stand-ins under the names of Pulumi's plugins. One `pulumi up` starts
 * eight of them, and a bundle starts three times as fast as its sources.
 */
export const bundleStandIns = (): Promise<string> => (bundled ??= bundle());
