/**
 * Runs the code that declares resources with stack traces of one line. The SDK takes a trace for each of
 * its promises and maps it to the sources, which is a sixth of a preview's work. It shows those traces
 * only with PULUMI_DEBUG_PROMISE_LEAKS, so that variable also brings back the whole trace of an error.
 */
export function withShortTraces<T>(declare: () => T): T {
  const limit = Error.stackTraceLimit;
  if (!process.env["PULUMI_DEBUG_PROMISE_LEAKS"]) Error.stackTraceLimit = Math.min(limit, 1);
  try {
    return declare();
  } finally {
    Error.stackTraceLimit = limit;
  }
}
