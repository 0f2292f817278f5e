// Reads from the stack file who calls whom, and how work reaches each app.
import { secretVariables, variablesOf } from "../../config/apps/container";
import { kindOfImage } from "../../config/apps/databaseImages";
import { isBroker, isPassive, isProxy } from "../../config/apps/programs";
import { programOf } from "../../catalogue/databases";
import { containersOf, type OwnAppConfig, shareNetwork } from "../../config/apps/schema";
import { isTunnelImage } from "../../config/apps/tunnels";
import { mountsOf } from "../../config/apps/volumes";
import { valueAt } from "../../config/problems/problems";
import type { Config } from "../../config/schema";
import type { Relations } from "../updates/deployed";

type Apps = Config["apps"];

const workerWords = /^(worker|sidekiq|celery|crond?|scheduler|consumer|queue|horizon|rqworker)$/;

const secretsOf = (row: OwnAppConfig) =>
  containersOf(row).flatMap(([, one]) => Object.values(secretVariables(one)));

const filesOf = (row: OwnAppConfig) =>
  containersOf(row).flatMap(([, { files }]) => Object.values(files));

const fileTextsOf = (row: OwnAppConfig) =>
  filesOf(row).flatMap((file) =>
    typeof file === "string" ? file : "text" in file ? file.text : [],
  );

/** The secrets that an app gets in variables with a name such as DATABASE_URL. */
const connectionSecretsOf = (row: OwnAppConfig) =>
  containersOf(row)
    .flatMap(([, one]) => Object.entries(secretVariables(one)))
    .filter(([variable]) =>
      /(^|_)(DB|PG)|DATABASE|DSN|CONN|SQL|POSTGRES|MARIA|MONGO/i.test(variable),
    )
    .map(([, key]) => key);

/** The host names in an app's variables, commands and files. A word alone may be a user's name. */
function hostsIn(row: OwnAppConfig): string[] {
  const containers = containersOf(row).map(([, one]) => one);
  const variables = containers.flatMap((one) => Object.entries(variablesOf(one.environment)));
  const text = [
    ...variables.map(([name, value]) =>
      /(HOST(NAME)?|SERVER|ADDR(ESS)?|ENDPOINT|UPSTREAM|UR[LI])$/i.test(name) ? `@${value}` : value,
    ),
    ...containers.flatMap(({ command = [], args = [] }) => [...command, ...args]),
    ...fileTextsOf(row),
  ].join("\n");
  const hosts = /(?<=\/\/|@)[\w-]+(?=$|[^\w.:-]|\.apps\b|\.network-)|(?<![\w.-])[\w-]+(?=:\d)/g;
  return text.match(hosts) ?? [];
}

function roleOf(name: string, row: OwnAppConfig): Relations["role"] {
  const { image, command = [], args = [] } = row;
  const program = programOf(command[0] ?? image).replace(/^(ba)?sh$/, programOf(image));
  if (row.dump) return "database";
  // The import runs a service that does its work and ends in the init containers of such a pod.
  if (command.join(" ") === "sleep 2147483647" && lastingSidecars(row).length === 0) return "task";
  if (row.schedule !== undefined) return "worker";
  if ([program, name, ...row.aliases].some(isPassive)) return "passive";
  if (isProxy(program)) return "proxy";
  // A long argument is a script, whose words say nothing about the role.
  const words = [...command, ...args]
    .filter((one) => one.length < 100)
    .flatMap((one) => one.split(/[\s/.:]+/));
  const isWorker = [...name.split("-"), ...words].some((word) => workerWords.test(word));
  return isWorker && row.host === undefined ? "worker" : undefined;
}

/** The sidecars that keep running beside the app. */
function lastingSidecars({ sidecars, patch }: OwnAppConfig) {
  const patched: unknown[] = [patch?.["initContainers"]].flat();
  const ends = (name: string) =>
    patched.some(
      (one) => valueAt(one, ["name"]) === name && valueAt(one, ["restartPolicy"]) === null,
    );
  return Object.entries(sidecars).filter(([name]) => !ends(name));
}

