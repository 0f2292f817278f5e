import { shellQuote } from "../../../components/remote/render";
import { outputOf } from "../../lib/run";
import { backingImages } from "../import/backing";
import { appNameOf } from "../import/names";
import { hostPattern, pairsOf } from "../import/service";

/** What Podman and Docker both tell of a container. */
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

/** Container engines, with what runs a program that sees files as their containers do. */
const engines = [
  { engine: "sudo -n podman", inside: "sudo -n", systemctl: "sudo -n systemctl" },
  { engine: "sudo -n docker", inside: "sudo -n", systemctl: "sudo -n systemctl" },
  { engine: "podman", inside: "podman unshare", systemctl: "systemctl --user" },
] as const;

/** root needs no sudo, and often has none. */
const withoutSudo = '[ "$(id -u)" != 0 ] || sudo() { shift; "$@"; }; ';

/** The ssh command that runs a shell command on a host. It never asks for a password. */
export function sshTo(host: string, command: string): string[] {
  const shell = `sh -c ${shellQuote(withoutSudo + command)}`;
  return ["ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "--", host, shell];
}

/** Runs a shell command on a host. */
export function onOldHost(host: string, command: string, input?: string): Promise<string> {
  const [program = "", ...args] = sshTo(host, command);
  return outputOf(program, args, { input });
}

/** An app on the host that it leaves, with the PostgreSQL that it uses, if there is one. */
export type OldApp = Awaited<ReturnType<typeof findOldApp>>;

/**
 * Finds the container of an app, by the name that `bramble apps import` gives the app.
 *
 * @throws Error with one line if there is none.
 */
export async function findOldApp(host: string, app: string) {
  await onOldHost(host, "true");
  const others: string[] = [];
  for (const { engine, inside, systemctl } of engines) {
    const inspect = `names=$(${engine} ps --all --quiet) && ${engine} inspect $names`;
    const text = await onOldHost(host, inspect).catch(() => "[]");
    const containers = (JSON.parse(text) as Inspected[]).map(({ Name, State, Config, Mounts }) => {
      const labels = Config.Labels ?? {};
      const name = Name.replace(/^\//, "");
      const unit = labels["PODMAN_SYSTEMD_UNIT"];
      const project = labels["com.docker.compose.project"] ?? "";
      const service = labels["com.docker.compose.service"] ?? unit?.replace(/\.service$/, "");
      return {
        name,
        project,
        isRunning: State.Running,
        aliases: [name, ...(service === undefined ? [] : [service])],
        image: Config.Image,
        execute: `${engine} exec --interactive ${name}`,
        environment: new Map(pairsOf(Config.Env)),
        /** Folders on the host, by their path in the container. */
        volumes: new Map(Mounts.map((one) => [one.Destination, one.Source])),
        inside,
        // systemd would start it again.
        ...(unit === undefined
          ? { start: `${engine} start ${name}`, stop: `${engine} stop ${name}` }
          : { start: `${systemctl} start ${unit}`, stop: `${systemctl} stop ${unit}` }),
      };
    });
    const found = containers.find(({ aliases, project }) =>
      aliases.some((one) => [one, appNameOf(one, project), appNameOf(one, "")].includes(app)),
    );
    if (found !== undefined) {
      const values = [...found.environment.values()].join("\n");
      const database = containers.find(
        ({ image, project, aliases }) =>
          backingImages.postgres.test(image) &&
          project === found.project &&
          hostPattern(aliases).test(values),
      );
      return { ...found, database };
    }
    others.push(...containers.map(({ name }) => name));
  }
  const fix =
    others.length === 0
      ? "start it, or let the user run sudo without a password"
      : `start it, or rename the right one of these to ${app}: ${others.join(", ")}`;
  throw new Error(`${host} has no container of ${app}: ${fix}`);
}
