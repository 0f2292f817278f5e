// Decides what `bramble apps delete` may offer. The files beside this one only find and delete.
import { appsNamespace } from "../../../catalogue/network";
import { isDatabaseTag } from "../../../components/backup/restorer/objects.ts";
import { appsIn, stoppedIn } from "../../../components/backup/restorer/stopped.ts";
import { stackWorkloads } from "../../../components/workloads/workloads";
import { formerNames } from "../../../config/apps/schema";
import type { Config } from "../../../config/schema";
import { nameLabel } from "../findApp";
import { type Owners, relationOf } from "./owners";
import { labelOfTag, nameOfTag, tagOfClaim } from "./tags";
import { partOf, type Usage } from "./usage";

/** A row of the table of what is deleted. */
export interface Row {
  readonly tag: string;
  readonly what: string;
  readonly where: string;
  readonly size: string;
  /** It is an earlier copy, so it may go while its volume or database is in use. */
  readonly isCopy?: boolean;
}

export interface Leftover extends Row {
  readonly remove: () => Promise<unknown>;
}

/** Adds what the labels of claims say, for a stack whose history is lost. */
function withLabels(owners: Owners, { claims }: Usage): Owners {
  const labelled = claims
    .filter(({ metadata }) => metadata.namespace === appsNamespace)
    .map((claim): [string, string[]] => {
      // A claim that Bramble has not made belongs to no app, whatever its name.
      const app = partOf(claim) === appsNamespace ? claim.metadata.labels?.[nameLabel] : undefined;
      return [`apps.${claim.metadata.name}`, app === undefined ? [] : [app]];
    });
  const names = new Set([...owners.names, ...labelled.flatMap(([, apps]) => apps)]);
  return { ...owners, names, last: new Map([...labelled, ...owners.last]) };
}

/** @throws Error with one line if the app has another name now, or is still to be removed. */
export function searchFor(app: string, config: Config, known: Owners, usage: Usage) {
  const owners = withLabels(known, usage);
  const isPresent =
    Object.hasOwn(config.apps, app) ||
    stackWorkloads(config).some(({ pods }) => pods.some((one) => one.app === app));
  const heir = Object.entries(config.apps).find(([, row]) => formerNames(row).includes(app))?.[0];
  if (heir !== undefined && !isPresent)
    throw new Error(
      `${app} is now ${heir}, which has its data (bramble:apps.${heir}.formerly): use that name; no changes made`,
    );
  if (!isPresent && usage.deployed.includes(app))
    throw new Error(
      `${app} is still deployed: run pulumi up, which backs it up and removes it; no changes made`,
    );

  /** Why something of the app stays, by tag. */
  const kept = new Map<string, string>();
  /** A line for each place that could not be searched, and each deletion that has failed. */
  const problems: string[] = [];

  /** Whether the data in use is in its place. Until then, an earlier copy may be the only one. */
  const isSettled = (tag: string) =>
    usage.ledger[`waits.${tag}`] === undefined &&
    !stoppedIn(usage.ledger)
      .flatMap(([, record]) => appsIn(record))
      .some(({ name }) => name === app || owners.last.get(tag)?.includes(name)) &&
    (isDatabaseTag(tag) ||
      usage.claims.some(
        ({ metadata, status }) =>
          tagOfClaim(config, metadata.namespace, metadata.name) === tag &&
          status?.phase === "Bound",
      ));

  const whyKept = (tag: string, isCopy: boolean): string | undefined => {
    const [relation, user] = [relationOf(owners, app, tag), usage.users.get(tag)];
    if (relation === "former") return `it belongs to ${owners.last.get(tag)?.join(", ") ?? ""}`;
    if (usage.isRestored && tag.startsWith(`${appsNamespace}.`))
      return "the cluster is from a snapshot, and may not know its newest data: run pulumi up first";
    if (usage.moving.includes(tag)) return "its move has not ended: run pulumi up first";
    if (user !== undefined && !(isCopy && usage.declared.includes(tag))) return `${user} uses it`;
    if (user !== undefined && !isSettled(tag))
      return "its data is not back yet, so its earlier copies stay too: run pulumi up first";
    return relation === "possible"
      ? `it may be another app's; if not, run bramble apps delete ${nameOfTag(tag)}`
      : undefined;
  };

  /** Whether to offer something that was found. If it is the app's but stays, this notes why. */
  const offers = (tag: string, isCopy = false): boolean => {
    if (relationOf(owners, app, tag) === undefined) return false;
    const why = whyKept(tag, isCopy);
    if (why !== undefined && (isCopy || !kept.has(tag)))
      kept.set(tag, `${labelOfTag(tag)} stays: ${why}`);
    return why === undefined;
  };

  /** What the user should know of a row before they agree. */
  const noteOn = (tag: string): string => {
    const others = (owners.last.get(tag) ?? []).filter((one) => one !== app);
    if (others.length > 0) return `used by ${owners.last.get(tag)?.join(", ") ?? ""}`;
    return relationOf(owners, app, tag) === "likely" ? "known only by its name" : "";
  };
  return { app, isPresent, owners, usage, kept, problems, offers, noteOn };
}

export type Search = ReturnType<typeof searchFor>;
