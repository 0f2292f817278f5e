// What the user may have meant by a key that the schema does not have.
import { distance } from "fastest-levenshtein";
import { z } from "zod";
import { accepts, childOf, hasKeys, keysOf, type Schema } from "./schemaTree";

/** A word in lower case, without separators. */
export const normalized = (word: string) => word.toLowerCase().replaceAll(/[^a-z0-9]/g, "");

/**
 * The known word that differs only in case, separators or up to two letters. Unlike `closestName`,
 * this ignores case and separators, and allows fewer edits in very short and in long words.
 */
export function spelledLike(word: string, known: readonly string[]): string | undefined {
  const typed = normalized(word);
  const letters = (text: string) => text.split("").sort().join("");
  const cost = (one: string) => {
    const edits = distance(typed, normalized(one));
    // Two swapped letters are one mistake.
    return edits === 2 && letters(typed) === letters(normalized(one)) ? 1 : edits;
  };
  const most = typed.length < 3 ? 0 : typed.length < 6 ? 1 : 2;
  return known.filter((one) => cost(one) <= most).sort((a, b) => cost(a) - cost(b))[0];
}

const wordsOf = (key: string) => key.split(/[^A-Za-z0-9]+|(?<=[a-z])(?=[A-Z])/).map(normalized);

/**
 * The known word that is a prefix or suffix of this word, or the reverse, or shares the most parts
 * with it. Undefined if several match equally well.
 */
export function partlyLike(word: string, known: readonly string[]): string | undefined {
  const score = (one: string) => {
    const [short = "", long = ""] = [normalized(word), normalized(one)].sort(
      (a, b) => a.length - b.length,
    );
    const shared = wordsOf(one).filter((part) => part.length > 2 && wordsOf(word).includes(part));
    const isPart = short.length > 2 && long.startsWith(short);
    return shared.length + (isPart || (short.length > 4 && long.endsWith(short)) ? 1 : 0);
  };
  const best = Math.max(1, ...known.map(score));
  const [first, second] = known.filter((one) => score(one) === best);
  return second === undefined ? first : undefined;
}

/**
 * For each key of Bramble, the names that Compose, Kubernetes, Helm and Ansible have for it. The
 * first row wins whose key exists in the map that has the unknown key.
 */
const otherNames: Readonly<Record<string, string>> = {
  enabled: "active enable install",
  image: "build tag version repository",
  command: "entrypoint cmd exec test run script",
  environment: "env envs envVars envFile vars variables",
  secrets: "envFrom secretRef secretKeyRef",
  health: "healthcheck probe probes livenessProbe readinessProbe startupProbe",
  volumes: "mounts volumeMounts persistence storage tmpfs shmSize pvc volumesFrom",
  files: "configs config configMap configMaps",
  "resources.memoryLimit": "memLimit",
  "resources.memory": "memReservation ram",
  "resources.cpu": "cpus cpuShares",
  resources: "deploy limits requests",
  memoryLimit: "limits limit memLimit",
  memory: "requests reservations ram mem",
  user: "runAsUser runAsGroup uid gid puid group username login ansibleUser sshUser",
  capabilities: "capAdd",
  uses: "dependsOn depends links needs requires",
  after: "dependsOn depends needs requires",
  node: "nodeName nodeSelector placement",
  hostNetwork: "networkMode",
  replicas: "scale replicaCount instances autoscaling count",
  instances: "replicas replicaCount",
  sidecars: "containers extraContainers",
  before: "initContainers init migrate",
  login: "auth authentication middlewares",
  openPaths: "publicPaths bypass bypassPaths allowPaths",
  gatedPaths: "privatePaths protectedPaths guardedPaths",
  stripPath: "stripPrefix rewrite",
  "storage.nfs": "nas",
  monitoring: "prometheus grafana alertmanager",
  apps: "containers deployments",
  releases: "helm helmReleases",
  hosts: "nodes servers agents machines inventory",
  sshAddress: "ansibleHost",
  address: "ip ipAddress host loadBalancerIP externalIP ipv4Address",
  addresses: "range ranges cidr ips",
  name: "hostname claimName",
  host: "hostname domain subdomain ingress url fqdn route server address",
  server: "host address ip",
  port: "containerPort targetPort tcpSocket",
  path: "httpGet http url prefix share export dir directory folder",
  folder: "path dir directory",
  save: "backup dump",
  load: "restore",
  schedule: "cron",
  size: "storage capacity",
  storage: "size capacity persistence",
  hostPath: "source src bind path",
  readOnly: "ro",
  shared: "accessMode accessModes",
  text: "content contents data",
  percent: "weight",
  repository: "repo repoURL url",
  revision: "branch targetRevision ref",
  values: "helm set valuesInline valuesContent",
  virtualIp: "vip",
  timeZone: "tz",
  puid: "uid",
  pgid: "gid",
  nameservers: "dns dnsServers",
  gateway: "router",
  smarthost: "smtp smtpServer host server",
  retention: "keep",
  keep: "retention",
  role: "type",
  patch:
    "securityContext affinity tolerations workingDir hostAliases extraHosts dns dnsConfig capDrop readOnly groupAdd imagePullPolicy pullPolicy stopGracePeriod terminationGracePeriodSeconds serviceAccountName priorityClassName lifecycle tty stdinOpen",
};

