import { postgresMajor, postgresUpgrade } from "../../../config/apps/postgresImages";
import { partsOf } from "../../../components/registry/imageName";
import { type Builds, buildsOf, daysApart } from "./builds";
import type { repositoriesOf } from "../../../components/registry/mirrors";
import { programOf } from "./programs";
import { isBeyond, type Recommended, releasedOf } from "./recommended";
import { isTooShort, type ImageRequirements, stepsOf } from "./steps";
import { compareReleases, newerInAnyForm, newerVersions, type Version, versionOf } from "./tags";

/**
 * The versions that can replace an image, each as the end of its name: `:1.9.0`, or with
 * `@sha256:…`.
 */
export interface Offers {
  readonly minor?: string | undefined;
  /** The offer that is, or may be, a new major version. */
  readonly major?: string | undefined;
  /** Without an offer and a note, the image is known to be up to date. */
  readonly notes: readonly string[];
}

/** An image of the stack file, the builds in its repository, and the notes collected so far. */
interface Search extends NonNullable<ReturnType<typeof partsOf>> {
  readonly needs: ImageRequirements;
  readonly builds: Builds;
  readonly notes: string[];
}

/** Each version that is checked counts against the registry's rate limit, which the hosts share. */
const maxTries = 20;

/**
 * Whether a tag is an older build than the current image. A higher number alone proves nothing: it
 * may come from an earlier numbering scheme, or from a mistake.
 */
async function isOlder({ builds, tag, digest }: Search, name: string, recommended?: Recommended) {
  const releaseOf = (one = "") => versionOf(one)?.release.join();
  const isRebuild = releaseOf(name) === releaseOf(tag);
  if (!isRebuild && releaseOf(name) === releaseOf(recommended?.version.tag)) return false;
  return (await builds.daysBetween(digest ?? tag, name)) > (isRebuild ? 0 : daysApart);
}

/** The first of these tags that the hosts can run, and that is not an older build. */
async function firstThatRuns(search: Search, names: readonly string[], recommended?: Recommended) {
  const { tag, digest, builds, notes } = search;
  const all = ["amd64", "arm64"];
  let needed = search.needs.architectures;
  for (const [tried, name] of names.entries()) {
    if (tried === maxTries) {
      notes.push(`${name} and older versions were not checked`);
      break;
    }
    if (name === tag && (await builds.digest(tag)) === digest) break;
    const found = await builds.summary(name);
    const has = (one: string) => found?.architectures.includes(one);
    if (found && needed.length === 0 && !all.every(has)) {
      const now = (await builds.summary(digest ?? tag))?.architectures;
      needed = all.filter((one) => now?.includes(one) ?? true);
    }
    const lacking = needed.filter((one) => !has(one));
    const refuse = (why: string) => tried === 0 && notes.push(`${name} ${why}`);
    if (found === undefined) refuse("is listed, but the registry has no such image");
    else if (lacking.length > 0) refuse(`does not exist for ${lacking.join(" and ")}`);
    else if (await isOlder(search, name, recommended)) {
      refuse("is an older build");
      // The remaining tags of that major version are even older.
      if (versionOf(name)?.major !== versionOf(tag)?.major) break;
    } else return `:${name}${digest ? `@${found.digest}` : ""}`;
  }
  return undefined;
}

/**
 * Whether the digest that a tag has now is known to be at most one upgrade step from the pinned
 * one.
 */
async function isOneStep(search: Search, pinned: string, now: string): Promise<boolean> {
  const { builds, repository, needs } = search;
  const { versions } = await builds.listed();
  const at = async (digest: string) =>
    (await builds.versionWith(digest, versions)) ?? (await builds.versionIn(digest, versions));
  const [current, target] = [await at(pinned), await at(now)];
  if (!current || !target || isTooShort(current, programOf(repository))) return false;
  const { releases } = newerVersions(
    current,
    versions.map(({ tag }) => tag),
  );
  const { same, next } = stepsOf(repository, { current }, releases, needs);
  return [current, ...same, ...next].some((one) => one.release.join() === target.release.join());
}

