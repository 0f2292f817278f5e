import { join, relative, sep } from "node:path";

const manual = join(__dirname, "..", "..", "docs");

/**
 * The path that opens a page of the manual, such as `runbooks/backup.md#anchor`: relative in a clone
 * and in a folder that has Bramble in its `node_modules`, and absolute anywhere else.
 *
 * It differs between machines, so it is for messages only, never for an input or output of the stack.
 */
export function manualPage(page: string): string {
  const fromHere = relative(process.cwd(), manual);
  return join(fromHere.split(sep)[0] === ".." ? manual : fromHere, page);
}