/**
 * Keys of Compose and Kubernetes for things that Bramble decides itself. A row applies to the maps
 * that have the row's key.
 */
const decidedByBramble: Readonly<Record<string, string>> = {
  image: "restart restartPolicy containerName name namespace logging labels apiVersion kind",
  command: "interval timeout retries startPeriod periodSeconds initialDelaySeconds",
};

const includesKey = (names: string, key: string) =>
  names.split(" ").map(normalized).includes(normalized(key));

/** A key of the schema. `<name>` and `[]` in its path stand for any entry. */
interface SchemaKey {
  readonly path: readonly string[];
  readonly schema: Schema;
}

function keysBelow(schema: Schema, path: readonly string[] = []): SchemaKey[] {
  if (schema instanceof z.ZodArray) return keysBelow(childOf(schema, 0), [...path, "[]"]);
  if (schema instanceof z.ZodRecord) return keysBelow(childOf(schema, ""), [...path, "<name>"]);
  return keysOf(schema).flatMap((key) => {
    const entry = { path: [...path, key], schema: childOf(schema, key) };
    return [entry, ...keysBelow(entry.schema, entry.path)];
  });
}

const written = (path: readonly string[]) => path.join(".").replaceAll(".[]", "[]");

/** The known key that an unknown key stands for, by its spelling or by its name in another tool. */
function meantKey(key: string, schema: Schema): string | undefined {
  const known = keysOf(schema);
  const isHere = (path: string) => !(path.split(".").reduce(childOf, schema) instanceof z.ZodNever);
  return (
    known.find((one) => normalized(one) === normalized(key)) ??
    Object.entries(otherNames).find(
      ([path, names]) => includesKey(names, key) && isHere(path),
    )?.[0] ??
    spelledLike(key, known)
  );
}

/** Like {@link meantKey}, and also by a part of the word. */
export const resembledKey = (key: string, schema: Schema): string | undefined =>
  meantKey(key, schema) ?? partlyLike(key, keysOf(schema));

/** A key that the schema does not have. */
export interface UnknownKey {
  readonly key: string;
  readonly value: unknown;
  /** The schemas from the whole config down to the map that has the key. */
  readonly schemas: readonly Schema[];
  /** The path of that map. */
  readonly at: string;
  /** The sibling keys that have no value. */
  readonly blankKeys: readonly string[];
  /** The path of docs/configuration.md, with the anchor of the section. */
  readonly page: string;
}

