// All that Bramble relies on in the Pulumi SDK beyond its public API. After an update of the SDK,
// test/components/engine/sdk.test.ts shows which of these assumptions no longer hold.
import type { runtime } from "@pulumi/pulumi";
import { isGrpcError } from "@pulumi/pulumi/errors";
import { ResourceMonitorClient } from "@pulumi/pulumi/proto/resource_grpc_pb";
import { isConfigSecret } from "@pulumi/pulumi/runtime/config";
import { leakedPromises } from "@pulumi/pulumi/runtime/debuggable";
import { getEngine, getMonitor, rpcKeepAlive } from "@pulumi/pulumi/runtime/settings";
import * as state from "@pulumi/pulumi/runtime/state";

declare module "@pulumi/pulumi/runtime/config" {
  /** Whether a full key (`project:name`) is encrypted. */
  export function isConfigSecret(key: string): boolean;
}

declare module "@pulumi/pulumi/runtime/debuggable" {
  /** Returns and clears the pending promises. Otherwise the SDK reports each of them at exit. */
  export function leakedPromises(): unknown;
}

declare module "@pulumi/pulumi/runtime/settings" {
  /** The connection to the engine or to its mock. */
  export function getMonitor(): unknown;
}

export { isConfigSecret, leakedPromises, rpcKeepAlive };

const { getStore, getLocalStore } = state as {
  getStore?: () => { settings: { options: { engineAddr?: string } } };
  getLocalStore?: () => unknown;
};

/** An object that stands for this run of the engine. Undefined under mocks, and without an engine. */
export function engineRun(): object | undefined {
  const monitor = getMonitor() as object | undefined;
  // No `instanceof`: a test may have set its mocks with another copy of the SDK.
  return getEngine() === undefined || monitor === undefined || "mocks" in monitor
    ? undefined
    : monitor;
}

export const engineAddress = (): string | undefined => getStore?.().settings.options.engineAddr;

/** Whether a call of the SDK has failed because the engine, or the SDK after it, has hung up. */
export const isFromEndedRun = (error: Error): boolean =>
  (isGrpcError(error) || error.message === "Channel has been shut down") &&
  /[\\/]@pulumi[\\/]/.test(error.stack ?? "");

/** Makes the SDK fail the program for an error without printing it, as the engine can ask for. */
export function markAsReported(error: Error): void {
  const key = "pulumi-error-already-reported";
  const { metadata } = error as { metadata?: { set(key: string, value: string): void } };
  if (metadata) metadata.set(key, "true");
  else Reflect.set(error, "metadata", new Map([[key, "true"]]));
}

/** The arguments and variables with which Node asks an engine for its version, and prints a refusal. */
export function versionQuestion(address: string, range: string) {
  const program = `require(process.argv[1]).requirePulumiVersion(process.argv[2]).catch((error) => {
    console.log(error.message);
    process.exitCode = 1;
  })`;
  const args = ["-e", program, require.resolve("@pulumi/pulumi/runtime/settings"), range];
  return { args, env: { PULUMI_NODEJS_ENGINE: address } };
}

/** An object that stands for this inline run of the Automation API: each has a store of its own. */
export const inlineRun = (): unknown => getLocalStore?.();

/** The SDK keeps no list of its inline runs, but each has this listener for as long as it lasts. */
export const countInlineRuns = (): number =>
  process.listeners("unhandledRejection").filter((one) => String(one).includes("errorSet")).length;

/** Whether this copy of the SDK has made the connection to the engine. */
export const hasOwnConnection = (): boolean => getMonitor() instanceof ResourceMonitorClient;

/**
 * Calls a function as each later run begins, which the SDK does by setting the global `stackResource`.
 * If the function throws, that run fails before it registers anything.
 *
 * @returns false if this SDK has no such global.
 */
export function onEachRun(begin: () => void): boolean {
  if (!Object.hasOwn(globalThis, "stackResource")) return false;
  let current: unknown = Reflect.get(globalThis, "stackResource");
  Object.defineProperty(globalThis, "stackResource", {
    get: () => current,
    set: (value: unknown) => {
      begin();
      current = value;
    },
  });
  return true;
}

/** The parts of the engine's request that are read here. The generated code has no types. */
export interface RegisterRequest {
  getType(): string;
  getName(): string;
  getCustom(): boolean;
  getParent(): string;
  getProvider(): string;
  getDeletedwith(): string;
  getProtect(): boolean | undefined;
  getRetainondelete(): boolean | undefined;
  getDependenciesList(): string[];
  getAliasesList(): Alias[];
  getAdditionalsecretoutputsList(): string[];
  getIgnorechangesList(): string[];
  getReplaceonchangesList(): string[];
  getObject(): Properties | undefined;
}

/** An alias: either a whole URN, or the parts that differ from the resource's present URN. */
interface Alias {
  getUrn(): string;
  getSpec(): Record<"getName" | "getType" | "getParenturn", () => string> | undefined;
}

interface Properties {
  toJavaScript(): Record<string, unknown>;
}

/** Like {@link RegisterRequest}, for the registered outputs of a component. */
interface OutputsRequest {
  getUrn(): string;
  getOutputs(): Properties | undefined;
}

/** The parts of the engine's response that are not empty. */
export interface RegisterResponse {
  getUrn(): string;
  getId(): string;
  getObject(): Properties;
}

/** The parts that are read here of a request to read a resource. */
export type ReadRequest = Pick<RegisterRequest, "getParent" | "getType" | "getName">;

type Method<Request, Response = object> = (
  request: Request,
  callback: (error: null, response: Response) => void,
) => void;

/** What `setMocks` puts in the place of the engine. Its methods can be replaced. */
interface MockMonitor extends Record<
  "readResource" | "existsResource" | "call" | "registerResourceHook" | "registerErrorHook",
  Method<ReadRequest>
> {
  mocks: runtime.Mocks;
  registerResource: Method<RegisterRequest, RegisterResponse>;
  registerResourceOutputs: Method<OutputsRequest>;
}

/** The mocks that `setMocks` was given. Undefined if nobody has called it. */
export const givenMocks = (): runtime.Mocks | undefined =>
  (getMonitor() as Partial<MockMonitor> | undefined)?.mocks;

/** Replaces parts of the engine's mock. Call it after `setMocks`. */
export function replaceInMock(parts: Partial<MockMonitor>): void {
  Object.assign(getMonitor() as MockMonitor, parts);
}

/**
 * A response of the engine for any copy of the SDK. The user's folder may have a newer copy than
 * Bramble's, which reads fields that Bramble does not know. Those are empty, as they would be in the
 * response of an older engine.
 */
export function response<Getters extends object>(getters: Getters): Getters {
  return new Proxy(getters, {
    get(known, name): unknown {
      if (name in known || typeof name !== "string") return Reflect.get(known, name);
      if (/^get\w+List$/.test(name)) return () => [];
      if (/^get\w+Map$/.test(name)) return () => new Map();
      // Zero is false too, and it is the first value of every enum, such as a result's `SUCCESS`.
      return /^(get|has)[A-Z]/.test(name) ? () => 0 : undefined;
    },
  });
}
