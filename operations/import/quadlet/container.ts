import { z } from "zod";
import { jsonAs } from "../../../config/read/parseQuietly";
import { presentZone } from "../../../config/values/timeZones";
import { type Findings, variablesText } from "./expand";
import { type Library, podmanName } from "./library";
import { withoutEmpty } from "../source";
import { networkOf } from "./network";
import { type Command, type Option, type Reader, readerOf } from "./options";
import { bytesOf, storageOf } from "./storage";
import { cut, settingsOf } from "./syntax";
import type { Fields, Service } from "../model";

/**
 * Podman's options that map directly to a key of Compose, by type: string, list, size or switch.
 */
const texts = {
  hostname: "hostname",
  ipc: "ipc",
  pid: "pid",
  stop_signal: "stop-signal",
  working_dir: "workdir",
};
const lists = {
  command: "exec",
  dns: "dns",
  dns_opt: "dns-option",
  dns_search: "dns-search",
  expose: "expose",
  security_opt: "security-opt",
};
const sizes = { mem_limit: "memory", mem_reservation: "memory-reservation", shm_size: "shm-size" };
const switches = { init: "init", privileged: "privileged", read_only: "read-only" };

/** For each key of Compose, the options that it comes from, so that a note can name their line. */
const origins = new Map(
  Object.entries({
    ...texts,
    ...lists,
    ...sizes,
    ...switches,
    build: "image",
    container_name: "name",
    devices: "device",
    environment: "env env-file",
    extra_hosts: "add-host",
    healthcheck: "health-cmd",
    labels: "label",
    network_mode: "network pod",
    networks: "network",
    ports: "publish",
    secrets: "secret",
    stop_grace_period: "stop-timeout",
    sysctls: "sysctl",
    volumes: "volume mount",
    "x-secret-environment": "secret",
  }),
);

/** The words of a JSON list. */
const listIn = (text: string) => jsonAs(z.array(z.string()), text);

function healthOf({ one, isOn }: Reader): Fields {
  const command = one("health-cmd") ?? "";
  const [first, rest = ""] = cut(command, " ");
  const list = listIn(command);
  const kind = (list?.[0] ?? first).toUpperCase();
  let test = ["CMD-SHELL", list?.[0] ?? command];
  if (kind === "CMD") test = [kind, ...(list?.slice(1) ?? rest.trim().split(/\s+/))];
  else if (kind === "CMD-SHELL") test = [kind, ...(list?.slice(1) ?? [rest])];
  else if (list !== undefined && list.length > 1) test = ["CMD", ...list];
  if (isOn("no-healthcheck") || kind === "NONE") test = ["NONE"];
  return withoutEmpty({
    test: kind === "" && test[0] !== "NONE" ? undefined : test,
    timeout: one("health-timeout"),
    start_period: one("health-start-period"),
  });
}

/**
 * The variables of a container. In an env file, Podman takes the rest of a line literally, with
 * quotes, `$` and `#`. `Environment` overrides the files.
 */
