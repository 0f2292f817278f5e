import { charts } from "../../catalogue/charts";
import { pods } from "../../catalogue/network";
import { realClock } from "../../components/cluster/waiting";
import type { Config } from "../../config/schema";
import { clusterOptions, getObjects, kubectlWith, withKubeconfig } from "../lib/kubectl/kubectl";
import { withPortForwards } from "../lib/kubectl/portForward";
import type { StackTarget } from "../lib/pulumi/stackTarget";
import { readStackConfig } from "../lib/stackFile/read";
import { testDelivery } from "./delivery";
import { type Diagnosis, exitCodeOf, renderExamined } from "../lib/diagnosis/report";

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly status?: { readonly conditions?: readonly Record<"type" | "status", string>[] };
}

const isReady = ({ metadata, status }: Pod): boolean =>
  metadata.deletionTimestamp === undefined &&
  status?.conditions?.some((one) => one.type === "Ready" && one.status === "True") === true;

function refusal(found: string, fix: string): Diagnosis[] {
  return [{ id: "test-alert", title: "not sent", state: "fail", found, fix }];
}

/**
 * Tests one replica of Alertmanager. Replicas share silences but not alerts, so only that one sends,
 * and its counters and its log tell the whole outcome.
 */
async function testInCluster(config: Config, kubeconfig: string, context: string | undefined) {
  const kubectl = kubectlWith(kubeconfig, context);
  const { namespace } = charts.kubePrometheusStack;
  const selector = Object.entries(pods.alertmanager.labels).map((pair) => pair.join("="));
  const where = ["--namespace", namespace];
  const replicas = await getObjects<Pod>(kubectl, "pods", ...where, "--selector", selector.join());
  const pod = replicas.find(isReady)?.metadata.name;
  if (pod === undefined) return refusal("no Alertmanager is ready", "run bramble doctor");
  const findings = await withPortForwards(clusterOptions(kubeconfig, context), async (forward) =>
    testDelivery(
      {
        url: await forward(namespace, `pod/${pod}`, 9093),
        log: () => kubectl(["logs", ...where, pod, "--container=alertmanager", "--tail=500"]),
        cluster: config.cluster.name,
        clock: realClock,
        tell: console.error,
      },
      config.platform.monitoring.receivers,
    ),
  );
  return findings.map(({ name, severity, ...finding }) => ({
    id: "test-alert",
    title: `${name} (${severity})`,
    ...finding,
  }));
}

async function diagnose({ stack, directory }: StackTarget): Promise<Diagnosis[]> {
  const config = readStackConfig(stack, directory);
  const { enabled, receivers } = config.platform.monitoring;
  if (!enabled)
    return refusal("monitoring is off", "set platform.monitoring.enabled: true, and run pulumi up");
  if (receivers.length === 0)
    return refusal(
      "the stack has no receivers, so alerts reach nobody",
      "add one to platform.monitoring.receivers, and run pulumi up",
    );
  return withKubeconfig(stack, config, directory, (path, context) =>
    testInCluster(config, path, context),
  );
}

/**
 * Sends a test alert through Alertmanager to each receiver, and prints whether it was delivered.
 *
 * @returns the exit code: 0 only if every receiver has accepted its alert.
 */
export async function testAlerts(options: StackTarget & { readonly json: boolean }) {
  const examined = [{ subject: "test alert", findings: await diagnose(options) }];
  options.print(
    options.json ? `${JSON.stringify(examined, null, 2)}\n` : renderExamined(examined, true),
  );
  return exitCodeOf(examined);
}
