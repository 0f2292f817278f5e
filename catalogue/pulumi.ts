/**
 * The oldest Pulumi CLI that works. Before 3.238, a run goes on after a hook has failed, and before
 * 3.244, most failed steps call no error hook.
 */
export const oldestPulumi = "3.244.0";

export const updatePulumi = `install ${oldestPulumi} or newer from https://www.pulumi.com/docs/install/`;
