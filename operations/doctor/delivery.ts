import { randomBytes } from "node:crypto";
import { parse } from "yaml";
import { z } from "zod";
import { type Clock, waitUntil } from "../../components/cluster/waiting";
import type { ReceiverConfig } from "../../config/sections/platform";
import { severities } from "../../config/sections/receivers";
import { messageOf } from "../lib/messageOf";
import { fail, type Finding, listed, ok } from "../lib/diagnosis/check";
import { explainFailure, failuresIn } from "./deliveryFailures";

type Receiver = Pick<ReceiverConfig, "name" | "type"> & { readonly severities: readonly string[] };

/** One running Alertmanager, and what a test of its receivers needs besides. */
export interface DeliveryTest {
  readonly url: string;
  /** Reads the last minutes of its log. */
  readonly log: () => Promise<string>;
  readonly cluster: string;
  readonly clock: Clock;
  readonly tell: (line: string) => void;
}

/** The integration of Alertmanager that serves each type of receiver. */
const integrations: Readonly<Record<Receiver["type"], string>> = {
  webhook: "webhook",
  ntfy: "webhook",
  email: "email",
  slack: "slack",
  discord: "slack",
  telegram: "telegram",
};

/** Alertmanager tries a critical alert for a minute, after 15 seconds' wait for another replica. */
const answerSeconds = 90;

/** How long Alertmanager may try again after an error, before the error counts. */
const retrySeconds = 5;

async function call({ url }: DeliveryTest, path: string, body?: object): Promise<Response> {
  const answer = await fetch(url + path, {
    method: body ? "POST" : "GET",
    headers: { "Content-Type": "application/json" },
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  }).catch((error: unknown) => {
    throw new Error(`Alertmanager does not answer (${messageOf(error)}): run this again`);
  });
  if (answer.ok) return answer;
  throw new Error(`Alertmanager answers ${path} with HTTP ${answer.status}: run bramble doctor`);
}

/** How many notifications of an integration have begun, were delivered, and were given up. */
function countsIn(metrics: string, integration: string) {
  const sum = (name: string) =>
    metrics
      .split("\n")
      .filter((line) => line.startsWith(`alertmanager_${name}_total{integration="${integration}"`))
      .reduce((total, line) => total + Number(line.split(" ").at(-1)), 0);
  return {
    begun: sum("notifications"),
    delivered: sum("notification_requests") - sum("notification_requests_failed"),
    givenUp: sum("notifications_failed"),
  };
}

const status = z.object({ config: z.object({ original: z.string() }) });
const loaded = z.object({ receivers: z.array(z.looseObject({ name: z.string() })) });
const reasons = z.array(z.string());
const alerts = z.array(
  z.object({ status: z.object({ silencedBy: reasons, inhibitedBy: reasons }) }),
);

/** The receivers of a severity, each with the name that Alertmanager's log has for it. */
function notifiersOf(receivers: readonly Receiver[], severity: string) {
  const counts: Record<string, number> = {};
  return receivers
    .filter((receiver) => receiver.severities.includes(severity))
    .map(({ name, type }) => {
      const integration = integrations[type];
      const count = (counts[integration] = (counts[integration] ?? 0) + 1);
      return { name, integration, id: `${integration}[${count - 1}]` };
    });
}

type Notifier = ReturnType<typeof notifiersOf>[number];

/** Whether Alertmanager has as many notifiers of each kind for a severity as the stack file. */
function isLoaded(config: string, severity: string, notifiers: readonly Notifier[]): boolean {
  const found = loaded.parse(parse(config)).receivers.find(({ name }) => name === severity);
  return Object.values(integrations).every((kind) => {
    const configs = found?.[`${kind}_configs`];
    const wanted = notifiers.filter(({ integration }) => integration === kind);
    return (Array.isArray(configs) ? configs.length : 0) === wanted.length;
  });
}

/** @param now by Alertmanager's clock. */
function testAlert(cluster: string, severity: string, mark: string, now: number) {
  const inMinutes = (minutes: number) => new Date(now + minutes * 60_000).toISOString();
  return {
    // A namespace of its own puts the alert into a new group. So it does not wait for the interval
    // of an earlier test, and no other alert inhibits it.
    labels: { alertname: "BrambleTestAlert", severity, cluster, namespace: mark },
    annotations: { summary: "Only a test: alerts reach you here." },
    // Alertmanager sends an alert at once if it is older than the longest `group_wait`.
    startsAt: inMinutes(-6),
    endsAt: inMinutes(3),
  };
}

