import * as pulumi from "@pulumi/pulumi";
import { problemLine } from "../../config/problems/problems";
import { jsonAs } from "../../config/read/parseQuietly";
import type { Config } from "../../config/schema";
import { outside, valueOf } from "../engine/outside";
import type { PreparedHost } from "../host/Host";
import { renderCall } from "../remote/render";
import { ask } from "../remote/send";
import { storeProblem, type StoreStatus, storeStatus } from "./keeperRoom";

/** A host that may keep backups, and the command that sets up its store. */
export interface Keeper {
  readonly host: PreparedHost;
  readonly store: pulumi.Resource;
}

async function statusOf({ host, store }: Keeper): Promise<StoreStatus | undefined> {
  const run = outside();
  if (!run || (run.isPreview && !run.recorded("command:remote:Command", `${host.name}-copies`)))
    return undefined;
  await valueOf(store.urn);
  const { user } = host;
  const call = renderCall({ script: "copies.sh", args: ["status"], timeoutSeconds: 20, user }, []);
  return jsonAs(storeStatus, (await ask(host, call)) ?? "");
}

/** Logs a warning for each keeper with a problem, once the stores are set up. No resource waits for it. */
export async function warnOfKeepers(config: Config, all: readonly Keeper[]): Promise<void> {
  const asked = all.map(async (one) => [one.host.name, await statusOf(one)] as const);
  const stores = new Map(await Promise.all(asked));
  for (const [index, host] of config.hosts.entries()) {
    const problem = storeProblem(config, host, stores);
    if (problem === undefined) continue;
    const message = `${host.name} ${problem.found}: ${problem.fix}`;
    void pulumi.log.warn(problemLine({ path: `hosts[${index}].dataDisk`, message }));
  }
}
