import { join } from "node:path";
import { resources } from "../../shared/resources";
import { renderSizeLimit, sizeLimitName } from "../sizeLimitContainer";

export { sizeLimitName };

/** Where the chart mounts Loki's volume. */
const mount = { name: "storage", mountPath: "/var/loki" };

/** The container that keeps Loki's volume within a size. It goes on while Loki crashes. */
export const sizeLimitContainer = (size: string) => ({
  ...renderSizeLimit(join(__dirname, "container", "size-limit.sh"), mount, size),
  // The kernel's cache of the chunks' inodes counts towards the limit.
  resources: resources("5m", "8Mi", "256Mi"),
});
