import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { cacheFolder } from "./folders";

/** A digest of a file, or of the names and contents of all files in a folder. */
export function digestOf(path: string): string {
  const content = statSync(path).isDirectory()
    ? readdirSync(path)
        .sort()
        .map((name) => `${name} ${digestOf(join(path, name))}`)
        .join("\n")
    : readFileSync(path);
  return createHash("sha256").update(content).digest("hex");
}

/** The folder in the cache for what is made from these inputs. */
export function folderFor(name: string, inputs: unknown): string {
  const digest = createHash("sha256").update(JSON.stringify(inputs)).digest("hex");
  return join(cacheFolder(), `${name}-${digest.slice(0, 12)}`);
}

const underWay = new Map<string, Promise<string>>();

/** Fills a folder unless it exists, and returns it. It appears whole or not at all. */
export function cached(
  folder: string,
  fill: (partial: string) => Promise<unknown>,
): Promise<string> {
  if (existsSync(folder)) return Promise.resolve(folder);
  const make = async () => {
    const partial = `${folder}.${process.pid}`;
    mkdirSync(partial, { recursive: true });
    try {
      await fill(partial);
      if (!existsSync(folder)) renameSync(partial, folder);
      return folder;
    } finally {
      rmSync(partial, { recursive: true, force: true });
    }
  };
  const work = underWay.get(folder) ?? make();
  underWay.set(folder, work);
  return work;
}
