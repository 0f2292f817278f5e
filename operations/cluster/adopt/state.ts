import { createHash, randomUUID } from "node:crypto";
import {
  replacedState,
  secretInState as secret,
  type State,
} from "../../../components/engine/state";
import type { Registration } from "../../lib/program/inProcess";
import { projectName } from "../../lib/stackFile/read";
import { isGenerated } from "./generated";
import { formsOf } from "../../../config/stored/keyring";

/** ID and outputs of a generated value, in the format of its provider. */
interface Generated {
  readonly id: string;
  readonly outputs: Readonly<Record<string, unknown>>;
  readonly secretOutputs: readonly string[];
}

type Maker = (value: string, inputs: Registration["inputs"]) => Generated;

const makers: Readonly<Record<string, Maker>> = {
  "random:index/randomPassword:RandomPassword": (value, inputs) => ({
    id: "none",
    outputs: {
      __meta: '{"schema_version":"3"}',
      id: "none",
      result: secret(value),
      lower: true,
      upper: true,
      numeric: true,
      number: inputs["numeric"] ?? true,
      minLower: 0,
      minUpper: 0,
      minNumeric: 0,
      minSpecial: 0,
    },
    secretOutputs: ["bcryptHash", "result"],
  }),
  "random:index/randomUuid:RandomUuid": (value) => ({
    id: value,
    outputs: { id: value, result: value },
    secretOutputs: [],
  }),
  "tls:index/privateKey:PrivateKey": (value) => {
    const id = createHash("sha1").update(value).digest("hex");
    const { open, pem } = formsOf(value);
    const secrets = { privateKeyOpenssh: value, privateKeyPem: pem, privateKeyPemPkcs8: pem };
    const hidden = Object.entries(secrets).map(([name, text]) => [name, secret(text)] as const);
    const outputs = {
      __meta: '{"schema_version":"1"}',
      id,
      // These defaults are for other algorithms, but the provider replaces a key that lacks them.
      ecdsaCurve: "P224",
      rsaBits: 2048,
      publicKeyOpenssh: `${open}\n`,
      ...Object.fromEntries(hidden),
    };
    return { id, outputs, secretOutputs: Object.keys(secrets) };
  },
};

/** Returns the resource and all its parent components, outermost first. */
function withParents(
  { urn, parent }: Registration,
  byUrn: ReadonlyMap<string, Registration>,
): string[] {
  const above = parent === undefined ? undefined : byUrn.get(parent);
  return [...(above === undefined ? [] : withParents(above, byUrn)), urn];
}

export interface AdoptedState {
  readonly stack: string;
  /** The state that the stack has now. */
  readonly exported: State;
  /** The resources that the program registers. */
  readonly registrations: readonly Registration[];
  /** Values by the name of the generated resource. Secret. */
  readonly values: ReadonlyMap<string, string>;
  /** Versions of the providers `random` and `tls` that the program uses. */
  readonly versions: Readonly<Record<string, string>>;
}

/**
 * Builds a state for `pulumi stack import`: the generated values, with the inputs from the program,
 * and all components, because a Helm release can only be imported into an existing one. The next
 * `up` keeps them and creates everything else. Importing values by ID does not work: it ignores
 * inputs such as `special` and `keepers`, and the resulting diff would replace the value.
 *
 * @returns the state as text, with secrets in plain text.
 * @throws Error if the stack already has resources.
 */
export function adoptedState(options: AdoptedState): string {
  const { stack, registrations, values, versions } = options;
  const resourceCount = options.exported.resources.length;
  if (resourceCount > 0) {
    throw new Error(
      `stack ${stack} already has ${String(resourceCount)} resources: run pulumi up, or choose an empty stack`,
    );
  }
  const stackUrn = `urn:pulumi:${stack}::${projectName}::pulumi:pulumi:Stack::${projectName}-${stack}`;
  const providers = Object.entries(versions).map(([name, version]) => {
    const type = `pulumi:providers:${name}`;
    const instance = `default_${version.replaceAll(".", "_")}`;
    return {
      urn: `urn:pulumi:${stack}::${projectName}::${type}::${instance}`,
      custom: true,
      id: randomUUID(),
      type,
      inputs: { __internal: {}, version },
      outputs: { version },
    };
  });
  const providerOf = (type: string) => {
    const found = providers.find((one) => one.type.endsWith(`:${type.split(":")[0] ?? ""}`));
    return found && `${found.urn}::${found.id}`;
  };
  const byUrn = new Map(registrations.map((one) => [one.urn, one]));
  const known = registrations.filter(
    (one) => !one.custom || (isGenerated(one) && values.has(one.name)),
  );
  const urns = [...new Set(known.flatMap((one) => withParents(one, byUrn)))];
  const resources = urns.flatMap((urn) => {
    const one = byUrn.get(urn);
    if (one === undefined) return [];
    const common = { urn, type: one.type, parent: one.parent ?? stackUrn };
    const make = makers[one.type];
    const value = values.get(one.name);
    if (!one.custom || make === undefined || value === undefined) {
      return [{ ...common, custom: false }];
    }
    const { id, outputs, secretOutputs } = make(value, one.inputs);
    return [
      {
        ...common,
        custom: true,
        id,
        inputs: one.inputs,
        outputs: { ...outputs, ...one.inputs },
        provider: providerOf(one.type),
        additionalSecretOutputs: secretOutputs,
      },
    ];
  });
  const base = [{ urn: stackUrn, custom: false, type: "pulumi:pulumi:Stack" }, ...providers];
  return replacedState(options.exported, [...base, ...resources]);
}
