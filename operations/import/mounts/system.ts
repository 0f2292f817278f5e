import { tunDevice } from "../../../config/apps/container";
import type { Config } from "../../../config/schema";
import { ownZone } from "../../../config/values/schedules";
import { presentZone } from "../../../config/values/timeZones";
import { kindOf } from "./disk";
import type { MountUse } from "./files";
import { fieldsOf, textOf } from "./source";

/** The sockets of container engines, and the folders that hold them or all containers. */
const engine = [
  /\/(docker|podman|containerd|crio|balena(-engine)?)\.sock$/,
  /^\/$|^(\/var)?\/run(\/user(\/\d+)?)?(\/(docker|podman|containerd)(\/.*)?)?$/,
  /^\/var\/lib\/(docker|containerd|containers)(\/(containers|volumes|storage))?$/,
];

/** Paths of the operating system, which the new host has too if it runs the same software. */
const systemPaths = [
  ["Socket", /^\/dev\/log$|^(\/var)?\/run\/.*(socket|\/pulse\/native|\/bus)$/],
  ["File", /^\/etc\/(passwd|group|hosts|hostname|resolv\.conf|os-release)$|^\/proc\/\w+info$/],
  ["File", /^\/(etc|var\/lib\/dbus)\/machine-id$|^\/etc\/ssl\/certs\/ca-certificates\.crt$/],
  [
    "Directory",
    /^\/(proc|sys|(usr\/)?lib\/(modules|firmware)|usr\/src(?!\/(?!linux|kernels))|opt\/vc)(\/|$)/,
  ],
  ["Directory", /^(\/var)?\/run\/(dbus|udev|systemd|avahi-daemon|log\/journal)(\/|$)/],
  ["Directory", /^\/(dev(\/(disk|mapper|hugepages))?|var\/log(\/journal)?|etc\/ssl\/certs)$/],
] as const;

function setZone(
  { to: { service, storage, note }, key, source }: MountUse,
  { cluster }: Config,
): void {
  if (textOf(fieldsOf(service.values["environment"])["TZ"]).trim() !== "") {
    note(key, `${source}: left out, because TZ gives the time zone`, "minor");
  } else if (
    cluster.timeZone !== undefined &&
    !source.includes("/zoneinfo/") &&
    !("TZ" in fieldsOf(service.values["environment"]))
  ) {
    note(key, `${source}: left out, because cluster.timeZone gives the time zone`, "minor");
  } else if (!("TZ" in storage.environment)) {
    const named = /\/zoneinfo\/(?:posix\/)?(.+)/.exec(source)?.[1];
    const zone = presentZone(named ?? cluster.timeZone ?? ownZone());
    storage.environment["TZ"] = zone;
    note(key, `${source}: is now TZ=${zone}; correct it if the old host had another zone`, "minor");
  }
}

/** Translates a mount of a part of the host's system. Returns false for any other path. */
export function mountSystem(use: MountUse, config: Config): boolean {
  const { to, key, source, target, readOnly } = use;
  const { storage, note } = to;
  const isSocket = !source.startsWith("/dev/") && kindOf(source, target) === "socket";
  const type = isSocket ? "Socket" : systemPaths.find(([, form]) => form.test(source))?.[0];
  if (engine.some((form) => form.test(source) || (isSocket && form.test(target)))) {
    note(key, `${source}: left out, as there is no Docker: turn off what needs it`, "stops");
  } else if (/^\/etc\/(localtime|timezone|TZ)$/.test(target)) {
    setZone(use, config);
  } else if (type !== undefined) {
    const rest = { ...(type !== "Directory" && { type }), ...(readOnly && { readOnly }) };
    const isUnsaved = !isSocket && !readOnly;
    storage.volumes[target] = { hostPath: source, ...rest, ...(isUnsaved && { backup: false }) };
    storage.needsNode = true;
    note(key, `${target}: is ${source} of the host in \`node\`, where it has to exist`);
  } else if (source === "/dev/null") {
    storage.files[target] = "";
  } else if (source === "/dev/shm") {
    storage.volumes[target] = { tmpfs: "1Gi" };
  } else if (/^\/dev\/u?random$/.test(source)) {
    // Every container has these already, and listing one under `devices` would make it privileged.
  } else if (/^\/dev\/(?!shm\/)/.test(source)) {
    storage.devices.push(source === target ? source : `${source}:${target}`);
    storage.needsNode ||= source !== tunDevice;
  } else return false;
  return true;
}
