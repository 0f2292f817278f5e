// Runs before each start of Seerr. Seerr converts Overseerr's settings and database in place, and
// Overseerr cannot read the result. The backup before an update is missing in a stack without
// backups and in one that Argo CD delivers, so this keeps a copy beside the originals.
import { closeSync, cpSync, existsSync, fsyncSync, openSync, readdirSync } from "node:fs";
import { renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fieldsOf, readJson } from "./http.ts";
import { readIfThere } from "./prepare.ts";

const settingsFile = "settings.json";
const copyName = "before-seerr";

function flush(path: string): void {
  const descriptor = openSync(path, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Copies settings and database, so that a power cut leaves a whole copy or none. */
function copyData(folder: string): void {
  const partial = join(folder, `${copyName}.partial`);
  rmSync(partial, { recursive: true, force: true });
  for (const name of ["db", settingsFile].filter((one) => existsSync(join(folder, one))))
    cpSync(join(folder, name), join(partial, name), { recursive: true });
  for (const name of [...readdirSync(partial, { recursive: true, encoding: "utf8" }), "."])
    flush(join(partial, name));
  renameSync(partial, join(folder, copyName));
  flush(folder);
}

/**
 * Keeps Overseerr's data, if Seerr is about to convert it.
 *
 * @returns one line that says what was done.
 * @see https://github.com/seerr-team/seerr/blob/develop/server/lib/overseerrMerge.ts
 */
export function keepOverseerr(folder: string): string {
  const text = readIfThere(join(folder, settingsFile));
  const settings = fieldsOf(readJson(text ?? ""));
  const main = fieldsOf(settings["main"]);
  if (text === undefined || main["mediaServerType"] !== undefined) return "nothing to convert";
  // Seerr would take the file that `prepare.ts` has made for a whole Overseerr, and fail.
  if (Object.keys({ ...settings, ...main }).join() === "main,apiKey") {
    rmSync(join(folder, settingsFile));
    return `Overseerr has never run: removed its ${settingsFile}`;
  }
  // A conversion that was cut short has changed the database already, so the first copy stays.
  if (!existsSync(join(folder, copyName))) copyData(folder);
  return `Overseerr's settings and database are kept in ${copyName}`;
}

/** `keepOverseerr.ts <folder>`, called by the app's init container. */
if (process.argv[1]?.endsWith("keepOverseerr.ts") === true) {
  try {
    process.stdout.write(`${keepOverseerr(process.argv[2] ?? "/app/config")}\n`);
  } catch (error) {
    const why = error instanceof Error ? error.message : "?";
    process.stdout.write(`Overseerr's data cannot be copied: ${why}\n`);
    process.exitCode = 1;
  }
}
