import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { type RecordOf, recordsOf } from "../../operations/lib/records/records";
import { withFolder } from "./folders";
import { ownCluster, type Sections } from "./program";

/** Stands for the CLI: secrets and state are JSON files in its folder, each call is logged there. */
const program = `#!/usr/bin/env node
const { appendFileSync, existsSync, readFileSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");
const args = process.argv.slice(2);
const [group, verb, ...words] = args;
const file = (name) => join(__dirname, name);
const secrets = JSON.parse(readFileSync(file("secrets.json"), "utf8"));
const entries = Object.entries(secrets).map(([name, value]) => ["bramble:" + name, { value, secret: true }]);
const answers = {
  "config --show-secrets": () => JSON.stringify(Object.fromEntries(entries)),
  "config get": () => secrets[words[0]],
  "config set": () => {
    const value = readFileSync(0, "utf8").replace(/\\n$/, "");
    writeFileSync(file("secrets.json"), JSON.stringify({ ...secrets, [words[1]]: value }));
    const own = words.indexOf("--config-file");
    const row = "config:\\n  bramble:" + words[1] + ":\\n    secure: v1:AAAA:BBBB\\n";
    if (own >= 0) appendFileSync(words[own + 1], row);
  },
  "stack output": () => {
    if (words[0] in secrets) return secrets[words[0]];
    console.error("error: current stack does not have output property '" + words[0] + "'");
    process.exitCode = 255;
  },
  "stack export": () => readFileSync(file("state.json"), "utf8"),
  "up --stack": () => {
    if (existsSync(file("broken"))) process.exitCode = 255;
  },
};
appendFileSync(file("calls"), args.join(" ") + "\\n");
process.stdout.write(answers[group + " " + verb]() ?? "");
`;

/** A stack of its own in a folder, with a CLI that logs how it is called. */
export interface FakeStack {
  readonly directory: string;
  /** What is passed to operations. */
  readonly target: {
    readonly stack: string;
    readonly directory: string;
    readonly print: (text: string) => void;
  };
  /** What was printed. */
  readonly printed: () => string;
  /** Secrets of config and outputs, as they are now. */
  readonly secrets: () => Readonly<Record<string, string>>;
  /** Arguments of each call of the CLI. */
  readonly calls: () => string;
  /** The lines of the record of secrets. */
  readonly record: () => RecordOf<"secrets">[];
}

/**
 * Works with a stack named `home`.
 *
 * @param secrets what is in its encrypted config.
 * @param created when the stack and its namespaces were created.
 */
export function withFakeStack<T>(
  work: (fake: FakeStack) => Promise<T>,
  secrets: Readonly<Record<string, string>> = {},
  sections: Sections = {},
  created = new Date().toISOString(),
): Promise<T> {
  return withFolder(async (directory) => {
    const folder = join(directory, "cli");
    const read = (name: string): string =>
      existsSync(join(folder, name)) ? readFileSync(join(folder, name), "utf8") : "";
    mkdirSync(folder);
    writeFileSync(join(folder, "pulumi"), program, { mode: 0o755 });
    writeFileSync(join(folder, "secrets.json"), JSON.stringify(secrets));
    const resources = ["pulumi:pulumi:Stack", "pulumi:providers:kubernetes"].map((type) => ({
      type,
      created,
    }));
    writeFileSync(join(folder, "state.json"), JSON.stringify({ deployment: { resources } }));
    const closed = Object.fromEntries(
      Object.keys(secrets).map((name) => [name, { secure: "v1:AAAA:BBBB" }]),
    );
    const config = Object.fromEntries(
      Object.entries({ ...ownCluster, ...sections, ...closed }).map(([key, value]) => [
        `bramble:${key}`,
        value as unknown,
      ]),
    );
    writeFileSync(join(directory, "Pulumi.home.yaml"), stringify({ config }));
    const printed: string[] = [];
    const print = (text: string) => void printed.push(text);
    const before = process.env["BRAMBLE_ENGINE"];
    process.env["BRAMBLE_ENGINE"] = join(folder, "pulumi");
    try {
      return await work({
        directory,
        target: { stack: "home", directory, print },
        printed: () => printed.join(""),
        secrets: () => JSON.parse(read("secrets.json")) as Record<string, string>,
        calls: () => read("calls"),
        record: () => recordsOf("secrets", "home", directory),
      });
    } finally {
      if (before === undefined) delete process.env["BRAMBLE_ENGINE"];
      else process.env["BRAMBLE_ENGINE"] = before;
    }
  });
}
