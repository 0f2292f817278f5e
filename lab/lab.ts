import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readStackConfig } from "../operations/lib/stackFile/read";
import { accessOf, refuseWithoutState, choose, keepChoices, type LabOptions } from "./choices";
import { checkDisk, neededDisk } from "./disk";
import { cacheFolder, labFolder } from "./folders";
import { fullPrograms } from "./full/programs";
import { startReceiver } from "./full/receiver";
import { builtPrograms } from "./goModules";
import {
  connectUplink,
  down,
  hostNames,
  installMissingPackages,
  leftovers,
  requirements,
  rootFileSystem,
  running,
  runInside,
  up,
} from "./hosts";
import { downloadRelease, k3sIn, prepareForRealK3s } from "./k3s";
import { checkMemory, machineMemory } from "./memory";
import { createProgress, type Progress, renderTable } from "./progress";
import { addOnImages, hasAirGapImages } from "./images/addOns";
import { imagesFor } from "./images/images";
import { buildLayers, registryUrl, startRegistry } from "./images/registry";
import type { LabRequest } from "./run";
import { startPage } from "./services";
import { labHostSpecs, type LabOverrides, labStack } from "./settings";
import { hasOneServer } from "./size";
import { placeStack } from "./userFiles";
import { buildStandin, standinRequirements } from "./standin";
import { buildMirror } from "./charts/charts";
import { buildTools, toolsFolder, toolsProgress } from "./goPrograms";
import { installEngine } from "./pulumi/engine";

