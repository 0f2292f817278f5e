import type { SignedImages } from "../../config/sections/k3s";

/**
 * Makes containerd ask a verifier before each pull.
 *
 * k3s sets `use_local_image_pull`, which skips verifiers, so it is turned off here. A login in
 * registries.yaml would turn that setting on again.
 *
 * @see https://github.com/containerd/containerd/blob/main/docs/image-verification.md
 */
const containerdConfig = `version = 3

[plugins.'io.containerd.cri.v1.images']
  use_local_image_pull = false

[plugins.'io.containerd.image-verifier.v1.bindir']
  bin_dir = '/var/lib/bramble/k3s/cosign/verifiers'
  per_verifier_timeout = '60s'
`;

function renderRule({ images, repository, key }: SignedImages): string {
  return key === undefined
    ? [images, "github", ...(repository === undefined ? [] : [repository])].join(" ")
    : `${images} key ${Buffer.from(key).toString("base64")}`;
}

/** The files for `k3s.signedImages`, by path below /etc/bramble/k3s. verify-image.sh reads the rules. */
export function signedImageFiles(rows: readonly SignedImages[]): Readonly<Record<string, string>> {
  if (rows.length === 0) return {};
  return {
    "containerd/50-signed-images.toml": containerdConfig,
    "signed-images": `${rows.map(renderRule).join("\n")}\n`,
  };
}
