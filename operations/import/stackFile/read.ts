import { isMap, isScalar } from "yaml";
import { serviceNames } from "../../../catalogue/services";
import { mediaAppNames } from "../../../catalogue/media/mediaApps";
import { formatAddress, parseRange } from "../../../config/values/addresses";
import { takenHosts } from "../../../config/apps/rules";
import { appSecretKeys, databaseName, formerNames } from "../../../config/apps/schema";
import { parseConfig, readValue } from "../../../config/read/parse";
import { problemLine } from "../../../config/problems/problems";
import { maxConfigKibibytes } from "../../../config/rules/size";
import { releaseSecretKeys } from "../../../config/sections/releases";
import type { Config } from "../../../config/schema";
import { projectName, readStackConfig, readStackFile, stackLayers } from "../../lib/stackFile/read";
import { layerValue, stackText, stackTextValue } from "../../lib/stackFile/edit";
import { fieldsOf } from "../mounts/source";

/** A stack before the import. */
export interface Stack {
  readonly config: Config;
  /** Its settings as they are written, without secrets. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The values of the stack file alone. Those of included files do not pass through Pulumi. */
  readonly own?: Readonly<Record<string, unknown>>;
  /** The keys of its encrypted config. */
  readonly secretKeys: readonly string[];
  /** The apps that were imported, by the comment after their `image`. */
  readonly origins: ReadonlyMap<string, string>;
  /** The checksums of what the last import wrote, by app. */
  readonly checksums: ReadonlyMap<string, readonly string[]>;
  /** The encrypted text of its secrets, by key. */
  readonly encrypted: ReadonlyMap<string, string>;
}

export function readStack(stack: string, directory: string): Stack {
  const config = readStackConfig(stack, directory);
  const file = readStackFile(stack, {}, directory);
  const prefix = `${projectName}:`;
  const own = Object.entries(file.config).filter(([key]) => key.startsWith(prefix));
  const values = own
    .filter(([key]) => !file.secretKeys.includes(key))
    .map(([key, text]) => [key.slice(prefix.length), readValue(text)] as const);
  const text = stackText(stack, directory);
  const layers = stackLayers(stack, directory);
  const rows = layers
    .map((layer) => layerValue(layer, "apps", directory))
    .flatMap((apps) => (isMap(apps) ? apps.items : []));
  const secretKeys = file.secretKeys.map((key) => key.slice(prefix.length));
  const origins = rows.flatMap(({ key, value }) => {
    const image = isMap(value) ? value.get("image", true) : undefined;
    const comment = isScalar(image) ? image.comment?.trim() : undefined;
    const [, origin, checksums] = /^(from .*?)(?: \[([\w.-]+)\].*)?$/.exec(comment ?? "") ?? [];
    return origin ? { origin, app: String(key), checksums: checksums?.match(/.{4}/g) } : [];
  });
  return {
    config,
    values: Object.fromEntries(values),
    own: layers.at(-1)?.values ?? {},
    secretKeys,
    origins: new Map(origins.map(({ origin, app }) => [origin, app])),
    checksums: new Map(
      origins.flatMap(({ app, checksums }) => (checksums ? [[app, checksums]] : [])),
    ),
    encrypted: new Map(
      secretKeys.map((key) => [key, String(stackTextValue(text, `${key}.secure`))]),
    ),
  };
}

/**
 * The bytes that settings and secrets take in the environment variable in which Pulumi passes them.
 */
const bytesOf = ({ encrypted }: Stack, settings: unknown, keys: readonly string[]): number =>
  keys.reduce(
    (sum, key) => sum + key.length + Buffer.byteLength(encrypted.get(key) ?? "", "base64"),
    Buffer.byteLength(JSON.stringify(JSON.stringify(settings))),
  );

