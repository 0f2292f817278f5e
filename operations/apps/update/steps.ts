import { postgresMajor, postgresUpgrade } from "../../../config/apps/postgresImages";
import { type Program, programOf } from "./programs";
import { compareReleases, type Version } from "./tags";

/** What the containers that use an image require of a newer one. */
export interface ImageRequirements {
  /**
   * The architectures of the hosts that may run it. If empty, those of the current image are
   * required.
   */
  readonly architectures: readonly string[];
  /** It is a PostgreSQL server with data. */
  readonly isPostgres: boolean;
  /** The image that the cluster has, if the stack file is ahead of it. */
  readonly deployed?: string | undefined;
}

const numbersOf = (text: string) => text.split(".").map(Number);

/** The first numbers, which change with a major version. Dates have none. */
function majorOf({ release, major }: Version, { hasLongMajor, majorSince }: Program): number[] {
  if (major !== undefined) return release.slice(0, hasLongMajor ? 2 : 1);
  return majorSince ? [Number(compareReleases(release, numbersOf(majorSince)) >= 0)] : [];
}

/** Whether a tag is too short to tell the program's steps apart: `mongo:8` may be 8.0 or 8.3. */
export const isTooShort = ({ release }: Version, program: Program = {}): boolean =>
  release.length < 2 && (program.hasLongMajor === true || program.stops === "each");

/** The highest version that may follow `from`, as its first numbers; empty if there is no limit. */
function highestNext(
  from: Version,
  newer: readonly Version[],
  program: Program,
): readonly number[] {
  const next = (numbers: (one: Version) => readonly number[]) =>
    newer.map(numbers).findLast((one) => compareReleases(one, numbers(from)) > 0) ?? [];
  const { stops = [], hasLongMajor } = program;
  if (stops === "each") return next(({ release }) => release.slice(0, 2));
  const stop = stops.map(numbersOf).find((one) => compareReleases(one, from.release) > 0);
  const major = from.major === undefined ? [] : next((one) => majorOf(one, program));
  // The stops of a database are its long-term releases, and the short-lived ones can be skipped.
  return stop && (hasLongMajor || compareReleases(stop, major) <= 0) ? stop : major;
}

/**
 * Selects the versions that can follow the current one in one upgrade step.
 *
 * @param newer the versions above the current one, the newest first.
 * @returns those of the same major version, those of the next, and why others are left out.
 */
export function stepsOf(
  repository: string,
  { current, running = current }: { current: Version; running?: Version | undefined },
  newer: readonly Version[],
  { architectures, isPostgres }: ImageRequirements,
) {
  const program = programOf(repository) ?? {};
  const notes: string[] = [];
  let left = newer;
  const keep = (isKept: (one: Version) => boolean, why: string) => {
    const newest = left.find((one) => !isKept(one));
    if (newest) notes.push(`${newest.tag} ${why}`);
    left = left.filter(isKept);
  };
  const isSame = (one: Version) =>
    compareReleases(majorOf(one, program), majorOf(current, program)) === 0;

  const formatOf = (one: Version) => postgresMajor(`${repository}:${one.tag}`) ?? one.major;
  if (isPostgres) {
    const why = `is a new major version of PostgreSQL: ${postgresUpgrade}`;
    keep((one) => formatOf(one) === formatOf(current), why);
  }
  if (program.needsDump)
    keep(isSame, "cannot open the present files: export them, and import them");
  if (program.lastOnPi4 && (architectures.length === 0 || architectures.includes("arm64"))) {
    const last = numbersOf(program.lastOnPi4);
    // A tag such as `4.4` stands for the newest `4.4.x`.
    const runs = ({ release }: Version) => compareReleases([...release, Infinity], last) <= 0;
    const why = `does not run on a Raspberry Pi 4, for which ${program.lastOnPi4} is the last`;
    if (compareReleases(current.release, last) <= 0) keep(runs, why);
  }
  // Start from the version that runs: two updates without a deployment between them are one long
  // step.
  const highest = highestNext(running, [...left, current], program);
  const how = running === current ? "deploy that, and update again" : "run pulumi up first";
  const why = `is more than one step away, and ${highest.join(".")} comes first: ${how}`;
  keep((one) => compareReleases(one.release, highest) <= 0, why);

  const next = left.filter((one) => !isSame(one));
  if (next[0] && program.beforeMajor) notes.push(`before ${next[0].tag}, ${program.beforeMajor}`);
  return { same: left.filter(isSame), next, notes };
}
