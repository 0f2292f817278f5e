import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { jsonAs } from "../../config/read/parseQuietly";
import type { Registries } from "../k3s/registries";
import { partsOf } from "./imageName";
import type { Logins } from "./logins";
import { configOf } from "./manifests";
import { repositoriesOf } from "./mirrors";
import { Missing } from "./repository";

/**
 * The paths that an image declares as `VOLUME`. An image that does not exist has none: its pull
 * reports that.
 *
 * @throws Error with the reason if no registry can tell.
 */
export type DeclaredVolumes = (image: string) => Promise<readonly string[]>;

function kept(file: string): string[] | undefined {
  try {
    return jsonAs(z.array(z.string()), readFileSync(file, "utf8"));
  } catch {
    return undefined;
  }
}

function keep(root: string, file: string, paths: readonly string[]): void {
  try {
    mkdirSync(root, { recursive: true });
    writeFileSync(join(root, ".gitignore"), "*\n");
    writeFileSync(file, JSON.stringify(paths));
  } catch {
    // In a folder that cannot be written, the next run asks the registry again.
  }
}

/**
 * Asks the registries that the hosts pull from. It keeps each answer by the image's digest, because
 * Docker Hub counts a manifest as a pull, and the hosts share that limit with this machine.
 *
 * @param seconds how long one image may take.
 */
export function declaredVolumes(
  registries: Registries,
  logins: () => Promise<Logins>,
  { root = ".bramble/images", seconds = 8 } = {},
): DeclaredVolumes {
  const asked = new Map<string, Promise<readonly string[]>>();
  /** The registries that have used up their time. A run waits for each of them only once. */
  const late = new Map<string, unknown>();

  async function ask(image: string): Promise<readonly string[]> {
    const parts = partsOf(image);
    if (parts === undefined) return [];
    const { host, repository, tag } = parts;
    if (late.has(host)) throw late.get(host);
    const signal = AbortSignal.timeout(seconds * 1000);
    const from = repositoriesOf(registries, logins, signal)(host, repository);
    return from(async (source) => {
      const digest = parts.digest ?? (await source.digest(tag));
      const file = join(root, digest.replaceAll(/\W/g, "-"));
      const known = kept(file);
      if (known) return known;
      const paths = Object.keys((await configOf(source, digest)).Volumes ?? {});
      keep(root, file, paths);
      return paths;
    }).catch((error: unknown) => {
      if (error instanceof Missing) return [];
      if (signal.aborted) late.set(host, error);
      throw error;
    });
  }

  return (image) => {
    const answer = asked.get(image) ?? ask(image);
    asked.set(image, answer);
    return answer;
  };
}