/** @throws Error with the problem and the alternatives to a lab. */
function refuse(problem: string | undefined): void {
  if (problem === undefined) return;
  throw new Error(
    `${problem}; without hosts, bramble plan -s local shows what the stack creates; or use a cluster you have (k3d, kind, Docker Desktop) with cluster.source: existing`,
  );
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Locks the lab for this process, because two commands on the same lab would conflict. */
function lock(lab: string): void {
  const folder = labFolder(lab);
  const file = join(folder, "owner.pid");
  const pid = existsSync(file) ? readFileSync(file, "utf8") : "";
  const command = `/proc/${pid}/cmdline`;
  if (
    pid !== "" &&
    pid !== String(process.pid) &&
    existsSync(command) &&
    readFileSync(command, "utf8").includes("cli/main")
  ) {
    throw new Error(`process ${pid} is at work on ${lab}: wait for it or end it`);
  }
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(file, String(process.pid));
}

/** The command that runs a script of this folder. */
const runNode = (script: string, ...args: readonly string[]): string[] => [
  process.execPath,
  ...process.execArgv,
  join(__dirname, script),
  ...args,
];

/** What the steps take on two cores. The build's own pace corrects its estimate. */
const usualSeconds = {
  build: 450,
  fullProgram: 105,
  deployment: 180,
  full: 420,
  withDownloads: 900,
};

/** Keeps the estimate up to date while the lab's programs are compiled. */
function followBuild(progress: Progress, otherSeconds: number): void {
  const began = Date.now();
  progress.expect(usualSeconds.build + otherSeconds);
  toolsProgress.on("compiled", (count, total) => {
    const left = 1 - Math.min(count / total, 1);
    const whole = (Date.now() - began) / 1000 + left * usualSeconds.build;
    progress.expect(left * whole + otherSeconds);
  });
}

/** Creates a lab, or the missing parts of it; returns the exit code. */
export async function labUp({
  name: lab,
  settings,
  ...options
}: LabOptions & { readonly name: string } & Pick<LabOverrides, "settings">): Promise<number> {
  const oneServer = hasOneServer(lab, options.oneServer);
  if (process.platform !== "linux") refuse(requirements());
  const access = await accessOf(options, print, lab);
  const kind = {
    small: oneServer === true,
    ownImages: (access.offline ?? access.standIn) !== undefined,
    full: options.full === true,
  };
  // A lab that runs has its memory already.
  if (options.isForUser && !options.ignoreMemory && running(lab).length === 0) {
    const warning = checkMemory(kind, machineMemory());
    if (warning !== undefined) print(warning);
  }
  await installMissingPackages(print);
  refuse(requirements());
  const started = Date.now();
  const choices = await choose(options, access);
  const isRelease = choices.k3s === "release";
  const { ownImages, chartsFolder, full } = choices;
  const compiles = ownImages || choices.engine === "built";
  const missing = compiles ? standinRequirements() : undefined;
  // Whoever has internet access should fix that, and not install compilers.
  refuse(missing && choices.offline ? `${choices.offline}; ${missing}` : missing);
  const unbuilt = Object.values(fullPrograms).filter((one) => full && !builtPrograms(one));
  if (options.isForUser && hostNames(lab).length === 0) {
    const isBuilt = kind.ownImages && existsSync(toolsFolder()) && unbuilt.length === 0;
    checkDisk(neededDisk(kind, isBuilt), { cache: cacheFolder(), hosts: labFolder(lab) });
  }
  refuseWithoutState(lab);
  lock(lab);
  if (options.isForUser) placeStack(lab);
  const parts = renderTable(`Lab ${lab}: stack local`, ["part", "what"], choices.parts);
  print(parts);

  const progress = createProgress(started, process.stdout);
  const phases: [string, number][] = [];
  const timed = async <T>(
    name: string,
    work: (note: (text: string) => void) => Promise<T>,
  ): Promise<T> => {
    const began = Date.now();
    const step = progress.begin(name);
    const result = await work((text) => {
      step.note(text);
    });
    const seconds = (Date.now() - began) / 1000;
    phases.push([name, seconds]);
    step.end(`${name}: ${seconds.toFixed(1)} s`);
    return result;
  };
  const { k3sDirectory } = options;
  const images = imagesFor(readStackConfig(labStack), full);
  const deploymentSeconds = ownImages
    ? usualSeconds[full ? "full" : "deployment"]
    : usualSeconds.withDownloads;
  const otherSeconds = deploymentSeconds + unbuilt.length * usualSeconds.fullProgram;
  progress.expect(otherSeconds);
  if (compiles && !existsSync(toolsFolder())) followBuild(progress, otherSeconds);
  const tools = compiles ? timed("Go programs", buildTools) : undefined;
  const findK3s = () =>
    timed(`k3s ${choices.k3s}`, async (note) => {
      if (!isRelease) return buildStandin();
      if (k3sDirectory === undefined) return downloadRelease(note);
      const given = k3sIn(k3sDirectory);
      if (ownImages && !hasAirGapImages(k3sDirectory))
        await buildLayers(note, addOnImages(k3sDirectory));
      return given;
    });
  const steps = [
    // After the other programs, most of the stand-in's libraries are compiled.
    Promise.resolve(tools).then(findK3s),
    ownImages || chartsFolder
      ? buildMirror(chartsFolder, ownImages, full)
      : Promise.resolve(options.mirror),
    timed("root file system", () => rootFileSystem()),
    choices.engine === "official"
      ? timed("Pulumi", () => installEngine("official"))
      : Promise.resolve(),
    ownImages ? timed("images", (note) => buildLayers(note, images)) : Promise.resolve(),
  ] as const;
  // An error is the last thing that is printed.
  await Promise.allSettled(steps);
  const [k3s, charts] = await Promise.all(steps);
  const before = running(lab);
  const hosts = await timed("hosts up", () =>
    up(lab, labHostSpecs(oneServer), (line) => {
      progress.say(line);
    }),
  );
  if (choices.uplink) await timed("uplink", () => connectUplink(lab));
  if (choices.ownImages) await startRegistry(lab, images);
  if (full) await startReceiver(lab);
  await startPage(lab, runNode("page.ts", lab));
  const names = hosts.map(({ name }) => name);
  if (isRelease) await prepareForRealK3s(lab, names, k3s, !ownImages);
  const booted = names.filter((name) => !before.includes(name));
  progress.close();
  keepChoices(lab, choices);
  const done = booted.length > 0 ? [`booted ${booted.join(", ")}`] : [];
  const overrides: LabOverrides = ownImages
    ? {
        hosts,
        k3s,
        charts,
        oneServer,
        workloads: full ? "full" : "packaged",
        registry: registryUrl,
      }
    : { hosts, k3s, charts, oneServer, workloads: "all" };
  const expectedSeconds = booted.length > 0 ? deploymentSeconds : 0;
  const request: LabRequest = {
    lab,
    started,
    expectedSeconds,
    phases,
    overrides: { ...overrides, settings },
    done,
    keepEdits: options.isForUser && oneServer,
  };
  return runInside(lab, runNode("run.ts", "up", JSON.stringify(request)));
}

/** Deletes a lab and everything in it; returns the exit code. */
export async function labDown(lab: string): Promise<number> {
  refuse(requirements());
  const progress = createProgress(Date.now(), process.stdout);
  if (existsSync(labFolder(lab))) lock(lab);
  const step = progress.begin(`taking ${lab} down`);
  await down(lab);
  const left = leftovers(lab);
  step.end(
    left.length === 0
      ? `${lab} is down; the cache for the next one stays`
      : `left: ${left.join(", ")}`,
  );
  progress.close();
  return left.length === 0 ? 0 : 1;
}

/** Prints the nodes and apps of a lab; returns the exit code. */
export async function labStatus(lab: string): Promise<number> {
  refuse(requirements());
  return runInside(lab, runNode("run.ts", "status", lab));
}