function environmentOf(reader: Reader, { environment }: Command, findings: Findings): Fields {
  const { all, isOn } = reader;
  const lines = all("env-file").flatMap(({ unit, value, place }) =>
    variablesText(unit, value, place, findings)
      .split(/\r?\n/)
      .map((line, index) => ({ value: line.trimStart(), place: `${place}, line ${index + 1}` }))
      .filter((line) => !/^(#|$)/.test(line.value)),
  );
  const found = new Map(isOn("env-host") ? environment : []);
  for (const { value, place } of all("tz")) {
    if (value === "local") findings.notes.add(`${place}: set TZ to the time zone of the old host`);
    else found.set("TZ", presentZone(value));
  }
  for (const line of [...lines, ...all("env")]) {
    const [name, value = environment.get(name)] = cut(line.value, "=");
    if (value !== undefined && /^[\w.:-]+$/.test(name)) found.set(name, value);
    else findings.notes.add(`${line.place}: a part is left out: write NAME=value, or "NAME=a b"`);
  }
  return Object.fromEntries(found);
}

function userOf({ all, one }: Reader, { notes }: Findings): string | undefined {
  const [user, group, mapping] = [one("user"), one("group"), all("userns").at(-1)];
  if (user !== undefined) return group === undefined ? user : `${user}:${group}`;
  const [mode, settings] = cut(mapping?.value ?? "", ":");
  if (mapping === undefined || mode !== "keep-id") return undefined;
  const { uid, gid = uid } = Object.fromEntries(settingsOf(settings));
  if (uid === undefined) notes.add(`${mapping.place}: set \`user\` to the ID that ran Podman`);
  return uid && `${uid}:${gid ?? uid}`;
}

function imageOf({ all }: Reader, { unit }: Command, library: Library): Fields {
  const option = all("image").at(-1);
  if (option === undefined)
    throw new Error(`${unit.file} names no image: set Image in [Container]`);
  if (!/^[^/]+\.(image|build)$/.test(option.value)) return { image: option.value };
  const source = library.need(option.value, option);
  if (source.kind === "build") return { build: { context: source.folder } };
  const reader = readerOf(library.command(source).options, library.findings);
  const image = reader.one("image");
  reader.reportRest();
  return { image };
}

/**
 * Makes a service of the options of a container.
 *
 * @param pod the options that it gets from its pod, and the names by which others call the pod.
 */
export function serviceOf(
  command: Command,
  pod: { readonly options: readonly Option[]; readonly names: readonly string[] },
  library: Library,
): Service {
  const { unit } = command;
  const { findings } = library;
  const options = [...pod.options, ...command.options];
  const reader = readerOf(options, findings);
  const { all, values, one, isOn } = reader;
  const pairs = (flag: string) =>
    values(flag).map((value) => [cut(value, "=")[0], cut(value, "=")[1] ?? ""] as const);
  const each = (keys: Readonly<Record<string, string>>, read: (flag: string) => unknown) =>
    Object.fromEntries(Object.entries(keys).map(([key, flag]) => [key, read(flag)]));
  const capabilities = (flag: string) =>
    values(flag).flatMap((value) => value.toUpperCase().replaceAll("CAP_", "").split(","));
  const name = podmanName(unit, one("name"));
  const [entrypoint, stop] = [one("entrypoint"), one("stop-timeout")];
  all("pod", "annotation");
  const fields = withoutEmpty({
    ...imageOf(reader, command, library),
    ...each(texts, one),
    ...each(lists, values),
    cpus: Number(one("cpus")) || undefined,
    ...each(sizes, (flag) => bytesOf(one(flag), all(flag).at(-1)?.place ?? "")),
    ...each(switches, (flag) => isOn(flag) || undefined),
    ...storageOf(reader, library),
    ...networkOf(reader, [name, ...pod.names], library),
    container_name: name,
    environment: environmentOf(reader, command, findings),
    healthcheck: healthOf(reader),
    user: userOf(reader, findings),
    // `keep-groups` passes on the groups of the user who ran Podman. Only a rootless container
    // needs that.
    group_add: values("group-add").filter((group) => group !== "keep-groups"),
    security_opt: [
      ...values("security-opt"),
      ...(isOn("no-new-privileges") ? ["no-new-privileges:true"] : []),
    ],
    cap_add: capabilities("cap-add"),
    cap_drop: capabilities("cap-drop"),
    labels: Object.fromEntries(pairs("label")),
    sysctls: Object.fromEntries(pairs("sysctl")),
    devices: values("device").map((value) => {
      const [source, target = ""] = value.replace(/^-/, "").split(":");
      return { source, target: target.startsWith("/") ? target : source };
    }),
    stop_grace_period: stop && `${stop}s`,
  });
  reader.reportRest();
  return {
    name: unit.name,
    // An empty entrypoint removes that of the image.
    values:
      entrypoint === undefined
        ? fields
        : { ...fields, entrypoint: listIn(entrypoint) ?? [entrypoint].filter(Boolean) },
    at: (key) => {
      const [top] = cut(key, ".");
      const flags = (origins.get(top) ?? top.replaceAll("_", "-")).split(" ");
      const option = options.findLast(({ flag }) => flags.includes(flag));
      return option?.place ?? `${unit.file} ${unit.name}.${key}`;
    },
  };
}
