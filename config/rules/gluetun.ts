// gluetun adds a routing rule for WireGuard, and removes it only when it ends in good order. Docker
// gives a restarted container a new network. A pod keeps its network, and with it that rule, so
// every later start fails with "file exists". See https://github.com/qdm12/gluetun/issues/2521.
import { programOf } from "../../catalogue/databases";
import { containerPath, containersOf, enabledApps } from "../apps/schema";
import { stackApps } from "../apps/stackApps";
import { problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";

/** gluetun's wiki names the table 51820 instead, which only iproute2 takes, and BusyBox does not. */
const removal = "rule del priority 101";

/** Removes the rules of a killed gluetun, and starts it. At a first start there are none. */
export const gluetunCommand = [
  "/bin/sh",
  "-c",
  `(ip ${removal}; ip -6 ${removal}) 2>/dev/null; exec /gluetun-entrypoint`,
];

interface Container {
  readonly image: string;
  readonly environment?: Readonly<Record<string, unknown>>;
  readonly secrets?: unknown;
}

/** Whether a container is a gluetun that uses WireGuard. Its default is OpenVPN. */
export function isGluetunWithWireGuard({ image, environment = {}, secrets }: Container): boolean {
  const signs = environment["VPN_TYPE"] ?? [Object.keys(environment), secrets];
  return programOf(image) === "gluetun" && /wireguard/i.test(JSON.stringify(signs));
}

/** gluetun's wiki removes the rules in a `postStart` hook, which an app can have in its `patch`. */
const removesRules = (...settings: readonly unknown[]) =>
  /\brule del/.test(JSON.stringify(settings));

const message = `gluetun cannot connect again after it is killed, because its routing rule stays in the pod: add \`command: [/bin/sh, -c, "${gluetunCommand[2] ?? ""}"]\``;

/** Warns of each gluetun that would not come back after it is killed. */
export function* gluetunWarnings(config: Config): Problems {
  for (const [name, row] of Object.entries(enabledApps(stackApps(config)))) {
    for (const [sidecar, one] of containersOf(row)) {
      if (isGluetunWithWireGuard(one) && !removesRules(one.command, one.args, row.patch))
        yield problem(containerPath(name, sidecar, row), message);
    }
  }
}
