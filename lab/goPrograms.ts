import { EventEmitter } from "node:events";
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../components/shared/run";
import { dependencies } from "../package.json";
import { cached, digestOf, folderFor } from "./cache";
import { cacheFolder } from "./folders";
import { goEnvironment, goFlags } from "./goModules";
import { fullOutputOf } from "./programs";
import { goPatches } from "./goPatches";

// The programs of lab/go.mod. As one module with one set of flags, they compile each library once.

/** The version of a module in go.mod. */
export function moduleVersion(path: string): string {
  const lines = readFileSync(join(__dirname, "go.mod"), "utf8").split("\n");
  const version = lines.map((line) => line.trim().split(" ")).find(([name]) => name === path)?.[1];
  if (version === undefined) throw new Error(`lab/go.mod has no version of ${path}`);
  return version;
}

export const modules = {
  pulumi: "github.com/pulumi/pulumi/pkg/v3",
  metallb: "go.universe.tf/metallb",
  cloudNativePg: "github.com/cloudnative-pg/cloudnative-pg",
} as const;

/** Everything but its own sources that decides what a build gives. */
export const buildInputs = (): unknown => [
  goFlags,
  process.arch,
  digestOf(join(__dirname, "go.mod")),
];

const options = { cwd: __dirname, environment: goEnvironment };

/**
 * Compiles packages of the lab's module.
 *
 * @param variables values of string variables, by their full name.
 * @param onCompiled gets the number of packages compiled so far.
 * @throws Error with the end of Go's output.
 */
export async function goBuild(
  output: string,
  packages: readonly string[],
  variables: Readonly<Record<string, string>>,
  onCompiled?: (count: number) => void,
): Promise<void> {
  const linker = Object.entries(variables).map(([name, value]) => `-X ${name}=${value}`);
  const build = [
    "go",
    "build",
    "-v",
    ...goFlags,
    `-ldflags=-s -w ${linker.join(" ")}`,
    "-o",
    output,
  ];
  // Builds in parallel would compile the same libraries twice.
  const command = ["nice", "flock", join(cacheFolder(), "go.lock"), ...build, ...packages];
  let compiled = 0;
  // Go prints the name of each compiled package on standard error.
  const { code, stdout } = await run("sh", ["-c", 'exec "$@" 2>&1', "sh", ...command], {
    ...options,
    onOutput: (text) => onCompiled?.((compiled += text.split("\n").length - 1)),
  });
  if (code !== 0)
    throw new Error(`go build failed:\n${stdout.trim().split("\n").slice(-20).join("\n")}`);
}

/** Tells how many of at most how many packages {@link buildTools} has compiled. */
export const toolsProgress = new EventEmitter<{ compiled: [count: number, total: number] }>();

const provider = "./pulumi/pulumi-resource-kubernetes";

const versions = () => ({
  "github.com/pulumi/pulumi/sdk/v3/go/common/version.Version": moduleVersion(modules.pulumi),
  "main.version": dependencies["@pulumi/kubernetes"],
});

export const toolsFolder = (): string =>
  folderFor("tools", [
    buildInputs(),
    versions(),
    [provider, "goPatches.ts"].map((path) => digestOf(join(__dirname, path))),
  ]);

/**
 * Builds the Pulumi CLI, its Kubernetes provider, MetalLB and CloudNativePG, once.
 *
 * @returns a folder with the programs in `bin`, and what the modules have for installing them:
 * the chart `metallb` and `cloudnative-pg.yaml`.
 */
export function buildTools(): Promise<string> {
  return cached(toolsFolder(), async (folder) => {
    const packages = ["tool", provider];
    const total = (await go("list", "-deps", ...packages)).split("\n").length;
    const work = join(folder, "work");
    await goBuild(
      `${folder}/bin/`,
      [await patchModules(work), ...packages],
      versions(),
      (count) => {
        toolsProgress.emit("compiled", count, total);
      },
    );
    rmSync(work, { recursive: true });
    const release = moduleVersion(modules.cloudNativePg).slice(1);
    await copyFrom(modules.metallb, "charts/metallb", join(folder, "metallb"));
    await copyFrom(
      modules.cloudNativePg,
      `releases/cnpg-${release}.yaml`,
      join(folder, "cloudnative-pg.yaml"),
    );
  });
}

const go = async (...args: string[]) => (await fullOutputOf("go", args, options)).trim();

async function copyFrom(module: string, path: string, target: string): Promise<void> {
  cpSync(join(await go("list", "-m", "-f", "{{.Dir}}", module), path), target, { recursive: true });
}

/** Applies the patches to copies of their modules, and returns the option with which Go builds those. */
async function patchModules(work: string): Promise<string> {
  for (const name of ["go.mod", "go.sum"]) cpSync(join(__dirname, name), join(work, name));
  for (const [module, patches] of Object.entries(goPatches)) {
    const copy = join(work, module);
    await copyFrom(module, ".", copy);
    for (const { file, from, to } of patches) {
      const text = readFileSync(join(copy, file), "utf8");
      if (text.search(from) < 0)
        throw new Error(`${module}/${file} has changed: update lab/goPatches.ts`);
      writeFileSync(join(copy, file), text.replace(from, to));
    }
    await go("mod", "edit", `-replace=${module}=${copy}`, join(work, "go.mod"));
  }
  return `-modfile=${join(work, "go.mod")}`;
}
