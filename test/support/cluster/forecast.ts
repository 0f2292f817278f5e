/** What a preview has said about the update of one app. */
export interface Forecast {
  readonly isUndone: boolean;
  readonly stops: readonly string[];
  /** The apps that only an undo stops. */
  readonly undoStops: readonly string[];
}

const namesIn = (list = "") => list.split(/, | and /).filter((name) => /^[\w-]+$/.test(name));

export function forecastOf(preview: string, app: string): Forecast | undefined {
  const pattern = new RegExp(
    `^${app}: the update stops (.*?)\\. A crash would (not )?be undone.*`,
    "m",
  );
  const [line, stops, not] = pattern.exec(preview) ?? [];
  if (line === undefined) return undefined;
  const undoStops = namesIn(/That would briefly stop ([^.]*)/.exec(line)?.[1]);
  return { isUndone: not === undefined, stops: namesIn(stops), undoStops };
}
