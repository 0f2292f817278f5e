import { hasKeys } from "../../../config/problems/schemaTree";
import type { Fields } from "../model";
import { cleanPath } from "./longSyntax";
import {
  all,
  boolean,
  each,
  eachValue,
  fields,
  lines,
  list,
  mapping,
  number,
  pairs,
  refuse,
  type Shape,
  text,
} from "./shapes";
import { splitCommand } from "./words";

/** Omits an empty string, list or mapping, 0 and `false`, as Compose does for most keys. */
const unlessEmpty =
  (shape: Shape): Shape =>
  (value) => {
    const result = shape(value);
    const isEmpty = typeof result === "object" ? Object.keys(result ?? {}).length === 0 : !result;
    return isEmpty ? undefined : result;
  };

/** Like `fields`, without keys that have no value. */
const record = (shapes: Readonly<Record<string, Shape>>, defaults: Fields = {}) => {
  const shape = fields(shapes, defaults);
  return (value: unknown) =>
    shape(Object.fromEntries(Object.entries(mapping(value)).filter(([, one]) => one !== null)));
};

/** Of entries with the same key, the last takes the place of the first. */
const unique = <T>(shape: (entry: unknown) => T, keyOf: (entry: T) => unknown) =>
  unlessEmpty((value) => [
    ...new Map(
      list(value)
        .map(shape)
        .map((one) => [keyOf(one), one]),
    ).values(),
  ]);

const [word, flag, amount] = [unlessEmpty(text), unlessEmpty(boolean), unlessEmpty(number)];
const names = unique(text, (name) => name.split("=")[0]);
const options = unlessEmpty(eachValue(text));
const labels = unlessEmpty((value) =>
  Object.fromEntries([...pairs(value)].map(([name, one]) => [name, one ?? ""])),
);

/** The bytes of a size such as `512m`. Docker's units are powers of 1024. */
export function sizeOf(size = ""): number | undefined {
  const [, count, unit = " "] = /^(\d+(?:\.\d*)?|\.\d+) ?(?:([kmgtp])i?)?b?$/i.exec(size) ?? [];
  return count
    ? Math.trunc(Number(count) * 1024 ** " kmgtp".indexOf(unit.toLowerCase()))
    : undefined;
}

function bytes(value: unknown): string | undefined {
  if (text(value) === "-1") return "-1";
  const count =
    sizeOf(text(value)) ?? refuse("has a value that is no size: write it like 512m or 2g");
  return count === 0 ? undefined : String(count);
}

const [s, m, h] = [1e9, 6e10, 36e11];
const nanoseconds = { w: 168 * h, d: 24 * h, h, m, s, ms: 1e6, us: 1e3, µs: 1e3, ns: 1 };
const part = /(\d+(?:\.\d*)?|\.\d+)([muµn]s|[wdhms])/gy;

/** The length of a duration such as `1m30s`. */
export const nanosecondsOf = (given = ""): number =>
  [...given.matchAll(part)]
    .map(([, count, unit]) => Number(count) * nanoseconds[unit as keyof typeof nanoseconds])
    .reduce((sum, one) => sum + Math.round(one), 0);

/** A duration as Go prints it, such as `1m30s`. */
function duration(value: unknown): string {
  const total = nanosecondsOf(text(value));
  if (text(value).replace(part, "") !== "" && text(value) !== "0")
    refuse("has a value that is no duration: write it like 30s");
  if (total > 0 && total < s) {
    const unit = total >= 1e6 ? "ms" : total >= 1e3 ? "µs" : "ns";
    return `${total / nanoseconds[unit]}${unit}`;
  }
  const hours = total >= h ? `${Math.floor(total / h)}h` : "";
  return `${hours}${total >= m ? `${Math.floor((total % h) / m)}m` : ""}${(total % m) / s}s`;
}

function fileMode(value: unknown): string {
  if (typeof value === "number") return `0${value.toString(8)}`;
  if (!/^[0-7]+$/.test(text(value))) refuse('has a mode that is not octal: write it like "0440"');
  return fileMode(parseInt(text(value), 8));
}

const hosts = (value: unknown): string[] =>
  lines(value)
    .flatMap((line) => {
      const [, host, addresses] = /^([^=:]+)[=:](.*)$/.exec(line) ?? [];
      if (addresses === undefined) refuse("has an entry that is not HOST=ADDRESS: write it so");
      return addresses.split(",").map((one) => `${host ?? ""}=${one.replace(/^\[(.+)\]$/, "$1")}`);
    })
    .sort();

