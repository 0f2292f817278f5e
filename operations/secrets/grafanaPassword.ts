import { pods } from "../../catalogue/network";
import {
  passwordIsSet,
  passwordSinceAnnotation,
} from "../../components/platform/monitoring/grafana";
import { hasGrafana } from "../../config/sections/grafana";
import { getObjects, type Kubectl, withKubectl } from "../lib/kubectl/kubectl";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { readStackConfig } from "../lib/stackFile/read";

const place = ["--namespace", pods.grafana.namespace];

/** Whether a pod that has started since the rotation says so. One is enough: all share a database. */
async function hasSetPassword(kubectl: Kubectl, since: string | undefined, selector: string) {
  const found = await getObjects(kubectl, "pods", ...place, "--selector", selector);
  for (const { metadata } of found) {
    if (metadata.annotations?.[passwordSinceAnnotation] !== since) continue;
    const start = ["--container", "grafana", "--limit-bytes", "1000000"];
    if ((await kubectl(["logs", metadata.name, ...place, ...start])).includes(passwordIsSet))
      return true;
  }
  return false;
}

/**
 * Checks that Grafana's database has got the rotated password. Grafana also
 * starts if it has not, so `pulumi up` cannot tell.
 *
 * @throws Error with one line if the earlier password may still work.
 */
export async function requireGrafanaPassword({ stack, directory }: StackTarget): Promise<void> {
  const config = readStackConfig(stack, directory);
  if (!hasGrafana(config.platform)) return;
  const since = config.secrets.rotated["grafanaPassword"];
  const selector = Object.entries(pods.grafana.labels)
    .map((label) => label.join("="))
    .join();
  if (
    await withKubectl(stack, config, directory, (kubectl) =>
      hasSetPassword(kubectl, since, selector),
    )
  )
    return;
  const log = `kubectl logs ${place.join(" ")} --selector ${selector} --container grafana --tail -1`;
  throw new Error(
    `Grafana has not confirmed its new password, so the earlier one may still work: fix what \`${log}\` shows at its start, and rotate grafanaPassword again`,
  );
}
