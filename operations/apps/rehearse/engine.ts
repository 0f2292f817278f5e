import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { parse, stringify } from "yaml";
import { strictlyIndented } from "../../../config/read/goYaml";
import { withPrivateFolder } from "../../../components/remote/privateFolder";
import { pulumiCli, runPulumi, takeOver } from "../../lib/pulumi/cli";
import { projectName, stackFilePath } from "../../lib/stackFile/read";
import type { Sections } from "./stackSections";
import { projectDirectory } from "../../lib/ownPackage";

/** The engine for a rehearsal: the Pulumi CLI, or a mock in tests. */
export interface RehearsalEngine {
  readonly up: (sections: Sections) => Promise<void>;
  readonly differs: () => Promise<boolean>;
  /** Reverts manual changes. */
  readonly heal: () => Promise<void>;
  readonly destroy: () => Promise<void>;
}

const stack = "rehearsal";

/** Secrets of the real stack that a rehearsal also needs, by config key. */
export type RehearsalSecrets = Readonly<Record<string, string>>;

/**
 * Runs a rehearsal with the Pulumi CLI in a temporary project that uses the program of this
 * checkout. State, passphrase and stack file are in a temporary folder, so nothing is left in the
 * backend.
 */
export function withPulumiRehearsal<T>(
  secrets: RehearsalSecrets,
  work: (engine: RehearsalEngine) => Promise<T>,
): Promise<T> {
  return withPrivateFolder(async (folder) => {
    const project = parse(readFileSync(join(projectDirectory, "Pulumi.yaml"), "utf8")) as object;
    const main = relative(folder, projectDirectory);
    writeFileSync(join(folder, "Pulumi.yaml"), stringify({ ...project, main }));
    mkdirSync(join(folder, "state"));
    const environment = {
      // Pulumi has to take over the namespace, which the rehearsal creates and annotates
      // beforehand.
      ...takeOver,
      BRAMBLE_REHEARSAL: "true",
      PULUMI_BACKEND_URL: pathToFileURL(join(folder, "state")).href,
      PULUMI_CONFIG_PASSPHRASE: randomBytes(24).toString("base64"),
    };
    const read = (...args: string[]) => pulumiCli(args, folder, environment);
    await read("stack", "init", stack);
    for (const [key, value] of Object.entries(secrets)) {
      const set = ["config", "set", "--secret", key, "--stack", stack];
      await pulumiCli(set, folder, environment, value);
    }
    const file = stackFilePath(stack, folder);
    const before = readFileSync(file, "utf8");
    const common = ["--stack", stack, "--yes", "--skip-preview", "--non-interactive"];
    const cli = (...args: string[]) => runPulumi(args, folder, environment);
    return work({
      up: (sections) => {
        const base = parse(strictlyIndented(before)) as { config?: object };
        const values = Object.entries(sections).map(([key, value]) => [
          `${projectName}:${key}`,
          value,
        ]);
        const config = { ...base.config, ...(Object.fromEntries(values) as object) };
        writeFileSync(file, stringify({ ...base, config }));
        return cli("up", ...common);
      },
      differs: () =>
        read("preview", "--refresh", "--expect-no-changes", "--stack", stack).then(
          () => false,
          (error: unknown) => {
            if (String(error).includes("no changes were expected")) return true;
            throw error;
          },
        ),
      heal: () => cli("up", "--refresh", ...common),
      destroy: () => cli("destroy", ...common),
    });
  });
}
