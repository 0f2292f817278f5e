import type { core } from "@pulumi/kubernetes/types/output";
import { siteKey } from "../../../config/rules/sites";
import { type Api, read } from "../api";
import type { Sparse } from "../../shared/sparse";
import { conditionOf } from "../objects";

/** Whether a node is at another site, and the cluster does not hear from it. */
export async function isCutOff(api: Api, node: string | undefined): Promise<boolean> {
  if (node === undefined) return false;
  const { metadata, status } =
    (await read<Sparse<core.v1.Node>>(api, `/api/v1/nodes/${node}`)) ?? {};
  const ready = conditionOf({ status }, "Ready");
  return metadata?.labels?.[siteKey] !== undefined && ready?.status === "Unknown";
}

export const cutOffWarning = (app: string, node = ""): string =>
  `${app} was not checked: ${node} is at another site and does not answer. It gets its changes when the link is back`;
