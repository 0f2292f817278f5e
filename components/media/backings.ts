import type { Output, Resource } from "@pulumi/pulumi";
import type { BackingServices } from "../ownApps/spec";
import { type MediaAppRow, variablesFor } from "../../catalogue/media/mediaApps";

/**
 * What an app gets for the name of a media app under `uses`: `RADARR_URL` and `RADARR_API_KEY`, for
 * example.
 *
 * @param keys the values of the stack's Secret, by key.
 * @param domain below which Traefik serves the app.
 * @param ready what a caller waits for.
 */
export function mediaBacking(
  row: MediaAppRow,
  keys: ReadonlyMap<string, Output<string>>,
  domain: string | undefined,
  ready: () => readonly Resource[],
): BackingServices[string] {
  const { name, ports } = row;
  const { url, plain, secrets } = variablesFor(row);
  const given = secrets.flatMap(([variable, key]) => {
    const value = keys.get(key);
    return value === undefined ? [] : [[variable, value] as const];
  });
  return (_database, _uses, hostNetwork) => ({
    peers: [],
    ready: ready(),
    environment: {
      // Network policies let a pod of the host's network in only through Traefik.
      [url]:
        hostNetwork && domain !== undefined
          ? `https://${name}.${domain}`
          : `http://${name}:${String(ports[0].number)}`,
      ...plain,
    },
    secrets: Object.fromEntries(given),
  });
}
