// Updates of the imported projects, and what must hold after each. The expectations follow from
// the roles of the apps, never from the groups that Bramble computes.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { appSecretKeys } from "../../../config/apps/schema";
import { ownCluster } from "../program";
import { forecastOf } from "./forecast";
import { importProject, projectFolder, type ProjectName } from "./importProject";
import {
  imageIn,
  type Outcome,
  type Project,
  type Rows,
  type Setup,
  type Versions,
  withProject,
} from "./Project";
import { roles } from "./roles";

export interface Case {
  readonly name: ProjectName;
  /**
   * One app; `release`, which is the apps with the image of the main app; or `all`, in which those
   * get the version and all others a good one.
   */
  readonly target: string;
  readonly version: "good" | "crashing" | "hanging";
  /** Takes the rows that an earlier release has imported, without the order of `depends_on`. */
  readonly hasOldRows?: true;
}

export const mainOf = (name: ProjectName) => Object.keys(roles[name])[0] ?? "";

/** The projects in which a crash of the main app must be undone. */
const undoable: readonly ProjectName[] = ["immich", "paperless", "nextcloud", "n8n", "authentik"];

/** Enough for a backup and several starts in turn, and far less than the wait for a hanging app. */
const briefSeconds = 120;

/** These have the password of a database and write nothing there. No row tells them from a client. */
const seemingClients: Readonly<Record<string, string>> = {
  "immich-machine-learning": "immich-database",
  "zammad-backup": "zammad-postgresql",
};

/** The network of the stack file into which the projects are imported. */
const network = {
  domain: "home.example.com",
  pools: [{ name: "services", addresses: ["192.0.2.150-192.0.2.152"] }],
  ingressAddress: "192.0.2.152",
};
const hosts = [{ ...ownCluster.hosts[0], address: "192.0.2.11" }];

const imports = new Map<ProjectName, Rows>();

async function rowsOf({ name, hasOldRows }: Case): Promise<Rows> {
  if (hasOldRows)
    return parse(readFileSync(join(projectFolder(name), "released-rows.yaml"), "utf8")) as Rows;
  const apps = imports.get(name) ?? (await importProject(name)).apps;
  imports.set(name, apps);
  return apps;
}

async function setupOf(one: Case): Promise<Setup> {
  const apps = await rowsOf(one);
  const secrets = Object.fromEntries(appSecretKeys(apps).map((key) => [key, `value-of-${key}`]));
  return {
    apps,
    secrets,
    roles: roles[one.name],
    sections: { network, hosts, k3s: {} },
  };
}

function versionsOf({ name, target, version }: Case, apps: Rows): Versions {
  if (target in apps) return { [target]: version };
  const isOfRelease = (app: string) => imageIn(apps[app]) === imageIn(apps[mainOf(name)]);
  // Only a whole release brings a migration: a part of it would wait forever under Compose too.
  const released = version === "good" ? "next" : version;
  const changed = Object.keys(apps).filter((app) => target === "all" || isOfRelease(app));
  return Object.fromEntries(changed.map((app) => [app, isOfRelease(app) ? released : "good"]));
}

/** The given apps, and all that are linked to them, also by way of others. */
function closure(
  { names }: Project,
  first: readonly string[],
  isLinked: (app: string, member: string) => boolean,
) {
  const found = new Set(first);
  for (const member of found) for (const app of names) if (isLinked(app, member)) found.add(app);
  return found;
}

function needsOf({ setup }: Project, app: string): string[] {
  const { endsWithout = [], waitsFor = [], resolves = [] } = setup.roles[app] ?? {};
  return [endsWithout, waitsFor, resolves].flat();
}

const isBad = (version: string | undefined) => version === "crashing" || version === "hanging";

function* verdictFaults(project: Project, one: Case, versions: Versions, outcome: Outcome) {
  const { verdicts, error, damaged, preview } = outcome;
  for (const [app, version] of Object.entries(versions)) {
    const [verdict = "without a verdict", forecast] = [verdicts[app], forecastOf(preview, app)];
    const { spec } = project.specOf(app)?.template ?? {};
    // Kubernetes cannot tell that a program without a probe hangs, unless it is an init container.
    const isWatched = spec?.containers?.[0]?.readinessProbe ?? project.setup.roles[app]?.migrates;
    const alone = {
      good: "updated",
      crashing: forecast?.isUndone ? "undone" : "left",
      hanging: isWatched ? "left" : "updated",
    }[one.version];
    const allowed = [alone];
    if (one.version !== "good" && one.target !== app) {
      // Beside a failure, an app may never get its turn, or share the verdict of its group.
      allowed.push("not begun");
      if (version !== "crashing") allowed.push("left");
      if (!isBad(version))
        allowed.push("updated", ...(one.version === "crashing" ? ["undone"] : []));
    }
    if (!forecast) yield `the preview has no forecast for ${app}`;
    if (!allowed.includes(verdict)) yield `${app} is ${verdict}, not ${alone}`;
    const isNew = JSON.stringify(spec).includes(`-${version}"`);
    if (isNew !== ["updated", "left"].includes(verdict))
      yield `${app} is ${verdict}, but has its ${isNew ? "new" : "earlier"} version`;
    if (verdict === "undone" && project.dataOf(app).some((tag) => damaged.includes(tag)))
      yield `${app} is undone, but its data is damaged`;
  }
  const main = mainOf(one.name);
  if (versions[main] === "crashing" && undoable.includes(one.name) && verdicts[main] !== "undone")
    yield "the crash of the main app is not undone";
  if ((error === "") !== Object.values(verdicts).every((verdict) => verdict === "updated"))
    yield "the exit code contradicts the verdicts";
}

