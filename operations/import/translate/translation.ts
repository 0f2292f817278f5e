import type { imagesWith } from "../images";
import type { Note } from "../notes";
import type { Ask } from "../questions";
import type { Row } from "./row";
import type { Stack } from "../stackFile/read";

/** The result of translating the projects of one import. */
export interface Translation {
  /**
   * The rows of `bramble:apps`. `origin` is the comment by which the next import recognises a row,
   * and `servers` are the apps that run its databases.
   */
  readonly apps: Map<string, { row: Row; origin: string; hasData: boolean; servers: string[] }>;
  /** Values for the encrypted config, by key. `undefined`: the files do not have it. */
  readonly secrets: Map<string, string | undefined>;
  /** One line for each part that is changed or left out: where it is, and what to do. */
  readonly notes: Note[];
}

/** What an import works with. */
export interface Context {
  readonly stack: Stack;
  /** The folder of the stack file. */
  readonly directory: string;
  readonly ask: Ask;
  readonly images: ReturnType<typeof imagesWith>;
  readonly without?: readonly string[];
  readonly replace?: boolean;
}
