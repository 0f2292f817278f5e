import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { appSecretKeys } from "../../config/apps/schema";
import { parseConfig } from "../../config/read/parse";
import { receiverSecretKeys } from "../../config/sections/receivers";
import { releaseSecretKeys } from "../../config/sections/releases";
import type { Config } from "../../config/schema";
import { secretNames } from "../../config/secrets/given";
import type { Registration } from "../../operations/lib/program/inProcess";
import { stackRegistrations } from "../../operations/plan/plan";
import { hostRow, kubeconfig, plausibleOutputs, runProgram } from "./program";

/** Resources that the policy is checked on. */
export interface PolicyPlan {
  readonly name: string;
  readonly resources: readonly Registration[];
}

/** The plan of a stack of this repository, with every generated value known. */
export async function stackPlan(name: string): Promise<PolicyPlan> {
  const make = (registration: Registration) => ({ outputs: plausibleOutputs(registration) });
  return { name, resources: await stackRegistrations(name, undefined, make) };
}

const folder = join(__dirname, "..", "config", "valid");

type Sections = Readonly<Record<string, unknown>>;

/** Without files that are on no other machine, and with hosts that are trusted. */
function elsewhere(sections: Sections): Sections {
  const { k3s, hosts } = sections as { k3s?: Sections; hosts?: readonly Sections[] };
  const { airGapDirectory: _directory, registries, ...rest } = k3s ?? {};
  const { configs = {} } = (registries ?? {}) as { configs?: Record<string, Sections> };
  const withoutFiles = Object.entries(configs).map(
    ([name, { tls: _tls, ...row }]) => [name, row] as const,
  );
  const { hostKey } = hostRow(1, "server") as { hostKey: string };
  return {
    ...sections,
    k3s: {
      ...rest,
      ...(registries !== undefined && {
        registries: { ...(registries as Sections), configs: Object.fromEntries(withoutFiles) },
      }),
    },
    ...(hosts !== undefined && { hosts: hosts.map((host) => ({ hostKey, ...host })) }),
  };
}

/** Every secret a stack may be given, in the form it has to have. */
function secretsOf({
  cluster,
  k3s,
  platform,
  apps,
  releases,
}: Config): Record<string, string | undefined> {
  const logins = Object.keys(k3s.registries.configs).map((name) => [
    name,
    { username: "me", password: "canary" },
  ]);
  const receivers = platform.monitoring.receivers.map((row) => [
    row.name,
    Object.fromEntries(
      receiverSecretKeys(row).map((key) => [key, key === "url" ? "https://hook.lan/" : "canary"]),
    ),
  ]);
  return {
    ...Object.fromEntries(
      [...secretNames, ...appSecretKeys(apps), ...releaseSecretKeys(releases)].map((name) => [
        name,
        "canary",
      ]),
    ),
    kubeconfig: kubeconfig("canary").replaceAll(
      '"default"',
      JSON.stringify(cluster.context ?? "default"),
    ),
    registryCredentials: JSON.stringify(Object.fromEntries(logins)),
    alertReceivers: JSON.stringify(Object.fromEntries(receivers)),
    recoveryKey: undefined,
    keyring: undefined,
    proxyLogin: "me:canary",
    heartbeatUrl: "https://check.lan/canary",
  };
}

/** The plan of each valid configuration among the fixtures, with every secret known. */
export async function fixturePlans(): Promise<readonly PolicyPlan[]> {
  const plans: PolicyPlan[] = [];
  for (const name of readdirSync(folder)) {
    const sections = elsewhere(parse(readFileSync(join(folder, name), "utf8")) as Sections);
    const { draft, problems } = parseConfig(sections);
    if (draft === undefined) throw new Error(`${name}: ${problems.map(({ path }) => path).join()}`);
    const options = { secrets: secretsOf(draft), outputs: plausibleOutputs };
    const { registrations } = await runProgram(sections, options);
    plans.push({ name, resources: registrations });
  }
  return plans;
}
