import { z } from "zod";
import { digestOf, read, type Repository } from "./repository";

/** The tag exists, but does not point to a container image that a host could run. */
export class NoImage extends Error {}

const part = z.object({ digest: z.string().regex(/^sha256:[0-9a-f]{64}$/) });
const platform = z.object({ os: z.string(), architecture: z.string() });
const index = z.object({ manifests: z.array(part.extend({ platform: platform.optional() })) });
const manifest = z.object({ config: part });
const keys = z.record(z.string(), z.unknown()).nullish();
const settings = z.object({
  User: z.string().nullish(),
  ExposedPorts: keys,
  Volumes: keys,
  Labels: keys,
  Healthcheck: z.object({ Test: z.array(z.string()).nullish() }).nullish(),
});
const imageConfig = platform.extend({ created: z.string().nullish(), config: settings.nullish() });

/** The Linux images of an index. This leaves out attestations, whose `os` is `unknown`. */
const buildsIn = (top: Buffer) =>
  read(index, top)?.manifests.filter((one) => one.platform?.os === "linux") ?? [];

/**
 * Reads an image's digest and architectures. It fetches only one manifest, because Docker Hub
 * counts each as a pull.
 */
export async function summaryOf({ load }: Repository, name: string) {
  const top = await load("manifests", name);
  const { config } = read(manifest, top) ?? {};
  if (!config && !read(index, top)) throw new NoImage(`answers with no manifest for ${name}`);
  const platforms = config
    ? [read(platform, await load("blobs", config.digest))]
    : buildsIn(top).map((one) => one.platform);
  const architectures = platforms.flatMap((one) => (one?.os === "linux" ? one.architecture : []));
  return { digest: digestOf(top), architectures };
}

/** Reads an image's configuration. If the image has several architectures, arm64 is preferred. */
export async function configOf({ load }: Repository, name: string) {
  const top = await load("manifests", name);
  const builds = buildsIn(top);
  const build = builds.find((one) => one.platform?.architecture === "arm64") ?? builds[0];
  const { config } = read(manifest, build ? await load("manifests", build.digest) : top) ?? {};
  const image = config && read(imageConfig, await load("blobs", config.digest));
  if (image?.os !== "linux") throw new NoImage("has no container image for Linux by that name");
  const others = builds.flatMap((one) => one.platform?.architecture ?? []);
  const architectures = build ? [...new Set(others)] : [image.architecture];
  return { digest: digestOf(top), architectures, created: image.created, ...image.config };
}
