// The one rule that decides between the copies of a volume. No object of the cluster can, because it
// may come from an old snapshot, and no two clocks can. So the copies speak for themselves: each backup
// appends a mark to the file `.bramble` of the folder that it reads, and a restore brings that file along.
import { type Folder, nameOfFolder } from "./folders";

/** What `examine` in move.sh finds in a folder. */
export interface Contents {
  readonly result: string;
  readonly isMissing?: boolean;
  /** The mark of its last backup. Empty if it has had none. */
  readonly mark?: string;
  /** Whether it may have changed since that backup, so that it has writes which exist nowhere else. */
  readonly isWritten: boolean;
  /** The time of its last write, in seconds. It is shown, and decides nothing. */
  readonly writtenAt?: number;
}

export interface Examined extends Contents {
  readonly folder: Folder;
  /** The last marks of the other copies that are in its `.bramble` too. */
  readonly marks?: readonly string[];
}

export const hasData = ({ result }: Contents): boolean => result !== "empty";

/** Whether a copy has all writes of another: that one has stood still since a backup which it has. */
const covers = (one: Examined, other: Examined) =>
  one === other ||
  !hasData(other) ||
  (!other.isWritten && one.marks?.includes(other.mark ?? "") === true);

/** The first copy that has all writes of the others. Undefined if there is none. */
export const newestOf = (copies: readonly Examined[]): Examined | undefined =>
  copies.find((one) => copies.every((other) => covers(one, other)));

export const lastWriteOf = ({ writtenAt }: Partial<Contents>): string =>
  writtenAt
    ? `last written ${new Date(writtenAt * 1000).toISOString().replace(".000", "")}`
    : "last written at an unknown time";

export const describeCopy = (copy: Examined): string =>
  `${nameOfFolder(copy.folder)} (${lastWriteOf(copy)})`;

/** The environment variable in which the user names the copies to go on with, separated by commas. */
export const choiceVariable = "BRAMBLE_USE_COPY";

export const chosenOf = (copies: readonly Examined[]): Examined | undefined =>
  copies.find(({ folder }) =>
    process.env[choiceVariable]?.split(",").includes(nameOfFolder(folder)),
  );

export function doubtAbout(claim: string, copies: readonly Examined[], inUse?: Examined): string {
  const full = copies.filter(hasData);
  const lines = full.map((one) => `  ${describeCopy(one)}${one === inUse ? ", in use" : ""}`);
  return [
    `the volume ${claim} has ${full.length} copies, and each may have writes that another lacks; it stays as it is:`,
    ...lines,
    `→ name the one to go on with, and the rest is kept aside: ${choiceVariable}=<one of these folders> pulumi up`,
  ].join("\n");
}
