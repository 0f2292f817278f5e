import { imageName } from "../../config/values/fields";
import { normalImage } from "../../components/registry/imageName";
import type { ImageFacts } from "./model";
import { type Ask, expecting } from "./questions";
import type { inspectImage } from "./registry";
import { repositoryOf, type Source } from "./source";

/** Tags that are moved to newer images, also as a part such as `latest-alpine`. */
const moving =
  /[:._-](latest|release)([-._]|$)|:(stable|current|edge|nightly|main|master|develop)([-._]|$)/i;

/** Numbers in a tag that are not the app's version. */
const flavours =
  /(arm|amd|aarch|x86[-_]|x)(32|64)(v\d)?|armv\d|i386|(alpine|php|jdk|cuda|ubi)[\d.]+/g;

const tagOf = (image: string) => image.slice(repositoryOf(image).length);

const isFixed = (image: string): boolean =>
  imageName.safeParse(image).success && (image.includes("@") || !moving.test(tagOf(image)));

/** An image with a fixed version, and the facts from its registry. */
export interface Image {
  readonly name: string;
  readonly facts?: ImageFacts | undefined;
}

/** Finds the images of one import. Without `inspect`, no registry is asked. */
export function imagesWith(inspect: typeof inspectImage | undefined, ask: Ask) {
  const known = new Map<string, ReturnType<typeof inspectImage>>();
  const answers = new Map<string, string | undefined>();
  /** Why nothing is known of some images, each reason once. */
  const problems = new Set(inspect === undefined ? ["because of --offline"] : []);

  /** Starts the request for an image, so that the requests to slow registries run in parallel. */
  function lookUp(image: string) {
    const found = known.get(image) ?? (image === "" ? undefined : inspect?.(image));
    if (found !== undefined) known.set(image, found);
    return found;
  }

  async function factsOf(image: string, { service }: Source): Promise<ImageFacts | undefined> {
    const found = await lookUp(image);
    if (found === undefined || "digest" in found) return found;
    if (found.isMissing && !("build" in service.values)) {
      throw new Error(`${service.at("image")}: ${image}: ${found.problem}; no changes made`);
    }
    problems.add(found.problem);
    return undefined;
  }

  async function chosen({ image, name }: Source, id: string, before: string | undefined) {
    if (image === "") {
      const build = "docker buildx build --platform linux/arm64 --tag <image> --push .";
      const question = `${name} has no image. Build one with \`${build}\`. What is its name?`;
      return ask(`${id}.image`, question, before, expecting(isFixed, "an image with a version"));
    }
    const repository = repositoryOf(image);
    const full = (version: string) =>
      version.includes("@") || version.includes("/")
        ? version
        : `${repository}${version.startsWith("sha256:") ? "@" : ":"}${version}`;
    const isSame = normalImage(repositoryOf(before ?? "")) === normalImage(repository);
    const version = await ask(
      `${id}.version`,
      `${image} has no fixed version. Which tag or digest?`,
      isSame ? before : undefined,
      expecting((one) => isFixed(full(one)), "a fixed version, such as 1.8.0 or sha256:…"),
    );
    return version && full(version);
  }

  /** @param before the image that the app has in the stack file. */
  async function imageOf(source: Source, id: string, before?: string): Promise<Image> {
    const { image, note } = source;
    const facts = await factsOf(image, source);
    // With `--offline`, an image whose name has an owner, as in `acme/notes`, counts as published.
    const mayBeLocal = inspect ? image !== "" : /^localhost|^[^/]+$/.test(image);
    if (mayBeLocal && facts === undefined && "build" in source.service.values)
      note("build", `unless a registry has ${image}, build and push it`, "stops");
    // A tag without a number, such as `apache`, moves as well.
    const isVersion = /[\d@]/.test(tagOf(image).replaceAll(flavours, ""));
    if (isFixed(image) && (isVersion || facts === undefined)) {
      if (!isVersion) note("image", `${image} names no version: a restart may upgrade it`);
      return { name: image, facts };
    }
    if (facts !== undefined) {
      note("image", `${image} is pinned to the digest that it has now`, "minor");
      return { name: `${image}${tagOf(image) ? "" : ":latest"}@${facts.digest}`, facts };
    }
    // An app and its worker stay at one version.
    const key = image || id;
    if (!answers.has(key)) answers.set(key, await chosen(source, id, before));
    const name = answers.get(key);
    return name === undefined ? { name: image } : { name, facts: await factsOf(name, source) };
  }
  return { lookUp, imageOf, problems };
}
