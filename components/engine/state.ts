import { parseJsonQuietly } from "../../config/read/parseQuietly";

/** A resource in Pulumi's state. */
export interface StateResource<Inputs = Properties, Outputs = Properties> {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
  /** URN and ID of its provider. */
  readonly provider?: string;
  readonly inputs?: Inputs;
  readonly outputs?: Outputs;
  /** When it was created, in RFC 3339. */
  readonly created?: string;
  /** The URNs of the resources that it depends on. */
  readonly dependencies?: readonly string[];
  readonly deletedWith?: string;
  readonly retainOnDelete?: boolean;
  /** It has been replaced, and Pulumi still has to delete it. */
  readonly delete?: boolean;
  /** It was deleted for a replacement, which Pulumi still has to create. */
  readonly pendingReplacement?: boolean;
}

type Properties = Readonly<Record<string, unknown>>;

/** The state of a stack. A reader may name the inputs and outputs that it looks at. */
export interface State<Resource = StateResource> {
  /** Each resource comes after those that it depends on. */
  readonly resources: readonly Resource[];
  /** Operations whose end was never recorded, because the CLI was killed. */
  readonly pending: readonly { readonly type: string; readonly resource: Resource }[];
  /** As the CLI has printed it. */
  readonly text: string;
}

interface Exported<Resource> {
  readonly deployment?: {
    readonly resources?: Resource[] | null;
    readonly pending_operations?: State<Resource>["pending"] | null;
  } | null;
}

/** The key and the value that mark an object in the state as a secret. */
const [signature, secretMark] = [
  "4dabf18193072939515e22adb298388d",
  "1b47061264138c4ac30d75fd1eb44270",
];

/** A secret in the format of the state. The CLI encrypts it on import. */
export function secretInState(value: string): object {
  return { [signature]: secretMark, plaintext: JSON.stringify(value) };
}

function reveal(_key: string, value: unknown): unknown {
  const { [signature]: mark, plaintext } = (value ?? {}) as Properties;
  return mark === secretMark && typeof plaintext === "string" ? parse(plaintext) : value;
}

/** Parses JSON, and puts the value of each decrypted secret in its place. */
function parse(text: string): unknown {
  // A reviver makes the parser many times slower, and every preview reads the state.
  const reviver = text.includes('"plaintext"') ? reveal : undefined;
  return parseJsonQuietly(text, "what pulumi stack export printed", reviver);
}

/**
 * Parses the output of `pulumi stack export`. Secrets are plain values if it ran with
 * `--show-secrets`, and objects with a `ciphertext` otherwise.
 *
 * @throws Error with one line, which quotes nothing of the text.
 */
export function parseState<Resource = StateResource>(text: string): State<NoInfer<Resource>> {
  const { deployment } = (parse(text) ?? {}) as Exported<Resource>;
  if (deployment === undefined) throw new Error("pulumi stack export printed no state");
  const pending = deployment?.pending_operations ?? [];
  return { resources: deployment?.resources ?? [], pending, text };
}

/**
 * Reads the state of a stack. That needs no lock.
 *
 * @param cli runs the Pulumi CLI and returns its output.
 */
export async function readState<Resource = StateResource>(
  cli: (args: readonly string[]) => Promise<string>,
  stack: string,
  { showSecrets = false } = {},
): Promise<State<NoInfer<Resource>>> {
  const flags = showSecrets ? ["--show-secrets"] : [];
  return parseState<Resource>(await cli(["stack", "export", ...flags, "--stack", stack]));
}

/**
 * The text for `pulumi stack import` that puts other resources in place of all that a state has.
 *
 * @throws Error if the state is in a format that the resources are not written for.
 */
export function replacedState({ text }: State, resources: readonly object[]): string {
  const { version, deployment } = JSON.parse(text) as { version: number; deployment: object };
  if (resources.length > 0 && ![3, 4].includes(version))
    throw new Error(`Pulumi's state has version ${version}, not 3 or 4: update Bramble`);
  const replaced = { ...deployment, resources, pending_operations: [] };
  return JSON.stringify({ version, deployment: replaced });
}
