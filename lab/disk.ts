import { existsSync, statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { LabKind } from "./memory";

/** Something for the lab's cache, and for its hosts' disks. */
type Places<T> = Readonly<Record<"cache" | "hosts", T>>;

/** The file system of a folder, which need not exist yet. */
export interface Room {
  readonly device: number;
  /** GiB. */
  readonly free: number;
}

function roomAt(folder: string): Room {
  if (!existsSync(folder)) return roomAt(dirname(folder));
  const { bavail, bsize } = statfsSync(folder);
  return { device: statSync(folder).dev, free: (bavail * bsize) / 2 ** 30 };
}

/**
 * The GiB that a new lab writes. These are estimates, which for the lab's own images start from
 * docs/figures.md.
 *
 * @param isBuilt whether the cache has the lab's programs already.
 */
export function neededDisk({ small, ownImages, full }: LabKind, isBuilt: boolean): Places<number> {
  const programs = ownImages ? 10 + (full ? 10 : 0) : 2;
  return {
    cache: isBuilt ? 0 : programs,
    hosts: (small ? 2 : 4) * (ownImages ? 2 : 4),
  };
}

/** @throws Error with one line if a file system has too little room. */
export function checkDisk(needed: Places<number>, folders: Places<string>, look = roomAt): void {
  const rooms = { cache: look(folders.cache), hosts: look(folders.hosts) };
  const isShared = rooms.cache.device === rooms.hosts.device;
  for (const place of ["cache", "hosts"] as const) {
    const wanted = isShared ? needed.cache + needed.hosts : needed[place];
    if (rooms[place].free >= wanted) continue;
    const free = Math.floor(rooms[place].free * 10) / 10;
    throw new Error(
      `this lab needs about ${wanted} GiB of disk space, and only ${free} GiB are free (${folders[place]}): make room there, or run ./bramble plan --stack local, which needs no lab`,
    );
  }
}

/**
 * The MiB of a host's sparse disk. If each host had all the free space, this machine could fill up
 * without any host noticing. The minimum is there because Bramble refuses a host with less than 4000 MB free.
 */
export const diskShare = (folder: string, hosts: number): number =>
  Math.max(Math.floor((roomAt(folder).free * 1024) / hosts), 6144);
