import type { Config } from "../../../config/schema";
import { kindOf } from "./mountsDisk";
import type { Target } from "./mountsFiles";
import { fieldsOf, type SourceMount } from "./mountsSource";

/** The sockets of container engines, and the folders that hold them or all containers. */
const engine =
  /\/(docker|podman|containerd|crio|balena(-engine)?)\.sock$|^\/(var\/?)?(run(\/user(\/\d+)?)?)?$|^(\/var)?\/(run|lib)(\/user\/\d+)?\/(docker|podman|containerd|containers)(\/|$)/;

const systemFile =
  /^\/etc\/(passwd|group|shadow|hosts|hostname|resolv\.conf|machine-id|os-release|ssl\/certs\/ca-certificates\.crt)$|^\/var\/lib\/dbus\/machine-id$|^\/proc\/\w+info$/;

const systemFolder =
  /^\/(proc|sys|(var\/)?run(?!\/(media|secrets)\/)|(usr\/)?lib\/(modules|firmware)|usr\/src|boot|opt\/vc|var\/log|etc\/ssl\/certs)(\/|$)|^\/(dev|etc)$|^\/dev\/(disk|mapper|hugepages|mqueue|shm\/.*)$/;

const zoneFile = /^\/etc\/(localtime|timezone|TZ)$/;

function setZone({ service, storage, note }: Target, { source }: SourceMount, { media }: Config) {
  if ("TZ" in fieldsOf(service.values["environment"])) {
    note("volumes", `${source}: left out, because TZ gives the time zone`);
  } else if (!("TZ" in storage.environment)) {
    const usual = media.enabled ? media.timeZone : Intl.DateTimeFormat().resolvedOptions().timeZone;
    const zone = /\/zoneinfo\/(.+)/.exec(source)?.[1] ?? usual;
    storage.environment["TZ"] = zone;
    note("volumes", `${source}: is now TZ=${zone}; correct it if the old host had another zone`);
  }
}

/** Returns what to do with a mount that is part of the host's system; `undefined` for other mounts. */
export function systemMount(mount: SourceMount, config: Config) {
  const { key, source, target: path, readOnly } = mount;
  const ofHost = (type: "Directory" | "File" | "Socket") => (target: Target) => {
    target.storage.volumes[path] = {
      hostPath: source,
      ...(type !== "Directory" && { type }),
      ...(readOnly && { readOnly }),
    };
    target.storage.needsNode = true;
    target.note(key, `${path}: is ${source} of the host in \`node\`, where it has to exist`);
  };
  if (engine.test(source)) {
    const why = "it gives control of the host's containers, and Kubernetes has no Docker";
    return ({ note }: Target) =>
      note(key, `${source}: left out, because ${why}: turn off what needs it in the app`);
  }
  if (zoneFile.test(path)) return (target: Target) => setZone(target, mount, config);
  if (source === "/dev/null") {
    return ({ storage }: Target) => {
      storage.files[path] = "";
    };
  }
  if (systemFile.test(source)) return ofHost("File");
  if (
    /^\/dev\/log$|\/(system_bus_socket|pulse\/native|bus)$/.test(source) &&
    source !== "/dev/bus"
  ) {
    return ofHost("Socket");
  }
  const kind = kindOf(source, path);
  if (source.startsWith("/dev/") && !systemFolder.test(source)) {
    return ({ storage, note }: Target) => {
      // Every container has these.
      if (source === path && /^\/dev\/(u?random|zero|shm)$/.test(source)) {
        note(key, `${source}: the app has its own now`);
        return;
      }
      storage.devices.push(source === path ? source : `${source}:${path}`);
      storage.needsNode ||= source !== "/dev/net/tun";
      note(key, `${source}: is now under \`devices\`${readOnly ? ", which are writable" : ""}`);
    };
  }
  if (kind === "socket") return ofHost("Socket");
  return systemFolder.test(source) ? ofHost(kind === "file" ? "File" : "Directory") : undefined;
}
