import { containerPath, containersOf, enabledApps } from "../apps/schema";
import { formatPath, problem, type Problems, valuesIn } from "../problems/problems";
import type { Config } from "../schema";

/**
 * Exactly two dollar signs that escape nothing. The import never writes those: it doubles a sign
 * only before another one or before `(`.
 */
const needlessPair = /(?<!\$)\$\$(?![$(])/;

/** Users of Compose double the signs of a shell's variable and of a hash, and mean single ones. */
const meantAsOne = /\$\$\{|(?<![\w$])\$\$[A-Z_][A-Z\d_]*\b|\$\$(\d[a-z]?|apr1|argon2i?d?)\$\$\S*/g;

/** It does not quote the text, which may be a password. */
const message =
  "has $$, which Kubernetes passes on as one $: write $$$$ for two, or $ for one; a password belongs under `secrets`";

function* warningsIn(holder: string, settings: object): Problems {
  for (const [path, text] of valuesIn(settings, [holder])) {
    if (typeof text === "string" && needlessPair.test(text.replaceAll(meantAsOne, "$$(")))
      yield problem(formatPath(path), message);
  }
}

/** Warns of texts such as `pa$$word`, which reach the app with one dollar sign. */
export function* dollarWarnings({ apps, media }: Config): Problems {
  for (const [name, row] of Object.entries(enabledApps(apps))) {
    for (const [sidecar, { environment, command, args }] of containersOf(row))
      yield* warningsIn(containerPath(name, sidecar), { environment, command, args });
  }
  for (const [name, { enabled, environment }] of Object.entries(media.apps)) {
    if (media.enabled && enabled) yield* warningsIn(`media.apps.${name}`, { environment });
  }
}
