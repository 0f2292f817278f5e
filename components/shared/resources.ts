import type { core } from "@pulumi/kubernetes/types/input";

/**
 * Resource requests and the memory limit of a container.
 *
 * There is no CPU limit: on a Pi, a throttled container would fail its probes while cores are idle.
 */
export function resources(cpu: string, memory: string, memoryLimit: string) {
  return {
    requests: { cpu, memory },
    limits: { memory: memoryLimit },
  } satisfies core.v1.ResourceRequirements;
}
