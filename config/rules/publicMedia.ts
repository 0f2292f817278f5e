import { type MediaAppName, mediaAppNames } from "../../catalogue/media/mediaApps";
import { problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";
import { gatedMediaApps } from "./gate";

/**
 * Settings inside an app that decide who gets in, and that no plan can read. SABnzbd judges by
 * X-Forwarded-For (`check_access` in its interface.py), and qBittorrent by Traefik's address
 * (`isAuthNeeded` in its webapplication.cpp).
 */
const advice: Partial<Record<MediaAppName, string>> = {
  sabnzbd:
    'SABnzbd refuses visitors from the Internet by default: on its page, set "External internet access" to "Full Web interface"',
  qbittorrent:
    "qBittorrent sees every visitor at Traefik's private address: on its page, let no subnet bypass authentication",
  plex: "Plex may take visitors for devices at home: claim it before you publish it, and on its page allow no network without authentication",
};

/** Warns of public media apps whose own login may admit strangers, or refuse their owner. */
export function* publicMediaWarnings(config: Config): Problems {
  const { enabled, apps, adopted } = config.media;
  for (const name of mediaAppNames) {
    if (!enabled || !apps[name].enabled || !apps[name].public) continue;
    const path = `media.apps.${name}`;
    if (advice[name] !== undefined) yield problem(`${path}.public`, advice[name]);
    if (gatedMediaApps(config).includes(name)) continue;
    if (adopted[name]?.includes("Deployment"))
      yield problem(
        `${path}.public`,
        `${name} is adopted, so Bramble has not set its login: make sure that it asks for one, from local addresses too`,
      );
    for (const [variable, value] of Object.entries(apps[name].environment)) {
      if (
        /__AUTH__(METHOD|REQUIRED)$/i.test(variable) &&
        !/^(forms|basic|enabled)$/i.test(String(value))
      )
        yield problem(
          `${path}.environment.${variable}`,
          `may let visitors from the Internet into ${name} without a login: remove it, or remove \`public\``,
        );
    }
  }
}
