import { createRequire } from "node:module";
import { log, Resource } from "@pulumi/pulumi";

/** The CommonJS module itself, because the namespace object of an `import` is read-only. */
const debuggable = createRequire(__filename)("@pulumi/pulumi/runtime/debuggable") as {
  debuggablePromise: (promise: unknown, context: unknown) => unknown;
};

/** The SDK's own debug lines. Each is a call to the engine, three for every resource. */
const ofRegistration =
  /^(Registering resource:|RegisterResource(Outputs)? RPC (prepared|finished))/;

/**
 * Stops the SDK from logging each registration, and from taking a stack trace for each promise and
 * resource. That is slow, and those of resources go into the state. `PULUMI_DEBUG_PROMISE_LEAKS`
 * keeps all of it.
 *
 * The SDK still watches its promises: without that, a program that is stuck would end well, and
 * Pulumi would delete all that it has not registered yet.
 */
export function trimDebuggingAids(): void {
  if (process.env["PULUMI_DEBUG_PROMISE_LEAKS"]) return;
  Object.assign(Resource, { callsites: () => [] });
  const { debug } = log;
  const filtered: typeof debug = (line, ...rest) =>
    ofRegistration.test(line) ? Promise.resolve() : debug(line, ...rest);
  Object.assign(log, { debug: filtered });
  const watch = debuggable.debuggablePromise;
  debuggable.debuggablePromise = (promise, context) => {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 0;
    const watched = watch(promise, context);
    Error.stackTraceLimit = limit;
    return watched;
  };
}
