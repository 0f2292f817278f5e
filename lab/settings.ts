import { existsSync, readFileSync } from "node:fs";
import { mergeValues } from "../config/values/mergeValues";
import type { SecretName } from "../config/secrets/given";
import {
  readStackConfig,
  type InProcessConfig,
  projectName,
  readStackFile,
} from "../operations/lib/stackFile/read";
import { stackFolder } from "./folders";
import { type LabHost, type LabHostSpec, sshKeyPath } from "./hosts";
import { keptChoices } from "./choices";
import { fullSecrets, fullValues } from "./full/settings";
import { guestbook } from "./guestbook/app";
import { chartImages, oryImages } from "./images/images";
import type { LabK3s } from "./k3s";
import { installEngine } from "./pulumi/engine";
import { type LabStack, stackFileOf } from "./pulumi/stack";

/** The stack that the lab runs. */
export const labStack = "local";

/** Values that replace those of the stack file in a lab. */
export interface LabOverrides {
  readonly hosts: readonly LabHost[];
  readonly k3s: LabK3s;
  /** The `generation` of hosts by name. */
  readonly generations?: ReadonlyMap<string, number | undefined>;
  /**
   * Workloads to deploy. `packaged`: those that the lab has its own images of; the media apps start
   * at once instead of in waves. `full`: also those that take long to build.
   */
  readonly workloads: "all" | "full" | "packaged" | "none";
  /** `charts.mirror`. Default: that of the stack file. */
  readonly charts?: string | undefined;
  /** Mirror of all image registries. Default: nodes pull from the registries themselves. */
  readonly registry?: string | undefined;
  /** Leaves out the other servers and the media stack. */
  readonly oneServer?: true | undefined;
  /** More settings by section, which spare a test a second run of Pulumi. */
  readonly settings?: Fields | undefined;
}

type Fields = Record<string, unknown>;

const stackKey = (name: string): string => `${projectName}:${name}`;

function parsed(config: Readonly<Record<string, string>>, name: string): unknown {
  const text = config[stackKey(name)];
  return text === undefined ? {} : (JSON.parse(text) as unknown);
}

function hostRows(oneServer?: true): LabHostSpec[] {
  const rows = parsed(readStackFile(labStack).config, "hosts") as (LabHostSpec & {
    role?: string;
  })[];
  return rows.filter(({ role }, index) => !oneServer || index === 0 || role === "agent");
}

/** The hosts in the stack file, or only its first server and its agents. */
export function labHostSpecs(oneServer?: true): LabHostSpec[] {
  return hostRows(oneServer).map(({ name, address }) => ({ name, address }));
}

/**
 * The kubelet rejects cgroup v1 by default, but lab hosts use the cgroup version of this machine.
 */
function kubeletArguments(): string[] {
  return existsSync("/sys/fs/cgroup/cgroup.controllers") ? [] : ["fail-cgroupv1=false"];
}

const off = { enabled: false };

/** The parts of the platform that a small lab leaves out, because they need the most memory. */
const largeParts = { monitoring: off, logging: off, tracing: off, argocd: off };

/** The parts of the platform whose programs a plain lab does not have. */
export const unpackaged = { certManager: off, ...largeParts };

const tagged = ({ tag }: { readonly tag: string }) => ({ values: { image: { tag } } });

/** Values that fit the charts, real or minimal, to the lab's images. */
export const packagedValues = {
  platform: {
    traefik: {
      values: {
        image: { tag: chartImages.traefik.tag },
        // Options of a newer Traefik than conda-forge has.
        accessLog: { fields: { queryParameters: { defaultMode: null } } },
        providers: { kubernetesCRD: { defaultTLSResourcesNamespace: "" } },
      },
    },
  },
  services: {
    valkey: tagged(chartImages.valkey),
    hydra: tagged(oryImages.hydra.replaces),
    oathkeeper: tagged(oryImages.oathkeeper.replaces),
  },
};

const packaged = mergeValues(packagedValues, {
  platform: unpackaged,
  media: { awaitReady: false },
});

/** What each choice of workloads changes in the stack file. */
const changes: Readonly<Record<LabOverrides["workloads"], Fields>> = {
  all: {},
  full: mergeValues(packaged, fullValues),
  packaged,
  none: {
    platform: { ...unpackaged, traefik: off, metallb: off },
    media: off,
    ops: { statusPage: off },
  },
};

/** Returns the config of the stack file with the host keys, SSH key and k3s of the lab. */
export function labConfig(overrides: LabOverrides, sshKeyFile: string): InProcessConfig {
  const secrets: Partial<Record<SecretName, string>> = {
    sshPrivateKey: readFileSync(sshKeyFile, "utf8"),
    ...(overrides.workloads === "full" && fullSecrets),
  };
  const { config, secretKeys } = readStackFile(labStack, secrets);
  const { hosts, k3s, generations, workloads, registry, charts, oneServer } = overrides;
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  const hasIngress = workloads !== "none" && readStackConfig(labStack).platform.traefik.enabled;
  const values: Fields = {
    hosts: hostRows(oneServer).map((row) => ({
      ...row,
      hostKey: hosts.find(({ name }) => name === row.name)?.hostKey,
      generation: generations?.get(row.name),
    })),
    k3s: {
      version: k3s.version,
      airGapDirectory: k3s.directory,
      kubeletArgs: kubeletArguments(),
      registries: registry && { mirrors: { "*": { endpoints: [registry] } } },
      checksums: k3s.sha256 === undefined ? undefined : { [arch]: k3s.sha256 },
    },
    ...(registry && { ops: { probes: { internet: [] } } }),
    ...(hasIngress && { apps: { guestbook } }),
    ...(charts && { charts: { mirror: charts } }),
    ...(oneServer && { media: off }),
    ...(oneServer && workloads === "all" && { platform: largeParts }),
  };
  const wanted = mergeValues(mergeValues(values, changes[workloads]), overrides.settings ?? {});
  const before = Object.fromEntries(
    Object.keys(wanted).map((name) => [name, parsed(config, name)]),
  );
  const changed = Object.entries(mergeValues(before, wanted)).map(
    ([name, value]): [string, string] => [stackKey(name), JSON.stringify(value)],
  );
  return { config: { ...config, ...Object.fromEntries(changed) }, secretKeys };
}

/** The stack of a running lab. */
export async function stackOf(lab: string): Promise<LabStack> {
  const { engine, plugins } = keptChoices(lab);
  return { folder: stackFolder(lab), name: labStack, engine: await installEngine(engine, plugins) };
}

/** Reads the config of the lab's own stack file and adds the SSH key. */
export function readLabStack(lab: string): InProcessConfig {
  const secrets = { sshPrivateKey: readFileSync(sshKeyPath(lab), "utf8") };
  return readStackFile(labStack, secrets, stackFolder(lab));
}

/** Returns the `generation` of each host, which a drill may have incremented. */
export function labGenerations(lab: string): Map<string, number | undefined> {
  const rows = stackFileOf({ folder: stackFolder(lab), name: labStack }).config?.[
    "bramble:hosts"
  ] as { name: string; generation?: number }[] | undefined;
  return new Map((rows ?? []).map(({ name, generation }) => [name, generation]));
}
