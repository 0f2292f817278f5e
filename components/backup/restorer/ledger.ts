// Typed access to the ledger. `Ledger` in objects.ts says what each key means.
import type { Api } from "../../cluster/client.ts";
import type { Outcome, Restored } from "./jobs.ts";
import { type Ledger, ledgerName } from "./objects.ts";
import { pathOf } from "../../cluster/kinds.ts";

/** What the ledger knows of one volume or database. Each field is stored as `<field>.<tag>`. */
export interface Entry {
  /** The time of its newest backup. */
  readonly saved?: string;
  /** The number of that backup. Unlike a time, it does not depend on a host's clock. */
  readonly generation?: number;
  /** The repositories that have that backup. */
  readonly places?: readonly string[];
  /** When the user gave its data up. */
  readonly emptied?: string;
  /** Whether a database is known not to be older than its newest backup. */
  readonly compared?: boolean;
  /** Why its data is not back yet. */
  readonly waits?: string;
}

/** The fields that are stored as JSON. They are parsed only where they are needed. */
interface Reports {
  readonly made?: Outcome;
  readonly restored?: Restored;
}

export function entryOf(ledger: Ledger, tag: string): Entry {
  const text = (field: keyof Entry) => ledger[`${field}.${tag}`];
  const [generation, compared] = [text("generation"), text("compared")];
  return {
    saved: text("saved"),
    generation: generation === undefined ? undefined : Number(generation),
    places: text("places")?.split(" "),
    emptied: text("emptied"),
    compared: compared === undefined ? undefined : compared === "true",
    waits: text("waits"),
  };
}

/** The backups that runs of Pulumi have made and left in the ledger for the restorer. */
export const madeIn = (ledger: Ledger): [tag: string, Outcome][] =>
  Object.entries(ledger).flatMap(([key, text]) =>
    key.startsWith("made.") && text !== undefined
      ? [[key.slice("made.".length), JSON.parse(text) as Outcome]]
      : [],
  );

/** The ledger during one round. Later steps read what earlier steps have changed. */
export interface Draft {
  readonly data: Record<string, string | undefined>;
  /** A merge patch, in which `null` removes a key. */
  readonly changes: Record<string, string | null>;
}

export const draftOf = (ledger: Ledger): Draft => ({ data: { ...ledger }, changes: {} });

function setKey({ data, changes }: Draft, key: string, text: string | undefined): void {
  if (data[key] === text) return;
  data[key] = text;
  changes[key] = text ?? null;
}

type Fields = Entry & Reports;

function textOf(value: Fields[keyof Fields]): string | undefined {
  if (typeof value !== "object") return value?.toString();
  return "result" in value ? JSON.stringify(value) : value.join(" ");
}

/** Sets a field of a volume or database. `undefined` removes it. */
export function setField<Field extends keyof Fields>(
  draft: Draft,
  tag: string,
  field: Field,
  value: Fields[Field],
): void {
  setKey(draft, `${field}.${tag}`, textOf(value));
}

/** Records that all places of this destination have listed their backups. */
export function setListed(draft: Draft, destination: string): void {
  setKey(draft, "listed", destination);
}

/** Writes only the changed keys, because commands write other keys at the same time. */
export async function saveLedger(api: Api, home: string, { changes }: Draft): Promise<void> {
  if (Object.keys(changes).length === 0) return;
  await api(pathOf("configmaps", home, ledgerName), "PATCH", { data: changes });
}
