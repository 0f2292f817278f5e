import { expansionOf, type Findings, placeOf } from "./expand";
import { cut, hasUnknownEscape, isTrue, wordsOf } from "./syntax";
import type { Unit } from "./unit";

/** An option of Podman, from a key of a unit or from `PodmanArgs`. */
export interface Option {
  /** Its long name, such as `publish`. */
  readonly flag: string;
  readonly value: string;
  /** Such as `web.container:4 web.PublishPort`. */
  readonly place: string;
  readonly unit: Unit;
}

/** What Quadlet passes to Podman for a unit. */
export interface Command {
  readonly unit: Unit;
  readonly options: readonly Option[];
  /** The variables of `[Service]`. They are Podman's, not the container's. */
  readonly environment: ReadonlyMap<string, string>;
}

/** Keys whose option is not their own name with dashes. */
const flags = new Map(
  Object.entries({
    AddCapability: "cap-add",
    AddDevice: "device",
    ContainerName: "name",
    DNSOption: "dns-option",
    DNSSearch: "dns-search",
    DropCapability: "cap-drop",
    Environment: "env",
    EnvironmentFile: "env-file",
    EnvironmentHost: "env-host",
    ExposeHostPort: "expose",
    HostName: "hostname",
    NetworkName: "name",
    PodName: "name",
    PublishPort: "publish",
    RunInit: "init",
    Timezone: "tz",
    UserNS: "userns",
    VolumeName: "name",
    WorkingDir: "workdir",
    "-e": "env",
    "-h": "hostname",
    "-l": "label",
    "-m": "memory",
    "-o": "opt",
    "-p": "publish",
    "-u": "user",
    "-v": "volume",
    "-w": "workdir",
    "--net": "network",
  }),
);

/**
 * Keys that may repeat: with words that have escapes, with words that have none, and with one value
 * each. For any other key, the last line wins.
 */
const wordKeys = /^(Annotation|Environment(File)?|Exec|Label|Mount|PodmanArgs|Secret)$/;
const plainWordKeys = /^((Add|Drop)Capability|AddDevice|Sysctl)$/;
const listKeys =
  /^(AddHost|DNS.*|ExposeHostPort|GroupAdd|Network(Alias)?|PublishPort|Tmpfs|Ulimit|Volume)$/;

/** Options that take no value. */
const switches =
  /^(env-host|init|internal|no-healthcheck|no-new-privileges|privileged|read-only(-tmpfs)?|volatile-tmp)$/;

/**
 * Options that the import drops without a note: the cluster handles lifecycle, logs, SELinux and
 * addresses itself.
 */
const irrelevant =
  /^(-[dit]+|auto-update|cgroups(-mode)?|cidfile|conmon-pidfile|copy|detach|disable-dns|exit-policy|gateway|health-(interval|retries|log|max-log|on-failure|startup).*|http-proxy|image-tag|infra.*|interactive|interface-name|ipam-?driver|ip-?range|ipv6|log-.*|network-delete-on-stop|notify|policy|pull|quiet|reload-.*|replace|restart|retry.*|rm|sdnotify|security-label.*|service-name|start-with-pod|subnet|tty)$/;

/** Keys of systemd's own sections that are read elsewhere, or whose work the cluster does. */
const systemdKeys =
  /^(Install\..*|Quadlet\.DefaultDependencies|X-.*|.*\.X-.*|Unit\.(After|Before|BindsTo|DefaultDependencies|Description|Documentation|PartOf|Requires|Requisite|SourcePath|StartLimit.*|Upholds|Wants|.*MountsFor)|Service\.(Delegate|Environment(File)?|ExecReload|Kill.*|NotifyAccess|RemainAfterExit|Restart.*|Slice|Standard(Output|Error)|StartLimit.*|SuccessExitStatus|Syslog.*|Timeout.*|Type|WorkingDirectory))$/;

function argumentsOf(words: readonly Omit<Option, "flag">[]): Option[] {
  return words.flatMap((word, index) => {
    if (!/^--?[a-z]/i.test(word.value)) return [];
    const short = /^(-[ehlmopuvw])=?(.+)$/s.exec(word.value);
    const [name = "", given] = short?.slice(1) ?? cut(word.value, "=");
    const flag = flags.get(name) ?? name.replace(/^--/, "");
    const value = given ?? (switches.test(flag) ? "true" : (words[index + 1]?.value ?? ""));
    return [{ ...word, flag, value, place: `${word.place} ${name}` }];
  });
}

/** Makes options of the keys of a unit, as Quadlet does, and expands them, as systemd does. */
export function commandOf(unit: Unit, findings: Findings): Command {
  const { environment, expand } = expansionOf(unit, findings);
  const options: Option[] = [];
  const words: Option[] = [];
  const own = unit.entries.filter(({ section }) => section.toLowerCase() === unit.kind);
  const last = new Map(own.map((entry) => [entry.key, entry]));
  for (const entry of unit.entries) {
    const { section, key, value } = entry;
    const place = placeOf(unit, entry);
    if (value === "" && key !== "Entrypoint") continue;
    if (section.toLowerCase() !== unit.kind) {
      if (key === "MemoryMax") options.push({ flag: "memory", value, place, unit });
      else if (!systemdKeys.test(`${section}.${key}`)) {
        const fix = key.startsWith("Exec")
          ? "nothing runs on the host: if the app needs it, make it the app's `before`"
          : "is a setting of systemd: check that the app works without it";
        findings.notes.add(`${place}: ${fix}`);
      }
      continue;
    }
    const isList = [wordKeys, plainWordKeys, listKeys].some((keys) => keys.test(key));
    if ((!isList || key === "Exec") && last.get(key) !== entry) continue;
    const flag = flags.get(key) ?? key.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase();
    let written = [value.replace(/^"(.*)"$/s, "$1")];
    if (plainWordKeys.test(key)) written = wordsOf(value.replaceAll("\\", "\\\\"));
    if (wordKeys.test(key)) {
      written = wordsOf(value);
      if (hasUnknownEscape(value)) {
        findings.notes.add(`${place}: was read, but Podman skips it: write \\\\ for a backslash`);
      }
    }
    if (irrelevant.test(flag)) continue;
    for (const word of written.flatMap((one) => expand(one, place))) {
      (key === "PodmanArgs" ? words : options).push({ flag, value: word, place, unit });
    }
  }
  const all = [...options, ...argumentsOf(words).filter(({ flag }) => !irrelevant.test(flag))];
  return { unit, options: all, environment };
}

/**
 * Gives access to the options of a command. `reportRest` adds a note for each option that was not
 * read.
 */
export function readerOf(options: readonly Option[], { notes }: Findings) {
  const readFlags = new Set<string>();
  const all = (...names: readonly string[]) => {
    for (const name of names) readFlags.add(name);
    return options.filter(({ flag }) => names.includes(flag));
  };
  const values = (flag: string) => all(flag).map(({ value }) => value);
  const one = (flag: string) => values(flag).at(-1);
  const reportRest = () => {
    for (const { place } of options.filter(({ flag }) => !readFlags.has(flag))) {
      notes.add(`${place}: has no equivalent: try without, or say it in the app's \`patch\``);
    }
  };
  return { all, values, one, isOn: (flag: string) => isTrue(one(flag)), reportRest };
}

export type Reader = ReturnType<typeof readerOf>;
