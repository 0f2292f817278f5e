import { images } from "../../../catalogue/images";
import { labImages } from "../../../lab/images/images";

/** What `lab up` would install with apt, and what a desktop has that a Pi's card lacks. */
export const laptopPackages = [
  ...["mmdebstrap", "zstd", "slirp4netns", "curl"],
  ...["apparmor", "libpam-systemd", "libatomic1"],
];

/** The lab that runs on the laptop. */
export const innerLab = "bramble-lab";

export const server = { name: "bramble-1", address: "10.77.0.11" };
export const pi = { name: "bramble-2", address: "10.77.0.12", pi: true };

export const podImages = labImages.filter(
  ({ replaces }) => replaces === images.pause || replaces === images.busybox,
);

/** What `start.ts` prints as its last line. */
export interface Started {
  /** The folder of the stand-in for k3s. */
  readonly k3s: string;
  /** For each host, the words to put before a command that root is to run there. */
  readonly logins: Readonly<Record<string, readonly string[]>>;
}
