/** The stack and folder that a command works on. */
export interface StackTarget {
  readonly stack: string;
  /** Folder of the stack file. Records are written below it. */
  readonly directory: string;
  readonly print: (text: string) => void;
}

/** The target of a command that connects to hosts over SSH. */
export interface StackTargetWithIdentity extends StackTarget {
  /** Private key file. Default: the ssh-agent and your default keys. */
  readonly identity?: string;
}
