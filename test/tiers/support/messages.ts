import type { Registration } from "../../../operations/lib/program/inProcess";
import type { Fields } from "../../../operations/lib/program/values";

/** What a test asks of a run; JSON in the variable BRAMBLE_TEST_RUN. */
export interface Watch {
  /** Where the test listens. It answers a held resource with a line of its name. */
  readonly socket: string;
  /** Resources that wait for the test before the engine hears of them. */
  readonly hold: readonly string[];
  readonly dialAttempts: number | undefined;
}

/** File in a stack's folder with one character for each run that was to repeat all commands. */
export const roundsFile = "rounds";

/** What the program tells the test, a line of JSON each. Secrets are in clear. */
export type FromProgram =
  | { readonly kind: "begin"; readonly registration: Registration }
  | { readonly kind: "end"; readonly urn: string; readonly outputs: Fields };
