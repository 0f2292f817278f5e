import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { TLSSocket } from "node:tls";
import { z } from "zod";
import { hostAlerts } from "../../../components/platform/monitoring/alerts/hosts";
import type { AlertingSettings } from "../../../components/platform/monitoring/alertmanagerConfig";
import { silence } from "../../../operations/lib/records/records";
import { withFolder } from "../../support/folders";
import {
  type AlertChain,
  arrives,
  type Received,
  renderedIntervals,
  startAlertChain,
} from "./alertChain";

const alerting: AlertingSettings = {
  heartbeat: true,
  receivers: [
    { name: "phone", type: "ntfy", severities: ["critical"], auth: true },
    { name: "hook", type: "webhook", severities: ["critical"], auth: false },
    { name: "other", type: "webhook", severities: ["warning"], auth: false },
  ],
};

const watchdog = {
  name: "Watchdog",
  expression: "vector(1)",
  severity: "info",
  summary: "Always fires.",
  description: "It does.",
} as const;

const gone = 'kube_node_status_condition{condition="Ready",status="true",node="pi-1"} 0\n';

describe("a critical alert, from its condition to its receivers", () => {
  let chain: AlertChain;
  let began = 0;

  before("a real Prometheus and Alertmanager with what is rendered", async () => {
    const down = hostAlerts.filter(({ name }) => name === "BrambleNodeDown");
    chain = await startAlertChain({
      alerting,
      alerts: [{ name: "bramble-test", alerts: [...down, watchdog] }],
      intervals: renderedIntervals(),
    });
    chain.show(gone);
    began = Date.now();
  });

  after(() => chain.stop());

  it("arrives well within five minutes", async () => {
    const { at } = await arrives(chain, 300, ({ receiver }) => receiver === "hook");
    const seconds = Math.round((at - began) / 1000);
    process.stdout.write(`      a node that is down was told after ${String(seconds)} s\n`);
  });

  it("says on a phone what, where, since when and what to do, with its token", async () => {
    const { headers, body } = await arrives(chain, 60, ({ receiver }) => receiver === "phone");
    const { title, message } = JSON.parse(body) as Record<"title" | "message", string>;
    assert.equal(title, "CRITICAL: BrambleNodeDown in bench");
    assert.match(
      message,
      /^A node does not answer\.\npi-1 is not .*\nwhere: node pi-1\nsince: \d{4}-.* UTC\nfix: docs\/runbooks\/alerts\.md#bramblenodedown\n\nseen it: https:\/\/alerts\.example\/#\/silences\/new\?filter=%7Balertname%3D%22BrambleNodeDown%22%7D$/,
    );
    assert.equal(headers["x-priority"], "urgent");
    assert.equal(headers["x-title"], "{{.title}}");
    assert.equal(headers.authorization, "Bearer not-a-secret");
  });

  it("goes to nobody who did not ask for its severity", () => {
    assert.ok(!chain.received.some(({ receiver }) => receiver === "other"));
  });

  it("says when it is over, as a text too", async () => {
    chain.show(gone.replace(/0\n$/, "1\n"));
    const over = ({ receiver, body }: Received) =>
      receiver === "phone" && body.includes("over since");
    const { body } = await arrives(chain, 300, over);
    const { title, message } = JSON.parse(body) as Record<"title" | "message", string>;
    assert.equal(title, "over: BrambleNodeDown in bench");
    assert.match(message, /^over since \d\d:\d\d UTC: A node does not answer\.\nwhere: node pi-1$/);
  });

  it("is acknowledged by the request of the contract, and listed as `bramble log` reads it", async () => {
    const url = `${chain.alertmanager}/api/v2/silences`;
    const sent = silence.parse({
      matchers: [{ name: "alertname", value: "BrambleNodeDown", isRegex: false }],
      startsAt: new Date().toISOString(),
      endsAt: new Date(Date.now() + 3_600_000).toISOString(),
      createdBy: "admin",
      comment: "on my way",
    });
    const headers = { "Content-Type": "application/json" };
    const answer = await fetch(url, { method: "POST", headers, body: JSON.stringify(sent) });
    assert.equal(answer.status, 200);
    const [listed] = z.array(silence).parse(await (await fetch(url)).json());
    assert.deepEqual([listed?.createdBy, listed?.comment], ["admin", "on my way"]);
  });

  it("leaves the heartbeat beating", async () => {
    await arrives(chain, 120, ({ receiver }) => receiver === "heartbeat");
  });
});

/**
 * A stand-in for a mail server with STARTTLS that wants a full name in the greeting, as Postfix does
 * with `reject_non_fqdn_helo_hostname`. It emits `outcome` with its refusal or with the mail.
 */
function strictMailServer(pem: Buffer) {
  const serve = (socket: Socket) => {
    const lines = createInterface({ input: socket, crlfDelay: Infinity });
    const answer = (text: string) => socket.write(`${text}\r\n`);
    let mail: string[] | undefined;
    lines.on("error", () => socket.destroy());
    lines.on("line", (line) => {
      if (mail !== undefined && line !== ".") mail.push(line);
      else if (/^(EHLO|HELO) [^.]*$/.test(line)) {
        answer("504 5.5.2 need fully-qualified hostname");
        server.emit("outcome", `refused ${line}`);
      } else if (line.startsWith("EHLO")) answer("250-mail.test\r\n250 STARTTLS");
      else if (line === "STARTTLS") {
        lines.close();
        answer("220 ready");
        serve(new TLSSocket(socket, { isServer: true, key: pem, cert: pem }));
      } else {
        if (mail !== undefined) server.emit("outcome", mail.join("\n"));
        mail = line === "DATA" ? [] : undefined;
        answer(mail ? "354 go on" : "250 ok");
      }
    });
  };
  const server = createServer((socket) => {
    socket.write("220 mail.test\r\n");
    serve(socket);
  });
  return server.listen(0, "127.0.0.1");
}

describe("an alert by mail", () => {
  it("arrives at a server that refuses the greeting `localhost`", () =>
    withFolder(async (folder) => {
      const pem = join(folder, "server.pem");
      const request =
        "req -x509 -newkey ed25519 -nodes -subj /CN=mail -addext subjectAltName=IP:127.0.0.1";
      execFileSync("openssl", [...request.split(" "), "-keyout", pem, "-out", pem], {
        stdio: "ignore",
      });
      const server = strictMailServer(readFileSync(pem));
      await once(server, "listening");
      const smarthost = `127.0.0.1:${String((server.address() as AddressInfo).port)}`;
      const mail = { name: "mail", to: "me@example.org", from: "pi@example.org", smarthost };
      const before = process.env;
      process.env = { ...before, SSL_CERT_FILE: pem };
      const chain = await startAlertChain({
        alerting: {
          heartbeat: false,
          receivers: [{ ...mail, type: "email", severities: ["critical"] }],
        },
        alerts: [
          { name: "bramble-test", alerts: [{ ...watchdog, name: "Down", severity: "critical" }] },
        ],
        intervals: { scrapeInterval: "1s", scrapeTimeout: "1s", evaluationInterval: "1s" },
      }).finally(() => (process.env = before));
      try {
        const outcome = await once(server, "outcome", { signal: AbortSignal.timeout(120_000) });
        assert.match(String(outcome[0]), /^Subject: CRITICAL: Down/m);
      } finally {
        await chain.stop();
        server.close();
      }
    }));
});
