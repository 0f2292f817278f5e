import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stringify } from "yaml";
import { realClock } from "../../../components/cluster/waiting";
import type { Receiver } from "../../../components/platform/monitoring/alertmanagerConfig";
import { testDelivery } from "../../../operations/doctor/delivery";
import { withFolder } from "../../support/folders";
import { finish } from "../support/finish";
import {
  type AlertChain,
  freePort,
  listen,
  renderedIntervals,
  startAlertChain,
} from "./alertChain";

const receivers: Receiver[] = [
  { name: "phone", type: "ntfy", severities: ["critical"], auth: true },
  { name: "hook", type: "webhook", severities: ["critical"] },
  { name: "chat", type: "discord", severities: ["warning", "info"] },
  { name: "bot", type: "telegram", severities: ["info"], chatId: 1 },
];

const projectDirectory = join(__dirname, "../../..");

const topic = "a-topic-nobody-guesses";

/** A stand-in for kubectl, with two replicas of Alertmanager of which only the second is ready. */
const kubectl = (alertmanager: string) => `#!/bin/sh
pod() { printf '{"metadata":{"name":"%s"},"status":{"conditions":[{"type":"Ready","status":"%s"}]}}' "$@"; }
case "$*" in
  *"get --raw /version"* | *"logs --namespace monitoring am-1"*) ;;
  *"get pods"*) echo "{\\"items\\":[$(pod am-0 False),$(pod am-1 True)]}" ;;
  *"pod/am-1 :9093") echo "Forwarding from ${new URL(alertmanager).host} -> 9093"; exec sleep 600 ;;
  *) exit 1 ;;
esac
`;

