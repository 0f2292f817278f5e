import { mediaSecrets } from "../../catalogue/media/mediaApps";
import { type Kubectl, listObjects } from "../lib/kubectl/kubectl";
import type { FoundValue } from "./documents";

/**
 * Reads the API keys of running media apps from their settings files, however the apps were
 * deployed. qBittorrent stores only a hash of its password, and Plex needs no key.
 */
export async function runningAppKeys(
  kubectl: Kubectl,
  namespace: string,
  print: (text: string) => void,
): Promise<FoundValue[]> {
  const place = ["--namespace", namespace];
  const items = await listObjects(kubectl, "pods", namespace);
  const keyOf = async (app: string, files: string, pattern: RegExp) => {
    for (const { metadata } of items) {
      const names = [metadata.name, ...Object.values(metadata.labels ?? {})];
      if (!names.some((name) => name?.includes(app))) continue;
      const command = ["exec", metadata.name, ...place, "--", "sh", "-c", `cat ${files} || true`];
      const text = await kubectl(command).catch(() => "");
      const [, key] = pattern.exec(text) ?? [];
      if (key !== undefined) return key;
    }
    return undefined;
  };
  const found: FoundValue[] = [];
  for (const { app, configKey, stored } of mediaSecrets) {
    if (stored === undefined) continue;
    const value = await keyOf(app, stored.files.join(" "), stored.pattern);
    if (value === undefined) print(`${app}: no running pod in ${namespace} has an API key\n`);
    else found.push({ path: app, key: configKey, value });
  }
  return found;
}
