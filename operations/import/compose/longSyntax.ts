import { isIP } from "node:net";
import { posix } from "node:path";
import { hasKeys } from "../../../config/problems/schemaTree";
import type { Fields } from "../model";
import { all, each, fields, list, mapping, oneOrList, refuse, type Shape, text } from "./shapes";

function portRange(range: string): number[] {
  const [, first = "", last = first] = /^(\d+)(?:-(\d+))?$/.exec(range) ?? [];
  const [from, to] = [Number(first), Number(last)];
  if (first === "" || to < from || to > 65535) {
    refuse("has an entry that is no port: write it like 8080:80 or 127.0.0.1:53:53/udp");
  }
  return Array.from({ length: to - from + 1 }, (_, index) => from + index);
}

function ports(entry: unknown): Fields[] {
  if (hasKeys(entry)) return [entry];
  const parts = text(entry).split(":");
  const [inside = "", named = ""] = (parts.pop() ?? "").split("/");
  const [outside = "", protocol] = [parts.pop(), named.toLowerCase() || "tcp"];
  const address = parts.join(":").replace(/^\[(.*)\]$/, "$1");
  const [targets, published] = [portRange(inside), outside === "" ? [] : portRange(outside)];
  if (address !== "" && isIP(address) === 0) refuse("has a host that is no IP address: write one");
  if (!["tcp", "udp", "sctp"].includes(protocol)) refuse("has an unknown protocol: use tcp or udp");
  if (targets.length > 1 && outside !== "" && published.length !== targets.length) {
    refuse("has two ranges of different lengths: make them equal");
  }
  const isChoice = published.length > targets.length;
  return targets
    .map((target, index) => ({
      mode: "ingress",
      host_ip: address,
      target,
      published: isChoice ? outside : text(published[index]),
      protocol,
    }))
    .sort((one, other) => (`${one.target}/` < `${other.target}/` ? -1 : 1));
}

/** A path in a container, without `..` and without a slash at its end. */
export const cleanPath = (path: unknown): string =>
  posix.normalize(text(path)).replace(/(?<=.)\/$/, "");

function volume(entry: unknown): Fields {
  if (hasKeys(entry)) return entry;
  const spec = text(entry);
  if (spec.length === 1 || spec.length === 2) return { type: "volume", target: cleanPath(spec) };
  // One letter before a colon is a drive of Windows.
  const parts = spec.split(/(?<!(?:^|(?<!^\p{L}):)\p{L}):/u);
  if (parts.includes("") || parts.length > 3) {
    refuse("has an entry that is not SOURCE:TARGET or SOURCE:TARGET:OPTIONS: check its variables");
  }
  const [source = "", target, given = ""] = parts.length === 1 ? ["", ...parts] : parts;
  const option = (pattern: RegExp) => given.split(",").findLast((one) => pattern.test(one));
  const [selinux, propagation] = [option(/^z$/i), option(/^r?(private|shared|slave)$/)];
  const isPath = /^([./~]|\\\\|\p{L}:)/u.test(source);
  return {
    type: isPath ? "bind" : "volume",
    source,
    target: cleanPath(target),
    read_only: option(/^r[ow]$/) === "ro",
    bind: isPath || selinux || propagation ? { selinux, propagation } : undefined,
    volume: option(/^nocopy$/) ? { nocopy: true } : isPath ? undefined : {},
  };
}

function device(entry: unknown): Fields {
  if (hasKeys(entry)) return entry;
  const [source, target = "", permissions = "rwm", ...rest] = text(entry).split(":");
  if (rest.length > 0) refuse("has an entry with too many colons: write `source` and `target`");
  return { source, target: target || source, permissions };
}

/** Expands the short syntax: a string becomes a mapping with this one key. */
export const orOnly = (key: string, value: unknown): Fields =>
  hasKeys(value) ? value : { [key]: text(value) };

/** Expands the short syntax: a list of names becomes a mapping that gives each name this value. */
const orNames = (value: Fields | null) => (given: unknown) =>
  Array.isArray(given)
    ? Object.fromEntries(given.map((name) => [text(name), value]))
    : mapping(given);

/** Makes a path of a file absolute. */
export type Absolute = (path: unknown) => string;

/**
 * The long syntax of a service's keys, in which files are merged.
 *
 * @see https://github.com/compose-spec/compose-spec/blob/main/05-services.md
 */
export function longService(absolute: Absolute): Record<string, Shape> {
  const bind = fields({ source: absolute });
  return {
    ...all("dns dns_search tmpfs", oneOrList),
    ...all(
      "secrets configs",
      each((entry) => orOnly("source", entry)),
    ),
    build: (value) => fields({ context: absolute })(orOnly("context", value)),
    depends_on: orNames({ condition: "service_started", required: true }),
    devices: each(device),
    env_file: (value) =>
      oneOrList(value).map((one) => fields({ path: absolute })(orOnly("path", one))),
    label_file: (value) => oneOrList(value).map(absolute),
    networks: orNames(null),
    ports: (value) => list(value).flatMap(ports),
    volumes: (value) =>
      list(value)
        .map(volume)
        .map((one) => (one["type"] === "bind" ? bind(one) : one)),
  };
}

/** The long syntax of a network, volume, secret or config. */
export function longResource(given: Fields, absolute: Absolute): Fields {
  const { external, driver, driver_opts: options } = given;
  const isBind = driver === "local" && hasKeys(options) && options["o"] === "bind";
  const shapes = { file: absolute, driver_opts: fields(isBind ? { device: absolute } : {}) };
  return fields(shapes)(hasKeys(external) ? { ...external, ...given, external: true } : given);
}
