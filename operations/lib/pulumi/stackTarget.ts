/** The stack and folder that a command works on. */
export interface StackTarget {
  readonly stack: string;
  /** Folder of the stack file. Records are written below it. */
  readonly directory: string;
  /** Prints to the user. */
  readonly print: (text: string) => void;
}
