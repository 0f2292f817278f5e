/**
 * The oldest Pulumi CLI that works. Before 3.264, the engine repeats a half-done creation as another
 * creation, and Helm would refuse that after Bramble's retry has prepared an upgrade.
 */
export const oldestPulumi = "3.264.0";

export const updatePulumi = `install ${oldestPulumi} or newer from https://www.pulumi.com/docs/install/`;
