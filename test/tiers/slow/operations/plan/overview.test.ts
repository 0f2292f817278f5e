import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { k3sDefaults } from "../../../../../catalogue/k3s";
import { projectDirectory } from "../../../../../operations/lib/ownPackage";
import { difference } from "../../../../../operations/plan/difference";
import { renderDifference } from "../../../../../operations/plan/differenceLines";
import { renderMarkdown } from "../../../../../operations/plan/markdown";
import { planOf } from "../../../../../operations/plan/plan";
import { renderSummary } from "../../../../../operations/plan/summary";
import { withFiles } from "../../../../support/files";
import { ownCluster, runProgram, type Sections } from "../../../../support/program";

const planned = async (more: Sections) =>
  planOf("home", (await runProgram({ ...ownCluster, ...more })).registrations);

const between = async (before: Sections, after: Sections) =>
  difference(await planned(before), await planned(after));

const said = async (before: Sections, after: Sections) =>
  (await between(before, after)).overview.map(({ topic, text }) => `${topic} ${text}`);

const small = {
  media: { enabled: false },
  ops: { probes: { enabled: false }, statusPage: { enabled: false } },
};
const notes = (row: object = {}) => ({
  ...small,
  apps: { notes: { image: "acme/notes:1.4.2", ...row } },
});