const command: Shape = (value) =>
  Array.isArray(value) ? value.map(text) : splitCommand(text(value)).words;

function test(value: unknown): string[] {
  const words = Array.isArray(value) ? value.map(text) : ["CMD-SHELL", text(value)];
  const isKnown = /^(CMD|CMD-SHELL|NONE)$/.test(words[0] ?? "NONE");
  return isKnown
    ? words
    : refuse("has a test without a type: start it with CMD, CMD-SHELL or NONE");
}

/** Refuses an entry of a list that lacks one of these keys. */
const requiring =
  (keys: readonly string[], shape: (entry: unknown) => Fields) => (entry: unknown) => {
    const result = shape(entry);
    const missing = keys.find((key) => result[key] === undefined);
    return missing === undefined ? result : refuse(`has an entry without \`${missing}\`: add it`);
  };

const port = requiring(
  ["target"],
  record(
    { target: amount, ...all("published host_ip", word) },
    { mode: "ingress", protocol: "tcp" },
  ),
);

const mount = requiring(
  ["type", "target"],
  record({
    source: word,
    target: cleanPath,
    read_only: flag,
    bind: record({ create_host_path: (value) => (boolean(value) ? undefined : false) }),
    volume: record({ nocopy: flag, subpath: word, labels }),
    tmpfs: record({ size: bytes, mode: amount }),
  }),
);

const file = requiring(
  ["source"],
  record({ ...all("source target uid gid", word), mode: fileMode }),
);

const secret = (entry: unknown): Fields => ({
  target: `/run/secrets/${text(file(entry)["source"])}`,
  ...file(entry),
});

const resources = record({
  cpus: amount,
  memory: bytes,
  devices: each(record({}, { count: -1 })),
});
const dependency = record(
  { required: boolean, restart: flag },
  { condition: "service_started", required: true },
);
const connection = record({ aliases: names });

/**
 * A merged service as `docker compose config --format json` prints it, for the keys that the import
 * reads.
 */
export const printedService = record({
  ...all("container_name domainname hostname image ipc mac_address network_mode pid", word),
  ...all("platform restart runtime stop_signal user working_dir", word),
  ...all("privileged read_only stdin_open tty", flag),
  ...all("mem_limit mem_reservation shm_size", bytes),
  ...all("cap_add cap_drop dns_opt dns_search expose links profiles tmpfs", names),
  ...all("group_add security_opt volumes_from", unlessEmpty(each(text))),
  ...all("labels sysctls", labels),
  ...all("command entrypoint", command),
  build: record({}, { dockerfile: "Dockerfile" }),
  configs: unique(file, (one) => one["target"] ?? `/${text(one["source"])}`),
  cpus: amount,
  depends_on: unlessEmpty(eachValue(dependency)),
  deploy: record({
    replicas: number,
    labels,
    resources: record(all("limits reservations", resources)),
  }),
  devices: unique(
    requiring(["source"], record(all("source target permissions", word))),
    (one) => one["target"] ?? one,
  ),
  dns: (value) => names(list(value).filter(Boolean)),
  env_file: unique(
    requiring(["path"], record({ path: word, required: boolean })),
    (one) => one["path"],
  ),
  environment: lines,
  extra_hosts: unlessEmpty(hosts),
  healthcheck: record({
    test: unlessEmpty(test),
    ...all("interval timeout start_period start_interval", duration),
    retries: number,
    disable: flag,
  }),
  init: boolean,
  logging: record({ options }),
  networks: unlessEmpty(eachValue((value) => (value === null ? null : connection(value)))),
  ports: unique(port, ({ host_ip = "0.0.0.0", published, target, protocol }) =>
    JSON.stringify([host_ip, published, target, protocol]),
  ),
  scale: number,
  secrets: unique(secret, (one) => one["target"]),
  stop_grace_period: duration,
  ulimits: unlessEmpty(eachValue((one) => (hasKeys(one) ? eachValue(number)(one) : number(one)))),
  volumes: unique(mount, (one) => one["target"]),
});

/** A merged network, volume, secret or config as Compose prints it. */
export const printedResource = record({
  ...all("name driver file environment content", word),
  ...all("external internal", flag),
  driver_opts: options,
  labels,
});
