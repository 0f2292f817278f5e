import { alertToolVersions, buildAlertTools } from "../../lab/alertTools";
import { buildMirror } from "../../lab/charts/charts";
import { rootFileSystem } from "../../lab/hosts";
import { buildLayers } from "../../lab/images/registry";
import { type ChosenK3s, chosenK3s } from "../../lab/k3s";
import { engineParts, installEngine } from "../../lab/pulumi/engine";
import { buildStandin } from "../../lab/standin";
import { chosenMachine, installEmulator, vmImage } from "../../lab/vm/image";
import { accessParts, installAccessPrograms, installPython } from "./access/programs";
import { buildLaptop, outerLab } from "./laptop/laptop";
import { downloadClients, installClients } from "./media/programs";
import { installServers } from "./registry/servers";
import { debianRoot, suite } from "./scripts/debian";
import { testedEngine, testedPlugins } from "./support/engine";
import { composeVersion, installCompose } from "../../lab/conda";
import { join } from "node:path";
import { installDatabase, installJobPrograms } from "./backups/programs";
import {
  alertPrograms,
  history,
  labHosts,
  labPrograms,
  micromamba,
  mounts,
  needing,
  type Needs,
  program,
  sftp,
  withRealK3s,
} from "./needs";
import { fullPrograms } from "../../lab/full/programs";
import { buildGoModule } from "../../lab/goModules";

/** A deeper tier of tests: what it needs, what it runs on, and what it leaves when it is stopped. */
export interface Tier extends Needs {
  /** Builds what must be there, once; `log` gets its progress. Returns what the tier runs on. */
  readonly prepare: (log: (line: string) => void) => Promise<string>;
  /** About what that takes on a new machine, beyond the lab's programs. Default: no time. */
  readonly minutes?: number;
  /** Its tests mount at a fixed path, so each slot gets a mount namespace. */
  readonly ownMounts?: true;
  /** Its tests use fixed addresses, so each slot gets a network without a way out. */
  readonly ownNetwork?: true;
  /** Options of Node for the process of its tests. */
  readonly nodeOptions?: readonly string[];
  /** Labs that its tests bring up. */
  readonly labs: readonly string[];
}

const standin = async (): Promise<ChosenK3s> => ({ ...(await buildStandin()), real: false });

const [busybox, chromium] = [program("busybox", "busybox-static"), program("chromium")];
const [curl, go, openssl] = [program("curl"), program("go"), program("openssl")];
const [python, pip] = [program("python3"), program("pip3", "python3-pip")];
const ofClusters = [labHosts, labPrograms, curl, openssl];

function onLabHosts(findK3s: typeof standin, ...labs: string[]): Tier {
  return {
    ...needing(ofClusters),
    prepare: async (log) => {
      const source = await testedEngine();
      const building = setTimeout(log, 5000, "building the lab's parts, once");
      await Promise.all([installEngine(source), rootFileSystem(), buildLayers(() => undefined)]);
      const { real, version } = await findK3s();
      clearTimeout(building);
      const engine = engineParts(source, testedPlugins()).map((part) => part.join(" "));
      return ["lab hosts over SSH", `k3s ${real ? "" : "STAND-IN "}${version}`, ...engine].join(
        "; ",
      );
    },
    labs,
  };
}

