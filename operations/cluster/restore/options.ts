import type { HostContext } from "../../lib/ssh/run";

export interface RestoreCommandOptions extends HostContext {
  readonly stack: string;
  /** Snapshot to restore. If unset, snapshots are listed. */
  readonly snapshot?: string;
  readonly on?: string;
  readonly without?: readonly string[];
  readonly resetOnly?: true;
  /** Also restores volumes and databases, on blank hosts and with an empty state. */
  readonly everything?: true;
  /** File with the recovery key. Default: the stack output. */
  readonly recoveryKey?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  readonly confirmUnless: (yes: boolean) => (question: string, word: string) => Promise<boolean>;
}
