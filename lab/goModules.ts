import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { join } from "node:path";
import { folderFor } from "./cache";
import { cacheFolder } from "./folders";
import { fullOutputOf } from "./programs";

/** Programs to build from a published Go module. */
export interface GoModule<Program extends string = string> {
  readonly path: string;
  readonly version: string;
  /** Names of the folders below `cmd`. */
  readonly programs: readonly Program[];
  /** Whether the module is itself the program, with no folder `cmd`. Default: false. */
  readonly isProgram?: boolean;
  /** Build tags, for example to leave out Prometheus service discovery. */
  readonly tags?: string;
  /**
   * A file that the build embeds but the module archive does not contain. It is replaced by an
   * empty page.
   */
  readonly standsIn?: string;
  /**
   * Modules whose folders go.mod refers to, but the module archive does not contain. Their published
   * versions are used.
   */
  readonly nested?: readonly string[];
  /** Files of the module that get another text, by path. */
  readonly files?: Readonly<Record<string, string>>;
}

/** Returns the last part of a module path that is not a major version. */
export function moduleName({ path }: GoModule): string {
  return (
    path
      .split("/")
      .filter((part) => !/^v\d+$/.test(part))
      .at(-1) ?? ""
  );
}

function folderOf(module: GoModule): string {
  return folderFor(moduleName(module), module);
}

/** Paths of a module's programs after {@link buildGoModule}; undefined before. */
export function builtPrograms<Program extends string>(
  module: GoModule<Program>,
): Readonly<Record<Program, string>> | undefined {
  const folder = folderOf(module);
  if (!existsSync(folder)) return undefined;
  const paths = module.programs.map((program) => [program, join(folder, program)] as const);
  return Object.fromEntries(paths) as Record<Program, string>;
}

/** Why Go programs cannot be built on this machine; undefined if they can. */
export function goTrouble(): string | undefined {
  const go = spawnSync("go", ["version"], { encoding: "utf8" });
  const found = go.error === undefined ? /go1\.(\d+)/.exec(go.stdout) : null;
  return Number(found?.[1] ?? 0) >= 27
    ? undefined
    : "Go 1.27 or newer to be built: https://go.dev/doc/install";
}

/** Environment variables for a reproducible build. */
export const goEnvironment = {
  CGO_ENABLED: "0",
  GOFLAGS: "",
  GOWORK: "off",
  // Lets an older Go download the required version, even if the distribution disabled that.
  GOTOOLCHAIN: "auto",
  // The compiler collects garbage only when it has to, which saves a tenth of its time.
  GOGC: "off",
  GOMEMLIMIT: "2GiB",
  // Go starts a compiler on each core, and a laptop has more cores than memory for those.
  GOMAXPROCS: String(Math.min(availableParallelism(), Math.ceil(totalmem() / 2 ** 30 / 3))),
} as const;

/**
 * Flags of every build, since Go's cache serves only builds with the same ones. Debug information
 * and inlining each take a quarter of the compile time. Go's own library keeps inlining: the
 * programs spend most of their time there.
 */
export const goFlags = [
  "-trimpath",
  "-buildvcs=false",
  "-gcflags=all=-dwarf=false -l",
  "-gcflags=std=-dwarf=false",
];

function run(argv: readonly string[], folder: string): Promise<string> {
  const [file = "", ...args] = argv;
  return fullOutputOf(file, args, { cwd: folder, environment: goEnvironment });
}

/** Downloads a module and returns its folder. The files are read-only. */
export async function downloadGoModule({
  path,
  version,
}: Pick<GoModule, "path" | "version">): Promise<string> {
  mkdirSync(cacheFolder(), { recursive: true });
  const said = await run(["go", "mod", "download", "-json", `${path}@${version}`], cacheFolder());
  return (JSON.parse(said) as { readonly Dir: string }).Dir;
}

/**
 * Builds a module's programs on first use and caches them.
 *
 * @param log called with one line per build.
 * @throws Error if the module cannot be downloaded or does not compile.
 */
export async function buildGoModule(module: GoModule, log: (line: string) => void): Promise<void> {
  const folder = folderOf(module);
  if (existsSync(folder)) return;
  const partial = `${folder}.${String(process.pid)}`;
  const sources = join(partial, "sources");
  const began = Date.now();
  mkdirSync(partial, { recursive: true });
  try {
    log(`${module.programs.join(" and ")}: building them from ${module.path}, once`);
    // Build a copy as the main module, so that its own go.mod pins the dependencies.
    cpSync(await downloadGoModule(module), sources, { recursive: true });
    await run(["chmod", "-R", "u+w", sources], partial);
    if (module.standsIn !== undefined) {
      const file = join(sources, module.standsIn);
      mkdirSync(join(file, ".."), { recursive: true });
      writeFileSync(file, "<html></html>\n");
    }
    for (const [file, text] of Object.entries(module.files ?? {}))
      writeFileSync(join(sources, file), text);
    const tags = module.tags === undefined ? [] : ["-tags", module.tags];
    if (module.nested !== undefined) {
      for (const path of module.nested)
        await run(["go", "mod", "edit", `-dropreplace=${path}`], sources);
      tags.push("-mod=mod");
    }
    const quick = [...goFlags, "-ldflags=-s -w"];
    const programs =
      module.isProgram === true ? ["."] : module.programs.map((program) => `./cmd/${program}`);
    await run(
      ["nice", "go", "build", ...quick, ...tags, "-o", `${partial}/`, ...programs],
      sources,
    );
    rmSync(sources, { recursive: true, force: true });
    if (!existsSync(folder)) renameSync(partial, folder);
    const seconds = String(Math.round((Date.now() - began) / 1000));
    log(`${module.programs.join(" and ")}: built in ${seconds} s`);
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
}