/** Every deeper tier by name; its tests are in the folder of that name. */
export const tiers = {
  lab: {
    ...onLabHosts(standin, "bramble-hosts-test", "bramble-standin-test"),
    ...needing([...ofClusters, program("slirp4netns"), program("sudo")]),
  },
  hosts: onLabHosts(chosenK3s, "bramble-test"),
  care: onLabHosts(
    chosenK3s,
    "bramble-gate",
    "bramble-power",
    "bramble-vault",
    "bramble-clinic",
    "bramble-astray",
  ),
  cluster: onLabHosts(standin, "bramble-cluster"),
  engine: {
    ...onLabHosts(chosenK3s, "bramble-engine-tier"),
    ...needing(ofClusters, { keys: [program("kubectl"), micromamba] }),
  },
  edge: {
    ...onLabHosts(standin, "bramble-edge"),
    ...needing(ofClusters, { "edge-hosts": [python] }),
  },
  pods: {
    ...onLabHosts(chosenK3s, "bramble-pods"),
    ...needing(ofClusters, {
      core: [history],
      "from-2ccd8a2": [history],
      "whole-platform": [chromium],
      tutorial: [program("kubectl")],
      imports: [chromium],
      migration: [chromium],
      public: [chromium, pip],
      household: [chromium, pip, program("certutil", "libnss3-tools")],
      signatures: ["buildah", "cosign", "jq", "skopeo"].map((name) => withRealK3s(program(name))),
    }),
  },
  vm: {
    ...needing([labHosts, labPrograms]),
    prepare: async (log) => {
      const source = await testedEngine();
      await installEmulator(log);
      await Promise.all([installEngine(source), rootFileSystem(), vmImage()]);
      const engine = engineParts(source, testedPlugins()).map((part) => part.join(" "));
      const host = `Debian 13 on ${chosenMachine().architecture} under QEMU`;
      return [host, "firmware STAND-IN", "no k3s", ...engine].join("; ");
    },
    labs: ["bramble-vm"],
  },
  laptop: {
    ...needing([labHosts, labPrograms]),
    prepare: async (log) => {
      await installEmulator(log);
      await buildLaptop();
      return "Debian 13 under QEMU, with lab hosts in it; k3s STAND-IN";
    },
    minutes: 3,
    labs: [outerLab],
  },
  access: {
    ...needing([labHosts, micromamba, busybox, openssl]),
    prepare: () => installAccessPrograms().then(installPython).then(accessParts),
    ownNetwork: true,
    nodeOptions: ["--import", join(__dirname, "../support/quiet.ts")],
    labs: [],
  },
  alerts: {
    ...needing([alertPrograms]),
    prepare: async (log) => {
      await buildAlertTools(log);
      await buildGoModule(fullPrograms.gatus, log);
      return alertToolVersions;
    },
    minutes: 3,
    labs: [],
  },
  backups: {
    ...needing(
      [
        mounts,
        curl,
        go,
        micromamba,
        openssl,
        sftp,
        program("mmdebstrap"),
        program("setpriv", "util-linux"),
      ],
      { repositories: [history], "untidy-data": [history] },
    ),
    prepare: () =>
      installJobPrograms().then(
        () => "the scripts of the backup jobs, with the programs of their images",
      ),
    ownMounts: true,
    labs: [],
  },
  releases: {
    ...needing([labHosts, labPrograms]),
    prepare: async () => {
      await Promise.all([installEngine("built"), buildStandin(), buildMirror()]);
      await installJobPrograms().then(() => installDatabase("postgres"));
      return `no cluster; ${engineParts("built")
        .map((part) => part.join(" "))
        .join("; ")}`;
    },
    ownMounts: true,
    ownNetwork: true,
    labs: [],
  },
  compose: {
    ...needing([micromamba]),
    prepare: () => installCompose().then(() => `Docker Compose ${composeVersion}, without Docker`),
    labs: [],
  },
  registry: {
    ...needing([labHosts, micromamba, openssl]),
    prepare: () =>
      installServers().then(
        () =>
          "Debian's docker-registry; nginx for rate limits and TLS; pages of tags, kubectl and pulumi STAND-IN",
      ),
    labs: [],
  },
  scripts: {
    ...needing([labHosts, micromamba], {
      "host-scripts": [history, go, openssl, busybox],
      commands: [go],
    }),
    prepare: () => debianRoot().then(() => `the host scripts on Debian ${suite}; systemd STAND-IN`),
    minutes: 1,
    labs: [],
  },
  media: {
    ...needing([labHosts, busybox]),
    prepare: () => installClients().then(downloadClients),
    labs: [],
  },
  slow: {
    ...needing([]),
    prepare: () => Promise.resolve("unit tests; Kubernetes and Pulumi's engine STAND-IN"),
    // The same as .mocharc.cjs gives the other unit tests.
    nodeOptions: ["--max-semi-space-size=128", "--import", join(__dirname, "../support/quiet.ts")],
    labs: [],
  },
  model: {
    ...needing([]),
    prepare: () =>
      Promise.resolve("the fake cluster; Kubernetes, Pulumi's engine and the backup jobs STAND-IN"),
    labs: [],
  },
  package: {
    ...needing([micromamba]),
    prepare: () =>
      Promise.resolve("the package, installed by this npm and by the newest; pulumi STAND-IN"),
    labs: [],
  },
} satisfies Record<string, Tier>;