function* downtimeFaults(project: Project, one: Case, versions: Versions, outcome: Outcome) {
  const { verdicts, preview, down, stopped, stillDown } = outcome;
  const changed = Object.keys(versions);
  const forecasts = changed.flatMap((app) => forecastOf(preview, app) ?? []);
  const dataOf = (app: string) =>
    [app, seemingClients[app] ?? app].flatMap((own) => project.dataOf(own));
  const sharing = closure(project, changed, (app, member) =>
    dataOf(app).some((tag) => dataOf(member).includes(tag)),
  );
  const isRestored = (app: string) =>
    project
      .specOf(app)
      ?.template.spec?.volumes?.some(({ persistentVolumeClaim: claim }) =>
        project.stack.cluster.done.includes(`restore apps.${claim?.claimName ?? ""}`),
      );
  const broken = closure(
    project,
    changed.filter(
      (app) => isBad(versions[app]) && ["left", "updated"].includes(verdicts[app] ?? ""),
    ),
    (app, member) => needsOf(project, app).includes(member),
  );
  // Only the chance of an undo is worth keeping an app stopped for a whole trial.
  const mayWait = one.version !== "good" && forecasts.some(({ isUndone }) => isUndone);
  for (const [app, seconds] of Object.entries(down)) {
    const announced = forecasts.flatMap(({ stops, undoStops }) =>
      isRestored(app) ? [...stops, ...undoStops] : stops,
    );
    if (!sharing.has(app) && !isRestored(app)) yield `${app} was down for nothing`;
    else if (!changed.includes(app) && !announced.includes(app))
      yield `the preview did not say that ${app} stops`;
    const avoidable = broken.has(app) || isBad(versions[app]) ? 0 : seconds;
    if (avoidable > briefSeconds && !(mayWait && sharing.has(app)))
      yield `${app} was down for ${seconds} s, and stopped for ${stopped[app] ?? 0} s`;
  }
  for (const app of one.version === "good" ? new Set(forecasts.flatMap(({ stops }) => stops)) : [])
    if (!(app in down)) yield `the preview said that ${app} stops, but it ran on`;
  for (const app of stillDown) if (!broken.has(app)) yield `${app} stays down`;
}

function tableRow({ name, target, version, hasOldRows }: Case, outcome: Outcome): string {
  const verdicts = [...new Set(Object.values(outcome.verdicts))].join(", ");
  const down = Object.entries(outcome.down).map(([app, seconds]) =>
    outcome.stillDown.includes(app) ? `${app} (stays down)` : `${app} ${seconds}`,
  );
  const project = hasOldRows ? `${name}, old rows` : name;
  return `| ${[project, target, version, verdicts, down.join(", ")].join(" | ")} |`;
}

/** Adds a test for each case. With `BRAMBLE_TABLE=1`, their results are printed as a table. */
export function testUpdates(cases: readonly Case[]): void {
  const table = [
    "| project | update of | version | verdicts | simulated seconds down |",
    "| --- | --- | --- | --- | --- |",
  ];
  after(() => {
    if (process.env["BRAMBLE_TABLE"]) process.stdout.write(`\n${table.join("\n")}\n`);
  });
  for (const one of cases)
    it(`${one.name}${one.hasOldRows ? " with old rows" : ""}: ${one.target} to a ${one.version} version`, async () =>
      withProject(await setupOf(one), async (project) => {
        const versions = versionsOf(one, project.setup.apps);
        const outcome = await project.update(versions);
        table.push(tableRow(one, outcome));
        const faults = [verdictFaults, downtimeFaults].flatMap((check) => [
          ...check(project, one, versions, outcome),
        ]);
        assert.ok(faults.length === 0, `${faults.join("; ")}\n${outcome.story}`);
      }));
}
