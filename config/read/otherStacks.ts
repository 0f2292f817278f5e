import { existsSync, readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import { valueAt } from "../problems/problems";
import { holdsEncrypted, readPulumiConfig } from "./pulumiConfig";
import { stackFileIn } from "./stackFile";

/** What a stack file shows of its secrets without the passphrase. */
export interface EncryptedFile {
  readonly stack: string;
  /** The encrypted values, by full key. */
  readonly encrypted: Readonly<Record<string, unknown>>;
  /** False if another secrets provider encrypts the stack. */
  readonly hasPassphrase: boolean;
}

/** Undefined if the stack has no file, or one that Pulumi could not run either. */
export function encryptedFile(stack: string, directory: string): EncryptedFile | undefined {
  try {
    const file = readPulumiConfig(stack, directory);
    if (file === undefined) return undefined;
    const encrypted = Object.entries(file.values).filter(([, value]) => holdsEncrypted(value));
    const hasPassphrase = valueAt(file.documents[0]?.value, ["encryptionsalt"]) !== undefined;
    return { stack, encrypted: Object.fromEntries(encrypted), hasPassphrase };
  } catch {
    return undefined;
  }
}

/** The files of the project's other stacks that have secrets, in the order of their names. */
export function otherStacks(stack: string, directory: string): EncryptedFile[] {
  const folder = dirname(stackFileIn(stack, directory));
  return (existsSync(folder) ? readdirSync(folder).sort() : [])
    .flatMap((file) => {
      const name = /^Pulumi\.(.+)\.\w+$/.exec(file)?.[1] ?? stack;
      const isOther = name !== stack && basename(stackFileIn(name, directory)) === file;
      return isOther ? (encryptedFile(name, directory) ?? []) : [];
    })
    .filter(({ encrypted }) => Object.keys(encrypted).length > 0);
}
