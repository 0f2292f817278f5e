/** Directory from which k3s reads its configuration. Files are staged in /etc/bramble/k3s first. */
export const k3sConfigDirectory = "/etc/rancher/k3s";

/** The minor version of a k3s release: 36 for v1.36.4+k3s1. */
export function minorOf(version: string): number {
  return Number(/^v1\.(\d+)\./.exec(version)?.[1] ?? 0);
}

/** The name of an argument such as `--max-pods=50`. */
export const argumentName = (argument: string) => argument.replace(/^--/, "").replace(/=.*/s, "");
