import { z } from "zod";

/** What `facts.sh` finds on a host before it is prepared. */
export const nodeProfile = z
  .object({
    hostname: z.string(),
    model: z.string().describe("Board or product"),
    os: z.string(),
    kernel: z.string(),
    arch: z.enum(["amd64", "arm64"]),
    bits: z.number().int().min(0),
    cpus: z.number().int().min(0),
    memoryMb: z.number().int().min(0).describe("MiB"),
    cgroup: z.enum(["v1", "v2"]),
    disk: z.enum(["sd", "ssd", "hdd", "virtual"]).describe("The disk under /var/lib"),
    diskFreeMb: z.number().int().min(0).describe("MiB free under /var/lib"),
    interface: z.string().describe("Of the default route; may be empty"),
  })
  .meta({ id: "ClusterNodeProfile", description: "A host, as in `pulumi stack output nodes`" });

export type NodeProfile = z.output<typeof nodeProfile>;
