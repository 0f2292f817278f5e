import { hasAirGapImages, storeAddOnImages } from "../../../lab/images/addOns";
import { chosenK3s, k3sIn } from "../../../lab/k3s";
import { buildStandin, type Standin, standinAs } from "../../../lab/standin";

/** Environment variable that names the air-gap directory of a second real k3s, a later one. */
const laterDirectorySwitch = "BRAMBLE_K3S_LATER_DIRECTORY";

/** What a stack says of a release. */
export interface Release {
  readonly version: string;
  readonly airGapDirectory: string;
  readonly checksums: Readonly<Record<string, string>>;
}

function releaseOf({ version, directory, sha256 }: Standin): Release {
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  return { version, airGapDirectory: directory, checksums: { [arch]: sha256 } };
}

/** The stand-in by the name of another release, as values of `bramble:k3s`. */
export const standinRelease = async (version: string): Promise<Release> =>
  releaseOf(standinAs(await buildStandin(), version));

/**
 * The stand-in with the programs of the two minor releases before its own. The step from the later
 * of them to its own is refused, because conda-forge has no 1.33 that comes with etcd 3.5.26.
 */
export const earlierStandins = async (): Promise<[older: Release, newer: Release]> => [
  releaseOf(await buildStandin("1.32.3")),
  releaseOf(await buildStandin("1.33.4")),
];

/** A release later than the one under test; a text that says why where there is none. The lab gets its images. */
export async function laterRelease(lab: string): Promise<Release | string> {
  const { real, version } = await chosenK3s();
  if (!real) return standinRelease(version.replace("+k3s0", "+k3s9"));
  const directory = process.env[laterDirectorySwitch] ?? "";
  if (directory === "") return `no ${laterDirectorySwitch} names a later release`;
  const later = k3sIn(directory);
  if (!hasAirGapImages(later.directory)) await storeAddOnImages(lab, later.directory);
  return { version: later.version, airGapDirectory: later.directory, checksums: {} };
}
