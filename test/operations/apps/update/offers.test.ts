import assert from "node:assert/strict";
import * as fc from "fast-check";
import { offersFor } from "../../../../operations/apps/update/offers";
import type { ImageRequirements } from "../../../../operations/apps/update/steps";
import { digestOf, Missing, type Repository } from "../../../../components/registry/repository";

/**
 * STAND-IN for a repository. Each word is a build: its tags, joined by `=`, then `@` and its date, then
 * `#` and the version in its label. A later build takes a tag from an earlier one.
 */
function repositoryWith(history: string) {
  const [documents, tags] = [new Map<string, Buffer>(), new Map<string, string>()];
  const stored = (value: object) => {
    const bytes = Buffer.from(JSON.stringify(value));
    documents.set(digestOf(bytes), bytes);
    return digestOf(bytes);
  };
  const digests = history.split(" ").map((build) => {
    const [, names = "", created, label] = /^([^@#]*)(?:@([^#]*))?(?:#(.*))?$/.exec(build) ?? [];
    const config = { Labels: { "org.opencontainers.image.version": label } };
    const manifests = ["amd64", "arm64"].map((architecture) => {
      const platform = { os: "linux", architecture };
      const digest = stored({ ...platform, created, config, build });
      return { platform, digest: stored({ config: { digest } }) };
    });
    const digest = stored({ manifests });
    for (const tag of names.split("=")) tags.set(tag, digest);
    return digest;
  });
  const load = (_: string, name: string) => {
    const found = documents.get(tags.get(name) ?? name);
    return found ? Promise.resolve(found) : Promise.reject(new Missing(name));
  };
  const repository: Repository = {
    tags: () => Promise.resolve([...tags.keys()].sort()),
    digest: (tag) => load("manifests", tag).then(digestOf),
    load,
  };
  return { repository, digests };
}

/** What `--yes` and `--yes --major` would write. An image that ends in `@` is pinned to the first build. */
async function offers(image: string, history: string, needs: Partial<ImageRequirements> = {}) {
  const { repository, digests } = repositoryWith(history);
  const { minor, major, notes } = await offersFor(
    image.replace(/@$/, `@${String(digests[0])}`),
    { architectures: ["arm64"], isPostgres: false, ...needs },
    () => (question) => question(repository),
  );
  const tags = [minor, major].map((one) => one?.replace(/^:|(?<=@).*/g, "") ?? "-");
  return { written: tags.join(" "), notes: notes.join("\n") };
}

const qbittorrent =
  "20.04.1@2021-12-01 14.3.9=14.3.9.99-ls160@2021-11-01 5.1.0@2025-05-01 5.1.4=5.1.4-r3-ls453@2026-05-03";
const mongo = "4.0.27 4.0.28 4.2.24 4.4.18 4.4=4.4.30 5.0.33 7=7.0.40 8.0.29 8.2.12 8=8.3.8=latest";

// The topic, the image, its repository's builds, the offers, and a note or none.
const cases: readonly (readonly [string, string, string, string, RegExp?])[] = [
  [
    "test releases",
    "n8nio/n8n:1.27.2",
    "1.27.2 1.29.0 1.29.1=latest 1.30.0",
    "1.29.1 -",
    /^1.30.0 may be a test release: latest is 1.29.1$/,
  ],
  [
    "test releases, ahead of latest",
    "app:1.30.0",
    "1.29.1=latest 1.30.0 1.31.0",
    "- -",
    /test release/,
  ],
  [
    "test releases, a flavour",
    "app:1.1-slim",
    "1.1-slim 1.2-slim 1.3-slim 1.2=1=latest 1.3",
    "1.2-slim -",
    /1.3-slim/,
  ],
  ["test releases, a major version", "app:1.1", "1.1=latest 2.0", "- -", /2.0 may be a test/],
  ["test releases, stable", "app:1.1", "1.1 1.2=stable 1.3 latest", "1.2 -", /stable is 1.2/],
  ["test releases, by its label", "app:1.1", "1.1 1.2 1.3 latest#v1.2", "1.2 -", /latest is 1.2/],
  ["test releases, not by its base's label", "app:1.1", "1.1 1.2 latest#1.04", "1.2 -"],
  [
    "test releases, by its date",
    "app:1.1",
    "1.1 1.2@2026-03-01 latest@2026-03-01 1.3@2026-03-08",
    "1.2 -",
    /built before/,
  ],
  [
    "test releases, latest was given up",
    "app:1.1",
    "1.1=latest@2022-01-01 1.9@2026-01-01",
    "1.9 -",
  ],
  [
    "test releases, latest stays at the old major version",
    "app:2.0",
    "1.9=latest 2.0 2.1",
    "2.1 -",
  ],
  [
    "test releases, a channel",
    "app:nightly-1.2",
    "1.1=latest nightly-1.2 nightly-1.3",
    "nightly-1.3 -",
  ],
  [
    "older builds",
    "linuxserver/qbittorrent:5.1.0",
    `${qbittorrent} 5.2.3=latest@2026-07-19`,
    "5.2.3 -",
  ],
  [
    "older builds, without latest",
    "linuxserver/qbittorrent:5.1.0",
    qbittorrent,
    "5.1.4 -",
    /14.3.9 is an older build/,
  ],
  [
    "older builds, in one major version",
    "app:1.2",
    "1.99@2020-01-01 1.2@2025-01-01 1.3@2025-02-01",
    "1.3 -",
    /1.99 is an older/,
  ],
  [
    "older builds, a counter that began again",
    "app:1.2-ls1",
    "1.2-ls247@2024-02-20 1.2-ls1=latest@2024-02-27",
    "- -",
    /older/,
  ],
  [
    "older builds, a backport is no newer version",
    "app:1.2.9",
    "1.3.0@2026-03-01 1.2.9@2026-03-05",
    "1.3.0 -",
  ],
  ["older builds, a reproducible build", "app:1.2", "1.2@2025-01-01 1.3@1970-01-01", "1.3 -"],
  [
    "older builds, latest was moved back",
    "app:latest@",
    "latest@2026-03-01 latest@2026-02-01",
    "- -",
    /older/,
  ],
  [
    "changes of the data",
    "mariadb:10.5.27",
    "10.5.27 10.5.29 10.6.22 10.11.13 11.4.7",
    "10.5.29 10.6.22",
    /AUTO_UPGRADE/,
  ],
  ["changes of the data", "mongo:4.0.27", mongo, "4.0.28 4.2.24", /featureCompatibilityVersion/],
  [
    "changes of the data",
    "ghcr.io/me/mysql:8.0.30",
    "8.0.30 8.0.43 8.1.0 8.4.6 9.4.0",
    "8.0.43 8.4.6",
    /9.4.0 is more than/,
  ],
  [
    "changes of the data",
    "rabbitmq:3.12.4-alpine",
    "3.12.4-alpine 3.13.7-alpine 4.0.9-alpine",
    "- 3.13.7-alpine",
    /flags/,
  ],
  ["changes of the data, a short tag", "mongo:7", mongo, "- -", /lacks the second number/],
  [
    "changes of the data, a short tag has moved",
    "mariadb:10@",
    "10=10.5.27 10.6.22 10=10.11.13",
    "- -",
    /too far/,
  ],
  [
    "changes of the data, dates",
    "pihole/pihole:2024.06.0",
    "2024.06.0 2024.07.0 2025.02.1 2026.07.2",
    "2024.07.0 2026.07.2",
    /variables/,
  ],
  [
    "changes of the data, no way but a dump",
    "getmeili/meilisearch:v1.3.2",
    "v1.3.2 v1.3.5 v1.4.0",
    "v1.3.5 -",
    /cannot open/,
  ],
  [
    "one step at a time",
    "nextcloud:30.0.17-apache",
    "30.0.17-apache 31.0.9-apache 34.0.1-apache",
    "- 31.0.9-apache",
    /34.0.1-apache is more/,
  ],
  ["one step at a time", "mongo:7.0.40", mongo, "- 8.0.29", /8.3.8 is more/],
  [
    "one step at a time",
    "ghcr.io/goauthentik/server:2025.10.2",
    "2025.10.2 2025.10.4 2025.12.4 2026.2.1 2026.8.0",
    "2025.12.4 -",
    /2026.8.0 is more/,
  ],
  [
    "one step at a time",
    "ghcr.io/immich-app/immich-server:v1.131.3",
    "v1.131.3 v1.132.3 v1.144.1 v2.0.0",
    "v1.132.3 -",
    /1.132 comes first/,
  ],
  [
    "one step at a time, after the stop",
    "ghcr.io/immich-app/immich-server:v1.132.3",
    "v1.132.3 v1.144.1 v2.0.0",
    "v1.144.1 v2.0.0",
  ],
  [
    "one step at a time, the stop is not listed",
    "gitlab/gitlab-ce:18.2.1-ce.0",
    "18.2.1-ce.0 18.6.0-ce.0",
    "- -",
    /18.5 comes first/,
  ],
  ["one step at a time, any program", "app:1.0", "1.0 2.0 2.5 3.0", "- 2.5", /3.0 is more/],
  [
    "one step at a time, latest has moved one step",
    "nextcloud:latest@",
    "latest=30.0.1 latest=31.0.1",
    "- latest@",
    /has moved/,
  ],
  [
    "one step at a time, latest has moved two",
    "nextcloud:latest@",
    "latest=30.0.1 31.0.1 latest=32.0.1",
    "- -",
    /too far/,
  ],
  ["old processors", "mongo:4.4.18", mongo, "- -", /Raspberry Pi 4/],
  ["old processors, from below", "mongo:4.2.24", mongo, "- 4.4.18", /Raspberry Pi 4/],
  ["old processors, a tag that moves", "mongo:4.2", `4.2 ${mongo}`, "- -", /Raspberry Pi 4/],
  [
    "old processors, a pinned tag that has moved",
    "mongo:4.4@",
    `4.4 ${mongo}`,
    "- -",
    /Raspberry Pi 4/,
  ],
  [
    "tags of another form",
    "linuxserver/qbittorrent:5.1.4-r3-ls453",
    `${qbittorrent} 5.2.3=5.2.3_v2.0.13-ls469=latest@2026-07-19`,
    "- -",
    /^5.2.3_v2.0.13-ls469 is newer/,
  ],
  [
    "tags of another form, without latest",
    "app:5.1.4-r3-ls453",
    `${qbittorrent} 5.2.3=5.2.3_v2.0.13-ls469`,
    "- -",
    /^5.2.3_v2.0.13-ls469 is newer/,
  ],
  [
    "tags of another form, beside an offer",
    "app:1.1",
    "1.1 1.2 v1.3=latest",
    "1.2 -",
    /^v1.3 is newer/,
  ],
  [
    "tags of another form, of the same version",
    "app:2.2.0-r2-ls369",
    "2.2.0-r2-ls369 2.2.0-ls380=latest",
    "- -",
    /^2.2.0-ls380 is newer/,
  ],
  [
    "tags of another form, lower numbers",
    "app:20.04.1",
    `${qbittorrent} 5.2.3=latest@2026-07-19`,
    "- -",
    /latest is 5.2.3/,
  ],
  [
    "tags of another form, dates after versions",
    "app:v5.8",
    "v5.8@2021-04-01 2022.01=latest@2022-01-01",
    "- -",
    /latest is 2022.01/,
  ],
  [
    "tags of another form, is silent at the newest",
    "app:1.2-slim",
    "1.2-slim 1.2 nightly-1.3 1.3-rc1 20260101",
    "- -",
  ],
];

describe("the versions that apps update offers", () => {
  for (const [topic, image, history, written, note = /^$/] of cases) {
    it(`${topic}: ${image} leads to ${written}`, async () => {
      const found = await offers(image, history);
      assert.equal(found.written, written, found.notes);
      assert.match(found.notes, note);
    });
  }

  it("lets MongoDB go on only where no host may be a Raspberry Pi 4", async () => {
    const on = async (...architectures: string[]) =>
      (await offers("mongo:4.4.18", mongo, { architectures })).written;
    assert.deepEqual(
      [await on("amd64"), await on("amd64", "arm64"), await on()],
      ["4.4.30 5.0.33", "- -", "- -"],
    );
  });

  it("counts the step from the version that runs", async () => {
    const history = "2025.10.2 2025.12.1 2025.12.4 2026.2.1";
    const found = await offers("authentik/server:2025.12.1", history, {
      deployed: "authentik/server:2025.10.2",
    });
    assert.equal(found.written, "2025.12.4 -");
  });

  it("reaches latest by single steps, and never passes it, whatever the history", async () => {
    const version = fc
      .tuple(fc.integer({ min: 1, max: 4 }), fc.nat(3), fc.nat(2))
      .map((one) => one.join("."));
    const check = fc.property(
      fc.uniqueArray(version, { minLength: 1, maxLength: 20 }),
      fc.nat(),
      async (some, pick) => {
        const all = some.toSorted();
        const latest = String(all[pick % all.length]);
        const history = all.map((one) => (one === latest ? `${one}=latest` : one)).join(" ");
        const majors = [...new Set(all.map((one) => one[0]))];
        for (let now = String(all[0]); ;) {
          const { written, notes } = await offers(`app:${now}`, history);
          const next = written.split(" ").findLast((one) => one !== "-");
          if (next === undefined) {
            assert.deepEqual([now, notes === ""], [latest, latest === all.at(-1)]);
            return;
          }
          assert.ok(next > now && next <= latest, `${now} to ${next}`);
          assert.ok(majors.indexOf(next[0]) - majors.indexOf(now[0]) <= 1, `${now} to ${next}`);
          now = next;
        }
      },
    );
    await fc.assert(check, { seed: 53, numRuns: 60 });
  });
});
