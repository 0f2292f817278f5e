// Some programs go to pods as text. A pod must restart for new code, but not for a better comment.
import { checksum } from "./checksum";

/** Comments on lines of their own. Tests check that the shipped programs have no others. */
const comments = {
  ts: /^[ \t]*(\/\/.*|\/\*\*[\s\S]*?\*\/)$/gm,
  sh: /^[ \t]*#(?!!).*$/gm,
};

/** A program without its comments and its empty lines. Other files stay as they are. */
export function withoutComments(file: string, text: string): string {
  const pattern = file.endsWith(".ts") ? comments.ts : file.endsWith(".sh") && comments.sh;
  return pattern ? text.replaceAll(pattern, "").replaceAll(/^\n/gm, "") : text;
}

/** A checksum of programs, by their paths, that ignores their comments. */
export const codeChecksum = (files: Readonly<Record<string, string>>): string =>
  checksum(
    Object.fromEntries(
      Object.entries(files).map(([path, text]) => [path, withoutComments(path, text)]),
    ),
  );
