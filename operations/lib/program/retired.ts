// Releases before 0.4.0 exported these switches for the Pulumi SDK. They do nothing, and remain so
// that code which calls them still runs.

export const dropDebuggingAids = (): (() => void) => () => undefined;

export const skipEncoding = dropDebuggingAids;
