import { readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { mebibytesOf } from "../../../config/values/quantity";
import { leastPrivilege } from "../../shared/podSecurity";
import { resources } from "../../shared/resources";
import { withoutComments } from "../../shared/programText";

export const sizeLimitName = "size-limit";

/** Where the chart mounts Loki's volume. */
const dataPath = "/var/loki";

/**
 * The container that keeps Loki's volume within a size such as `10Gi`. It runs as Loki's user, and
 * goes on while Loki crashes.
 */
export function sizeLimitContainer(size: string) {
  const file = join(__dirname, "container", `${sizeLimitName}.sh`);
  const script = withoutComments(file, readFileSync(file, "utf8"));
  const kibibytes = Math.ceil(mebibytesOf(size) * 1024);
  return {
    name: sizeLimitName,
    image: imageReference(images.busybox),
    command: ["sh", "-c", script, sizeLimitName, dataPath, String(kibibytes)],
    securityContext: leastPrivilege,
    volumeMounts: [{ name: "storage", mountPath: dataPath }],
    // The kernel's cache of the chunks' inodes counts towards the limit.
    resources: resources("5m", "8Mi", "256Mi"),
  };
}