describe("a test alert, through the real Alertmanager", () => {
  let chain: AlertChain;
  let faultyUrl = "";
  // A receiver that answers with the status code in its path, and repeats that path. With 0, it hangs.
  let recoversAfter = Infinity;
  const faulty = createServer(({ url = "" }, response) => {
    const code = (recoversAfter -= 1) < 0 ? 200 : Number(url.split("/")[1]);
    if (code > 0) response.writeHead(code).end(`cannot post to ${url}`);
  });

  async function run(wanted = receivers, clock = realClock) {
    const log = () => Promise.resolve(chain.log());
    const test = { url: chain.alertmanager, log, cluster: "home", clock, tell: () => undefined };
    const findings = await testDelivery(test, wanted);
    assert.doesNotMatch(JSON.stringify(findings), new RegExp(`${topic}|127\\.0|not-a-secret`));
    return findings.map(({ name, severity, state, found }) =>
      [state, name, severity, found.replace(/test-\w{8}/, "ID")].join(" "),
    );
  }

  const critical = receivers.slice(0, 2);

  const post = (what: string, body: object) =>
    fetch(`${chain.alertmanager}/api/v2/${what}`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(body),
    });

  /** Starts afresh, without the alerts that Alertmanager is still trying to deliver. */
  async function restart() {
    await chain.stop();
    const alerting = { heartbeat: false, receivers: critical };
    chain = await startAlertChain({ alerting, alerts: [], intervals: renderedIntervals() });
  }

  before(async () => {
    faultyUrl = `http://127.0.0.1:${await listen(faulty)}`;
    const alerting = { heartbeat: false, receivers };
    chain = await startAlertChain({ alerting, alerts: [], intervals: renderedIntervals() });
  });

  after(async () => {
    faulty.closeAllConnections();
    faulty.close();
    await chain.stop();
  });

  it("reaches each receiver, whichever severities it takes, and does so again at once", async () => {
    for (const round of [1, 2]) {
      assert.deepEqual(await run(), [
        "ok phone critical delivered ID",
        "ok hook critical delivered ID",
        "ok chat warning delivered ID",
        "ok chat info delivered ID",
        "ok bot info delivered ID",
      ]);
      const atPhone = chain.received.filter(({ receiver }) => receiver === "phone");
      assert.equal(atPhone.length, round);
      assert.match(atPhone.at(-1)?.body ?? "", /CRITICAL: BrambleTestAlert in home/);
      assert.equal(chain.received.length, 5 * round);
    }
  });

  it("is sent by `bramble doctor --test-alert`, through a replica that is ready", () =>
    withFolder(async (folder) => {
      const settings = {
        "bramble:cluster": { source: "existing", kubeconfigPath: join(folder, "kubeconfig") },
        "bramble:media": { enabled: false },
        "bramble:network": { domain: "home.arpa" },
        "bramble:platform": { metallb: { enabled: false }, monitoring: { receivers } },
      };
      writeFileSync(join(folder, "Pulumi.home.yaml"), stringify({ config: settings }));
      writeFileSync(join(folder, "kubeconfig"), "");
      writeFileSync(join(folder, "kubectl"), kubectl(chain.alertmanager), { mode: 0o755 });
      // A stand-in for the CLI, whose state names no cluster.
      writeFileSync(join(folder, "pulumi"), `#!/bin/sh\necho '{"deployment":{}}'`, { mode: 0o755 });
      const { code, stdout, stderr } = await finish([
        ...[
          "env",
          `PATH=${folder}:${process.env["PATH"] ?? ""}`,
          join(projectDirectory, "bramble"),
        ],
        ...["doctor", "--test-alert", "--stack", "home", "--cwd", folder],
      ]);
      assert.equal(code, 0, stdout + stderr);
      assert.match(stderr, /^waiting up to 90 s for the critical alert \S+ to reach phone, hook$/m);
      assert.match(stdout, /^test alert: 5 ok\n {2}ok {2}phone \(critical\) {2}delivered test-/);
    }));

  it("is not sent while Alertmanager lacks a receiver of the stack file", async () => {
    const found = await run([
      ...critical,
      { name: "new", type: "slack", severities: ["critical"] },
    ]);
    assert.match(found[2] ?? "", /^fail new critical not sent: Alertmanager has other receivers/);
  });

  for (const [code, why] of [
    [401, "it refuses the login (HTTP 401)"],
    [404, "it answers with HTTP 404"],
    [502, "it answers with HTTP 502"],
  ] as const) {
    it(`names the one of two webhooks that answers with ${code}, without its URL`, async () => {
      chain.setSecret("hook.url", `${faultyUrl}/${code}/${topic}`);
      assert.deepEqual(await run(critical), [
        "ok phone critical delivered ID",
        `fail hook critical not delivered: ${why}`,
      ]);
    });
  }

  it("says that a connection is refused, or that a server speaks no TLS", async () => {
    chain.setSecret("phone.url", `http://127.0.0.1:${await freePort()}/${topic}`);
    chain.setSecret("hook.url", `${faultyUrl.replace("http", "https")}/${topic}`);
    const [phone = "", hook = ""] = await run(critical);
    assert.match(phone, /^fail phone critical not delivered: the connection is refused/);
    assert.match(hook, /^fail hook critical not delivered: .* does not speak TLS/);
  });

  it("ends its wait for a receiver that hangs, whatever other alerts are delivered", async () => {
    await restart();
    chain.setSecret("phone.url", `${faultyUrl}/0/${topic}`);
    let now = 0;
    const pause = async () => {
      now += 10_000;
      const labels = { alertname: `Other${now}`, severity: "critical" };
      await post("alerts", [{ labels, startsAt: new Date(0).toISOString() }]);
      await sleep(100);
    };
    const [phone] = await run(critical, { now: () => now, pause });
    assert.match(phone ?? "", /^fail phone critical not confirmed: one of phone, hook has not/);
  });

  it("counts a second try that succeeds", async () => {
    await restart();
    chain.setSecret("hook.url", `${faultyUrl}/503/${topic}`);
    recoversAfter = 1;
    assert.equal((await run(critical))[1], "ok hook critical delivered ID");
    assert.match(chain.log(), /status code 503/);
  });

  it("names the silence that mutes it", async () => {
    const answer = await post("silences", {
      matchers: [{ name: "cluster", value: "home", isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: "admin",
      comment: "moving house",
    });
    const { silenceID } = (await answer.json()) as { silenceID: string };
    const [phone] = await run(critical);
    assert.equal(phone, `fail phone critical not sent: the silence ${silenceID} mutes it`);
  });
});
