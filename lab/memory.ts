import { freemem, totalmem } from "node:os";

/** What decides how much memory a lab needs. */
export interface LabKind {
  readonly small: boolean;
  /** Whether the lab assembles its own images, which leaves out the large apps. */
  readonly ownImages: boolean;
  readonly full: boolean;
}

/** Memory in GiB. */
export interface Memory {
  readonly total: number;
  readonly available: number;
}

/**
 * The GiB that a lab needs, one of them for Pulumi. With real images, the rest is what k3s and the
 * pods request; a test compares the sums. With its own, it is the peak in docs/figures.md, and for
 * `--full` what the added pods request.
 */
export function neededMemory({ small, ownImages, full }: LabKind): number {
  if (!ownImages) return small ? 4 : 15;
  return (small ? 4 : 6) + (full ? 2 : 0);
}

/** The memory of this machine, or of the container that this process is in. */
export function machineMemory(): Memory {
  // Without a limit, Node returns 0 or a huge number, depending on its version.
  const total = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  return { total: total / 2 ** 30, available: Math.min(total, freemem()) / 2 ** 30 };
}

function smallerWay(kind: LabKind, room: number): string {
  const needed = neededMemory({ ...kind, small: true, full: false });
  return needed <= room
    ? `run ./bramble lab up --small, which needs ${needed} GiB`
    : `run ./bramble plan --stack local, which needs no lab (even --small needs ${needed} GiB)`;
}

/** Rounds down, so that too little never reads as enough. */
const shown = (amount: number): string => `${(Math.floor(amount * 10) / 10).toFixed(1)} GiB`;

/**
 * Compares a lab with the machine. Kubernetes cannot, because each host reports the whole machine's
 * memory as its own.
 *
 * @returns a warning if other programs use the memory that the lab needs.
 * @throws Error with one line if the machine does not have it at all.
 */
export function checkMemory(kind: LabKind, { total, available }: Memory): string | undefined {
  const needed = neededMemory(kind);
  const need = `this lab needs about ${needed} GiB of memory`;
  if (total < needed) {
    throw new Error(
      `${need}, and this machine has ${shown(total)}: ${smallerWay(kind, total)}, or add --ignore-memory to try anyway`,
    );
  }
  if (available >= needed) return undefined;
  return `warning: ${need}, and only ${shown(available)} are free: close other programs, or press Ctrl-C and ${smallerWay(kind, available)}`;
}
