import { z } from "zod";
import { between, dnsLabel, matching, plain } from "../values/fields";
import type { HostConfig } from "./hosts";
import { problem, type Problems } from "../problems/problems";

/** The UPS that the hosts are plugged into: `bramble:ups`. */
export const ups = z.strictObject({
  host: dnsLabel.optional().describe("The host of this cluster that has the UPS's USB cable."),
  server: matching(/^[\w.-]+@[\w.-]+(:\d+)?$/, "is not a UPS of a NUT server (such as ups@nas.lan)")
    .optional()
    .describe("Instead of `host`: the UPS of a NAS or another NUT server, such as `ups@nas.lan`."),
  driver: plain("a NUT driver (such as usbhid-ups)")
    .default("usbhid-ups")
    .describe("With `host`: NUT's driver for this UPS."),
  shutdownAt: between(5, 95)
    .optional()
    .describe("Percent of charge at which apps and hosts are shut down. Default: 30."),
});

/** What the rules of this section read. */
interface Sections {
  readonly ups: z.output<typeof ups>;
  readonly hosts: readonly HostConfig[];
}

export function* upsProblems({ ups, hosts }: Sections): Problems {
  if (ups.shutdownAt !== undefined && ups.server === undefined && ups.host === undefined)
    yield problem(
      "ups",
      "name the UPS: `host` (it has the USB cable) or `server` (a NAS); without it no host is shut down",
    );
  if (ups.server !== undefined && ups.host !== undefined)
    yield problem("ups", "name either `host` (it has the USB cable) or `server` (a NAS), not both");
  if (ups.host !== undefined && !hosts.some(({ name }) => name === ups.host))
    yield problem("ups.host", `${ups.host} is not the name of a host in \`hosts\``);
}
