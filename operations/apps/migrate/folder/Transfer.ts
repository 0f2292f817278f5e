import { checksum } from "../../../../components/shared/checksum";
import type { Part } from "./layout";
import { progressOf, total } from "./progress";
import type { Receiver } from "./Receiver";
import type { Range, Source } from "./source";

/** See `plan` in receive.py. */
export interface Plan {
  /** The files to send, each with the number of its bytes that have arrived. */
  readonly wanted: readonly (readonly [path: string, start: number])[];
  readonly changes: number;
  readonly replaced: number;
  /** What goes aside although the folder has nothing of its name. */
  readonly surplus: readonly string[];
  readonly needed: number;
  readonly room: number;
  /** The same for volumes on one disk. */
  readonly disk: string;
}

export type Owner = readonly [user: number, group: number];

interface Survey {
  readonly similar: readonly string[];
  readonly isEmpty: boolean;
  readonly isHalfMoved: boolean;
}

/** Splits files into batches of at most 1000, or about 1 GB. */
function* batches<T extends { readonly size: number }>(files: readonly T[]) {
  let [batch, bytes] = [new Array<T>(), 0];
  for (const file of files) {
    if (batch.push(file) < 1000 && (bytes += file.size) < 1e9) continue;
    yield batch;
    [batch, bytes] = [[], 0];
  }
  if (batch.length > 0) yield batch;
}

/** Sends a part of a folder to where its volume receives it. The app's own files stay as they are. */
export class Transfer {
  private readonly files;

  constructor(
    private readonly source: Source,
    private readonly part: Part,
    private readonly receiver: Receiver,
    private readonly tell: (line: string) => void,
  ) {
    this.files = new Map(part.entries.map((one) => [one.to, one]));
  }

  /**
   * Finds out which files the volume has already. That goes by their contents, since a file that
   * has gone bad keeps its size and its time.
   *
   * @param fallback gets the files if neither `owner` nor the volume tells whose they are.
   */
  async survey(owner: Owner | undefined, fallback: Owner): Promise<Survey> {
    const { source, receiver, part } = this;
    for (const batch of batches(part.entries)) {
      const rows = batch.map((one) => [one.to, one.type, one.mode, one.size, one.time, one.link]);
      await receiver.tell(["add", rows]);
    }
    const id = checksum({ source: source.name }).slice(0, 8);
    const found = await receiver.ask<Survey>(
      "survey",
      id,
      part.folder,
      part.whole,
      owner,
      fallback,
    );
    const similar = found.similar.flatMap((path) => this.files.get(path) ?? []);
    const count = progressOf(this.tell, `${part.target.label}: compared`, total(similar));
    for (const batch of batches(similar)) {
      const sums = await source.sums(batch.map(({ path }) => path));
      const pairs = batch.map(({ to }, index) => [to, sums[index]]);
      await receiver.ask("compare", pairs);
      count(total(batch));
    }
    return found;
  }

  plan(): Promise<Plan> {
    return this.receiver.ask("plan");
  }

  bytesOf({ wanted }: Plan): number {
    return wanted.reduce((sum, [to, start]) => sum + (this.files.get(to)?.size ?? 0) - start, 0);
  }

  /** Sends what the last plan wants. */
  async send(plan: Plan): Promise<void> {
    const { source, receiver } = this;
    await receiver.ask("begin");
    const ranges: (Range & { to: string })[] = [];
    for (const [to, start] of plan.wanted) {
      const { path = "", size = 0 } = this.files.get(to) ?? {};
      if (size === 0) await receiver.tell(["write", to, 0, 0]);
      else ranges.push({ path, to, start, size });
    }
    const count = progressOf(this.tell, `${this.part.target.label}: sent`, this.bytesOf(plan));
    let [index, sent] = [0, 0];
    for await (let bytes of ranges.length > 0 ? source.read(ranges) : []) {
      for (let range = ranges[index]; range && bytes.length > 0; range = ranges[index]) {
        const at = range.start + sent;
        const piece = bytes.subarray(0, range.size - at);
        await receiver.tell(["write", range.to, at, piece.length], piece);
        count(piece.length);
        bytes = bytes.subarray(piece.length);
        sent += piece.length;
        if (range.start + sent === range.size) [index, sent] = [index + 1, 0];
      }
    }
    if (index < ranges.length) throw new Error(`${source.name}: the connection broke off`);
    await receiver.ask("save");
  }

  /** Once the apps have stopped: sends what they have changed meanwhile, and prepares folder.sh. */
  async seal(): Promise<void> {
    await this.send(await this.plan());
    const { isRefusedChown } = await this.receiver.ask<{ isRefusedChown: boolean }>("seal");
    if (isRefusedChown)
      this.tell(
        `${this.part.target.label}: root may not give the files to the app's user: on a NAS, set no_root_squash`,
      );
  }
}
