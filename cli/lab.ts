import { Option } from "@commander-js/extra-typings";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { action, command } from "./command";

/** The lab is part of the repository, not of the package. */
export const hasLab = existsSync(join(__dirname, "..", "lab"));

const labCommand = (name: string, description: string, ...examples: readonly string[]) =>
  command(name, description, ...examples).option("--name <name>", "the lab", "bramble-lab");

async function asRoot(name: string, work: () => Promise<number>): Promise<number> {
  return (await import("../lab/sudo.ts")).asRoot(name, work);
}

const up = labCommand(
  "up",
  "start four throw-away hosts on this machine, and deploy the stack `local` to them",
  "lab up",
  "lab up --small",
)
  .option("--small", "only two hosts, without the media apps, monitoring, logs, traces and Argo CD")
  .option("--ignore-memory", "start the lab although this machine has too little memory for it")
  .addOption(
    new Option(
      "--engine <engine>",
      "which Pulumi CLI: `pulumi` prefers the one on PATH, `in-process` builds it from Go modules",
    )
      .choices(["auto", "pulumi", "in-process"] as const)
      .default("auto" as const),
  )
  .addOption(
    new Option("--k3s <source>", "the k3s release, or a stand-in that needs no download")
      .choices(["auto", "release", "stand-in"] as const)
      .default("auto" as const),
  )
  .addOption(
    new Option(
      "--k3s-directory <directory>",
      "use the k3s release in this directory: k3s, sha256sum-<arch>.txt, and its images or k3s-images.txt",
    ).env("BRAMBLE_K3S_DIRECTORY"),
  )
  .option(
    "--full",
    "without real images, also build and run monitoring, Argo CD, Jaeger, Gatus and metrics-server",
  )
  .option("--charts <source>", "a folder of real Helm charts, or the URL of a mirror")
  .addOption(
    new Option(
      "--plugins <directory>",
      "use the Pulumi plugins in this directory, such as pulumi-resource-command",
    ).env("BRAMBLE_LAB_PLUGINS"),
  )
  .action(
    action(({ name, engine, k3s, k3sDirectory, charts, plugins, full, small, ignoreMemory }) =>
      asRoot(name, async () => {
        const { labUp } = await import("../lab/lab.ts");
        return labUp({
          name,
          engine,
          k3s,
          k3sDirectory,
          mirror: charts,
          plugins,
          full,
          oneServer: small,
          ignoreMemory,
          isForUser: true,
        });
      }),
    ),
  );

const down = labCommand("down", "remove the lab and everything in it", "lab down").action(
  action(({ name }) =>
    asRoot(name, async () => {
      const { labDown } = await import("../lab/lab.ts");
      return labDown(name);
    }),
  ),
);

const status = labCommand("status", "show the lab's nodes and apps", "lab status").action(
  action(({ name }) =>
    asRoot(name, async () => {
      const { labStatus } = await import("../lab/lab.ts");
      return labStatus(name);
    }),
  ),
);

const run = labCommand(
  "run",
  "run pulumi, curl or another bramble command against the lab's hosts",
  "lab run pulumi preview",
  "lab run cluster drift",
  "lab run cluster drill failover bramble-1 --watch 15",
)
  .argument("<command...>")
  .passThroughOptions()
  .action(
    action((words, { name }) =>
      asRoot(name, async () => {
        const { runCommandInLab } = await import("../lab/command.ts");
        return runCommandInLab(name, words);
      }),
    ),
  );

export const lab = command("lab", "a whole cluster on one Linux machine, to try and test", "lab up")
  .enablePositionalOptions()
  .hook("preSubcommand", () => {
    if (hasLab) return;
    throw new Error("the package has no lab: run this in a clone of Bramble's repository");
  })
  .addCommand(up)
  .addCommand(down)
  .addCommand(status)
  .addCommand(run);