describe("the overview of a change", () => {
  it("does not take the default for the release of k3s that a cluster keeps", async () => {
    const pinned = (version: string) => ({ ...small, k3s: { ...ownCluster.k3s, version } });
    const restarts = "RESTARTS possibly k3s on pi-1, pi-2, pi-3, pi-4";
    assert.deepEqual(await said(small, pinned(k3sDefaults.version)), [
      `VERSION k3s: the cluster's release -> ${k3sDefaults.version} (every host restarts k3s if they differ)`,
    ]);
    assert.deepEqual(await said(pinned("v1.36.4+k3s1"), small), [restarts]);
  });

  it("has seven edits on a screen, without hashes and scripts", async () => {
    const app = {
      image: "acme/notes:1.4.2",
      port: 80,
      host: "notes",
      environment: { LOG: "info" },
    };
    const data = { "/data": { size: "1Gi" } };
    const wiki = { image: "acme/wiki:3", volumes: { ...data, "/uploads": { size: "1Gi" } } };
    const found = await between(
      {
        k3s: { ...ownCluster.k3s, version: "v1.35.3+k3s1" },
        platform: { traefik: { version: "40.2.0" } },
        apps: { notes: app, wiki },
      },
      {
        k3s: { ...ownCluster.k3s, version: "v1.36.4+k3s1" },
        platform: { traefik: { version: "41.3.0" } },
        apps: {
          notes: {
            ...app,
            image: "acme/notes:1.5.0",
            environment: { LOG: "debug", SEARCH: "on" },
            before: ["notes", "migrate"],
          },
          wiki: { ...wiki, volumes: data },
          blog: { image: "acme/blog:2.0.1", port: 80, host: "blog" },
        },
      },
    );
    const text = renderDifference(found, "main");
    assert.deepEqual(text.split("\n\n")[1]?.split("\n"), [
      "VERSION  k3s: v1.35.3+k3s1 -> v1.36.4+k3s1 (NEW MINOR VERSION)",
      "VERSION  chart traefik: 40.2.0 -> 41.3.0 (NEW MAJOR VERSION)",
      "VERSION  notes: acme/notes 1.4.2 -> 1.5.0",
      "NEW  app blog: acme/blog 2.0.1",
      "VARIABLES  notes: LOG info -> debug, adds SEARCH=on",
      "MIGRATION  notes: runs `notes migrate` before the app starts (new)",
      "SETTINGS  wiki: no longer mounts /uploads",
      "RESTARTS  k3s on pi-1, pi-2, pi-3, pi-4",
      "RESTARTS  status-page, notes, wiki",
      "RESTARTS  possibly the pods of traefik",
      "VOLUMES  no longer used, but not deleted: apps/wiki-uploads",
    ]);
    assert.ok(text.split("\n").length < 30, text);
    assert.doesNotMatch(text, /sudo|[\da-f]{12}/);
    assert.match(renderDifference(found, "main", true), /sudo/);
    const [unfolded = ""] = renderMarkdown(found, "main").split("<details>");
    assert.match(unfolded, /^- \*\*VERSION\*\* `chart traefik: .*MAJOR/m);
    assert.doesNotMatch(unfolded, /sudo/);
  });

  it("marks major and older versions of an image, and shows no whole digest", async () => {
    const digest = (digit: string) => `@sha256:${digit.repeat(64)}`;
    const steps = [
      [":1.9", ":2.0-alpine", "acme/a0 1.9 -> 2.0-alpine (NEW MAJOR VERSION)"],
      [":v1.10.0", ":v1.9.0", "acme/a1 v1.10.0 -> v1.9.0 (OLDER VERSION)"],
      [":2025.12.1", ":2026.1.0", "acme/a2 2025.12.1 -> 2026.1.0"],
      [":1f2e3d4", ":9a8b7c6", "acme/a3 1f2e3d4 -> 9a8b7c6"],
      [`:1${digest("a")}`, `:1${digest("b")}`, "acme/a4 1, with another digest"],
      [digest("a"), digest("b"), "acme/a5 sha256:aaaaaaaaaaaa -> sha256:bbbbbbbbbbbb"],
      [":1", "-fork:5", "acme/a6 1 -> acme/a6-fork 5"],
    ];
    const side = (at: number) => ({
      ...small,
      apps: Object.fromEntries(
        steps.map((one, index) => [`a${index}`, { image: `acme/a${index}${one[at] ?? ""}` }]),
      ),
    });
    assert.deepEqual(
      (await said(side(0), side(1))).filter((line) => line.startsWith("VERSION")),
      steps.map(([, , text = ""], index) => `VERSION a${index}: ${text}`),
    );
  });

  it("names the host to which an app is tied", async () => {
    const lines = await said(notes(), notes({ node: "pi-2" }));
    assert.ok(lines.includes("SETTINGS notes: node none -> pi-2"), lines.join("\n"));
  });

  it("says when a migration runs again, changes or goes", async () => {
    const before = notes({ before: ["migrate"] });
    const migration = async (after: Sections) =>
      (await said(before, after)).filter((line) => line.startsWith("MIGRATION")).join();
    const runs = (command: string) => `MIGRATION notes: runs \`${command}\` before the app starts`;
    assert.equal(
      await migration(notes({ before: ["migrate"], image: "acme/notes:1.5" })),
      `${runs("migrate")} (again)`,
    );
    assert.equal(
      await migration(notes({ before: ["sh", "-c", "a\nb"] })),
      `${runs('sh -c "a\\nb"')} (was \`migrate\`)`,
    );
    assert.equal(await migration(notes()), "MIGRATION notes: no longer runs `migrate`");
    assert.equal(await migration(notes({ before: ["migrate"], replicas: 2 })), "");
  });

  it("tells an app that is removed from one that is stopped, started or scheduled", async () => {
    const [running, stopped] = [notes({ before: ["migrate"] }), notes({ enabled: false })];
    assert.deepEqual(await said(running, small), [
      "REMOVED app notes: acme/notes 1.4.2",
      "STOPS notes",
    ]);
    assert.deepEqual(await said(running, stopped), ["STOPS notes"]);
    assert.deepEqual(await said(stopped, notes()), ["STARTS notes"]);
    assert.deepEqual(await said(notes(), notes({ schedule: "0 3 * * *" })), [
      'SETTINGS notes: replicas 1 -> none, schedule none -> "0 3 * * *"',
    ]);
  });

  it("does not call a renamed app removed", async () => {
    const apps = { memos: { image: "acme/notes:1.5.0", formerly: "notes" } };
    assert.deepEqual(await said(notes(), { ...small, apps }), [
      "VERSION memos: acme/notes 1.4.2 -> 1.5.0",
      "RENAMED app notes to memos",
      "RESTARTS memos",
    ]);
  });

  it("does not stop the apps that Argo CD takes over, and says that it cannot see them", async () => {
    const apps = { notes: { image: "acme/notes:1", before: ["migrate"] } };
    const delivery = {
      by: "argocd",
      apps: "argocd",
      repository: "https://git.example.org/me/home.git",
    };
    const lines = await said({ apps }, { apps, delivery });
    assert.deepEqual(
      lines.filter((line) => /^(STOPS|REMOVED|MIGRATION|VOLUMES)/.test(line)),
      [],
    );
    assert.equal(lines.filter((line) => line.startsWith("NOT SHOWN Argo CD")).length, 2);
    const back = await said({ apps, delivery }, { apps });
    assert.deepEqual(
      back.filter((line) => /^(STARTS|NEW|NOT SHOWN)/.test(line)),
      [],
    );
  });

  it("names hosts, charts, their values and the image of PostgreSQL", async () => {
    const wiki = { chart: "wiki", repository: "https://charts.example.org", version: "1.0.0" };
    const lines = await said(
      { ...notes({ uses: ["postgres"] }), releases: { wiki, old: wiki } },
      {
        ...notes({ uses: ["postgres"], resources: { memory: "512Mi" } }),
        hosts: ownCluster.hosts.slice(0, 3),
        services: { postgres: { version: "99.1-minimal-trixie" } },
        releases: { wiki: { ...wiki, values: { theme: { color: "red" } } } },
      },
    );
    for (const wanted of [
      /^VERSION .*postgres.*99\.1/m,
      /^REMOVED host pi-4$/m,
      /^REMOVED chart \S*old: 1\.0\.0$/m,
      /^SETTINGS chart \S*wiki: changes values\.theme\.color$/m,
      /^SETTINGS notes: memory 256Mi -> 512Mi/m,
    ])
      assert.match(lines.join("\n"), wanted);
  });
});

describe("the plan without --against", () => {
  it("has layers that add up to its total", async () => {
    const wiki = { chart: "wiki", repository: "https://charts.example.org", version: "1.0.0" };
    const plan = await planned({ ...notes({ uses: ["postgres", "valkey"] }), releases: { wiki } });
    const counts = [...renderSummary(plan).matchAll(/^[a-z]+ +(\d+) /gm)].map(([, count]) =>
      Number(count),
    );
    assert.equal(
      counts.reduce((sum, count) => sum + count),
      plan.resources.length,
    );
  });

  const programs = {
    "Bramble's program": {},
    "a folder's own code": { "index.js": 'require("@pulumi/pulumi").log.warn("bramble:mine");' },
  };
  for (const [title, files] of Object.entries(programs)) {
    it(`prints the warnings of ${title} as pulumi up does`, () => {
      const example = (name: string) => readFileSync(join(projectDirectory, name), "utf8");
      const stack = {
        "Pulumi.home.yaml": example("Pulumi.staging.yaml"),
        "shared.yaml": example("shared.yaml"),
      };
      return withFiles(
        { "Pulumi.yaml": "name: bramble\nruntime: nodejs\n", ...stack, ...files },
        (folder) => {
          symlinkSync(join(projectDirectory, "node_modules"), join(folder, "node_modules"));
          const words = ["plan", "--stack", "home", "--cwd", folder];
          const { stderr } = spawnSync(join(projectDirectory, "bramble"), words, {
            encoding: "utf8",
          });
          assert.match(stderr, /^warning: bramble:/m);
          assert.doesNotMatch(stderr, /\[runtime\]/);
        },
      );
    });
  }
});