/** Of these apps, those that the stack file has or would get, and not an included file. */
function passedApps({ values, own = values }: Stack, apps: Iterable<readonly [string, unknown]>) {
  const [all, inStackFile] = [fieldsOf(values["apps"]), fieldsOf(own["apps"])];
  return [...apps].filter(([name]) => name in inStackFile || !(name in all));
}

/**
 * The names, addresses and keys that are in use. The import adds those that it takes.
 *
 * @param own the apps of earlier imports of the same projects.
 */
export function takenIn(stack: Stack, own: ReadonlySet<string>) {
  const { config, values } = stack;
  const rows = Object.entries(fieldsOf(values["apps"])).filter(([name]) => !own.has(name));
  const others = Object.entries(config.apps).filter(([name]) => !own.has(name));
  const networks = new Map<string, Set<string>>();
  for (const [name, { networks: joined, aliases }] of others) {
    for (const one of joined)
      networks.set(one, new Set([...(networks.get(one) ?? []), name, ...aliases]));
  }
  const reserved = ["app", "app-backups", "default-deny", ...serviceNames];
  return {
    apps: new Set([
      ...reserved,
      ...(config.media.enabled ? mediaAppNames : []),
      ...Object.keys(config.apps),
      ...Object.values(config.apps).flatMap(formerNames),
      ...others.map(([name, row]) => databaseName(name, row)),
    ]),
    hosts: new Set(takenHosts({ ...config, apps: Object.fromEntries(others) }).keys()),
    addresses: new Set(JSON.stringify(config).match(/(?<=")[\d.]+(?=")/g)),
    networks,
    /** The `host` for each old name, and the paths that are served there. */
    routes: new Map<string, { host: string; paths: readonly string[] }>(),
    bytes: bytesOf(stack, passedApps(stack, rows), appSecretKeys(Object.fromEntries(rows))),
    keys: new Set([...appSecretKeys(values["apps"]), ...releaseSecretKeys(values["releases"])]),
  };
}

export type Taken = ReturnType<typeof takenIn>;

/**
 * A free address of the pools. It searches from the end, because MetalLB assigns the first ones
 * itself.
 */
export function freeAddress({ network, platform }: Config, taken: ReadonlySet<string>) {
  const pools = platform.metallb.enabled ? network.pools : [];
  for (const { first, last } of pools
    .flatMap((one) => one.addresses)
    .flatMap((one) => parseRange(one) ?? [])) {
    for (let number = last; number >= first; number -= 1) {
      const address = formatAddress(number);
      if (!taken.has(address) && !/\.(0|255)$/.test(address)) return address;
    }
  }
  return undefined;
}

/** What these rows would break in the stack file, and the secrets that nothing would use any more. */
export function effectOf(
  stack: Stack,
  rows: Readonly<Record<string, object>>,
  secrets: ReadonlyMap<string, string> = new Map(),
) {
  const { values, secretKeys } = stack;
  const old = values["apps"];
  const apps = { ...(typeof old === "object" && old), ...rows };
  const known = new Set(parseConfig(values).problems.map(problemLine));
  const problems = parseConfig({ ...values, apps }).problems.map(problemLine);
  const used = new Set([...appSecretKeys(apps), ...releaseSecretKeys(values["releases"])]);
  const unused = appSecretKeys(old).filter((key) => !used.has(key) && secretKeys.includes(key));
  const staying = secretKeys.filter((key) => !secrets.has(key) && !unused.includes(key));
  const passed = {
    ...Object.fromEntries(Object.entries(values).filter(([key]) => key in (stack.own ?? values))),
    apps: Object.fromEntries(passedApps(stack, Object.entries(apps))),
  };
  const size = Math.ceil(bytesOf(stack, [passed, ...secrets], staying) / 1024);
  if (size >= maxConfigKibibytes) {
    const fix = "put large files into a volume, or leave out a service with --without";
    problems.push(
      `the configuration is too large: it has ${size} KiB, and Pulumi takes ${maxConfigKibibytes}: ${fix}`,
    );
  }
  return { problems: problems.filter((line) => !known.has(line)), unused };
}
