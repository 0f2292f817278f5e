// Images for the add-ons of a real k3s that comes without its own, as a build from its sources does.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { images } from "../../catalogue/images";
import { labImages } from "./images";
import type { LabImage } from "./layers";
import { storeImages } from "./registry";

export const hasAirGapImages = (directory: string): boolean =>
  readdirSync(directory).some((name) => name.startsWith("k3s-airgap-images-"));

const like = (image: object) => labImages.find(({ replaces }) => replaces === image);

/** What the lab has for each image of k3s, by the last part of its name. */
const addOns: Readonly<Record<string, Omit<LabImage, "replaces"> | undefined>> = {
  "mirrored-pause": like(images.pause),
  "mirrored-library-busybox": like(images.busybox),
  "mirrored-coredns-coredns": { layers: ["coreDns"], entrypoint: ["/coredns"] },
  "local-path-provisioner": { isStandIn: true, layers: ["localPath"], entrypoint: [] },
};

/**
 * The lab's images under the tags that the k3s in a directory asks for. Each release lists its
 * images in `k3s-images.txt`.
 *
 * @throws Error with one line if the directory lacks that list.
 */
export function addOnImages(directory: string): LabImage[] {
  const list = join(directory, "k3s-images.txt");
  if (!existsSync(list))
    throw new Error(
      `${directory} has no images of k3s: add k3s-airgap-images-<arch>.tar.zst of that release or, to use the lab's images, its k3s-images.txt (scripts/airgap/image-list.txt in its sources)`,
    );
  return readFileSync(list, "utf8")
    .split(/\s+/)
    .flatMap((reference) => {
      const [repository = "", tag = ""] = reference.split(":");
      const image = addOns[repository.replace(/.*\//, "")];
      return image ? { ...image, replaces: { repository, tag } } : [];
    });
}

/** Adds {@link addOnImages} to the registry of a lab. */
export const storeAddOnImages = (lab: string, directory: string): Promise<void> =>
  storeImages(lab, addOnImages(directory));
