// An app's version is its pod, files, secrets and `before` together. Pulumi tells the program nothing
// of `--target` and `--exclude`, but it calls no hook for a resource that it leaves out.
import { type Api, read } from "../cluster/api";
import { runError } from "../engine/runError";
import { type Controller, podTemplate } from "./deployed";
import type { GuardedRun } from "./GuardedRun";
import type { Step } from "./Order";
import type { Found } from "./plan";
import { lacksFiles, type ProgramApps } from "./ProgramApps";
import { type ConfigMapOrSecret, differs, secretPath } from "./version";

type Job = Controller & {
  readonly status?: { readonly failed?: number; readonly succeeded?: number };
};

/** Whether the cluster lacks what this part has in the new version. */
async function isBehind(api: Api, apps: ProgramApps, { key, inputs }: Step, found: Found) {
  const { name = "", namespace = "" } = inputs.metadata ?? {};
  const changes = (part: "files" | "secrets") =>
    differs(found.template, podTemplate(found.live), [part]);
  if (inputs.kind === "ConfigMap") return changes("files") && lacksFiles(api, inputs);
  if (inputs.kind === "Secret") {
    if (!changes("secrets")) return false;
    const live = await read<ConfigMapOrSecret>(api, secretPath(namespace, name));
    const { data = {} } = (await apps.secretOf(key)) ?? {};
    return Object.entries(data).some(([variable, value]) => live?.data?.[variable] !== value);
  }
  if (await apps.isOutdated(api, inputs)) return true;
  const job = await read<Job>(api, `/apis/batch/v1/namespaces/${namespace}/jobs/${name}`);
  if (job === undefined) return false;
  const wanted = podTemplate(inputs as Controller);
  const { failed = 0, succeeded = 0 } = job.status ?? {};
  return (failed > 0 && succeeded === 0) || differs(wanted, podTemplate(job), ["program", "files"]);
}

/**
 * Refuses the `before` or the pod of a new version, if the run has left out a part that comes first.
 *
 * @throws RunError with the command that deploys the whole app.
 */
export async function requireWholeVersion(api: Api, { order, apps }: GuardedRun, found: Found) {
  const { name, step, template } = found;
  if (step.part === "config" || template.spec === undefined) return;
  const skipped = order.steps.filter(
    (one) => one.key === step.key && one.part !== "pod" && !one.isTaken,
  );
  const behind: string[] = [];
  for (const one of skipped)
    if (await isBehind(api, apps, one, found)) behind.push(one.inputs.kind ?? "");
  if (behind.length === 0) return;
  const own = step.key.replace(/.*\//, "");
  throw runError(
    `${name} is not updated, because this run leaves out its ${behind.join(" and its ")}: deploy all of it with pulumi up --target '**::${own}' --target '**::${own}-before'`,
  );
}
