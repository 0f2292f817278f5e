// The versions of k3s, charts and images that differ between two plans.
import { versionIn } from "../../components/k3s/recordedVersion";
import { containersIn, textsAt } from "../../components/namespace/rights";
import { shortList } from "../lib/shortList";
import { isRelease, type Pair, podOf } from "./pairs";
import type { Plan, PlannedResource } from "./plan";

/** The leading numbers of a version. A tag such as a date or a commit has none. */
const numbersOf = (version: string): number[] =>
  /^v?(\d{1,3}(?:\.\d+)*)(?:$|[-+_])/.exec(version)?.[1]?.split(".").map(Number) ?? [];

/** The place of the first number that differs, or -1, and whether that number falls. */
function direction(from: string, to: string) {
  const [old, now] = [numbersOf(from), numbersOf(to)];
  const place = old.findIndex((number, index) => number !== (now[index] ?? number));
  return { place, isOlder: (now[place] ?? 0) < (old[place] ?? 0) };
}

/** @param marksMinor whether a minor version is a large step too, as it is for Kubernetes. */
function step(from: string, to: string, marksMinor = false): string {
  const { place, isOlder } = direction(from, to);
  const text = `${from} -> ${to}`;
  if (isOlder) return `${text} (OLDER VERSION)`;
  if (place === 0) return `${text} (NEW MAJOR VERSION)`;
  return place === 1 && marksMinor ? `${text} (NEW MINOR VERSION)` : text;
}

const k3sVersionOf = ({ resources }: Plan): string | undefined =>
  resources.flatMap(({ inputs }) => versionIn(inputs["create"]) ?? [])[0];

/** Without `k3s.version`, only Pulumi's state knows the release, and a plan has the default instead. */
const keepsK3s = ({ resources }: Plan): boolean =>
  resources.some(({ inputs }) => String(inputs["create"]).includes(" --keep-version "));

/** Whether the plans differ in their release of k3s only because one of them has the default. */
export const isK3sGuessed = (before: Plan, after: Plan): boolean =>
  keepsK3s(before) || keepsK3s(after) ? k3sVersionOf(before) !== k3sVersionOf(after) : false;

function k3sLines(before: Plan, after: Plan): string[] {
  const [from, to] = [k3sVersionOf(before), k3sVersionOf(after)];
  if (keepsK3s(after)) return [];
  if (to && keepsK3s(before))
    return [`k3s: the cluster's release -> ${to} (every host restarts k3s if they differ)`];
  return from && to && from !== to ? [`k3s: ${step(from, to, true)}`] : [];
}

/** The version of a release's chart. A chart from a folder has none. */
export const chartVersionOf = ({ inputs }: PlannedResource): string =>
  textsAt(inputs, "version")[0] ?? "no version";

function chartLines(pairs: readonly Pair[]): string[] {
  return pairs.flatMap(({ old, now }) => {
    if (!old || !now || !isRelease(now)) return [];
    const [from, to] = [chartVersionOf(old), chartVersionOf(now)];
    return from === to ? [] : `chart ${now.name}: ${step(from, to)}`;
  });
}

function partsOf(image: string) {
  const [, repository = image, tag, digest] = /^(.*?)(?::([^:/@]+))?(?:@(.*))?$/.exec(image) ?? [];
  return { repository, version: tag ?? digest?.slice(0, "sha256:".length + 12) ?? "latest" };
}

/** An image with its tag, or else with the start of its digest. */
export function shortImage(image: string): string {
  const { repository, version } = partsOf(image);
  return `${repository} ${version}`;
}

function imageStep(from: string, to: string): string {
  const [old, now] = [partsOf(from), partsOf(to)];
  if (old.repository !== now.repository) return `${shortImage(from)} -> ${shortImage(to)}`;
  if (old.version === now.version) return `${shortImage(to)}, with another digest`;
  return `${now.repository} ${step(old.version, now.version)}`;
}

/** Whether an image has a lower version than another one, as far as their tags tell. */
export const isOlderImage = (image: string, than: string): boolean =>
  direction(partsOf(than).version, partsOf(image).version).isOlder;

/** The images of a resource, by the name of their container. */
function imagesOf(resource: PlannedResource): Map<string | undefined, string | undefined> {
  // A cluster of CloudNativePG has no pod template.
  const [ofCluster] = textsAt(resource.inputs, "spec.imageName");
  if (ofCluster !== undefined) return new Map([[resource.name, ofCluster]]);
  return new Map(
    containersIn(podOf(resource)).map((one) => [textsAt(one, "name")[0], textsAt(one, "image")[0]]),
  );
}

/** Gives an image one line, however many workloads have it. */
function imageLines(pairs: readonly Pair[]): string[] {
  const users = new Map<string, Set<string>>();
  for (const { old, now } of pairs) {
    // The Job of `before` has the images of its app.
    if (!old || !now || (now.type.endsWith(":Job") && now.name.endsWith("-before"))) continue;
    const earlier = imagesOf(old);
    for (const [container, to] of imagesOf(now)) {
      // The main container of a renamed app is renamed with it.
      const from = earlier.get(container === now.name ? old.name : container);
      if (!from || !to || from === to) continue;
      const text = imageStep(from, to);
      users.set(text, (users.get(text) ?? new Set<string>()).add(now.name));
    }
  }
  return [...users].map(([text, names]) => `${shortList(names, 40)}: ${text}`);
}

/** Describes each version that changes: first that of k3s, then those of charts and images. */
export function versionLines(pairs: readonly Pair[], before: Plan, after: Plan): string[] {
  return [...k3sLines(before, after), ...chartLines(pairs), ...imageLines(pairs)];
}
