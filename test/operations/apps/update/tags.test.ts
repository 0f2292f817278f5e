import assert from "node:assert/strict";
import * as fc from "fast-check";
import { newerVersions, versionOf } from "../../../../operations/apps/update/tags";

function newer(tag: string, tags: readonly string[], kind: "releases" | "others" = "releases") {
  const current = versionOf(tag);
  assert.ok(current, tag);
  return newerVersions(current, tags)[kind].map((one) => one.tag);
}

const seed = { seed: 41, numRuns: 300 };

describe("the versions in tags", () => {
  // The tag, what follows it, and what does not.
  for (const [tag = "", wanted = "", unwanted = ""] of [
    [
      "1.9.0",
      "2.0.0 1.10.0",
      "1.11 v1.12.0 1.13.0-rc.1 1.13.0b2 1.13.0-dev 1.8.9 2021.12.16 1.14.0-arm64 1.15.0-0",
    ],
    ["3", "4", "20240329 3.20 1234567"],
    ["16.4-alpine3.20", "16.10-alpine3.20", "16.11-alpine3.21 16.11-alpine 17rc1-alpine3.20"],
    [
      "4.0.20.3014-ls99",
      "4.0.21.1-ls101 4.0.20.3014-ls100",
      "develop-4.0.22.1-ls5 4.0.22.1-develop",
    ],
    [
      "1.43.4.10903-e5521bd8c-ls324",
      "1.44.0.1-123456789-ls326 1.43.4.10903-e5521bd8c-ls325",
      "amd64-1.44.0.1-abcdef123-ls326",
    ],
    ["5.2.4_v2.0.15-ls479", "5.2.4_v2.0.16-ls480", "libtorrentv1-5.2.5_v1.2.20-ls90"],
    ["10.9.1ubu2204-ls10", "10.10.7ubu2404-ls70", "10.11.0-rc1ubu2404-ls71"],
    ["version-v1.2.0", "version-v1.3.0", "v1.4.0"],
    ["2025.12.4", "2026.1.0", "2026.2.0b1 2026.2.0.dev202601050231 2026.2"],
    ["2024.07.0", "2024.10.0", "2024.06.9"],
    [
      "RELEASE.2024-12-18T13-15-44Z",
      "RELEASE.2025-01-20T04-49-07Z",
      "RELEASE.2025-02-20T04-49-07Z-cpuv1",
    ],
    ["bookworm-20250113-slim", "bookworm-20250203-slim", "trixie-20250303-slim"],
    ["2025.1.6-6dab7fe78", "2025.2.1-0a1b2c3d4", "2025.1.6-fdab7fe78"],
    ["16.4.0-debian-12-r9", "16.4.0-debian-12-r10", "16.5.0-debian-13-r0"],
    ["16-3.4", "17-3.4 16-3.5", "16-master"],
    ["2.17.2-pg16", "2.18.0-pg16", "2.19.0-pg17"],
    ["6.7.1-php8.2-apache", "6.8.0-php8.2-apache", "6.8.1-php8.3-apache beta-6.9.0-php8.2-apache"],
    ["2.0.0-rc1", "2.0.0", "2.0.0-rc2 1.9.0"],
  ]) {
    it(`${tag} leads to ${wanted}`, () => {
      assert.deepEqual(
        newer(tag, `${tag} ${wanted} ${unwanted}`.split(" ").sort()),
        wanted.split(" "),
      );
    });
  }

  it("finds none in words and commits", () => {
    for (const tag of "latest latest-pg16 stable-alpine3.20 alpine3.20 sha-4f2a9c1 main-1a2b3c4 1234567 pr-12".split(
      " ",
    ))
      assert.equal(versionOf(tag), undefined, tag);
  });

  it("takes no year for a major version", () => {
    const majors = ["v2.1", "pg16", "2026.1.0", "20260131"].map((tag) => versionOf(tag)?.major);
    assert.deepEqual(majors, [2, 16, undefined, undefined]);
  });

  it("tells of newer tags that it does not offer", () => {
    for (const [tag = "", other = ""] of [
      ["1.27-alpine3.20", "1.29-alpine3.22"],
      ["14-vectorchord0.3.0", "14-vectorchord0.4.3"],
      ["2.0.0-rc9", "2.0.0-rc10"],
    ]) {
      assert.deepEqual(newer(tag, [tag, other], "others"), [other]);
      assert.deepEqual(newer(other, [tag, other], "others"), []);
    }
  });

  it("gives exactly the higher releases of the same flavour, in order", async () => {
    const parts = fc
      .record({
        prefix: fc.constantFrom("", "v"),
        numbers: fc.array(fc.nat(120), { minLength: 1, maxLength: 3 }),
        pre: fc.constantFrom("", "", "", "-rc.1", "beta2"),
        suffix: fc.constantFrom("", "-alpine", "-alpine3.20", "-alpine3.21", "-ls7"),
      })
      .map(({ prefix, numbers, pre, suffix }) => ({
        tag: prefix + numbers.join(".") + pre + suffix,
        kind: [prefix, numbers.length, pre, suffix].join(),
        rank: numbers.reduce((sum, one) => sum * 1000 + one),
        pre,
      }));
    const check = fc.property(
      parts.filter(({ pre }) => !pre),
      fc.array(parts, { minLength: 100 }),
      (now, all) => {
        const wanted = all
          .filter(({ kind, rank }) => kind === now.kind && rank > now.rank)
          .sort((a, b) => b.rank - a.rank);
        assert.deepEqual(
          newer(
            now.tag,
            all.map(({ tag }) => tag),
          ),
          wanted.map(({ tag }) => tag),
        );
      },
    );
    await fc.assert(check, { ...seed, numRuns: 100 });
  });

  it("never leads back, and offers only valid tags, whatever a registry lists", async () => {
    const unit = fc.constantFrom(
      ..."1 2 10 . - _ v rc -ls -r 20260131 abcdef1 \n # @ /".split(" "),
    );
    const check = fc.property(
      fc.array(fc.string({ unit, maxLength: 5 }), { minLength: 30 }),
      (tags) => {
        for (const tag of tags.filter(versionOf))
          for (const next of newer(tag, tags)) {
            assert.match(next, /^\w[\w.-]*$/);
            assert.deepEqual(newer(next, [tag, next]), []);
          }
      },
    );
    await fc.assert(check, seed);
  });
});
