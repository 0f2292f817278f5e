import { join } from "node:path";
import { dependencies } from "../../package.json";
import { cached, folderFor } from "../cache";
import { cacheFolder } from "../folders";
import { buildTools, modules, moduleVersion } from "../goPrograms";
import { fullOutputOf } from "../programs";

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
    const { PulumiCommand } = await import("@pulumi/pulumi/automation/cmd.js");
    // The release of the SDK's own version.
    await PulumiCommand.install({ root });
    for (const provider of providers) {
      await fullOutputOf("pulumi", ["plugin", "install", "resource", ...provider], {
        environment: environmentOf(root),
      });
    }
  });
  return environmentOf(folder);
}

async function built(): Promise<Variables> {
  return {
    PATH: first(join(await buildTools(), "bin"), join(__dirname, "stand-ins", "bin")),
    PULUMI_HOME: join(cacheFolder(), "pulumi-home"),
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    PULUMI_DISABLE_REGISTRY_RESOLVE: "true",
    // The provider's Go module is older than the option `enablePatchForce`, which the program sets.
    PULUMI_K8S_ENABLE_PATCH_FORCE: "true",
  };
}

/** Downloads or builds the CLI and its plugins, once. Returns the environment that selects them. */
export async function installEngine(source: EngineSource): Promise<Variables> {
  if (source === "path") return {};
  return source === "official" ? official() : built();
}

/** The engine's parts, each with a description that begins with `real` or `STAND-IN`. */
export function engineParts(source: EngineSource): [part: string, description: string][] {
  if (source === "path") return [["engine", "real: the Pulumi CLI on PATH, with its own plugins"]];
  if (source === "official") {
    return [
      ["engine", `real: the official Pulumi CLI ${dependencies["@pulumi/pulumi"]} and providers`],
    ];
  }
  return [
    [
      "engine",
      `real: Pulumi CLI ${moduleVersion(modules.pulumi)} and its kubernetes provider, from their Go modules`,
    ],
    [
      "plugins",
      "STAND-IN: the providers command, random and tls; the host that starts the npm SDK",
    ],
  ];
}
