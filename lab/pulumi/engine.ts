import { accessSync, constants, readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { outputOf } from "../../components/shared/run";
import { downloadPulumi } from "../../operations/init/installPulumi";
import { messageOf } from "../../operations/lib/messageOf";
import { dependencies } from "../../package.json";
import { cached, folderFor } from "../cache";
import { cacheFolder } from "../folders";
import { buildTools, modules, moduleVersion } from "../goPrograms";
import { bundleStandIns } from "./stand-ins/bundle";

/** Where the Pulumi CLI and its plugins come from. */
export type EngineSource = "official" | "built" | "path";

/** Environment variables; undefined removes one. */
export type Variables = Readonly<Record<string, string | undefined>>;

const first = (...folders: string[]): string => [...folders, process.env["PATH"]].join(":");

async function official(): Promise<Variables> {
  const providers = (["command", "kubernetes", "random", "tls"] as const).map((name) => [
    name,
    dependencies[`@pulumi/${name}`],
  ]);
  const environmentOf = (root: string) => ({ PATH: first(join(root, "bin")), PULUMI_HOME: root });
  const folder = folderFor("pulumi", [dependencies["@pulumi/pulumi"], providers]);
  await cached(folder, async (root) => {
    await downloadPulumi(root);
    for (const provider of providers) {
      await outputOf("pulumi", ["plugin", "install", "resource", ...provider], {
        environment: { ...environmentOf(root), PULUMI_SKIP_UPDATE_CHECK: "1" },
      }).catch((error: unknown) => {
        throw new Error(
          `the provider ${provider.join(" ")} was not installed (${messageOf(error)}): run this again`,
        );
      });
    }
  });
  return environmentOf(folder);
}

async function built(): Promise<Variables> {
  return {
    PATH: first(join(await buildTools(), "bin"), await bundleStandIns()),
    PULUMI_HOME: join(cacheFolder(), "pulumi-home"),
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    PULUMI_DISABLE_REGISTRY_RESOLVE: "true",
  };
}

/** The folder comes first on PATH, so a CLI in it counts too. */
const pluginsIn = (folder: string): string[] =>
  readdirSync(folder).filter((name) => /^pulumi(-(resource|language)-[a-z]+)?$/.test(name));

/** @throws Error with one line unless the folder has plugins, and all of them can be run. */
export function pluginsFolder(given: string | undefined): string | undefined {
  if (given === undefined || given === "") return undefined;
  const names = statSync(given, { throwIfNoEntry: false })?.isDirectory() ? pluginsIn(given) : [];
  if (names.length === 0) {
    throw new Error(
      `--plugins: ${given} has no plugin: name a folder with programs such as pulumi-resource-command`,
    );
  }
  for (const file of names.map((name) => join(given, name))) {
    try {
      accessSync(file, constants.X_OK);
    } catch {
      // The CLI would pass over it, and run the lab's own.
      throw new Error(`--plugins: ${file} cannot be run: chmod +x ${file}`);
    }
  }
  return resolve(given);
}

/**
 * Downloads or builds the CLI and its plugins, once. Returns the environment that selects them.
 *
 * @param plugins a folder of plugins. The CLI prefers those on PATH to those that are installed.
 */
export async function installEngine(source: EngineSource, plugins?: string): Promise<Variables> {
  const own = source === "path" ? {} : await (source === "official" ? official() : built());
  if (plugins === undefined) return own;
  return { ...own, PATH: `${plugins}:${own["PATH"] ?? first()}` };
}

type Part = [part: string, description: string];

/** The engine's parts, each with a description that begins with `real` or `STAND-IN`. */
export function engineParts(source: EngineSource, plugins?: string): Part[] {
  const given = plugins === undefined ? [] : pluginsIn(plugins);
  const own: Part[] = given.map((name) => [
    name === "pulumi" ? "engine" : name.replace(/.*-/, ""),
    `real: ${name} in ${plugins ?? ""}`,
  ]);
  const isLeft = (name: string) => !own.some(([part]) => part === name);
  const withOwn = (...parts: Part[]) => [...parts.filter(([part]) => isLeft(part)), ...own];
  if (source === "path")
    return withOwn(["engine", "real: the Pulumi CLI on PATH, with its own plugins"]);
  if (source === "official") {
    const version = dependencies["@pulumi/pulumi"];
    return withOwn(["engine", `real: the official Pulumi CLI ${version} and providers`]);
  }
  const standIns = ["command", "random", "tls", "nodejs"].filter(isLeft).join(", ");
  return withOwn(
    ["engine", `real: Pulumi CLI ${moduleVersion(modules.pulumi)}, from its Go module`],
    [
      "kubernetes",
      "real: an older provider from its Go module, patched to create, refuse and keep null as 4.30",
    ],
    ["plugins", `STAND-IN: ${standIns || "none"}`],
  );
}
