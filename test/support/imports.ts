import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(__dirname, "../..");

const folders = "catalogue cli components config lab operations policy stacks test tools".split(
  " ",
);

/** The project's TypeScript files. */
export const files = new Set(
  [
    ...readdirSync(root),
    ...folders.flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) =>
        join(folder, name),
      ),
    ),
  ].filter((name) => name.endsWith(".ts")),
);

/** The project's files that a file imports. Types and lazy imports count too. */
export function importsOf(file: string): string[] {
  const text = readFileSync(join(root, file), "utf8");
  return [...text.matchAll(/\b(?:from |import |import\(|require\()"(\.[^"]*)"/g)].flatMap(
    ([, name = ""]) => {
      const path = join(dirname(file), name);
      return [path, `${path}.ts`, join(path, "index.ts")].find((one) => files.has(one)) ?? [];
    },
  );
}

/** The files that a file names by their path, such as a program that a test starts. */
export function mentionsOf(file: string): string[] {
  const text = readFileSync(join(root, file), "utf8");
  return [...text.matchAll(/(?:"|tsx )([\w./-]+\.ts)\b/g)]
    .flatMap(([, name = ""]) => [name, join(dirname(file), name)])
    .filter((path) => files.has(path));
}
