export const withoutAlias = (name: string) =>
  name.replace(/^(index|registry-1)\.docker\.io(?=\/|$)/, "docker.io");

/** An image's name with its registry, as containerd has it: `redis:7` is `docker.io/library/redis:7`. */
export function normalImage(image: string): string {
  const hasRegistry = /^([^/]*[.:A-Z][^/]*|localhost)\//.test(image);
  const full = hasRegistry ? withoutAlias(image) : `docker.io/${image}`;
  return full.replace(/^docker\.io\/(?!.*\/)/, "docker.io/library/");
}

const imageName =
  /^([a-zA-Z0-9.-]+(?::\d+)?)\/([a-z0-9][\w.-]*(?:\/[a-z0-9][\w.-]*)*)(?::(\w[\w.-]*))?(?:@(sha256:[0-9a-f]{64}))?$/;

/** Splits an image's name into its parts; undefined if the name is invalid. */
export function partsOf(image: string) {
  const [, host, repository, tag = "latest", digest] = imageName.exec(normalImage(image)) ?? [];
  return host && repository ? { host, repository, tag, digest } : undefined;
}
