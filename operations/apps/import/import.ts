import { readFileSync } from "node:fs";
import { stringify } from "yaml";
import { readStackConfig, stackFilePath } from "../../lib/stackFile";
import { editStackFile, inShortLines, stackTextValue } from "../../lib/stackFileEdit";
import { typedWord } from "../../lib/terminal";
import { writeConfigSecret } from "../../secrets/write";
import { readCompose } from "./compose";
import { readQuadlet } from "./quadlet";
import { imageBuild, translate } from "./translate";
import type { Project } from "./service";
import type { StackTarget } from "../../lib/stackTarget";

/** Options of `bramble apps import`. */
export interface ImportAppsOptions extends StackTarget {
  /** Compose files and Quadlet units. */
  readonly files: readonly string[];
  /** Replaces apps and secrets that are there already. */
  readonly replace: boolean;
  /** Writes without asking. */
  readonly yes: boolean;
}

/** Reads all files as one project, because their containers may call each other. */
function readProject(files: readonly string[]): Project {
  const notes: string[] = [];
  const units = files.filter((file) => file.endsWith(".container"));
  const composed = files.filter((file) => /\.ya?ml$/.test(file)).map((file) => readCompose(file));
  for (const file of files.filter((one) => /\.(build|image|kube|pod)$/.test(one))) {
    notes.push(`${file}: is not carried over: write a .container unit or a Compose file`);
  }
  if (units.length + composed.length === 0)
    throw new Error("name a Compose file or .container units");
  return {
    name: composed.length === 1 ? (composed[0]?.name ?? "") : "",
    services: [
      ...composed.flatMap(({ services }) => services),
      ...units.map((file) => readQuadlet(file, notes)),
    ],
    variables: Object.fromEntries(composed.flatMap(({ variables }) => Object.entries(variables))),
    notes: [...composed.flatMap((one) => one.notes), ...notes],
  };
}

/** Renders lines below a title; nothing if there are none. */
const section = (title: string, lines: readonly string[]): string =>
  lines.length === 0 ? "" : `\n${title}:\n${lines.map((line) => `  ${line}\n`).join("")}`;

/**
 * Translates containers of Docker Compose or Podman Quadlet to rows of `bramble:apps`. Shows them
 * and everything that has no equivalent, asks, then writes them to the stack file, with their
 * secrets encrypted.
 *
 * @returns the exit code: 1 if the user did not confirm.
 */
export async function importApps(options: ImportAppsOptions): Promise<number> {
  const { stack, directory, files, replace, yes, print } = options;
  readStackConfig(stack, directory);
  const { rows: all, secrets: hidden, notes } = translate(readProject(files));
  const unbuilt = Object.keys(all).filter((name) => all[name]?.image === undefined);
  if (unbuilt.length > 0) {
    const fix = `build one with \`${imageBuild}\`, and name it as \`image\` in the file`;
    throw new Error(unbuilt.map((name) => `${name} has no image: ${fix}`).join("\n"));
  }
  const path = stackFilePath(stack, directory);
  const text = readFileSync(path, "utf8");
  const stays = (key: string) => !replace && stackTextValue(text, key) !== undefined;
  const rows = Object.entries(all).filter(([name]) => !stays(`apps.${name}`));
  const named = rows.flatMap(([, { secrets = {} }]) => Object.values(secrets));
  const secrets = [...hidden].filter(([key]) => named.includes(key) && !stays(key));
  const kept = [...Object.keys(all).map((name) => `apps.${name}`), ...named].filter(stays);
  const data = Object.entries(all)
    .filter(([, { volumes, uses }]) => volumes !== undefined || uses?.includes("postgres") === true)
    .map(([name]) => `bramble apps migrate ${name} --from <old host>`);
  const written = rows.map(([name, row]) => [name, inShortLines(row)] as const);

  if (rows.length > 0) print(stringify({ "bramble:apps": new Map(written) }, { lineWidth: 0 }));
  print(section("Encrypted in the stack file", [...new Map(secrets).keys()]));
  print(section("Already there and kept; --replace replaces them", kept));
  print(section("Not carried over", notes));
  print(section("To copy the data, after pulumi up", data));
  if (rows.length === 0) return 0;
  if (!yes && !(await typedWord(`\nWrite this to ${path}?`, "yes"))) return 1;
  for (const [key, value] of secrets) {
    await writeConfigSecret(key, value, { stack, directory, reason: "import of apps" }, "import");
  }
  const edits = written.map(([name, row]) => [`apps.${name}`, row] as const);
  editStackFile(stack, Object.fromEntries(edits), directory);
  print("\nNext: bramble plan\n");
  return 0;
}
