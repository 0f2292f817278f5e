// Tells what fills a host. Files are deleted by SSH, because a full host runs no pods.
import { posix } from "node:path";
import { charts } from "../../catalogue/charts";
import { appsNamespace, pods } from "../../catalogue/network";
import { ofKind } from "../../components/cluster/objects";
import { shellQuote } from "../../components/remote/render";
import { kindOfImage } from "../../config/apps/databaseImages";
import { isClient } from "../../config/apps/dumps";
import { mountsOf } from "../../config/apps/volumes";
import { manualPage } from "../../config/problems/manual";
import type { Config } from "../../config/schema";
import type { Inspection } from "../lib/inspect/inspect";
import { size } from "../lib/diagnosis/check";

/** Something that takes room on a host. */
interface Use {
  readonly title: "large volume" | "kept aside";
  readonly name: string;
  /** Null if it could not be measured in time. */
  readonly kb: number | null;
  readonly fix: string;
}

const aside = (name: string, kb: number | null, command: string): Use => ({
  title: "kept aside",
  name,
  kb,
  fix: `if you no longer need it: \`${command}\``,
});

/** The claims of the user's database servers. A server may keep its log in a second volume. */
function databaseClaims(apps: Config["apps"]): string[] {
  return Object.entries(apps).flatMap(([app, row]) =>
    mountsOf(app, row).flatMap(({ sidecar, claim }) => {
      const container = (sidecar === undefined ? undefined : row.sidecars[sidecar]) ?? row;
      const isServer =
        Boolean(container.dump) || (kindOfImage(container.image) && !isClient(container));
      return isServer && claim !== undefined ? `${appsNamespace}/${claim}` : [];
    }),
  );
}

function folderUse(
  host: string,
  path: string,
  kb: number | null,
  { objects }: Inspection,
  apps: Config["apps"],
): Use {
  // Apps choose the names of their files, and both the user's shell and the host's read them.
  const quoted = (inside: string) => shellQuote(shellQuote(posix.join(path, inside)));
  const onHost = (command: string, inside = "") =>
    `bramble hosts ssh ${host} -- sudo ${command} ${quoted(inside)}`;
  const folder = posix.basename(path);
  // local-path names a folder `<volume>_<namespace>_<claim>`.
  const [, namespace, claim] =
    /\/storage\/[^_/]+_([^_/]+)_([^/]+?)(?:\.unused-\w+)?(?:\/|$)/.exec(path) ?? [];
  const name = namespace && claim ? `${namespace}/${claim}` : folder;
  if (path === "/var/lib/bramble-copies/store") {
    const fix = `do not delete it: lower ops.appBackups.keep and run \`bramble apps backup\`, or see ${manualPage("runbooks/backup.md#the-two-keepers")}`;
    return { title: "kept aside", name: "this keeper's store of backups", kb, fix };
  }
  if (folder === ".before-restore-incoming")
    return aside(`an unfinished copy of apps migrate in ${name}`, kb, onHost("rm -r"));
  if (folder.startsWith(".before-restore-"))
    return aside(`what a restore has left in ${name}`, kb, onHost("rm -r"));
  if (/\.unused-\d{8}T\d{6}Z$/.test(folder))
    return aside(`an outdated copy of ${name}`, kb, onHost("rm -r"));
  if (namespace === "mariadb" && /^[\w@]+_before_\d{14}$/.test(folder)) {
    const database = folder.replaceAll("@002d", "-");
    const client = "mariadb-admin --host=127.0.0.1 --user=root --skip-ssl --force";
    return aside(
      `the database ${database}`,
      kb,
      `kubectl -n mariadb exec deploy/mariadb -- ${client} drop ${database}`,
    );
  }
  const volumes = ofKind(objects, "PersistentVolume").filter(
    ({ spec }) => (spec?.local ?? spec?.hostPath)?.path === path,
  );
  if (volumes.length > 0 && volumes.every(({ status }) => status?.phase === "Released")) {
    const names = volumes.map(({ metadata }) => metadata.name).join(" ");
    return aside(
      `the volume of the deleted claim ${name}`,
      kb,
      `kubectl delete pv ${names} && ${onHost("rm -r")}`,
    );
  }
  if (name.startsWith(`${charts.loki.namespace}/storage-loki-`)) {
    // Loki does without any of its chunks, but not without parts of its index.
    const chunks = `${onHost("find", "chunks/fake")} -type f`;
    const fix = `delete the logs that are older than a day with \`${chunks} -mtime +0 -delete\`, or all with \`${chunks} -delete\`; Loki need not run for that`;
    return { title: "large volume", name, kb, fix };
  }
  if (name === `${pods.jaeger.namespace}/jaeger`) {
    // Jaeger's database does not open if only some of its files are missing.
    const restart = `kubectl -n ${pods.jaeger.namespace} rollout restart deployment/jaeger`;
    const fix = `delete all traces with \`${onHost("rm -rf", "keys")} ${quoted("values")} && ${restart}\`, and shorten platform.tracing.retention`;
    return { title: "large volume", name, kb, fix };
  }
  const isDatabase =
    ["postgres", "mariadb", "valkey"].includes(namespace ?? "") ||
    databaseClaims(apps).includes(name);
  const fix = isDatabase
    ? "never delete its files: make room elsewhere, and run this again when the server runs"
    : `list its largest files with \`${onHost("du -ah")} | sort -h | tail\`, and delete some with \`sudo rm\` in the same way`;
  return { title: "large volume", name, kb, fix };
}

/** The three largest volumes of a host whose disk is filling, and all that Bramble keeps there. Largest first. */
export function diskUse(name: string, inspection: Inspection, apps: Config["apps"] = {}): Use[] {
  const { hosts } = inspection;
  const folders = hosts.find(({ host }) => host.name === name)?.facts?.folders ?? [];
  const hasPostgres = folders.some(({ path }) => /_postgres_postgres-\d+$/.test(path));
  const databases = hosts.map(({ facts }) => facts?.asideDatabases).find(Boolean) ?? [];
  const weight = ({ kb }: Use) => kb ?? Number.MAX_SAFE_INTEGER;
  const all = [
    ...folders.map(({ path, kb }) => folderUse(name, path, kb, inspection, apps)),
    ...(hasPostgres ? databases : []).map(({ name: database, kb }) =>
      aside(
        `the database ${database}`,
        kb,
        `kubectl -n postgres exec svc/postgres-rw -- dropdb ${database}`,
      ),
    ),
  ].sort((a, b) => weight(b) - weight(a));
  const smaller = all.filter(({ title, kb }) => title === "large volume" && kb !== null).slice(3);
  return all.filter((one) => !smaller.includes(one) && weight(one) >= 1000);
}

export const useLine = ({ name, kb }: Use): string =>
  kb === null ? `${name} could not be measured in time` : `${name} uses ${size(kb)}`;
