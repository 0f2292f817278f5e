import type { StateResource } from "../engine/state";

/** The release of k3s that a command for a host names. */
export const versionIn = (command: unknown): string | undefined =>
  /--version '?(v\d[\w.-]*\+k3s\d+)/.exec(String(command))?.[1];

/** After an upgrade that has stopped halfway the newer release counts, because no host can go back. */
export const newestVersion = (versions: readonly string[]): string | undefined =>
  versions.toSorted(new Intl.Collator("en", { numeric: true }).compare).at(-1);

/** The release that Pulumi has last started on these hosts. */
export function recordedVersion(
  resources: readonly StateResource<{ readonly create?: unknown }, unknown>[],
  hosts: readonly { readonly name: string }[],
): string | undefined {
  const versions = resources
    .filter(({ urn }) => hosts.some(({ name }) => urn.endsWith(`:remote:Command::${name}-k3s`)))
    .flatMap(({ inputs }) => versionIn(inputs?.create) ?? []);
  return newestVersion(versions);
}
