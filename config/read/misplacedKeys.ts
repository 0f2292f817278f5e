import { isDeepStrictEqual } from "node:util";
import { distance } from "fastest-levenshtein";
import { oddCharacterIn } from "../problems/oddCharacters";
import { configKeys } from "./parse";
import { type Findings, formatPath, type Problem, valuesIn, when } from "../problems/problems";
import { isMap, type PulumiConfig } from "./pulumiConfig";
import { configSchema } from "../schema";
import { withoutEmptySections } from "../problems/schemaTree";

/** The keys that Pulumi reads at the top of a stack file. */
export const pulumiKeys = [
  "config",
  "environment",
  "secretsprovider",
  "encryptedkey",
  "encryptionsalt",
];

function keysIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(keysIn);
  return isMap(value) ? [...Object.keys(value), ...Object.values(value).flatMap(keysIn)] : [];
}

/** Maps that are not meant as encrypted values, but look like one to Pulumi. */
function falseSecrets(section: unknown, key: string): string[] {
  return [...valuesIn(section, [key])].flatMap(([path, value]) => {
    if (!isMap(value)) return [];
    const { secure, ...rest } = value;
    const isPlain = typeof secure === "string" && !/^v1:|^[\w+/=]{32,}$/.test(secure);
    return isPlain && Object.keys(rest).length === 0 ? formatPath(path) : [];
  });
}

const bare = (key: string) => key.replace(/^bramble:/, "");

/** Finds settings that Pulumi would silently ignore or misread because of where they stand. */
export function misplacedKeys({ documents: [first, ...later], values }: PulumiConfig): Findings {
  const problemsAt = (keys: readonly string[], message: string): Problem[] =>
    keys.map((key) => ({ path: bare(key), message }));
  const isSection = (key: string) => key.startsWith("bramble:") && configKeys.includes(bare(key));
  const isSetting = (key: string) => key.startsWith("bramble:") || configKeys.includes(key);
  const keysBesideConfig = (first?.unanchoredKeys ?? []).filter((key) => !pulumiKeys.includes(key));
  const strays = keysBesideConfig
    .filter((key) => !isSetting(key))
    .flatMap((key) => {
      const odd = oddCharacterIn(key);
      const why = odd ? `it has ${odd}` : "indent it, or remove it";
      return problemsAt([key], `is not below \`config:\`, so Pulumi ignores it: ${why}`);
    });
  const own = Object.fromEntries(Object.entries(values).map(([key, one]) => [bare(key), one]));
  // If a section is empty, the stray keys may be its entries, indented too little. A run would then
  // delete the resources of those entries, so the strays are errors and not warnings.
  const hasEmptySection = !isDeepStrictEqual(withoutEmptySections(configSchema, own), own);
  return {
    problems: [
      ...(hasEmptySection ? strays : []),
      ...problemsAt(
        keysBesideConfig.filter(isSetting),
        "is not below `config:`: move it there, indented by two spaces",
      ),
      ...problemsAt(
        Object.values(values).flatMap(keysIn).filter(isSection),
        "is inside another setting: indent it by two spaces only",
      ),
      ...problemsAt(
        later.flatMap(({ value }) => keysIn(value)).filter(isSection),
        "is below a line `---`, where Pulumi stops reading: move it to `config:` above",
      ),
      ...problemsAt(
        Object.keys(values)
          .filter(isSection)
          .flatMap((key) => falseSecrets(values[key], bare(key))),
        "has only the key `secure`, so Pulumi takes it for an encrypted value: rename that key, or add a second one",
      ),
      ...Object.keys(values).flatMap((key) => {
        const [namespace = "", name = ""] = key.split(":");
        const isTypo = namespace !== "bramble" && distance(namespace.toLowerCase(), "bramble") <= 2;
        return when(
          isTypo && configKeys.includes(name),
          name,
          `is written ${key}, which nothing reads: correct the namespace`,
        );
      }),
    ],
    warnings: hasEmptySection ? [] : strays,
  };
}
