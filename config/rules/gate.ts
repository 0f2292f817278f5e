import { type MediaAppName, mediaAppNames, mediaApps } from "../../catalogue/media/mediaApps";
import { namesOf } from "../apps/names";
import type { Problem } from "../problems/problems";
import type { Config } from "../schema";

/** Media apps that rely on the gate, because Bramble gives them no login of their own. */
export function gatedMediaApps({ media }: Config): MediaAppName[] {
  if (!media.enabled || (media.wiring.enabled && media.login.method === "forms")) return [];
  return mediaAppNames.filter(
    (name) => media.apps[name].enabled && mediaApps[name].access.authentication === "gate",
  );
}

/**
 * The gated media apps that have an address. Adopted Services do not count: Bramble leaves them as
 * they are.
 */
function gatedWithAddress(config: Config): MediaAppName[] {
  const { apps, adopted } = config.media;
  return gatedMediaApps(config).filter(
    (name) => apps[name].address !== undefined && adopted[name]?.includes("Service") !== true,
  );
}

/**
 * Removes the addresses of the gated media apps, which would let anybody bypass the gate. These
 * apps have no other port than the one that the gate guards.
 */
export function withoutGatedAddresses(config: Config): Config {
  if (!config.platform.traefik.enabled) return config;
  const apps = { ...config.media.apps };
  for (const name of gatedWithAddress(config)) apps[name] = { ...apps[name], address: undefined };
  return { ...config, media: { ...config.media, apps } };
}

function mediaWarnings(config: Config): Problem[] {
  const { media, network, platform } = config;
  const names = gatedWithAddress(config).join(", ");
  const [path, value, fix] = media.wiring.enabled
    ? ["media.login.method", "external", "set it to forms"]
    : ["media.wiring.enabled", "false", "set it to true"];
  // Without the wiring, users set up each app's login by hand.
  if (names === "" || (!platform.traefik.enabled && !media.wiring.enabled)) return [];
  const message = platform.traefik.enabled
    ? `${value} closes the addresses of ${names}, which would lead past the login: use https://<app>.${network.domain} and remove the addresses, or ${fix}`
    : `${value} lets everybody in at the addresses of ${names}, since there is no Traefik to ask for a login: remove the addresses, or ${fix}`;
  return [{ path, message }];
}

/** Warns of settings that would bypass the gate. */
export function gateWarnings(config: Config): Problem[] {
  const own = Object.entries(config.apps).flatMap(([name, { login, address, host, port }]) => {
    if (login !== "gate" || address === undefined || host === undefined) return [];
    const message = `${address} does not serve port ${String(port)}, which would lead past \`login: gate\`: use https://${namesOf({ host }, config.network.domain)[0] ?? ""} and keep the address only for \`ports\`, or remove \`login\` if the app has its own`;
    return [{ path: `apps.${name}.address`, message }];
  });
  return [...own, ...mediaWarnings(config)];
}
