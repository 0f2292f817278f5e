import { readFileSync } from "node:fs";
import { imageReference, images } from "../../catalogue/images";
import { mebibytesOf } from "../../config/values/quantity";
import { leastPrivilege } from "../shared/podSecurity";
import { withoutComments } from "../shared/programText";

export const sizeLimitName = "size-limit";

/**
 * A container that keeps a volume within a size such as `10Gi`. It runs as the pod's user.
 *
 * @param file its script, which takes the volume's path and the size in KiB.
 */
export function renderSizeLimit(
  file: string,
  mount: { readonly name: string; readonly mountPath: string },
  size: string,
) {
  const script = withoutComments(file, readFileSync(file, "utf8"));
  const kibibytes = Math.ceil(mebibytesOf(size) * 1024);
  return {
    name: sizeLimitName,
    image: imageReference(images.busybox),
    command: ["sh", "-c", script, sizeLimitName, mount.mountPath, String(kibibytes)],
    securityContext: leastPrivilege,
    volumeMounts: [mount],
  };
}