/** The fix for a key that is valid elsewhere: at another indentation, or in another section. */
function misplaced({ key, value, schemas, at, blankKeys }: UnknownKey): string | undefined {
  const [schema = z.never(), ...above] = [...schemas].reverse();
  const blank = blankKeys.find((one) => accepts(childOf(schema, one), { [key]: value }));
  if (blank !== undefined) return `indent it below \`${blank}\``;
  const sameNameBelow = (top: Schema) =>
    keysBelow(top)
      .filter(({ path }) => normalized(path.at(-1) ?? "") === normalized(key))
      .sort((a, b) => a.path.length - b.path.length)
      .filter(
        ({ schema: one }) => accepts(one, value) || (hasKeys(value) && keysOf(one).length > 0),
      );
  const nearby = (candidates: readonly SchemaKey[]) =>
    candidates.filter(({ path }) => path.length === candidates[0]?.path.length);
  const moveTo = (candidates: readonly SchemaKey[], prefix: string) =>
    candidates.length === 0 || candidates.length > 3
      ? undefined
      : `move it to ${candidates.map(({ path }) => `\`bramble:${prefix}${written(path)}\``).join(" or ")}`;
  // A map of names, such as `apps`, accepts any key. So the key belongs there only if its value is
  // a whole valid entry.
  const isAbove = above.some((one) =>
    one instanceof z.ZodRecord
      ? hasKeys(value) && Object.keys(value).length > 0 && accepts(one, { [key]: value })
      : accepts(childOf(one, key), value),
  );
  const below = nearby(sameNameBelow(schema)).filter(({ path }) => !path.includes("sidecars"));
  const elsewhere = sameNameBelow(schemas[0] ?? schema).filter(
    ({ path }) => !path.includes("<name>"),
  );
  return (
    moveTo(below, at === "" ? "" : `${at}.`) ??
    (isAbove ? "it belongs to a map further up, so indent it less" : undefined) ??
    (elsewhere.length === 1 && key.length > 5 ? moveTo(elsewhere, "") : undefined)
  );
}

export function fixOfKey(unknown: UnknownKey): string {
  const { key, value, schemas, page } = unknown;
  const schema = schemas.at(-1) ?? z.never();
  const known = keysOf(schema);
  const [outer = "", ...inner] = key.split(".");
  const suggest = (one: string | undefined) => one && `did you mean \`${one}\`?`;
  const meant = meantKey(key, schema);
  const isSecret = /(password|token|secret|(api|access|private|secret|auth|ssh)key)$/.test(
    normalized(key),
  );
  if (inner.length > 0 && known.includes(outer))
    return `write \`${inner.join(".")}\` on a line below \`${outer}\``;
  if (/^(disabled?|stopped|paused|suspend(ed)?)$/i.test(key) && known.includes("enabled"))
    return `write \`enabled: ${String(value === false)}\``;
  if (key === "replicas" && value === 0 && known.includes("enabled"))
    return "write `enabled: false`";
  if (meant !== undefined && normalized(meant) === normalized(key))
    return `did you mean \`${meant}\`?`;
  if (
    Object.entries(decidedByBramble).some(
      ([by, names]) => known.includes(by) && includesKey(names, key),
    )
  )
    return "Bramble decides this itself, so remove it";
  if (/^[A-Z][A-Z0-9_]+$/.test(key) && known.includes("environment"))
    return "indent a variable below `environment`";
  if (meant === "patch") return `set it in \`patch\`, with its name in Kubernetes; see ${page}`;
  return (
    suggest(meant) ??
    misplaced(unknown) ??
    (isSecret || (key === "url" && known.includes("smarthost"))
      ? `secrets are set with \`pulumi config set --secret\`; see ${page.replace(/(#.*)?$/, "#secrets")}`
      : undefined) ??
    suggest(partlyLike(key, known)) ??
    (known.includes("values") ? "put a setting of the chart below `values`" : undefined) ??
    (known.includes("plex")
      ? "the media stack has no such app, so add it to `bramble:apps`"
      : undefined) ??
    (known.length <= 5 ? `remove it, or use ${known.join(", ")}` : `see ${page} for the keys`)
  );
}
