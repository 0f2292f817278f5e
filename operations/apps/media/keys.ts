import { mediaSecrets } from "../../../catalogue/media/mediaApps";
import { loginSecret, mediaSecretName } from "../../../components/media/mediaSettings";
import type { Keys } from "../../../components/media/wiring/spec.ts";
import type { MediaConfig } from "../../../config/schema";
import type { Kubectl } from "../../lib/kubectl/kubectl";

/** Reads the API keys from the cluster's Secrets, by app. They are kept in memory only. */
export async function readKeys(kubectl: Kubectl, media: MediaConfig): Promise<Keys> {
  const { namespace } = media;
  const read = async (name: string): Promise<Readonly<Record<string, string>>> => {
    const args = ["get", "secret", name, "--namespace", namespace, "--output", "json"];
    const { data } = JSON.parse(await kubectl(args)) as { data?: Record<string, string> };
    return data ?? {};
  };
  const decoded = (text: string | undefined): string | undefined =>
    text === undefined ? undefined : Buffer.from(text, "base64").toString("utf8");
  const values = await read(mediaSecretName);
  const login = await read(loginSecret.name).catch((): Record<string, string> => ({}));
  return {
    ...Object.fromEntries(
      mediaSecrets
        .filter(({ generated }) => generated !== "never")
        .map(({ app, key }) => [app, decoded(values[key])]),
    ),
    web: decoded(login[loginSecret.key]),
  };
}
