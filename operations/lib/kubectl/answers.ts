import { once } from "node:events";
import { connect } from "node:net";
import { type Kubectl, sendThrough } from "../../../components/cluster/kubectl";
import { outlasting, Transient, Unavailable } from "../../../components/cluster/patience.ts";
import type { Clock } from "../../../components/cluster/waiting";

/** Whether the API server's address takes connections. A busy host does, a host that is off does not. */
async function listens(kubectl: Kubectl): Promise<boolean> {
  const field = "--output=jsonpath={.clusters[0].cluster.server}";
  const { hostname, port } = new URL(await kubectl(["config", "view", "--minify", field]));
  const socket = connect(Number(port || 443), hostname.replaceAll(/[[\]]/g, ""));
  return once(socket, "connect", { signal: AbortSignal.timeout(3000) })
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/**
 * Whether a cluster answers at the start of a command. It waits for a slow cluster, and tells within
 * seconds that one is off.
 */
export async function answers(kubectl: Kubectl, clock?: Clock): Promise<boolean> {
  const ask = (seconds: number) =>
    sendThrough(kubectl)("/version", "GET", undefined, seconds).catch(async (error: unknown) => {
      // kubectl reports the same timeout for a server that is slow and for a host that is off.
      const isTimeout = error instanceof Transient && /Timeout|deadline/.test(error.message);
      if (isTimeout && !(await listens(kubectl)))
        throw new Transient(error.message, { isOff: true });
      throw error;
    });
  return outlasting({ clock, mayBeOff: true })(ask).then(
    () => true,
    // The command's own calls report anything else, such as a refused login.
    (error: unknown) => !(error instanceof Unavailable),
  );
}
