import { partsOf } from "../../components/registry/imageName";
import type { Logins } from "../../components/registry/logins";
import { configOf } from "../../components/registry/manifests";
import { type ImageProblem, problemOf, repositoryAt } from "../../components/registry/repository";
import { registryUrl } from "../../components/registry/requests";
import type { ImageFacts } from "./model";

/** Asks an image's registry about it; of several architectures, about arm64. Never throws. */
export async function inspectImage(
  image: string,
  logins?: Logins,
): Promise<ImageFacts | ImageProblem> {
  const parts = partsOf(image);
  if (parts === undefined) return { problem: "is not the name of an image", isMissing: false };
  const { host, repository, tag, digest = tag } = parts;
  try {
    const found = await configOf(
      repositoryAt({ url: registryUrl(host), repository, logins }),
      digest,
    );
    const test = found.Healthcheck?.Test ?? [];
    return {
      digest: found.digest,
      architectures: found.architectures,
      user: found.User ?? "",
      ports: Object.keys(found.ExposedPorts ?? {}).map((port) => port.replace(/\d$/, "$&/tcp")),
      volumes: Object.keys(found.Volumes ?? {}),
      healthcheck: test[0]?.startsWith("CMD") ? test : undefined,
    };
  } catch (error) {
    return problemOf(host, error);
  }
}
