import assert from "node:assert/strict";
import { imageReference } from "../../catalogue/images";
import { addOnImages } from "../../lab/images/addOns";
import { writeFiles } from "../support/files";
import { withFolder } from "../support/folders";

describe("the lab's images for a k3s without its own", () => {
  it("have the tags that this release asks for", () =>
    withFolder((folder) => {
      const wanted = [
        "docker.io/rancher/local-path-provisioner:v0.0.99",
        "docker.io/rancher/mirrored-coredns-coredns:1.99.0",
        "docker.io/rancher/mirrored-library-busybox:1.99.0",
        "docker.io/rancher/mirrored-pause:3.99",
      ];
      const list = ["docker.io/rancher/klipper-lb:v0.4.18", ...wanted, ""].join("\n");
      writeFiles(folder, { "k3s-images.txt": list });
      const made = addOnImages(folder).map(({ replaces }) => imageReference(replaces));
      assert.deepEqual(made, wanted);
    }));

  it("need the release's list of images", () =>
    withFolder((folder) => {
      assert.throws(() => addOnImages(folder), /has no images of k3s: add .* k3s-images\.txt/);
    }));
});