/** A sidecar that works, or brings visitors in, whether or not its pod is ready. */
function activeSidecarOf(app: string, row: OwnAppConfig): string | undefined {
  const written = mountsOf(app, row).filter(({ claim, volume }) => claim && !volume.readOnly);
  const own = written.filter(({ sidecar }) => sidecar === undefined).map(({ claim }) => claim);
  return lastingSidecars(row).find(([name, { image, dump }]) => {
    const program = programOf(image);
    if (isTunnelImage(image) || /tailscale|netbird|zerotier/.test(program)) return true;
    if (dump || kindOfImage(image)) return false;
    if (isPassive(program) || isProxy(program)) return false;
    return (
      program === programOf(row.image) ||
      name.split("-").some((word) => workerWords.test(word)) ||
      written.some(({ sidecar, claim }) => sidecar === name && own.includes(claim))
    );
  })?.[0];
}

/**
 * For each app, the database servers (apps with a `dump`) that hold its data. A server's clients
 * are the apps that use it or share a network with it. A network may span a whole homelab, so if
 * some of those apps name the server or know one of its secrets, only they count. A cache does not
 * count, although it often gets the variables of its whole project.
 */
export function databaseApps(apps: Apps): Map<string, string[]> {
  const rows = Object.entries(apps);
  const wordsOf = (row: OwnAppConfig) =>
    containersOf(row)
      .flatMap(([, { environment, command, args }]) => JSON.stringify([environment, command, args]))
      .concat(isProxy(programOf(row.image)) ? [] : fileTextsOf(row))
      .flatMap((text) => text.split(/[^\w-]+/));
  const found = new Map(rows.map(([name]) => [name, new Array<string>()]));
  for (const [server, serverRow] of rows.filter(([, { dump }]) => dump)) {
    const identifiers = [server, ...serverRow.aliases, ...secretsOf(serverRow)];
    const reaching = rows.filter(
      ([name, row]) =>
        !row.dump &&
        roleOf(name, row) !== "passive" &&
        (row.uses.includes(server) || shareNetwork(row, serverRow)),
    );
    const naming = reaching.filter(([, row]) =>
      [...row.uses, ...wordsOf(row), ...hostsIn(row), ...secretsOf(row)].some((one) =>
        identifiers.includes(one),
      ),
    );
    // A worker often gets its connection in the same way as its app, without naming the server.
    const isLike = (name: string, row: OwnAppConfig, client: OwnAppConfig) =>
      row === client ||
      connectionSecretsOf(row).some((key) => secretsOf(client).includes(key)) ||
      (roleOf(name, row) === "worker" && programOf(row.image) === programOf(client.image));
    const clients = reaching.filter((one) => naming.some(([, client]) => isLike(...one, client)));
    for (const [name] of naming.length > 0 ? clients : reaching) found.get(name)?.push(server);
  }
  return found;
}

/** The relations of each of the user's apps, by name. */
export function relationsOf(apps: Apps): Map<string, Relations> {
  const databases = databaseApps(apps);
  const rows = Object.entries(apps).map(([name, row]) => ({ name, row, role: roleOf(name, row) }));
  const onlyAnswers = (role: Relations["role"]) => role === "database" || role === "passive";
  const relations = rows.map(({ name, row, role }): [string, Relations] => {
    const neighbours = rows.filter((one) => one.row !== row && shareNetwork(one.row, row));
    const hosts = onlyAnswers(role) ? [] : hostsIn(row);
    const named = neighbours.filter((one) =>
      [one.name, ...one.row.aliases].some((host) => hosts.includes(host)),
    );
    const uses = row.uses.filter((used) => used !== name);
    const withUses = (more: typeof rows) => [...new Set([...uses, ...more.map((one) => one.name)])];
    const hasSecretSettings =
      connectionSecretsOf(row).length > 0 ||
      filesOf(row).some((file) => valueAt(file, ["secret"]) !== undefined);
    return [
      name,
      {
        role,
        uses,
        servers: databases.get(name) ?? [],
        calls: withUses(named),
        reaches: withUses(onlyAnswers(role) ? [] : neighbours),
        aliases: row.aliases,
        hasSecretSettings,
        hasVolumes: mountsOf(name, row).some(({ volume }) => volume.tmpfs === undefined),
        broker: withUses(named).find((one) => isBroker(programOf(apps[one]?.image ?? ""))),
        hasNoPort: [row.port ?? [], Object.keys(row.ports), row.expose].flat().length === 0,
        door: (["hostNetwork", "address", "host"] as const).find((key) => row[key]),
        directCallers: row.expose.length === 0 ? neighbours.map((one) => one.name) : undefined,
        activeSidecar: activeSidecarOf(name, row),
      },
    ];
  });
  return new Map(relations);
}
