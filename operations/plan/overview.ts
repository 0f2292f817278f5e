// What a person decides on before a change is applied. It is read from the resources of two plans,
// and not from the stack files, so that it also shows what another version of Bramble changes.
import { textsAt } from "../../components/namespace/rights";
import { shortList } from "../lib/shortList";
import { changedValues } from "./flatten";
import { isController, isRelease, type Pair, podOf } from "./pairs";
import type { Plan, PlannedResource } from "./plan";
import { migrationLines, settingLines, variableLines } from "./settings";
import { isK3sGuessed, chartVersionOf, shortImage, versionLines } from "./versions";

/** One statement about a change. */
export interface Statement {
  /** Such as `VERSION` or `RESTARTS`. */
  readonly topic: string;
  readonly text: string;
}

export const about = (topic: string, texts: readonly string[] = []): Statement[] =>
  texts.map((text) => ({ topic, text }));

const listed = (names: readonly string[], prefix = ""): string[] =>
  names.length === 0 ? [] : [prefix + shortList(names, 120)];

const deliveries = [
  { type: "bramble:gitops:AppsDelivery", owner: ":OwnApps$", title: "your own apps" },
  { type: "bramble:gitops:Delivery", owner: ":MediaStack$", title: "the media apps" },
] as const;

/** The groups of apps that Argo CD delivers. Their controllers are not in the plan. */
const deliveredIn = (...plans: Plan[]) =>
  deliveries.filter(({ type }) =>
    plans.some(({ resources }) => resources.some((one) => one.type === type)),
  );

/** Describes the hosts, charts and apps among the resources that only one plan has. */
function partLines(resources: readonly PlannedResource[]): string[] {
  return resources.flatMap((resource) => {
    const { type, name, urn } = resource;
    if (type === "bramble:host:Host") return `host ${name}`;
    if (isRelease(resource)) return `chart ${name}: ${chartVersionOf(resource)}`;
    if (type !== "bramble:workload:App") return [];
    const controller = resources.find((one) => one.parent === urn && isController(one));
    const [image] = controller ? textsAt(podOf(controller), "containers.image") : [];
    return `app ${name}${image === undefined ? "" : `: ${shortImage(image)}`}`;
  });
}

function restartLines(
  pairs: readonly Pair[],
  restarts: readonly string[],
  isGuess: boolean,
): string[] {
  const prefix = "k3s on ";
  const hosts = restarts.flatMap((one) => (one.startsWith(prefix) ? one.slice(prefix.length) : []));
  // Charts and CloudNativePG decide about their pods themselves.
  const undecided = pairs.flatMap(({ old, now }) => {
    if (!old || !now) return [];
    const isDatabase = now.type.startsWith("kubernetes:postgresql.cnpg.io/v1:Cluster");
    const keys = isRelease(now) ? ["chart", "version", "values"] : isDatabase ? ["spec"] : [];
    const differs = (key: string) => changedValues(old.inputs[key], now.inputs[key]).length > 0;
    return keys.some(differs) ? now.name : [];
  });
  return [
    ...listed(hosts, isGuess ? `possibly ${prefix}` : prefix),
    ...listed(restarts.filter((one) => !one.startsWith(prefix))),
    ...listed(undecided, "possibly the pods of "),
  ];
}

/**
 * Describes versions, parts that come and go, the settings of apps, and what restarts or stops.
 *
 * @param restarts the workloads and hosts that are known to restart.
 */
export function overviewOf(
  pairs: readonly Pair[],
  before: Plan,
  after: Plan,
  restarts: readonly string[],
): Statement[] {
  // When Argo CD takes apps over or gives them back, their resources come and go, but they run on.
  const owners = deliveredIn(before, after).map(({ owner }) => owner);
  const isHandedOver = ({ urn, type }: PlannedResource) =>
    owners.some((owner) => urn.includes(owner)) &&
    // An own app keeps its component, whoever delivers it.
    !(type === "bramble:workload:App" && urn.includes(":OwnApps$bramble:workload:App::"));
  const own = pairs.filter(({ old, now }) => {
    const lone = old && now ? undefined : (old ?? now);
    return lone === undefined || !isHandedOver(lone);
  });
  const added = own.flatMap(({ old, now }) => (now && !old ? now : []));
  const gone = own.flatMap(({ old, now }) => (old && !now ? old : []));
  // Backups are CronJobs too, and have statements of their own.
  const running = (resources: readonly PlannedResource[]) =>
    resources
      .filter((one) => isController(one) && !one.urn.includes(":AppBackups$"))
      .map(({ name }) => name);
  const keptClaims = gone.filter(
    ({ type, retainOnDelete }) => retainOnDelete && type.includes(":PersistentVolumeClaim"),
  );
  const claimOf = ({ inputs }: PlannedResource) =>
    ["namespace", "name"].map((key) => textsAt(inputs, `metadata.${key}`).join()).join("/");
  const used = new Set(
    after.resources.filter(({ type }) => type.includes(":PersistentVolumeClaim")).map(claimOf),
  );
  const unused = keptClaims.map(claimOf).filter((claim) => !used.has(claim));
  const isNew = (parent: string | undefined) => added.some(({ urn }) => urn === parent);
  // A renamed app keeps its controller by an alias, and gets a new component.
  const renamed = own.flatMap(({ old, now }) =>
    old && now && isController(now) && old.name !== now.name ? { old, now } : [],
  );
  const isNotRenamed = ({ urn }: PlannedResource) =>
    !renamed.some(({ old, now }) => urn === old.parent || urn === now.parent);
  return [
    ...about("VERSION", versionLines(own, before, after)),
    ...about("NEW", partLines(added.filter(isNotRenamed))),
    ...about("REMOVED", partLines(gone.filter(isNotRenamed))),
    ...about(
      "RENAMED",
      renamed.map(({ old, now }) => `app ${old.name} to ${now.name}`),
    ),
    ...about("VARIABLES", variableLines(own)),
    ...about("MIGRATION", migrationLines(own.filter(({ old, now }) => now ?? !isGone(old, gone)))),
    ...about("SETTINGS", settingLines(own)),
    ...about("RESTARTS", restartLines(own, restarts, isK3sGuessed(before, after))),
    ...about("STARTS", listed(running(added.filter(({ parent }) => !isNew(parent))))),
    ...about("STOPS", listed(running(gone))),
    ...about("VOLUMES", listed(unused, "no longer used, but not deleted: ")),
    ...about(
      "NOT SHOWN",
      deliveredIn(after).map(
        ({ title }) =>
          `Argo CD delivers ${title}: for their changes, see git diff after bramble gitops render`,
      ),
    ),
  ];
}

/** Whether the app of a resource stops or is renamed, which says enough about its `before`. */
const isGone = (resource: PlannedResource | undefined, gone: readonly PlannedResource[]) =>
  gone.some(
    (one) => one.urn === resource?.parent || (one.parent === resource?.parent && isController(one)),
  );
