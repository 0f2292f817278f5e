import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { k3sDefaults } from "../../catalogue/k3s";
import { readStackConfig } from "../../operations/lib/stackFile/read";
import { run } from "../../components/shared/run";
import { stackRegistrations } from "../../operations/plan/plan";
import { messageOf } from "../../operations/lib/messageOf";

interface Release {
  readonly name?: string;
  readonly namespace?: string;
  readonly chart?: string;
  readonly version?: string;
  readonly repositoryOpts?: { readonly repo?: string };
  readonly values?: object;
}

interface RenderedObject {
  readonly kind?: string;
  readonly data?: Readonly<Record<string, string>>;
}

/** Schemas of custom resources, which kubeconform does not include. */
const customSchemas =
  "https://raw.githubusercontent.com/datreeio/CRDs-catalog/main/{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json";

/** Programs that validate configuration files rendered by a chart, by file name and release. */
const configChecks = [
  { release: "loki", file: "config.yaml", program: ["loki", "-verify-config", "-config.file"] },
  { release: "alloy", file: "config.alloy", program: ["alloy", "validate"] },
] as const;

let failed = false;

/** Runs a validator and prints its errors. Returns its output if it succeeds. */
async function check(what: string, program: readonly string[], input = ""): Promise<string> {
  const [name = "", ...args] = program;
  try {
    const { code, stdout, stderr } = await run(name, args, { input });
    if (code === 0) return stdout;
    failed = true;
    console.log(`${what}: ${name} failed:\n${stdout}${stderr}`);
  } catch (error) {
    console.log(`${what}: skipped: ${messageOf(error)}`);
  }
  return "";
}

async function checkRelease(release: Release, kubernetes: string, folder: string): Promise<void> {
  const { name = "", namespace = "", chart = "", version = "" } = release;
  const { repositoryOpts, values = {} } = release;
  const repo = repositoryOpts?.repo === undefined ? [] : ["--repo", repositoryOpts.repo];
  const place = ["--namespace", namespace, "--version", version, ...repo];
  const rendered = await check(
    name,
    ["helm", "template", name, chart, ...place, "--kube-version", kubernetes, "--values", "-"],
    JSON.stringify(values),
  );
  if (rendered === "") return;
  const schemas = ["-schema-location", "default", "-schema-location", customSchemas];
  const options = ["-strict", "-summary", "-kubernetes-version", kubernetes, ...schemas];
  const skipped = ["-skip", "CustomResourceDefinition"];
  const summary = await check(name, ["kubeconform", ...options, ...skipped], rendered);
  if (summary !== "") console.log(`${name}: ${summary.trim()}`);
  const objects = parseAllDocuments(rendered).map((one) => one.toJS() as RenderedObject | null);
  for (const { release: owner, file, program } of configChecks) {
    const text = objects.flatMap((one) => one?.data?.[file] ?? []).at(0);
    if (owner !== name || text === undefined) continue;
    const path = join(folder, file);
    writeFileSync(path, text);
    await check(`${name}: ${file}`, [...program, path]);
  }
}

/** Renders every chart with the values of the stacks and validates the result. */
async function main(stacks: readonly string[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "bramble-charts-"));
  try {
    for (const stack of stacks) {
      console.log(`stack ${stack}`);
      const { version = k3sDefaults.version } = readStackConfig(stack).k3s;
      const kubernetes = version.replace(/^v|\+.*$/g, "");
      for (const { type, inputs } of await stackRegistrations(stack)) {
        if (!type.endsWith(":Release")) continue;
        await checkRelease(inputs, kubernetes, folder);
      }
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  process.exitCode = failed ? 1 : 0;
}

const named = process.argv.slice(2);
void main(named.length > 0 ? named : ["local", "staging", "production"]);
