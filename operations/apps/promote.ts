import { readStackConfig } from "../lib/stackFile/read";
import { editStackFile } from "../lib/stackFile/edit";
import type { StackTarget } from "../lib/pulumi/stackTarget";

/** Returns the name of an image without its tag and digest. */
function nameOf(image: string): string {
  return image.replace(/@.*$/, "").replace(/:[^:/]*$/, "");
}

/**
 * Gives the apps of another stack the images that they have in this one. Apps that only one of them
 * has, or that come from another repository, stay as they are.
 *
 * @param to the stack whose file is changed.
 */
export function promoteApps({ stack, to, directory, print }: StackTarget & { to: string }): number {
  const sourceApps = readStackConfig(stack, directory).apps;
  const changed = Object.entries(readStackConfig(to, directory).apps).flatMap(
    ([name, { image }]) => {
      const next = sourceApps[name]?.image ?? image;
      return next === image || nameOf(next) !== nameOf(image) ? [] : [{ name, next }];
    },
  );
  editStackFile(
    to,
    Object.fromEntries(changed.map(({ name, next }) => [`apps.${name}.image`, next])),
    directory,
  );
  const lines = changed.map(({ name, next }) => `${name}: ${next}\n`);
  print(lines.join("") || `${to} has the images of ${stack}\n`);
  return 0;
}
