import { mediaAppSettings } from "../../../components/media/mediaSettings";
import { isAdopted } from "../../../config/apps/stackApps";
import { containerPath, containersOf } from "../../../config/apps/schema";
import { postgresFolders } from "../../../config/apps/postgresImages";
import type { Config } from "../../../config/schema";
import { nodeOf } from "../../../config/apps/placement";
import { appsNamespace } from "../../../catalogue/network";

export interface ImageUse {
  readonly app: string;
  readonly namespace: string;
  /** `notes`, or `notes/vpn` for a sidecar. */
  readonly name: string;
  /** The path of its image in the stack file. */
  readonly path: string;
  readonly image: string;
  readonly node?: string | undefined;
  /** A PostgreSQL server with data. */
  readonly isPostgres?: boolean;
  /** The image is Bramble's default. */
  readonly isShipped?: boolean;
  /** Why its image must not be updated; undefined if it may be. */
  readonly held: string | undefined;
}

const named = (app: string, sidecar: string | undefined, section = "") => ({
  app,
  name: sidecar === undefined ? app : `${app}/${sidecar}`,
  path: `${section}${containerPath(app, sidecar)}.image`,
});

const byHold = (hold: boolean | undefined, app: string) =>
  hold ? `${app} has \`hold: true\`` : undefined;

/** The containers of the user's apps and of the media apps. */
export function usesOf({ apps, media }: Config): ImageUse[] {
  const own = Object.entries(apps).flatMap(([app, row]) =>
    containersOf(row).map(([sidecar, container]) => ({
      ...named(app, sidecar),
      namespace: appsNamespace,
      image: container.image,
      node: nodeOf(apps, app),
      isPostgres: postgresFolders(container).length > 0,
      held:
        row.canary && !sidecar
          ? `end the canary of ${app} first`
          : byHold(container.hold, sidecar ?? app),
    })),
  );
  const shipped = (media.enabled ? mediaAppSettings(media) : []).flatMap(({ row, spec }) => {
    const { image: given, hold, sidecars } = media.apps[row.name];
    const adopted = isAdopted(media, row.name) ? `${row.name} is in media.adopted` : undefined;
    return [[undefined, { image: spec.image, hold }] as const, ...Object.entries(sidecars)].map(
      ([sidecar, { image, hold }]) => ({
        ...named(row.name, sidecar, "media."),
        namespace: media.namespace,
        image,
        isShipped: !sidecar && !given,
        held: adopted ?? byHold(hold, sidecar ?? row.name),
      }),
    );
  });
  return [...own, ...shipped];
}
