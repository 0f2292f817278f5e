import { appsNamespace } from "../../catalogue/network";
import {
  type Controller,
  controllerPath,
  podTemplate,
  withoutCanary,
  withTemplate,
} from "../updates/deployed";
import { pathOf } from "../cluster/kinds.ts";
import { change, list } from "../cluster/api";
import type { Watch } from "../cluster/waiting";
import { mounts } from "./claims";
import { tolerationsFor } from "./jobs";
import type { Pin } from "./wanted";

const hostname = "kubernetes.io/hostname";

/**
 * Lets the apps and the backup jobs of a claim run on its new host. Pulumi makes the same change,
 * but minutes later, and not at all if the run fails before that.
 */
export async function followVolume(watch: Watch, claim: string, pin: Pin): Promise<void> {
  const placed = (live: Controller) => {
    const { metadata, spec = {} } = podTemplate(live);
    const isPinned =
      spec.nodeSelector?.[hostname] !== undefined ||
      pin.apps.includes(withoutCanary(live.metadata.name));
    const pinned = isPinned && { nodeSelector: { ...spec.nodeSelector, [hostname]: pin.host } };
    const tolerations = tolerationsFor(spec, pin.isAtSite);
    return withTemplate(live, { metadata, spec: { ...spec, ...pinned, tolerations } });
  };
  const deployments = `/apis/apps/v1/namespaces/${appsNamespace}/deployments`;
  for (const path of [deployments, pathOf("cronjobs", appsNamespace)])
    for (const one of await list<Controller>(watch.api, path))
      if (mounts(podTemplate(one), claim)) await change(watch, controllerPath(one), placed);
}
