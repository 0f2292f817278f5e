/** Why an acknowledged write may be missing. Nothing else excuses a loss. */
type Excuse =
  "destroyed by its app" | "given up for a restore" | "lost with hardware" | "deleted on request";

/** The account of all writes that apps have acknowledged. A write is a number, counted from 1. */
export class Writes {
  /** For each write, the tags of the volumes and databases that it went to. */
  readonly acknowledged: (readonly string[])[] = [];
  private readonly excuses = new Map<string, Map<number, { why: Excuse; second: number }>>();

  /** The writes that this data must have. */
  owed(tag: string): number[] {
    const excuses = this.excusesOf(tag);
    return this.acknowledged.flatMap((tags, index) =>
      tags.includes(tag) && !excuses.has(index + 1) ? index + 1 : [],
    );
  }

  /** The owed writes, up to the write `last`, that are not among those given. */
  missing(tag: string, present: readonly number[], last = Infinity): number[] {
    const found = new Set(present);
    return this.owed(tag).filter((write) => write <= last && !found.has(write));
  }

  excuse(tag: string, writes: readonly number[], why: Excuse, second: number): void {
    for (const write of writes) this.excusesOf(tag).set(write, { why, second });
  }

  /** Takes the excuse from writes that are back, or that a restore is about to bring back. */
  oweAgain(tag: string, writes: readonly number[]): void {
    for (const write of writes) this.excusesOf(tag).delete(write);
  }

  /** Takes the excuse from all that apps have destroyed from this second on. */
  oweDestroyed(since: number): void {
    for (const excuses of this.excuses.values())
      for (const [write, { why, second }] of excuses)
        if (why === "destroyed by its app" && second >= since) excuses.delete(write);
  }

  private excusesOf(tag: string) {
    const excuses = this.excuses.get(tag) ?? new Map<number, { why: Excuse; second: number }>();
    this.excuses.set(tag, excuses);
    return excuses;
  }
}
