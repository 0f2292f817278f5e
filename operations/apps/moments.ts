// Each volume and database has a backup job of its own, and no backup says with which others it was
// made. This finds the backups that belong together: those of one night, one update or one command.
import type { Backup } from "./backups";
import { labelOfTag } from "./removed/tags";

const hour = 3_600_000;

/** The jobs of one night lie up to some hours apart. Beyond this, another night is nearer. */
const widest = 12 * hour;

/** A restore passes over newer backups unasked only if one night has failed, and no more. */
const mostPassedOver = 36 * hour;

/** The backups that the volumes and databases of a group of apps get. */
export interface Choice {
  /** It lacks a tag that has no backup from then. */
  readonly backups: readonly Backup[];
  /** False if they are not of one moment, or one is lacking. */
  readonly isOneMoment: boolean;
  /** The newer backups that would have done, but are of no moment. The newest is first. */
  readonly passedOver: readonly Backup[];
  /** In place of a mixture, the last moment before it. */
  readonly lastMoment?: readonly Backup[] | undefined;
}

function spreadOf(backups: readonly Backup[]): number {
  const times = backups.map(({ time }) => Date.parse(time));
  return Math.max(...times) - Math.min(...times);
}

/**
 * Sorts backups into as many and as narrow moments as possible, each with one backup of every tag.
 * A limit on their distance would not do: the jobs of one night may be an hour apart, and two updates
 * only minutes.
 *
 * @param backups the newest first, like the moments and the backups in each.
 */
function momentsIn(backups: readonly Backup[], tags: readonly string[]): Backup[][] {
  const none = { score: 0, moments: [] as Backup[][] };
  /** For each number of backups, from the oldest on, the best moments among them. */
  const best = [none];
  const latest = new Map<string, readonly [index: number, Backup]>();
  for (const [index, backup] of backups.toReversed().entries()) {
    latest.set(backup.tag, [index, backup]);
    const entries = [...latest.values()].sort(([one], [other]) => other - one);
    const moment = entries.map(([, one]) => one);
    const has = (wanted: Backup["reason"]) => moment.some(({ reason }) => reason === wanted);
    const spread = spreadOf(moment);
    // An update backs up all data that it changes, so a regular backup may be from its other side.
    const fits =
      moment.length === tags.length &&
      spread <= widest &&
      !(has("before update") && has("regular"));
    const [without = none, earlier = none] = [best[index], best[entries.at(-1)?.[0] ?? 0]];
    const score = earlier.score + hour / (hour + spread);
    best.push(
      fits && score > without.score ? { score, moments: [moment, ...earlier.moments] } : without,
    );
  }
  return best.at(-1)?.moments ?? [];
}

/** The backups of these tags that a restore takes without their ID. */
const candidates = (backups: readonly Backup[], tags: readonly string[]) =>
  backups.filter(({ tag, reason }) => tags.includes(tag) && reason !== "before restore");

/** The newest moment up to a day or a time, or else the newest backup of each tag. */
export function chooseByTime(
  all: readonly Backup[],
  copy: string,
  tags: readonly string[],
): Choice {
  const upTo = candidates(all, tags).filter(
    ({ time }) => copy === "latest" || time.slice(0, copy.length) <= copy,
  );
  // As in container/restic.sh, an empty volume and another stack's backup are the last resort.
  const rank = ({ reason, isOwn }: Backup) => 2 * Number(reason !== "empty") + Number(isOwn);
  const series = Map.groupBy(upTo, ({ tag }) => tag).values();
  const preferred = [...series].map((ofTag) => {
    const top = Math.max(...ofTag.map(rank));
    return ofTag.filter((one) => rank(one) === top);
  });
  const backups = preferred.flat().sort((one, other) => other.sequence - one.sequence);
  const newest = backups.filter((one) => preferred.some(([first]) => first === one));
  const [moment] = momentsIn(backups, tags);
  if (!moment || spreadOf([...moment.slice(0, 1), ...newest.slice(0, 1)]) > mostPassedOver)
    return { backups: newest, isOneMoment: false, passedOver: [], lastMoment: moment };
  return {
    backups: moment,
    isOneMoment: true,
    passedOver: newest.filter((one) => !moment.includes(one)),
  };
}

/**
 * The moment of the backup with an ID, or else the backups that are nearest to it. A safety copy,
 * made before a restore, is never combined with another backup.
 *
 * @returns no backups if the ID is not that of one of these tags.
 * @throws Error if the ID is the start of several.
 */
export function chooseById(all: readonly Backup[], id: string, tags: readonly string[]): Choice {
  const [named, second] = all.filter(
    ({ tag, ids }) => tags.includes(tag) && ids.some((one) => one.startsWith(id)),
  );
  if (second !== undefined)
    throw new Error(`--copy: ${id} names several backups: write more of the ID`);
  if (named === undefined) return { backups: [], isOneMoment: true, passedOver: [] };
  if (named.reason === "before restore")
    return { backups: [named], isOneMoment: tags.length === 1, passedOver: [] };
  const ofStack = candidates(all, tags).filter(({ isOwn }) => isOwn === named.isOwn);
  const moments = momentsIn(ofStack, tags);
  const moment = moments.find((one) => one.includes(named));
  if (moment) return { backups: moment, isOneMoment: true, passedOver: [] };
  const nearest = ofStack.toSorted(
    (one, other) => spreadOf([named, one]) - spreadOf([named, other]),
  );
  return {
    backups: tags.flatMap((tag) => [named, ...nearest].find((one) => one.tag === tag) ?? []),
    isOneMoment: false,
    passedOver: [],
    lastMoment: moments.find(([last]) => (last?.sequence ?? 0) < named.sequence),
  };
}

/** {@link chooseById} as a value for restic.sh's `COPY`, by tag. */
export const backupsNear = (all: readonly Backup[], id: string, tags: readonly string[]) =>
  new Map(chooseById(all, id, tags).backups.map(({ tag, sequence }) => [tag, `@${sequence}`]));

/** What the user has to know of a choice before the restore; nothing if it is simply the newest. */
export function describeChoice(
  apps: string,
  tags: readonly string[],
  { backups, isOneMoment, passedOver: [passedOver], lastMoment }: Choice,
): string {
  if (isOneMoment && !passedOver) return "";
  const lines = tags.map((tag) => {
    const time = backups.find((one) => one.tag === tag)?.time;
    return `  ${labelOfTag(tag)}: ${time ? `as of ${time}` : "stays as it is"}`;
  });
  const [last] = (lastMoment ?? [])
    .map(({ time }) => time)
    .sort()
    .reverse();
  if (passedOver)
    lines.unshift(
      `${apps}: the backup of ${labelOfTag(passedOver.tag)} from ${passedOver.time} is passed over, because not all other data has one from then. To mix it with them: --copy ${passedOver.ids[0]?.slice(0, 8) ?? ""}`,
    );
  else
    lines.unshift(
      `${apps}: these backups are not of one moment, so the data may not fit together.${last ? ` For the last that are: --copy ${last}` : ""}`,
    );
  return `${lines.join("\n")}\n`;
}
