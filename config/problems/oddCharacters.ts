// Characters that come with text from web pages and word processors, and that look like others.

/** Control characters, and all white space but the plain space. */
const invisible = /(?! )[\p{Cc}\p{Cf}\p{Z}]/gu;

const kinds = [
  [/(?! )\p{Zs}/u, "a no-break space: replace it with a plain space"],
  [/\p{Cf}/u, "an invisible character, such as a zero-width space: type it again"],
  [/[“”„‘’‚«»]/, 'typographic quotes: replace them with straight ones (")'],
  [/[‐-―−]/, "a typographic dash: replace it with -"],
] as const;

/**
 * Describes an odd character in a text, with the fix. The result completes the sentence "… has ".
 */
export const oddCharacterIn = (text: string): string | undefined =>
  kinds.find(([pattern]) => pattern.test(text))?.[1];

/** Puts a text on one line, and writes invisible characters as codes such as `\u00a0`. */
export const visible = (text: string): string =>
  text.replaceAll(invisible, (one) =>
    one === "\n" ? "\\n" : `\\u${(one.codePointAt(0) ?? 0).toString(16).padStart(4, "0")}`,
  );

/** Whether a line begins or ends with an invisible character, or stands in typographic quotes. */
export const hasOddEnds = (text: string): boolean =>
  /^(?:(?! )[\p{Zs}\p{Cf}].*|.*(?! )[\p{Zs}\p{Cf}]|[“”„‘’][^“”„‘’\n]*[“”‘’])$/u.test(text);