/** For a tag that tells no version, as `latest` does: only its digest can be compared. */
async function offersForMovingTag(search: Search): Promise<Offers> {
  const { repository, tag, digest, needs, builds, notes } = search;
  const lacks = versionOf(tag) ? "lacks the second number of its version" : "names no version";
  const fix = `${tag} ${lacks}: set the tag of the version that runs`;
  if (!digest) return { notes: [fix] };
  const now = await builds.digest(tag);
  if (now === undefined) throw new Error(`the registry has no tag ${tag} any more: set another`);
  if (now === digest) return { notes };
  const moved = `${tag} has moved, perhaps to a new major version`;
  if (needs.isPostgres && postgresMajor(`${repository}:${tag}`) === undefined)
    return { notes: [`${moved} of PostgreSQL: ${postgresUpgrade}`] };
  if (programOf(repository) && (needs.deployed || !(await isOneStep(search, digest, now))))
    return {
      notes: [`${tag} has moved, perhaps too far for one step; ${fix}`],
    };
  const major = await firstThatRuns(search, [tag]);
  return major === undefined ? { notes } : { major, notes: [moved] };
}

/** Why an image without newer versions of its own form may still be out of date. */
async function outdatedNotes(
  search: Search,
  current: Version,
  recommended: Recommended | undefined,
) {
  const { repository, tag, digest, needs, builds, notes } = search;
  const { tags, versions } = await builds.listed();
  const candidates = [
    ...newerVersions(current, tags).others,
    ...newerInAnyForm(current, versions),
  ].filter((one) => !isBeyond(one, recommended, current));
  const sorted = candidates.toSorted((a, b) => compareReleases(b.release, a.release));
  const steps = stepsOf(repository, { current }, sorted, needs);
  const other = candidates.find((one) => steps.same.includes(one) || steps.next.includes(one));
  if (!other && steps.notes.length > 0) return notes.length > 0 ? [] : steps.notes;
  if (other && !(await isOlder(search, other.tag)))
    return [`${other.tag} is newer, but has another form: set it yourself if it is the right one`];
  if (!recommended) return [];
  // The project may have continued with lower numbers, or with another numbering scheme.
  const { version } = recommended;
  if (compareReleases(version.release, current.release) === 0) return [];
  if (!((await builds.daysBetween(version.tag, digest ?? tag)) > daysApart)) return [];
  return [
    `${recommended.tag} is ${version.tag}, a newer build: set it yourself if it is the right one`,
  ];
}

async function offersForVersion(search: Search, current: Version): Promise<Offers> {
  const { repository, tag, digest, needs, builds, notes } = search;
  const listed = await builds.listed();
  const { releases } = newerVersions(current, listed.tags);
  if (releases.length === 0 && !listed.tags.includes(tag))
    throw new Error(`the registry lists neither ${tag} nor a newer version: check the tag`);
  const { released, recommended, note } = await releasedOf(builds, listed, current, releases);
  if (note) notes.push(note);

  const deployed = versionOf(partsOf(needs.deployed ?? "")?.tag ?? "");
  const isAhead = deployed && compareReleases(deployed.release, current.release) < 0;
  // A tag such as `16` is built again with each fix.
  const rebuilt = digest && listed.tags.includes(tag) ? [current] : [];
  const from = { current, running: isAhead ? deployed : current };
  const steps = stepsOf(repository, from, [...released, ...rebuilt], needs);
  notes.push(...steps.notes);
  const minor = await firstThatRuns(
    search,
    steps.same.map((one) => one.tag),
    recommended,
  );
  const major = await firstThatRuns(
    search,
    steps.next.map((one) => one.tag),
    recommended,
  );
  const newest = released[0] ?? current;
  const isBehind = recommended && compareReleases(recommended.version.release, newest.release) > 0;
  if (isBehind || (!minor && !major))
    notes.push(...(await outdatedNotes(search, newest, recommended)));
  return { minor, major, notes };
}

/**
 * Finds the newest image of the same major version, and that of the next one.
 *
 * @throws Error with one line if that is unknown.
 */
export async function offersFor(
  image: string,
  needs: ImageRequirements,
  repositories: ReturnType<typeof repositoriesOf>,
): Promise<Offers> {
  const parts = partsOf(image);
  if (parts === undefined) throw new Error("it is not the name of an image");
  const ask = repositories(parts.host, parts.repository);
  const search = { ...parts, needs, builds: buildsOf(ask), notes: [] };
  const current = versionOf(parts.tag);
  return current === undefined || isTooShort(current, programOf(parts.repository))
    ? offersForMovingTag(search)
    : offersForVersion(search, current);
}
