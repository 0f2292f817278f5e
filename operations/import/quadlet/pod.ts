import { serviceOf } from "./container";
import { type Library, podmanName } from "./library";
import { type Unit, valueOf } from "./unit";
import type { Service } from "../model";
import type { Command } from "./options";
import { dataPrograms, imagesOf } from "../../../catalogue/databases";

export function podOf({ options }: Command, { need, maker }: Library): Unit | undefined {
  const option = options.findLast(({ flag }) => flag === "pod");
  if (option === undefined) return undefined;
  return (
    maker("pod", option.value, option.unit) ??
    need(option.value.replace(/(\.pod)?$/, ".pod"), option)
  );
}

/** The containers that name a pod. */
export const membersOf = (pod: Unit, { near }: Library): Unit[] =>
  near(pod).filter(({ entries }) => valueOf(entries, "Container", "Pod") === pod.file);

const textOf = ({ options }: Command, flags: RegExp) =>
  options.flatMap(({ flag, value }) => (flags.test(flag) ? [value] : [])).join("\n");

/**
 * How likely a member is the one that listens at its pod's published ports. The units do not say.
 */
function likelihood(member: Command, pod: Command): number {
  const ports = textOf(pod, /^publish$/).match(/\d+(?=(\/\w+)?$)/gm) ?? [];
  const own = textOf(member, /^(expose|health-cmd|exec)$/).split(/\D+/);
  const helper = new RegExp(`${imagesOf(dataPrograms)}|memcached|meili|gotenberg|tika`);
  const signs = [
    [-8, helper.test(textOf(member, /^image$/))],
    [4, ports.some((port) => own.includes(port))],
    [3, member.unit.name === pod.unit.name],
    [2, /(^|[-_])(app|web|server|frontend|nginx|caddy)$/.test(member.unit.name)],
    [1, /localhost|127\.0\.0\.1/.test(textOf(member, /^env$/))],
  ] as const;
  return signs.reduce((sum, [weight, holds]) => sum + (holds ? weight : 0), 0);
}

/** Makes services of the members of a pod: one gets its network, and the others join that one. */
export function podServices(
  pod: Command,
  members: readonly Command[],
  library: Library,
): Service[] {
  // A member that names a network, such as a VPN, is not on that of the pod.
  const joining = members.filter(({ options }) => !options.some(({ flag }) => flag === "network"));
  const first = (joining.length > 0 ? joining : members).reduce((a, b) =>
    likelihood(b, pod) > likelihood(a, pod) ? b : a,
  );
  const name = podmanName(pod.unit, pod.options.findLast(({ flag }) => flag === "name")?.value);
  const options = pod.options.filter(({ flag }) => flag !== "name");
  const shared = options.filter(({ flag }) => /^(volume|userns|shm-size|device)$/.test(flag));
  const services = members.map((member) =>
    serviceOf(member, { options: member === first ? options : shared, names: [name] }, library),
  );
  // Podman writes the names of a pod and its members into their /etc/hosts.
  const settings = services.map(({ values }) => [values["environment"], values["command"]]);
  const words = new Set(JSON.stringify(settings).split(/[^\w.-]+/));
  const local = [name, ...services.map(({ values }) => String(values["container_name"]))]
    .filter((host) => words.has(host))
    .map((host) => `${host}=127.0.0.1`);
  return services.map((service) => {
    if (!joining.some(({ unit }) => unit.name === service.name)) return service;
    const hosts = [service.values["extra_hosts"] ?? [], [...new Set(local)]].flat();
    const added =
      service.name === first.unit.name
        ? hosts.length > 0 && { extra_hosts: hosts }
        : { network_mode: `service:${first.unit.name}` };
    return { ...service, values: { ...service.values, ...added } };
  });
}
