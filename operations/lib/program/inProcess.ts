import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import {
  leakedPromises,
  type RegisterRequest,
  type RegisterResponse,
  replaceInMock,
  response,
} from "../../../components/engine/sdk";
import { markSecret, maskedValue, plainValue, secretPaths } from "./values";

/** A resource registration as sent to the Pulumi engine. */
export interface Registration {
  /** In the format of the engine: `urn:pulumi:<stack>::<project>::<types>::<name>`. */
  readonly urn: string;
  /** Its URNs in earlier versions of the program, also through an alias of a parent. */
  readonly aliases: readonly string[];
  readonly type: string;
  readonly name: string;
  /** False for component resources. */
  readonly custom: boolean;
  /** URN of the parent; undefined if the parent is the stack. */
  readonly parent: string | undefined;
  /** URN of the explicit provider. */
  readonly provider: string | undefined;
  /** URNs of the resources it depends on. */
  readonly dependsOn: readonly string[];
  readonly deletedWith: string | undefined;
  /** Inputs with secrets in plain text. Never print them. */
  readonly inputs: Readonly<Record<string, unknown>>;
  /** Inputs with secrets masked, safe to print. */
  readonly shown: Readonly<Record<string, unknown>>;
  /** Paths of secret inputs. */
  readonly secretInputs: readonly string[];
  /** Outputs marked as secret although no input is. */
  readonly additionalSecretOutputs: readonly string[];
  /** Paths of inputs that only count when the resource is created. */
  readonly ignoreChanges: readonly string[];
  /** Paths of inputs whose change replaces the resource. */
  readonly replaceOnChanges?: readonly string[];
  readonly protect: boolean;
  /** Whether the object stays in the cluster after it is removed from the program. */
  readonly retainOnDelete: boolean;
}

export interface Made {
  readonly id?: string;
  /** Outputs in addition to the inputs. */
  readonly outputs?: Readonly<Record<string, unknown>>;
}

export interface InProcessOptions {
  readonly stack: string;
  /** What `getOrganization` returns. Bramble's own program does not need it. */
  readonly organization?: string;
  /** Config values by full key (`bramble:hosts`), in the format the Pulumi CLI uses. */
  readonly config: Readonly<Record<string, string>>;
  /** Full keys of secret values. */
  readonly secretKeys: readonly string[];
  /** In a preview, resource outputs are unknown. Otherwise `make` provides them. */
  readonly preview: boolean;
  /** Called for each custom resource after its dependencies are created. */
  readonly make: (registration: Registration) => Promise<Made>;
}

/** The resources a program registered, in order of registration. */
export interface InProcessResult<T> {
  readonly registrations: readonly Registration[];
  /** Outputs that components registered, by URN, with secrets masked. */
  readonly handedOut: ReadonlyMap<string, unknown>;
  readonly outputs: T;
}

const stackType = "pulumi:pulumi:Stack";

/** Returns the URN, or undefined if it is empty or the URN of the stack. */
function urnOf(text: string): string | undefined {
  return text === "" || text.includes(`::${stackType}::`) ? undefined : text;
}

/**
 * The engine's URNs contain the types of all ancestors; those of the SDK's mocks only the parent's.
 */
export function newUrn(parent: string, type: string, name: string): string {
  const parentTypes = urnOf(parent)?.split("::")[2];
  const types = [...(parentTypes === undefined ? [] : [parentTypes]), type].join("$");
  return `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::${types}::${name}`;
}

/** Resolves the aliases of a resource as the engine does. */
function aliasesOf(request: RegisterRequest, ofParent: readonly string[]): string[] {
  const [parent, type, name] = [request.getParent(), request.getType(), request.getName()];
  const own = request.getAliasesList().map((alias) => {
    const spec = alias.getSpec();
    if (spec === undefined) return alias.getUrn();
    return newUrn(spec.getParenturn(), spec.getType() || type, spec.getName() || name);
  });
  const nameIn = (urn: string) => urn.split("::").at(-1) ?? "";
  const inherited = ofParent.flatMap((earlier) =>
    [newUrn(parent, type, name), ...own].map((urn) => {
      const ownType = urn.split("::")[2]?.split("$").at(-1) ?? type;
      // A child that is named after its parent was renamed with it.
      const isNamedAfter = nameIn(urn).startsWith(nameIn(parent));
      const rest = nameIn(urn).slice(isNamedAfter ? nameIn(parent).length : 0);
      return newUrn(earlier, ownType, isNamedAfter ? nameIn(earlier) + rest : rest);
    }),
  );
  return [...own, ...inherited];
}

