import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { setImmediate as breathe } from "node:timers/promises";
import { type Entry, isData, noFolder, shown, type Source, toBytes } from "./source";

/** A folder on this machine. Node reads it, because tar and find differ between macOS and Linux. */
export function localSource(folder: string): Source {
  const fileOf = (path: string) => Buffer.from(`${toBytes(folder)}/${path}`, "latin1");
  const namesIn = (path: string) => fs.readdirSync(fileOf(path), "latin1").sort();

  function look(path: string): [Entry, names: string[]] {
    const blank = { path, type: "?", mode: 0, size: 0, time: 0, link: "" };
    try {
      const found = fs.lstatSync(fileOf(path));
      const entry = { ...blank, mode: found.mode & 0o777, time: Math.floor(found.mtimeMs) };
      if (found.isDirectory()) return [{ ...entry, type: "d" }, namesIn(path)];
      if (found.isSymbolicLink())
        return [{ ...entry, type: "l", link: fs.readlinkSync(fileOf(path), "latin1") }, []];
      if (!found.isFile()) return [{ ...entry, type: "s" }, []];
      fs.accessSync(fileOf(path), fs.constants.R_OK);
      return [{ ...entry, type: "f", size: found.size }, []];
    } catch {
      return [blank, []];
    }
  }

  async function* bytesOf(path: string, start: number, size: number) {
    let file: fs.promises.FileHandle | undefined;
    try {
      file = await fs.promises.open(fileOf(path));
      for (let at = start; at < size;) {
        const buffer = Buffer.allocUnsafe(Math.min(size - at, 2 ** 20));
        const { bytesRead } = await file.read(buffer, 0, buffer.length, at);
        if (bytesRead === 0) throw new Error("it has become shorter");
        at += bytesRead;
        yield buffer.subarray(0, bytesRead);
      }
    } catch (cause) {
      const [reason = ""] = (cause as Error).message.split(",");
      throw new Error(`${folder}: ${shown(path)} cannot be read: ${reason}`, { cause });
    } finally {
      await file?.close();
    }
  }

  return {
    name: folder,
    async list() {
      if (!fs.statSync(folder, { throwIfNoEntry: false })?.isDirectory())
        throw new Error(`${folder}: ${noFolder}`);
      const [entries, paths] = [new Array<Entry>(), namesIn("").filter(isData)];
      for (const path of paths) {
        const [entry, names] = look(path);
        for (const name of names) paths.push(`${path}/${name}`);
        // Timers must run meanwhile.
        if (entries.push(entry) % 200 === 0) await breathe();
      }
      return entries;
    },
    async sums(paths) {
      const sums = [];
      for (const path of paths) {
        const hash = createHash("sha256");
        for await (const part of bytesOf(path, 0, fs.statSync(fileOf(path)).size))
          hash.update(part);
        sums.push(hash.digest("hex"));
      }
      return sums;
    },
    async *read(ranges) {
      for (const { path, start, size } of ranges) yield* bytesOf(path, start, size);
    },
  };
}
