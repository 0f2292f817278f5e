import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { chartArchive, type ChartName, charts, isChartDirectory } from "../catalogue/charts";
import { givenChart } from "./charts/charts";
import { argoCdVersion, kubernetesVersion } from "./conda";
import { labFolder } from "./folders";
import { modules, moduleVersion } from "./goPrograms";
import { onPath } from "./hosts";
import { hasAirGapImages } from "./images/addOns";
import { condaVersions } from "./images/layers";
import { postgresVersion } from "./shipped";
import { whyNoRelease } from "./k3s";
import { engineParts, type EngineSource, pluginsFolder } from "./pulumi/engine";

/** Options of `bramble lab up`. */
export interface LabOptions {
  readonly engine: "auto" | "pulumi" | "in-process";
  readonly k3s: "auto" | "release" | "stand-in";
  /** An air-gap directory with a k3s release. Default: the pinned release is downloaded. */
  readonly k3sDirectory?: string | undefined;
  /** A mirror of the Helm charts, or a folder with some. Default: the upstream repositories. */
  readonly mirror?: string | undefined;
  /** A folder of Pulumi plugins, which take the place of the lab's. */
  readonly plugins?: string | undefined;
  /** Uses the lab's own images, also with a k3s release and internet access. */
  readonly ownImages?: true;
  /** Leaves out the other servers and the media stack: `--small`. */
  readonly oneServer?: true | undefined;
  /** Set by the command line. Tests know their machine, and keep the whole lab in one folder. */
  readonly isForUser?: true;
  /** Starts the lab on a machine with less memory than it needs. */
  readonly ignoreMemory?: true | undefined;
  /** Also runs the parts of the platform that take long to build, where their images cannot be had. */
  readonly full?: boolean | undefined;
}

/** Which parts of a lab are real and which are replaced by stand-ins. */
export interface Choices {
  readonly engine: EngineSource;
  /** A folder of Pulumi plugins, which take the place of the lab's. */
  readonly plugins?: string | undefined;
  readonly k3s: "release" | "stand-in";
  /** Whether the lab can reach the internet. */
  readonly uplink: boolean;
  /** Why it cannot. */
  readonly offline?: string | undefined;
  /** Whether nodes pull images that the lab assembled, because they cannot reach the real ones. */
  readonly ownImages: boolean;
  /** Whether these include monitoring, Argo CD, Jaeger, Gatus and metrics-server. */
  readonly full?: boolean;
  /** A folder of real charts. */
  readonly chartsFolder: string | undefined;
  /** Every part with a description, which begins with `real` unless the part is a stand-in. */
  readonly parts: readonly (readonly [part: string, description: string])[];
}

/** @throws Error with one line if `--charts` names a folder without charts. */
function chartsFolderOf(mirror: string | undefined): string | undefined {
  if (mirror === undefined || !isChartDirectory(mirror)) return undefined;
  if (Object.values(charts).some((row) => givenChart(mirror, row))) return resolve(mirror);
  throw new Error(
    `--charts: ${mirror} has none of Bramble's charts: name a folder with archives such as ${chartArchive(charts.traefik)}, or folders such as traefik/`,
  );
}

/** The platform of a lab that has only packages. */
function packagedParts(folder: string | undefined, full: boolean): Choices["parts"] {
  const chart = (name: ChartName, otherwise = "STAND-IN: a minimal chart of the lab") =>
    folder && givenChart(folder, charts[name]) ? `its chart from ${folder}` : otherwise;
  const { traefik, valkey } = condaVersions;
  const more = [
    [
      "monitoring",
      `real: Prometheus, its operator, Alertmanager and three exporters from their Go modules; ${chart("kubePrometheusStack")}`,
    ],
    ["Argo CD", `real: ${argoCdVersion} from conda-forge; ${chart("argoCd")}`],
    ["Jaeger", "real: from its Go module"],
    ["status page", "real: Gatus from its Go module"],
    ["metrics-server", "real: from its Go module; its own chart"],
    [
      "web interfaces",
      "skipped: the packages of Prometheus, Alertmanager, Argo CD and Jaeger have only their APIs",
    ],
  ] as const;
  const without = [
    "--full",
    "skipped: monitoring, Argo CD, Jaeger, Gatus and metrics-server run with this option",
  ] as const;
  return [
    [
      "MetalLB",
      `real: ${moduleVersion(modules.metallb)} from its Go module; ${chart("metallb", "its own chart")}`,
    ],
    [
      "Traefik",
      `real: ${traefik} from conda-forge, with its self-signed certificate; ${chart("traefik")}`,
    ],
    [
      "PostgreSQL",
      `real: ${postgresVersion} from conda-forge, run by CloudNativePG ${moduleVersion(modules.cloudNativePg)}; ${chart("cloudNativePg")}`,
    ],
    ["Valkey", `real: ${valkey} from conda-forge; ${chart("valkey")}`],
    [
      "media apps",
      `STAND-IN: small servers answer for them${full ? "" : ", and for the status page"}`,
    ],
    ...(full ? more : [without]),
    ["other charts", "skipped: cert-manager, Grafana, Loki and Alloy need their images"],
  ];
}