/** Reads a request of the SDK to the engine. */
export function readRegistration(
  request: RegisterRequest,
  raw: Record<string, unknown>,
  aliases: readonly string[],
): Registration {
  // A provider reference is a URN followed by an ID.
  const provider = request.getProvider().split("::").slice(0, 4).join("::");
  return {
    urn: newUrn(request.getParent(), request.getType(), request.getName()),
    aliases,
    type: request.getType(),
    name: request.getName(),
    custom: request.getCustom(),
    parent: urnOf(request.getParent()),
    provider: urnOf(provider),
    dependsOn: request
      .getDependenciesList()
      .filter((urn) => urnOf(urn) !== undefined)
      .sort(),
    deletedWith: urnOf(request.getDeletedwith()),
    inputs: plainValue(raw) as Record<string, unknown>,
    shown: maskedValue(raw) as Record<string, unknown>,
    secretInputs: secretPaths(raw).sort(),
    additionalSecretOutputs: request.getAdditionalsecretoutputsList(),
    ignoreChanges: request.getIgnorechangesList(),
    replaceOnChanges: request.getReplaceonchangesList(),
    protect: request.getProtect() ?? false,
    retainOnDelete: request.getRetainondelete() ?? false,
  };
}

/**
 * Builds the engine's response: inputs and outputs, with the declared secret outputs marked as
 * secret.
 */
function answer(
  { urn, name, additionalSecretOutputs }: Registration,
  inputs: Record<string, unknown>,
  { id, outputs = {} }: Made,
): RegisterResponse {
  const marked = Object.entries(outputs).map(([key, value]) => [
    key,
    additionalSecretOutputs.includes(key) ? markSecret(value) : value,
  ]);
  const properties = { ...inputs, ...Object.fromEntries(marked) } as Record<string, unknown>;
  return response({
    getUrn: () => urn,
    getId: () => id ?? name,
    getObject: () => ({ toJavaScript: () => properties }),
  });
}

/**
 * Runs the program in this process with the Pulumi SDK; callbacks replace the engine. There is no
 * state, so every resource is treated as new.
 *
 * The SDK registers a resource only after its dependencies are created, so callbacks that do real
 * work run in the right order. After the first failure no new resource starts; running ones finish.
 *
 * @throws the first error of a callback or of the program.
 */
export async function runInProcess<T>(
  program: () => T,
  options: InProcessOptions,
): Promise<InProcessResult<T>> {
  const registrations: Registration[] = [];
  const handedOut = new Map<string, unknown>();
  const underWay = new Set<Promise<unknown>>();
  const aliasesByUrn = new Map<string, readonly string[]>();

  pulumi.runtime.setAllConfig({ ...options.config }, [...options.secretKeys]);
  await pulumi.runtime.setMocks(
    {
      newResource: ({ type }) => {
        throw new Error(`${type} is read, which the program is not known to do`);
      },
      call: ({ inputs }) => inputs as Record<string, unknown>,
    },
    "bramble",
    options.stack,
    options.preview,
    options.organization,
  );

  let failed = false;
  let stop: (error: unknown) => void = () => undefined;
  const failure = new Promise<never>((_resolve, reject) => {
    stop = (error) => {
      failed = true;
      reject(error instanceof Error ? error : new Error(String(error)));
    };
    replaceInMock({
      registerResourceOutputs(request, callback) {
        handedOut.set(request.getUrn(), maskedValue(request.getOutputs()?.toJavaScript() ?? {}));
        callback(null, {});
      },
      registerResource(request, callback) {
        if (failed) return;
        const inputs = request.getObject()?.toJavaScript() ?? {};
        const aliases = aliasesOf(request, aliasesByUrn.get(request.getParent()) ?? []);
        const registration = readRegistration(request, inputs, aliases);
        if (aliasesByUrn.has(registration.urn)) {
          stop(`two resources have the URN ${registration.urn}: give one of them another name`);
          return;
        }
        aliasesByUrn.set(registration.urn, aliases);
        if (registration.type !== stackType) registrations.push(registration);
        const work = (registration.custom ? options.make(registration) : Promise.resolve({}))
          .then((made) => {
            callback(null, answer(registration, inputs, made));
          })
          .catch(stop)
          .finally(() => underWay.delete(work));
        underWay.add(work);
      },
    });
  });
  // Without a handler, an early rejection would end the process before it is awaited.
  failure.catch(() => undefined);

  // The SDK does not catch errors thrown in an `apply`, and then waits for the value forever.
  process.on("unhandledRejection", stop);
  const outputs = program();
  try {
    // A newer SDK counts a resource whose input fails as done, and Node reports that error a turn later.
    await Promise.race([pulumi.runtime.disconnect().then(() => nextTurn()), failure]);
  } catch (error) {
    await Promise.allSettled(underWay);
    leakedPromises();
    throw error;
  } finally {
    process.off("unhandledRejection", stop);
  }
  return { registrations, handedOut, outputs };
}

/**
 * Speeds up {@link runInProcess}, in which the SDK asks Node for a stack trace for every promise.
 * Errors keep their messages.
 */
export async function withoutStackTraces<T>(work: () => Promise<T>): Promise<T> {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return await work();
  } finally {
    Error.stackTraceLimit = limit;
  }
}
