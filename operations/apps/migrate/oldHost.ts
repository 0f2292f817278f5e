import type { DatabaseServer } from "../../../catalogue/services";
import { shellQuote } from "../../../components/remote/render";
import { outputOf } from "../../../components/shared/run";
import { appNameOf } from "../../import/translate/names";

/** The fields of `inspect` that Podman and Docker have in common. */
interface Inspected {
  readonly Name: string;
  readonly State: { readonly Running: boolean };
  readonly Config: {
    readonly Image: string;
    readonly Env: readonly string[];
    readonly Labels: Readonly<Record<string, string | undefined>> | null;
  };
  readonly Mounts: readonly { readonly Source: string; readonly Destination: string }[];
}

/**
 * The container engines to try. `inside` is the prefix with which a command can read the files of
 * their containers.
 */
const engines = [
  { engine: "sudo -n podman", inside: "sudo -n", systemctl: "sudo -n systemctl" },
  { engine: "sudo -n docker", inside: "sudo -n", systemctl: "sudo -n systemctl" },
  { engine: "podman", inside: "podman unshare", systemctl: "systemctl --user" },
] as const;

/** Lets the commands run as root on a host that has no sudo installed. */
const withoutSudo = '[ "$(id -u)" != 0 ] || sudo() { shift; "$@"; }; ';

/** The ssh command that runs a shell command on a host. It never asks for a password. */
export function sshTo(host: string, command: string): string[] {
  const shell = `sh -c ${shellQuote(withoutSudo + command)}`;
  return ["ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "--", host, shell];
}

export function onOldHost(host: string, command: string, input?: string): Promise<string> {
  const [program = "", ...args] = sshTo(host, command);
  return outputOf(program, args, { input });
}

export const quoted = (words: readonly string[]): string => words.map(shellQuote).join(" ");

/**
 * Sends the output of a command on the old host to a command in the cluster.
 *
 * @param edit a sed script that edits the stream.
 */
export function stream(
  { cluster, from }: { readonly cluster: readonly string[]; readonly from: string },
  command: string,
  to: readonly string[],
  { input, edit }: { readonly input?: string; readonly edit?: string } = {},
): Promise<string> {
  const steps = [
    sshTo(from, command),
    ...(edit === undefined ? [] : [["env", "LC_ALL=C", "sed", edit]]),
    ["kubectl", ...cluster, "exec", "--stdin", ...to],
  ];
  return outputOf("bash", ["-o", "pipefail", "-c", steps.map(quoted).join(" | ")], { input });
}

function containerOf(
  { Name, State, Config, Mounts }: Inspected,
  { engine, inside, systemctl }: (typeof engines)[number],
) {
  const labels = Config.Labels ?? {};
  const name = Name.replace(/^\//, "");
  const unit = labels["PODMAN_SYSTEMD_UNIT"];
  const pairs = Config.Env.map((one) => one.split(/=(.*)/s));
  return {
    name,
    project: labels["com.docker.compose.project"] ?? "",
    service: labels["com.docker.compose.service"] ?? unit?.replace(/\.service$/, "") ?? name,
    isRunning: State.Running,
    image: Config.Image,
    execute: `${engine} exec --interactive ${name}`,
    environment: new Map(pairs.map(([key = "", value = ""]) => [key, value])),
    /** Folders and files on the host, by their path in the container. */
    volumes: new Map(Mounts.map((one) => [one.Destination, one.Source])),
    inside,
    // Stop a Quadlet container through its unit, or systemd would start it again.
    ...(unit === undefined
      ? { start: `${engine} start ${name}`, stop: `${engine} stop ${name}` }
      : { start: `${systemctl} start ${unit}`, stop: `${systemctl} stop ${unit}` }),
  };
}

/** A container on the host that an app leaves. */
export type OldContainer = ReturnType<typeof containerOf>;

/** The container of an app, and the others of its project. */
export type OldApp = OldContainer & { readonly beside: readonly OldContainer[] };

/** Reads the comment that the import has left at an app. It ends with `project/service`. */
type Origin = () => string | undefined;

/** The containers that belong to an app, by the first rule that matches any. */
export function containersOfApp(
  all: readonly OldContainer[],
  app: string,
  aliases: readonly string[] = [],
  origin?: Origin,
) {
  const plain = (text: string) => text.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
  const rules: ((one: OldContainer) => boolean)[] = [
    ({ name, project, service }) => [name, `${project}-${service}`].map(plain).includes(app),
    ({ name, project, service }) =>
      [name, service].some((one) =>
        [one, appNameOf(one, project), appNameOf(one, "")].includes(app),
      ),
    ({ name, service }) => [name, service].some((one) => aliases.includes(plain(one))),
    ({ project, service }) => origin?.()?.endsWith(`: ${project}/${service}`) === true,
    // The project has another name if its files were imported from a copy.
    ({ service, image }) => appNameOf(service, "", image) === app,
  ];
  return all.filter(rules.find((rule) => all.some(rule)) ?? (() => false));
}

/**
 * Finds the container of an app, by the names that `bramble apps import` gives the app.
 *
 * @throws Error with one line if there is none, or more than one.
 */
export async function findOldApp(
  host: string,
  app: string,
  aliases: readonly string[] = [],
  origin?: Origin,
): Promise<OldApp> {
  await onOldHost(host, "true");
  const others: string[] = [];
  for (const one of engines) {
    const inspect = `names=$(${one.engine} ps --all --quiet) && ${one.engine} inspect $names`;
    const text = await onOldHost(host, inspect).catch(() => "[]");
    const containers = (JSON.parse(text) as Inspected[]).map((each) => containerOf(each, one));
    const [found, ...more] = containersOfApp(containers, app, aliases, origin);
    if (found !== undefined && more.length > 0) {
      const names = [found, ...more].map(({ name }) => name).join(", ");
      throw new Error(
        `${host} has several containers of ${app}: rename the right one of these to ${app}: ${names}`,
      );
    }
    if (found !== undefined) {
      const beside = containers.filter((each) => each !== found && each.project === found.project);
      return { ...found, beside };
    }
    others.push(...containers.map(({ name }) => name));
  }
  const fix =
    others.length === 0
      ? "start it, or let the user run sudo without a password"
      : `start it, or rename the right one of these to ${app}: ${others.join(", ")}`;
  throw new Error(`${host} has no container of ${app}: ${fix}`);
}

const serverImages = {
  postgres: /(^|\/)(postgres|pgvector|postgis)([:@]|$)/,
  mariadb: /(^|\/)(mariadb|mysql|mysql-server)([:@]|$)/,
};

/** The server that a variable of an app names, or else the only one of its Compose project. */
export function oldServerOf(old: OldApp, server: DatabaseServer): OldContainer | undefined {
  const words = [...old.environment.values()].flatMap((value) => value.split(/[^\w.-]+/));
  const servers = old.beside.filter(({ image }) => serverImages[server].test(image));
  const isOnly = old.project !== "" && servers.length === 1;
  return servers.find(
    ({ name, service }) => isOnly || words.includes(name) || words.includes(service),
  );
}
