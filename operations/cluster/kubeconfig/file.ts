import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";
import { mergeKubeconfig } from "./merge";

export interface Merged {
  /** Path of the file with symbolic links resolved. */
  readonly path: string;
  /** Path of the backup, if this was the first merge. */
  readonly backup?: string;
  /** False if the file already had all entries. */
  readonly changed: boolean;
  /** The resulting content of the file. */
  readonly text: string;
}

/**
 * Merges a kubeconfig into a file atomically and sets its mode to 0600. The first merge saves the
 * original as `<file>.before-bramble`.
 */
export function mergeIntoFile(file: string, added: string): Merged {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const exists = existsSync(file);
  const path = exists ? realpathSync(file) : file;
  const before = exists ? readFileSync(path, "utf8") : undefined;
  const text = mergeKubeconfig(before, added);
  if (text === before) {
    chmodSync(path, 0o600);
    return { path, changed: false, text };
  }
  const backup = `${path}.before-bramble`;
  const keep = before !== undefined && !existsSync(backup);
  if (keep) {
    copyFileSync(path, backup);
    chmodSync(backup, 0o600);
  }
  const temporary = `${path}.bramble-new`;
  rmSync(temporary, { force: true });
  writeFileSync(temporary, text, { mode: 0o600 });
  renameSync(temporary, path);
  return { path, changed: true, text, ...(keep ? { backup } : {}) };
}
