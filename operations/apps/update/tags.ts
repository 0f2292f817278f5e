/** A tag that names a version. */
export interface Version {
  readonly tag: string;
  /** The tag without what changes from release to release: `v#.#.#-alpine3.20`. */
  readonly flavour: string;
  /** The numbers of the program's version. */
  readonly release: readonly number[];
  /** The numbers of the version, followed by those of the build. */
  readonly numbers: readonly number[];
  /** The major version; undefined if the version is a date. */
  readonly major: number | undefined;
  readonly isPreRelease: boolean;
  /** It belongs to a line of builds for testers, such as `nightly-5.3.0`. */
  readonly isChannel: boolean;
}

/** Words, then a version or a time, then the rest. The number in `alpine3.20` is part of a word. */
const form =
  /^((?:[a-z][a-z0-9.]*[-_])*?(?:v|pg|[a-z]+\.)?)(\d{4}-\d\d-\d\d(?:T\d\d-\d\d-\d\d)?|\d+(?:\.\d+)*)([\w.-]*)$/i;

const preRelease =
  /[-._]?(?<![a-z])((alpha|beta|rc|pre|preview)([-.]?\d+)?|(a|b|dev)\.?\d+)(?![a-z\d])/i;

const channel =
  /(?<![a-z])(nightly|dev|develop|unstable|test|testing|canary|edge|next|snapshot|main|master)(?![a-z])/i;

/** A commit hash. It may consist of digits only, so a date must be told from it. */
const commit = /(?<=^|[-._])(?!20\d\d[01]\d[0-3]\d+(?![a-z\d]))g?[0-9a-f]{7,40}(?![a-z\d])/g;

/**
 * Build numbers: `-3`, `-r5`, `-20260131`. Other numbers, as in `-debian-12`, belong to the
 * flavour.
 */
const build = /(?<=^[-_]|[-_.](?:r|p|build)\.?)\d+(?:\.\d+)*(?![a-z\d])|\d{8,}/g;

/** Reads a tag; undefined if it names no version, as `latest` and `sha-4f2a9c1` do. */
export function versionOf(tag: string): Version | undefined {
  const [, prefix = "", version, rest = ""] = form.exec(tag) ?? [];
  if (version === undefined || /latest|^(sha|pr)(256)?-/.test(tag)) return undefined;
  if ((version + rest).search(commit) === 0) return undefined;
  const suffix = rest.replaceAll(commit, "@");
  const stable = suffix.replace(preRelease, "");
  // linuxserver.io has only one flavour, so all numbers in `5.2.4_v2.0.15-ls479` count as build
  // numbers.
  const counters = /-ls\d+$/.test(stable) ? /\d+/g : build;
  const counted = [version, ...(stable.match(counters) ?? [])].join();
  const numbers = (counted.match(/\d+/g) ?? []).map(Number);
  // Many repositories have both dates and versions as tags. `%` in the flavour keeps them apart.
  const [date] = /^(20\d\d(?=[.-])|\d{6,})/.exec(version) ?? [];
  const masked = (text: string) => text.replaceAll(/\d+/g, "#");
  return {
    tag,
    flavour:
      prefix +
      "%".repeat(date?.length ?? 0) +
      masked(version) +
      stable.replaceAll(counters, masked),
    release: (version.match(/\d+/g) ?? []).map(Number),
    numbers,
    major: date === undefined ? numbers[0] : undefined,
    isPreRelease: stable !== suffix,
    isChannel: channel.test(tag) || preRelease.test(prefix),
  };
}

/** Compares as far as both have numbers, because `1.9` stands for each `1.9.x`. */
export const compareReleases = (one: readonly number[], other: readonly number[]): number =>
  one.map((number, at) => number - (other[at] ?? number)).find(Boolean) ?? 0;

/** Whether the numbers of two versions can be compared: a date is not above a version. */
export const isAlike = (one: Version, other: Version): boolean =>
  /%*(?=#)/.exec(one.flavour)?.[0] === /%*(?=#)/.exec(other.flavour)?.[0];

const compare = (one: Version, other: Version): number =>
  one.numbers.map((number, at) => number - (other.numbers[at] ?? 0)).find(Boolean) ??
  Number(other.isPreRelease) - Number(one.isPreRelease);

/**
 * The versions after one, the newest first: releases of its flavour, and `others` that are like it,
 * such as `-alpine3.22` for `-alpine3.20`, or the next pre-release.
 */
export function newerVersions(current: Version, tags: readonly string[]) {
  const family = ({ flavour }: Version) => flavour.replaceAll(/\d+/g, "");
  const fits = (one: Version) => one.flavour === current.flavour && !one.isPreRelease;
  const order = (a: Version, b: Version) =>
    compare(a, b) || a.tag.localeCompare(b.tag, "en", { numeric: true });
  const all = tags
    .flatMap((tag) => versionOf(tag) ?? [])
    .filter((one) => family(one) === family(current))
    // Two commits of one version have no order.
    .filter((one) => (fits(one) ? compare : order)(one, current) > 0)
    .filter((one) => current.isPreRelease || !one.isPreRelease)
    .sort((a, b) => order(b, a));
  return { releases: all.filter(fits), others: all.filter((one) => !fits(one)) };
}

/**
 * The later releases whose tags have another form. Sorted by the nearest major version, then by
 * likeness to the current tag, then the newest first.
 */
export function newerInAnyForm(current: Version, versions: readonly Version[]): Version[] {
  const wordsOf = ({ flavour }: Version) => new Set(flavour.match(/[a-z]{2,}/gi));
  const own = wordsOf(current);
  const unlikeness = (one: Version) => {
    const words = wordsOf(one);
    const shared = [...words].filter((word) => own.has(word)).length;
    return words.size - 3 * shared + Number(one.release.length !== current.release.length) / 2;
  };
  // linuxserver.io keeps counting its builds when the form of its tags changes.
  const buildOf = ({ tag }: Version) => Number(/-ls(\d+)$/.exec(tag)?.[1]);
  const isSameLine = (one: Version) => /^v?\d/.test(one.tag) && /^v?\d/.test(current.tag);
  const isLater = (one: Version) =>
    (compareReleases(one.release, current.release) ||
      Number(isSameLine(one) && buildOf(one) > buildOf(current))) > 0;
  return versions
    .filter((one) => one.flavour !== current.flavour && !one.isChannel && isAlike(one, current))
    .filter(isLater)
    .sort(
      (a, b) => (a.major ?? 0) - (b.major ?? 0) || unlikeness(a) - unlikeness(b) || compare(b, a),
    );
}
