import { renderTable as renderColumns } from "../operations/lib/table";

/** Renders a table with a title. */
export function renderTable(
  title: string,
  heads: readonly string[],
  rows: readonly (readonly string[])[],
): string {
  return `\n${title}\n${renderColumns([heads, ...rows]).replace(/^(?=.)/gm, "  ")}`;
}

/** A step in progress. */
interface Work {
  /** Shows the latest output of the step until it ends. */
  note(text: string): void;
  /** Ends the step and prints `text`, if given. */
  end(text?: string): void;
}

export interface Progress {
  say(text: string): void;
  begin(name: string): Work;
  /** Sets how many seconds all that is left is likely to take. */
  expect(seconds: number): void;
  close(): void;
}

const width = 118;
const silenceSeconds = 10;

/** Returns the text as one line of printable characters, at most `length` long. */
export function oneLine(text: string, length: number): string {
  const line = text.replace(/[^\P{Cc}]+/gu, " ").trim();
  return line.length > length ? `${line.slice(0, length - 1)}…` : line;
}

/**
 * Prints lines with the seconds since `started`. A terminal also shows the current steps, updated
 * every second. A file gets a line about them after 10 seconds without output.
 */
export function createProgress(started: number, out: NodeJS.WriteStream): Progress {
  const underWay = new Map<object, { name: string; since: number; latest: string }>();
  let lastPrinted = Date.now();
  let expectedEnd = 0;

  const elapsed = (): number => Math.round((Date.now() - started) / 1000);
  const stamp = (): string => `${String(elapsed()).padStart(4)} s  `;
  const erase = (): string => (out.isTTY ? "\r\x1b[K" : "");
  const status = (): string => {
    const oldestFirst = [...underWay.values()].sort((a, b) => a.since - b.since);
    const items = oldestFirst.slice(0, 4).map(({ name, since, latest }) => {
      const seconds = `${String(Math.round((Date.now() - since) / 1000))} s`;
      return latest === "" ? `${name} ${seconds}` : `${name} ${seconds} (${latest})`;
    });
    const more =
      oldestFirst.length > items.length ? [`${oldestFirst.length - items.length} more`] : [];
    const minutes = Math.ceil((expectedEnd - Date.now()) / 60_000);
    const left = minutes > 0 ? `about ${minutes} min left: ` : "";
    return `${stamp()}… ${oneLine(left + [...items, ...more].join(", "), width - 10)}`;
  };
  const say = (text: string): void => {
    out.write(`${erase()}${stamp()}${text}\n`);
    lastPrinted = Date.now();
  };

  const ticker = setInterval(() => {
    if (underWay.size === 0) return;
    if (out.isTTY) {
      out.write(`${erase()}${status()}`);
    } else if (Date.now() - lastPrinted >= silenceSeconds * 1000) {
      out.write(`${status()}\n`);
      lastPrinted = Date.now();
    }
  }, 1000);
  ticker.unref();

  return {
    say,
    expect(seconds) {
      expectedEnd = Date.now() + seconds * 1000;
    },
    begin(name) {
      const entry = { name, since: Date.now(), latest: "" };
      underWay.set(entry, entry);
      return {
        note: (text) => {
          entry.latest = oneLine(text, 60);
        },
        end: (text) => {
          underWay.delete(entry);
          if (text !== undefined) say(text);
        },
      };
    },
    close() {
      clearInterval(ticker);
      out.write(erase());
    },
  };
}
