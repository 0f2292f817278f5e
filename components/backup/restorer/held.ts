// Finds the apps that stay stopped after an update or a restore, and shows them to monitoring.
import type { Api } from "../../cluster/client.ts";
import type { Ledger } from "./objects.ts";
import { type Kinds, pathOf } from "../../cluster/kinds.ts";
import { appsIn, stoppedIn } from "./stopped.ts";

/** The records that wait for the user or for a restore that fails, each with its stopped apps. */
export function heldIn(ledger: Ledger | undefined) {
  return stoppedIn(ledger).flatMap(([, record]) => {
    if (!record.hold && !record.restoring?.problem) return [];
    // The run may have started some apps again, such as a database server for its restore.
    const stopped = Object.entries(record.apps).filter(([, spec]) => Object.keys(spec).length > 0);
    const apps = appsIn({ ...record, apps: Object.fromEntries(stopped) });
    return apps.length > 0 ? { record, apps } : [];
  });
}

/** The annotation of the ledger that names those apps. The alert BrambleAppStaysStopped reads it. */
const heldAnnotation = "bramble.dev/held-apps";

/** An alert needs the annotation, because kube-state-metrics does not export a ConfigMap's data. */
export async function publishHeld(
  api: Api,
  { metadata, data }: Kinds["configmaps"],
): Promise<void> {
  const apps = heldIn(data).flatMap((held) => held.apps);
  const names = apps
    .map(({ namespace, name }) => `${namespace}/${name}`)
    .sort()
    .join(", ");
  if (names === (metadata.annotations?.[heldAnnotation] ?? "")) return;
  await api(pathOf("configmaps", metadata.namespace, metadata.name), "PATCH", {
    metadata: { annotations: { [heldAnnotation]: names === "" ? null : names } },
  });
}