/** Why Alertmanager holds the alert back; undefined if it does not. */
async function whyMuted(test: DeliveryTest, mark: string): Promise<Finding | undefined> {
  const filter = encodeURIComponent(`namespace="${mark}"`);
  const [alert] = alerts.parse(await (await call(test, `/api/v2/alerts?filter=${filter}`)).json());
  const { silencedBy = [], inhibitedBy = [] } = alert?.status ?? {};
  if (silencedBy.length > 0)
    return fail(
      `not sent: the silence ${listed(silencedBy)} mutes it`,
      "expire that silence on Alertmanager's page, whose address `bramble apps list` has",
    );
  return inhibitedBy.length > 0
    ? fail("not sent: another alert inhibits it", "look at the alerts on Alertmanager's page")
    : undefined;
}

/**
 * Alertmanager logs a failure with its alert, but only counts a success, by integration. So the
 * notifiers without a failure have delivered once there are enough new successes, and no other
 * notification is under way.
 */
function unconfirmed(
  notifiers: readonly Notifier[],
  failures: ReadonlyMap<string, string>,
  metrics: Readonly<Record<"before" | "now", string>>,
): Notifier[] {
  return notifiers.filter(({ id, integration }) => {
    const before = countsIn(metrics.before, integration);
    const now = countsIn(metrics.now, integration);
    const more = (key: keyof typeof now) => now[key] - before[key];
    const peers = notifiers.filter((one) => one.integration === integration);
    const failed = peers.filter((one) => failures.has(one.id)).length;
    const underWay = more("begun") - more("delivered") - more("givenUp");
    return !failures.has(id) && (more("delivered") < peers.length - failed || underWay > failed);
  });
}

/** Sends one alert, and returns the finding for each notifier, by its receiver's name. */
async function sendOne(test: DeliveryTest, severity: string, notifiers: readonly Notifier[]) {
  const each = (findingOf: (notifier: Notifier) => Finding) =>
    notifiers.map((notifier) => ({ name: notifier.name, severity, ...findingOf(notifier) }));
  const answer = await call(test, "/api/v2/status");
  if (!isLoaded(status.parse(await answer.json()).config.original, severity, notifiers)) {
    const fix = "run pulumi up, and give Alertmanager two minutes to load its configuration";
    return each(() => fail("not sent: Alertmanager has other receivers than the stack file", fix));
  }
  const readMetrics = async () => (await call(test, "/metrics")).text();
  const before = await readMetrics();
  const mark = `test-${randomBytes(4).toString("hex")}`;
  const now = Date.parse(answer.headers.get("date") ?? "") || Date.now();
  await call(test, "/api/v2/alerts", [testAlert(test.cluster, severity, mark, now)]);
  const muted = await whyMuted(test, mark);
  if (muted) return each(() => muted);

  const names = listed(notifiers.map(({ name }) => name));
  test.tell(`waiting up to ${answerSeconds} s for the ${severity} alert ${mark} to reach ${names}`);
  let [failures, open] = [new Map<string, string>(), [...notifiers]];
  await waitUntil(async () => {
    const metrics = { before, now: await readMetrics() };
    failures = failuresIn(await test.log(), mark);
    open = unconfirmed(notifiers, failures, metrics);
    if (open.length > 0) return [{ line: "no answer", patience: answerSeconds }];
    return failures.size > 0 ? [{ line: "an error", patience: retrySeconds }] : [];
  }, test.clock);
  return each((notifier) => {
    const error = failures.get(notifier.id);
    if (error !== undefined) return explainFailure(error);
    if (!open.includes(notifier)) return ok(`delivered ${mark}`);
    const peers = open.filter(({ integration }) => integration === notifier.integration);
    const who = peers.length > 1 ? `one of ${listed(peers.map(({ name }) => name))}` : "it";
    return fail(
      `not confirmed: ${who} has not accepted ${mark} in ${answerSeconds} s`,
      "check that it runs, and that no firewall or network policy blocks it",
    );
  });
}

/**
 * Sends test alerts so that each receiver gets one of the highest severity that it takes, and
 * observes their delivery.
 */
export async function testDelivery(test: DeliveryTest, receivers: readonly Receiver[]) {
  const highest = receivers.map((one) => severities.find((it) => one.severities.includes(it)));
  const findings = [];
  for (const severity of severities.filter((one) => highest.includes(one)))
    findings.push(...(await sendOne(test, severity, notifiersOf(receivers, severity))));
  return findings;
}
