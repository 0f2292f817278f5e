import { posix, resolve } from "node:path";
import type { Library } from "./library";
import { withoutEmpty } from "../source";
import { cut, isTrue, settingsOf } from "./syntax";
import { sizeOf } from "../compose/printed";
import type { Fields } from "../model";
import type { Option, Reader } from "./options";

/** Settings of a mount that are read, or that are about SELinux and the kernel of the old host. */
const knownSettings =
  /^(type|source|src|target|dst|dest|destination|ro|readonly|rw|(volume-)?subpath|tmpfs-(size|mode)|z|Z|U|chown|relabel|idmap|consistency|cached|delegated|(no)?(copy|dev|exec|suid|tmpcopyup)|r?(bind|private)|(bind-)?(nonrecursive|propagation)|r?(shared|slave))$/;

/** Converts the value of `Volume` to the settings of `Mount`. */
function volumeSettings(value: string): Map<string, string> {
  const [first, rest] = cut(value, ":");
  const [target, more] = cut(rest ?? first, ":");
  const source = rest === undefined ? "" : first;
  const type = /^[./]/.test(source) ? "bind" : "volume";
  return new Map([...settingsOf(more), ...Object.entries({ type, source, target })]);
}

function mountOf(option: Option, library: Library): Fields[] {
  const { flag, value, place, unit } = option;
  const { notes } = library.findings;
  const settings = flag === "volume" ? volumeSettings(value) : settingsOf(value);
  const any = (...names: string[]) => names.map((name) => settings.get(name)).find(Boolean);
  const type = any("type")?.replace("ramfs", "tmpfs") ?? "volume";
  const [source, target] = [any("source", "src"), any("target", "dst", "dest", "destination")];
  if (!/^(bind|volume|tmpfs)$/.test(type) || source?.endsWith(".artifact") === true) {
    notes.add(`${place}: this kind of mount has no equivalent: mount a folder or a volume instead`);
    return [];
  }
  if (target?.startsWith("/") !== true || (type === "bind" && source === undefined)) {
    throw new Error(`${place}: is no mount: name a source and an absolute path in the container`);
  }
  if (type === "volume" && source?.includes("/") === true) {
    throw new Error(`${place}: ${source} is no volume: begin a path with /, ./ or %h`);
  }
  for (const name of [...settings.keys()].filter((one) => !knownSettings.test(one))) {
    notes.add(`${place}: the option ${name} has no equivalent: check the volume at ${target}`);
  }
  const mount = {
    type,
    source:
      source &&
      (type === "bind" ? resolve(unit.folder, source) : library.declare("volume", source, option)),
    target: posix.resolve(target),
    // An overlay (`O`) counts as read-only, because changes to it never reach its source.
    read_only: isTrue(any("ro", "readonly", "O")) || any("rw") === "false" || undefined,
    volume: withoutEmpty({ subpath: any("subpath", "volume-subpath")?.replace(/^\/+/, "") }),
    tmpfs: withoutEmpty({ size: bytesOf(any("tmpfs-size"), place) }),
  };
  return [withoutEmpty(mount)];
}

/** A size such as `512m` in bytes, as the text that Compose prints. */
export function bytesOf(size: string | undefined, place: string): string | undefined {
  if (size === undefined || /^(infinity|.*%)$/.test(size)) return undefined;
  if (sizeOf(size) !== undefined) return String(sizeOf(size));
  throw new Error(`${place}: ${size} is no size: write one such as 512m`);
}

/** The volumes, temporary folders and secrets of a container. */
export function storageOf({ all, values, one, isOn }: Reader, library: Library): Fields {
  const volumes = all("volume", "mount").flatMap((option) => mountOf(option, library));
  const tmpfs = values("tmpfs");
  const taken = [...volumes.map(({ target }) => target), ...tmpfs.map((path) => cut(path, ":")[0])];
  const volatile = isOn("volatile-tmp") ? ["/tmp"] : [];
  const isWritable = isTrue(one("read-only-tmpfs") ?? "true") && isOn("read-only");
  const implied = isWritable ? ["/run", "/tmp", "/var/tmp"] : volatile;
  const secrets = all("secret").map(({ value }) => {
    const settings = settingsOf(value);
    const source = settings.get("source") ?? cut(value, ",")[0];
    library.sections.secret.set(source, { name: source, external: true });
    const { type, target = source, uid, gid, mode } = Object.fromEntries(settings);
    return { type, source, target, uid, gid, mode };
  });
  return {
    volumes,
    tmpfs: [...tmpfs, ...implied.filter((path) => !taken.includes(path))],
    secrets: secrets
      .filter(({ type }) => type !== "env")
      .map(({ type, target, ...rest }) =>
        withoutEmpty({ ...rest, target: posix.resolve("/run/secrets", target) }),
      ),
    "x-secret-environment": Object.fromEntries(
      secrets.filter(({ type }) => type === "env").map(({ source, target }) => [target, source]),
    ),
  };
}
