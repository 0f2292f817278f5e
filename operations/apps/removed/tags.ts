// Each volume and database goes by the tag of its backups here, also if it has none.
import { appsNamespace } from "../../../catalogue/network";
import { isDatabaseTag } from "../../../components/backup/restorer/objects.ts";
import { mediaAppNames } from "../../../catalogue/media/mediaApps";
import type { Config } from "../../../config/schema";

const servers = ["postgres", "mariadb", "valkey"];

/** The volumes of a shared server all have its name as their tag. */
export function tagOfClaim({ media }: Pick<Config, "media">, namespace = "", claim = ""): string {
  // The old copy of a moved volume is kept for the claim `<claim>.unused`.
  if (namespace === appsNamespace) return `apps.${claim.replace(/\.(unused|incoming)$/, "")}`;
  if (servers.includes(namespace) && claim.replace(/-\d+$/, "") === namespace) return namespace;
  const isOf = (app: string) => namespace === media.namespace && claim === `media-configs-${app}`;
  return mediaAppNames.find(isOf) ?? `releases.${namespace}.${claim}`;
}

/** Whether a tag is that of a media app or of a shared server. */
export const isShipped = (tag: string): boolean => [...servers, ...mediaAppNames].includes(tag);

export const nameOfTag = (tag: string): string =>
  tag.replace(/^(apps\.|releases\.[^.]+\.|postgres-|mariadb-)/, "");

/** How tables name a volume or a database. */
export const labelOfTag = (tag: string): string =>
  `${isDatabaseTag(tag) ? "database" : "volume"} ${nameOfTag(tag)}`;

/** A snapshot's tag without the reason of the backup; see container/restic.sh. */
export const withoutReason = (tag: string): string =>
  tag.replace(/(-empty|-before-update|-before-restore|\+\w+)$/, "");
