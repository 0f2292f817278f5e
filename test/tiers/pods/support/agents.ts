import { running, up, wipe } from "../../../../lab/hosts";
import { readStackConfig } from "../../../../operations/lib/stackFile/read";
import { folder, lab, stack, writeSection } from "./lab";

/** The path of a host's row in the stack file. */
export const rowOf = (name: string): string =>
  `hosts.${readStackConfig(stack, folder()).hosts.findIndex((host) => host.name === name)}`;

/** Boots a host with a blank disk, and adds it to the stack file as an agent. */
export async function addAgent(name: `bramble-${number}`): Promise<void> {
  const spec = { name, address: `10.77.0.1${name.slice(-1)}` };
  const [host] = running(lab).includes(name) ? [await wipe(lab, name)] : await up(lab, [spec]);
  const row = { ...spec, role: "agent", hostKey: host?.hostKey };
  writeSection("hosts", (rows) => [...Object.values(rows), row]);
}
