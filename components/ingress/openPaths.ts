// Which requests may skip the gate. Traefik has resolved `//`, `/../` and needless escapes before it
// matches a path, but an app may go further: decode `%2F` once or twice, read `\` as `/`, drop
// `;parameters`, or ignore case. A request stays behind the gate if any such reading could lead to a
// guarded path. The patterns are for Go's regular expressions.
//
// The rules rely on Traefik 3.7.13 or newer, which refuses a malformed target. An older one routes it
// as `/` and passes it on, so no rule can tell it from a request for the start page.
import { isAtOrBelow } from "../../config/apps/names";
import type { Route } from "./route";

const slash = String.raw`(/|\\|%(25)*(2f|5c))`;
const dot = String.raw`(\.|%(25)+2e)`;

/** Matches requests whose path may be read as having `..`. Some parsers drop control characters. */
export const mayClimb = `PathRegexp(\`(?i)${slash} *${dot}{2}([^\\w.]|$)|[\\x00-\\x1f]\`)`;

export const staysBelow = `!${mayClimb}`;

/** The start of a segment that an app may read as another one, or as several. */
const unclearSegment = String.raw`[^/]*([;\\]|%(2f|3b|25[0-9a-f]{2}))`;

/** Traefik leaves reserved characters escaped, so the pattern has both of their spellings. */
const literal = (text: string): string =>
  text
    .replaceAll(".", String.raw`\.`)
    .replaceAll(/[@:+]/g, (sign) => `([${sign}]|${encodeURIComponent(sign)})`);

/** The pattern of all that may be read as a path or as below it. `/admin.json` counts as `/admin`. */
const anySpelling = (path: string): string =>
  path
    .split("/")
    .slice(1)
    .reduceRight(
      (rest, segment) => `/(${unclearSegment}| *${literal(segment)} *${rest})`,
      String.raw`([^\w-]|$)`,
    );

/** Those of some paths that have requests in common with a route. */
export const pathsIn = ({ path: own = "/" }: Route, paths: readonly string[] = []): string[] =>
  paths.filter((path) => isAtOrBelow(path, own) || isAtOrBelow(own, path));

/** Traefik's rule for the requests of a route that skip its gate; `undefined` if none does. */
export function openPathsRule(route: Route): string | undefined {
  if (route.authentication !== "gate") return undefined;
  if (route.gatedPaths !== undefined)
    return `!PathRegexp(\`(?i)^(${route.gatedPaths.map(anySpelling).join("|")})\`) && ${staysBelow}`;
  const open = pathsIn(route, route.openPaths).map(literal);
  if (open.length === 0) return undefined;
  return `PathRegexp(\`^(${open.join("|")})(/|$)\`) && ${staysBelow}`;
}
