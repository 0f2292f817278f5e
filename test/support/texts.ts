import * as fc from "fast-check";
import { survivesPulumi } from "../../config/read/goYaml";

const piece = fc.constantFrom(
  ...["022", "1.10", "yes", "null", "~", "0x1f", "0X1f", "12345678901234567890", "1_000", "53:53"],
  ...["2026-01-31", "True", ".inf", "1e3", "/etc/a.b", "a", "word".repeat(12), "---", "...", "<<"],
  ...["\n", "\n", "\n", "\r\n", " ", " ", "\t", "ä", "😀", "\0", "\x7f", "\x85", "\xa0", "\u2028"],
  ...["\ufeff", ..."# : ? , [ ] { } - ' \" \\ & * ! | > % @ ` = $".split(" ")],
);

/** Texts that YAML easily takes for something else. */
export const anyText = fc
  .oneof(piece, fc.string({ unit: piece, maxLength: 6 }))
  .filter(survivesPulumi);

const map = fc.dictionary(
  anyText.filter((key) => key !== "<<"),
  anyText,
  { maxKeys: 4, noNullPrototype: true },
);

/** Such texts as keys and values, in maps and lists. */
export const rowOfTexts = fc.record(
  { text: anyText, map, list: fc.array(fc.oneof(anyText, map), { maxLength: 4 }) },
  { noNullPrototype: true },
);
