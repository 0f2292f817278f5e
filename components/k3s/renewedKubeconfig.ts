import type * as pulumi from "@pulumi/pulumi";
import { runError } from "../engine/runError";
import { waitUntil } from "../cluster/waiting";
import type { PreparedHost } from "../host/Host";
import { outside, valueOf } from "../engine/outside";
import { renderCall } from "../remote/render";
import type { ScriptName } from "../remote/scripts";
import { ask } from "../remote/send";
import { Task } from "../engine/Task";
import { isExpired, newerKubeconfig } from "./kubeconfig";

const run = (host: PreparedHost, script: ScriptName, ...args: string[]) =>
  ask(host, renderCall({ script, args, timeoutSeconds: 50, user: host.user }, []));

/**
 * Returns the stored admin kubeconfig or, if that expires soon, a server's current one. The program
 * reads it over SSH itself, because the output of a command that runs again is unknown in a
 * preview.
 */
export function currentKubeconfig(stored: string, hosts: readonly PreparedHost[]): Promise<string> {
  const servers = hosts.filter(({ role }) => role === "server" && outside());
  return newerKubeconfig(stored, servers, (server) => run(server, "k3s-kubeconfig.sh"));
}

const expired = "the admin kubeconfig has expired, and no server gives a newer one over SSH";

/**
 * Hosts renew their certificates on a timer. If the kubeconfig has expired anyway, a task renews
 * them and the result is the new kubeconfig.
 */
export function renewedKubeconfig(
  stored: pulumi.Output<string>,
  hosts: readonly PreparedHost[],
): pulumi.Output<string> {
  const engine = outside();
  const mainSite = hosts.filter(({ site }) => site === undefined);
  const renew = async () => {
    const text = await valueOf(stored);
    if (text === undefined || !isExpired(text)) return;
    // Restart all hosts at once: etcd has no quorum until a majority has valid certificates.
    const restart = (host: PreparedHost) =>
      run(host, "k3s-certificates.sh", "renew", "--days", "0");
    const answers = await Promise.all(mainSite.map(restart));
    // Wait for the server that later runs will read from. With another server's kubeconfig, the
    // next preview would show a change.
    const first = mainSite.find(({ role }, at) => role === "server" && answers[at] !== undefined);
    if (first === undefined) return;
    await waitUntil(async () =>
      isExpired(await currentKubeconfig(text, [first])) ? [{ line: expired, patience: 300 }] : [],
    );
  };
  const task = new Task(
    "certificates",
    { isDue: () => stored.apply(isExpired), run: renew },
    { dependsOn: mainSite.map(({ prepared }) => prepared) },
  );
  return stored.apply(async (text) => {
    if (engine === undefined || !isExpired(text)) return text;
    if (engine.isPreview) {
      engine.warn(`${expired}: pulumi up restarts k3s, which renews it`);
      return text;
    }
    await valueOf(task.urn);
    const renewed = await currentKubeconfig(text, hosts);
    if (!isExpired(renewed)) return renewed;
    throw runError(`${expired}: run bramble hosts check, then pulumi up without --target`);
  });
}
