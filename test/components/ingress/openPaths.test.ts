import assert from "node:assert/strict";
import { posix } from "node:path";
import * as fc from "fast-check";
import { isGateLogin } from "../../../components/ingress/matchers";
import { openPathsRule } from "../../../components/ingress/openPaths";
import type { RouteAccess } from "../../../components/ingress/route";
import { loginRoute } from "../../../components/platform/login/renderLogin";

const seed = Number(process.env["BRAMBLE_SEED"] ?? 1);

const patternOf = (text: string) =>
  new RegExp(text.replaceAll(/\(\?-?i\)/g, ""), text.startsWith("(?i)") ? "i" : "");

/** Evaluates the rule for a path that Traefik has cleaned. The tier `access` asks the real Traefik. */
function isOpen(access: RouteAccess, path: string): boolean {
  const rule =
    openPathsRule({ ...loginRoute, authentication: "gate", ...access }) ?? assert.fail("no rule");
  return [...rule.matchAll(/(!?)PathRegexp\(`([^`]+)`\)/g)].every(
    ([, not, pattern = ""]) => patternOf(pattern).test(path) !== (not === "!"),
  );
}

/** What apps are known to do to a path. */
const habits = [
  decodeURIComponent,
  decodeURIComponent,
  (path: string) => path.replaceAll("\\", "/"),
  (path: string) => path.replaceAll(/;[^/]*/g, ""),
  (path: string) => path.toLowerCase(),
];

const segment = fc.constantFrom(
  "api",
  "admin",
  "ADMIN",
  "%2561dmin",
  "x",
  ".",
  "..",
  "%252e%252e",
  "..;",
  "api;x",
  ";",
);
const separator = fc.constantFrom("/", "/", "/", "%2F", "%252F", "\\", "%255c");
const paths = fc
  .array(fc.tuple(segment, separator), { maxLength: 5 })
  .map((parts) => posix.normalize(`/${parts.flat().join("")}`));

describe("open paths", () => {
  const cases: [RouteAccess, RegExp][] = [
    [{ openPaths: ["/api"] }, /^(?!\/api(\/|$))/],
    [{ gatedPaths: ["/admin"] }, /^\/admin(\/|$)/],
    [{ gatedPaths: ["/api/admin"] }, /^\/api\/admin(\/|$)/],
  ];
  for (const [access, guarded] of cases)
    it(`include nothing that an app could read as guarded, with ${JSON.stringify(access)}`, async () => {
      const holds = fc.property(paths, fc.shuffledSubarray(habits), (path, own) => {
        const read = posix.normalize(own.reduce((text, habit) => habit(text), path));
        return !(isOpen(access, path) && guarded.test(read));
      });
      await fc.assert(holds, { seed, numRuns: 5000 });
    });

  it("include the names that people give to files, accounts and projects", () => {
    const names = [
      "",
      "/",
      "/me%40example.org/a.ics",
      "/group%2Fproject",
      "/100%25.txt",
      "/a..b",
      "/...and more",
      "/.git",
      "/a;b",
    ];
    for (const [access] of cases.slice(0, 2))
      assert.deepEqual(
        names.filter((name) => !isOpen(access, `/api${name}`)),
        [],
      );
  });

  it("go by whole segments, but a guarded path includes its formats", () => {
    assert.equal(isOpen({ openPaths: ["/api"] }, "/apiary"), false);
    assert.equal(isOpen({ openPaths: ["/a.php"] }, "/a-php"), false);
    assert.equal(isOpen({ gatedPaths: ["/admin"] }, "/administrivia"), true);
    assert.equal(isOpen({ gatedPaths: ["/admin"] }, "/admin.json"), false);
    assert.equal(isOpen({ gatedPaths: ["/@me"] }, "/%40me"), false);
  });

  it("tell the basic gate's login from that of an app's user with the same name", () => {
    for (const user of ["root", "admin", "keeper"]) {
      const pattern = patternOf(isGateLogin(user).split("`")[3] ?? "");
      const lengths = [8, 22, 23, 24, 25, 26, 32].filter((length) =>
        pattern.test(`Basic ${btoa(`${user}:${"x".repeat(length)}`)}`),
      );
      assert.deepEqual(lengths, [24]);
    }
  });
});
