// Overseerr and Seerr keep their data in different folders, and take their user in different ways.
// These rules refuse the settings of one for the other, with which the app would start empty.
import { isOverseerr, isSeerr, seerr } from "../../catalogue/media/apps/overseerr";
import { shippedRow } from "../apps/stackApps";
import { problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";

const path = "media.apps.overseerr";
const orKeep = "or keep Overseerr with media.requestManager: overseerr";

export function* requestManagerProblems({ media }: Config): Problems {
  const { enabled, image, volumes, environment } = media.apps.overseerr;
  if (!media.enabled || !enabled) return;
  const runsSeerr = shippedRow(media, "overseerr") === seerr;
  if (image !== undefined && (runsSeerr ? isOverseerr(image) : isSeerr(image)))
    yield problem(
      `${path}.image`,
      `${image} would not find its data: set media.requestManager to ${runsSeerr ? "overseerr" : "seerr"}, or remove the image`,
    );
  if (!runsSeerr) return;
  for (const mount of Object.keys(volumes).filter((one) => one.startsWith("/config/")))
    yield problem(
      `${path}.volumes.${mount}`,
      `Seerr reads /app${mount}: mount this volume there with the \`name\` that it has now, ${orKeep}`,
    );
  for (const [name, id] of Object.entries({ PUID: media.puid, PGID: media.pgid }))
    if (name in environment && environment[name] !== String(id))
      yield problem(
        `${path}.environment.${name}`,
        `Seerr ignores it, and runs with ${id}: remove it and run Overseerr once, which gives its files to that user, ${orKeep}`,
      );
}