/** What runs in the pods of a k3s that comes without its images. */
function addOnParts(directory: string | undefined): Choices["parts"] {
  if (directory === undefined || !existsSync(directory) || hasAirGapImages(directory)) return [];
  return [
    ["CoreDNS", "real: from its Go module"],
    ["local-path", "STAND-IN: a small provisioner runs the scripts of k3s's manifest"],
  ];
}

const asked = "as asked for";

/** Whether the machine has internet access, and which k3s follows from that and from the options. */
export interface Access {
  /** Why it has none. */
  readonly offline: string | undefined;
  /** Why k3s is a stand-in, even with internet access. */
  readonly standIn: string | undefined;
}

/**
 * Asks the network, but not for a lab that exists: its k3s and images must not be exchanged because the
 * laptop is in another place today.
 */
export async function accessOf(
  options: LabOptions,
  log: (line: string) => void,
  lab?: string,
): Promise<Access> {
  const standIn = options.k3s === "stand-in" ? asked : undefined;
  const asksForRelease = options.k3s === "release" || options.k3sDirectory !== undefined;
  const kept = lab !== undefined && existsSync(choicesFile(lab)) ? keptChoices(lab) : undefined;
  if (kept === undefined || (asksForRelease && kept.k3s === "stand-in")) {
    const reason = await whyNoRelease(log);
    return { offline: reason && `no release of k3s can be reached from here: ${reason}`, standIn };
  }
  return {
    offline: kept.uplink ? undefined : "this lab was created without internet access",
    standIn: standIn ?? (kept.k3s === "stand-in" ? "as when this lab was created" : undefined),
  };
}

/** Detects which parts can be real on this machine. */
export async function choose(options: LabOptions, known?: Access): Promise<Choices> {
  const chartsFolder = chartsFolderOf(options.mirror);
  const plugins = pluginsFolder(options.plugins);
  const access = known ?? (await accessOf(options, () => undefined));
  const offline =
    access.offline ??
    (onPath("slirp4netns")
      ? undefined
      : "its images need a way out of the lab: apt-get install slirp4netns");
  const uplink = offline === undefined;
  const missing = options.k3sDirectory === undefined ? offline : undefined;
  const noRelease = access.standIn ?? missing;
  if (options.k3s === "release" && noRelease !== undefined) throw new Error(noRelease);
  const isRelease = noRelease === undefined;

  // `in-process` has always meant an engine that needs no download.
  const own = uplink && options.engine !== "in-process" ? "official" : "built";
  const engine = options.engine === "pulumi" && onPath("pulumi") ? "path" : own;
  const ownImages = options.ownImages ?? (!isRelease || !uplink);
  const full = ownImages && options.full === true;
  // Its own metrics-server would wait for an image, under the name that the lab's needs.
  if (full && isRelease)
    throw new Error("--full: a k3s release needs internet access for it: add --k3s stand-in");
  const upstream = [
    ["images", "real: from their own registries"],
    ["charts", `real: from ${options.mirror ?? "their own repositories"}`],
  ] as const;
  return {
    engine,
    plugins,
    k3s: isRelease ? "release" : "stand-in",
    uplink,
    offline,
    ownImages,
    full,
    chartsFolder,
    parts: [
      [
        "hosts",
        "real: Debian with systemd and sshd, reached by SSH only; no etcd copies on schedule",
      ],
      [
        "k3s",
        isRelease
          ? `real: ${options.k3sDirectory ?? "the pinned release"}`
          : `STAND-IN: starts real Kubernetes ${kubernetesVersion} and etcd (${noRelease})`,
      ],
      ...(ownImages && isRelease ? addOnParts(options.k3sDirectory) : []),
      ["nodes", "real: kubelet and containerd; pods run"],
      ...engineParts(engine, plugins),
      ...(ownImages ? packagedParts(chartsFolder, full) : upstream),
    ],
  };
}

const choicesFile = (lab: string): string => join(labFolder(lab), "choices.json");

/** Saves the choices of a lab for later commands. */
export function keepChoices(lab: string, choices: Choices): void {
  writeFileSync(choicesFile(lab), JSON.stringify(choices));
}

/**
 * Reads the choices of a running lab.
 *
 * @throws Error with one line if the lab is not running.
 */
export function keptChoices(lab: string): Choices {
  const file = choicesFile(lab);
  if (!existsSync(file)) throw new Error(`${lab} has no cluster yet: bramble lab up`);
  refuseWithoutState(lab);
  const kept = JSON.parse(readFileSync(file, "utf8")) as Omit<Choices, "engine"> & {
    engine: EngineSource | "pulumi";
  };
  // Earlier releases called the CLI on PATH so.
  return { ...kept, engine: kept.engine === "pulumi" ? "path" : kept.engine };
}

/** @throws Error with one line if an earlier release deployed the lab without the Pulumi CLI. */
export function refuseWithoutState(lab: string): void {
  if (!existsSync(join(labFolder(lab), "made.json"))) return;
  throw new Error(
    `${lab} was deployed without Pulumi and has no state: run bramble lab down first`,
  );
}
