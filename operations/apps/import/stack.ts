import { readFileSync } from "node:fs";
import { isMap, isScalar } from "yaml";
import { serviceNames } from "../../../catalogue/services";
import { mediaAppNames } from "../../../components/media/mediaApps";
import { formatAddress, parseRange } from "../../../config/addresses";
import { takenHosts } from "../../../config/appRules";
import { appSecretKeys, databaseName, formerNames } from "../../../config/apps";
import { parseConfig, readValue } from "../../../config/parse";
import { problemLine } from "../../../config/problems";
import { releaseSecretKeys } from "../../../config/releases";
import type { Config } from "../../../config/schema";
import { projectName, readStackConfig, readStackFile, stackFilePath } from "../../lib/stackFile";
import { stackTextValue } from "../../lib/stackFileEdit";

/** A stack before the import. */
export interface Stack {
  readonly config: Config;
  /** Its settings as they are written, without secrets. */
  readonly values: Readonly<Record<string, unknown>>;
  /** The keys of its encrypted config. */
  readonly secretKeys: readonly string[];
  /** The apps that were imported, by the comment after their `image`. */
  readonly origins: ReadonlyMap<string, string>;
}

export function readStack(stack: string, directory: string): Stack {
  const config = readStackConfig(stack, directory);
  const file = readStackFile(stack, {}, directory);
  const prefix = `${projectName}:`;
  const own = Object.entries(file.config).filter(([key]) => key.startsWith(prefix));
  const values = own
    .filter(([key]) => !file.secretKeys.includes(key))
    .map(([key, text]) => [key.slice(prefix.length), readValue(text)] as const);
  const apps = stackTextValue(readFileSync(stackFilePath(stack, directory), "utf8"), "apps");
  const origins = (isMap(apps) ? apps.items : []).flatMap(({ key, value }) => {
    const image = isMap(value) ? value.get("image", true) : undefined;
    const comment = isScalar(image) ? image.comment?.trim() : undefined;
    return comment?.startsWith("from ") ? [[comment, String(key)] as const] : [];
  });
  return {
    config,
    values: Object.fromEntries(values),
    secretKeys: file.secretKeys.map((key) => key.slice(prefix.length)),
    origins: new Map(origins),
  };
}

/**
 * What an import cannot have. It adds what it takes.
 *
 * @param own the apps of earlier imports of the same projects.
 */
export function takenIn({ config, values }: Stack, own: ReadonlySet<string>) {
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
    keys: new Set([
      ...appSecretKeys(Object.fromEntries(others)),
      ...releaseSecretKeys(values["releases"]),
    ]),
  };
}

export type Taken = ReturnType<typeof takenIn>;

/** A free address of the pools. From their end, because MetalLB gives away the first ones. */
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
export function effectOf({ values, secretKeys }: Stack, rows: Readonly<Record<string, object>>) {
  const old = values["apps"];
  const apps = { ...(typeof old === "object" && old), ...rows };
  const known = new Set(parseConfig(values).problems.map(problemLine));
  const problems = parseConfig({ ...values, apps }).problems.map(problemLine);
  const used = new Set([...appSecretKeys(apps), ...releaseSecretKeys(values["releases"])]);
  return {
    problems: problems.filter((line) => !known.has(line)),
    unused: appSecretKeys(old).filter((key) => !used.has(key) && secretKeys.includes(key)),
  };
}
