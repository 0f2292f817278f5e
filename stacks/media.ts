import type { GivenMediaSecrets } from "../components/media/MediaSecrets";
import { MediaStack, type MediaStackArgs } from "../components/media/MediaStack";
import type { NamespaceServices } from "../components/appNamespace/prepareNamespace";
import { childOptions, type ChildScope } from "../components/shared/options";
import { timeZoneOf } from "../config/derived";
import type { Settings } from "./loadSettings";
import type { Config } from "../config/schema";
import type { PlatformHandle } from "./platform";
import type { Keyring } from "../components/keyring/Keyring";

/**
 * Deploys the media stack to a k3s cluster of Bramble or to an existing cluster.
 *
 * @returns `undefined` when the stack is turned off.
 */
export function media(
  config: Pick<Config, "cluster" | "media" | "delivery" | "platform" | "secrets">,
  secrets: GivenMediaSecrets,
  sidecarSecrets: Settings["appSecrets"],
  base: ChildScope & NamespaceServices & Pick<PlatformHandle, "monitoring">,
  keyring?: Keyring,
  neighbours?: Pick<MediaStackArgs, "services" | "surroundings">,
): MediaStack | undefined {
  if (!config.media.enabled) return undefined;
  const isExported = config.media.exporters.enabled ?? config.platform.monitoring.enabled;
  return new MediaStack(
    "media",
    {
      ...base,
      ...neighbours,
      media: config.media,
      secrets,
      sidecarSecrets,
      timeZone: timeZoneOf(config),
      keyring,
      since: config.secrets.rotated,
      delivery: config.delivery.by,
      monitoring: isExported ? [base.monitoring ?? []].flat() : undefined,
    },
    childOptions(undefined, base),
  );
}
