import { eviction } from "../../catalogue/eviction";
import { storeProblem } from "../../components/backup/keeperRoom";
import type { Config, HostConfig } from "../../config/schema";
import { type NoCluster, runsNothing } from "../lib/pulumi/deployment";
import {
  inspect,
  inspectExisting,
  type Inspection,
  seenHosts,
  whyAbsent,
} from "../lib/inspect/inspect";
import { missingApps } from "../lib/inspect/missingApps";
import { type Outage, outageKinds, outageLine, outagesOf } from "../lib/inspect/outages";
import { whyNoCluster } from "../lib/kubectl/noCluster";
import { readStackConfig } from "../lib/stackFile/read";
import { fail, type Finding, ok, size, unknown, warn } from "../lib/diagnosis/check";
import { clusterChecks } from "./clusterChecks";
import { diskUse, useLine } from "./diskUse";
import { hostChecks } from "./hostChecks";
import {
  type Diagnosis,
  type DoctorOptions,
  type Examined,
  exitCodeOf,
  renderExamined,
} from "../lib/diagnosis/report";
import { examineIngress } from "./ingressChecks";
import { outdatedPulumi } from "../lib/pulumi/version";
import { updatePulumi } from "../../catalogue/pulumi";

const reachable = {
  id: "reachable",
  title: "reachable by SSH",
  fix: "switch it on, or run `bramble hosts check`",
};

function diagnosis(
  { id, title, fix }: Pick<Diagnosis, "id" | "title"> & { readonly fix: string },
  finding: Finding | undefined,
): Diagnosis[] {
  if (finding === undefined) return [];
  const { state, found } = finding;
  const isProblem = state === "warn" || state === "fail";
  return [{ id, title, state, found, fix: isProblem ? (finding.fix ?? fix) : undefined }];
}

/** One finding for each cause. That of a full host names what takes the most room there. */
function outageFindings(outages: readonly Outage[], inspection: Inspection): Diagnosis[] {
  const check = { id: "apps", title: "apps and platform" };
  if (outages.length === 0) return [{ ...check, ...ok("nothing is down") }];
  return outages.map((outage) => {
    const { full, isFailure } = outage;
    const [largest] = full === undefined ? [] : diskUse(full, inspection);
    const cause = largest ? `${outage.cause}: ${useLine(largest)}` : outage.cause;
    const where = largest ? "as shown below" : "on its disk";
    const fix =
      full === undefined
        ? outage.fix
        : `make room ${where}; pods return soon after ${eviction.diskPercent} % and ${eviction.reclaimMebibytes / 1024} GiB more are free`;
    return {
      ...check,
      state: isFailure ? "fail" : "warn",
      found: outageLine({ ...outage, cause }),
      fix,
    };
  });
}

function storeFindings(host: HostConfig, { hosts }: Inspection, config: Config): Diagnosis[] {
  const stores = new Map(hosts.map((one) => [one.host.name, one.facts?.store]));
  const store = stores.get(host.name);
  if (!store) return [];
  const check = { id: "keeper", title: "backups on this host" };
  const problem = storeProblem(config, host, stores);
  if (problem === undefined) return [{ ...check, ...ok(`${size(store.freeKb)} free`) }];
  return [{ ...check, ...(problem.isFailure ? fail : warn)(`it ${problem.found}`, problem.fix) }];
}

/**
 * Runs all checks: the cluster first, then each host.
 * @param now epoch seconds.
 * @param reason why the stack has no cluster, if that is so.
 * @param outages what is down, if the API has answered.
 */
export function examine(
  inspection: Inspection,
  config: Config,
  now: number,
  reason?: NoCluster,
  outages?: readonly Outage[],
): Examined[] {
  const context = { config, now };
  const cluster = clusterChecks
    .filter(({ ownOnly }) => ownOnly !== true || config.cluster.source === "k3s")
    .flatMap((check) => {
      const lacksApi = inspection.objects === undefined && check.needsApi;
      return diagnosis(
        check,
        lacksApi ? unknown("no API answers") : check.run(inspection, context),
      );
    });
  if (outages) cluster.unshift(...outageFindings(outages, inspection));
  // Leave out a reason whose fix is to run the doctor: the findings of the hosts say more.
  if (reason !== undefined && !reason.fix.startsWith("run bramble doctor")) {
    const check = { id: "running", title: "deployed and running", fix: reason.fix };
    cluster.unshift(...diagnosis(check, fail(reason.found)));
  }
  const hosts = inspection.hosts.map((one): Examined => {
    const { host, facts, problem = "no answer" } = one;
    const { name, role, address } = host;
    const finding = facts ? ok(`answers at ${address}`) : fail(problem.replace(`${name}: `, ""));
    const findings = (facts ? hostChecks : []).flatMap((check) =>
      diagnosis(check, facts && check.run(facts, { ...one, ...context })),
    );
    const lacksRoom =
      findings.some(({ id, state }) => id === "space" && state !== "ok") ||
      outages?.some(({ full }) => full === name);
    const uses = (lacksRoom ? diskUse(name, inspection, config.apps) : []).flatMap((use) =>
      diagnosis({ ...use, id: "disk-use" }, warn(useLine(use))),
    );
    return {
      subject: name,
      role,
      address,
      findings: [
        ...diagnosis(reachable, finding),
        ...findings,
        ...storeFindings(host, inspection, config),
        ...uses,
      ],
    };
  });
  return [{ subject: "cluster", findings: cluster }, ...hosts];
}

async function examinePulumi(): Promise<Examined[]> {
  const problem = await outdatedPulumi();
  if (problem === undefined) return [];
  const check = { id: "pulumi", title: "Pulumi's version", fix: updatePulumi };
  return [{ subject: "this machine", findings: diagnosis(check, fail(problem)) }];
}

/**
 * Checks the cluster, every host and the connection from this machine to each app. Prints problems
 * with their fixes. Read-only.
 *
 * @returns the exit code: 1 if a check failed, 0 if there are only warnings.
 */
export async function doctor(options: DoctorOptions): Promise<number> {
  const { stack, directory, identity, json, all, print } = options;
  const config = readStackConfig(stack, directory);
  const access = { stack, directory, config, identity };
  const objects = outageKinds;
  const isExisting = config.cluster.source === "existing";
  const hasLoginPage = config.platform.ingress.authentication.type === "users";
  const inspection = await (isExisting
    ? inspectExisting(access, directory, objects, hasLoginPage)
    : inspect(access, { objects, system: true }));
  const reason =
    inspection.objects === undefined
      ? await whyNoCluster(access, seenHosts(inspection.hosts))
      : isExisting
        ? await whyAbsent(stack, directory, inspection)
        : undefined;
  const outages =
    inspection.objects && !reason
      ? [...missingApps(inspection.objects, config), ...(await outagesOf(inspection, config))]
      : undefined;
  const examined = [
    ...examine(inspection, config, Date.now() / 1000, reason, outages),
    ...(runsNothing(reason) ? [] : await examineIngress(config, inspection.objects)),
    ...(await examinePulumi()),
  ];
  print(json ? `${JSON.stringify(examined, null, 2)}\n` : renderExamined(examined, all));
  return exitCodeOf(examined);
}
