import assert from "node:assert/strict";
import { z } from "zod";
import { type AlertChain, arrives, renderedIntervals, startAlertChain } from "./alertChain";

const severities = ["critical"] as const;

const ntfyBody = z.object({ title: z.string(), message: z.string() });
const telegramBody = z.object({ text: z.string(), parse_mode: z.string() });
const slackBody = z.object({
  attachments: z.tuple([z.object({ title: z.string(), text: z.string(), fallback: z.string() })]),
});

/** Reads a text as Telegram does in the mode HTML. @see https://core.telegram.org/bots/api#html-style */
function asTelegramShows(text: string): string {
  assert.doesNotMatch(text, /[<>]|&(?!(lt|gt|amp|#\d+);)/);
  return text
    .replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)))
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}

/** Alerts of one group, in which every label and annotation that is shown has this text. */
function outage(name: string, count: number, text: string) {
  return Array.from({ length: count }, (_, index) => ({
    labels: {
      alertname: name,
      severity: "critical",
      cluster: text,
      namespace: text,
      node: text,
      container: text,
      instance: `${text}-${String(index)}`,
    },
    annotations: { summary: text, description: text, runbook_url: text },
  }));
}

const outages = [
  { name: "Five", count: 5, text: "a probe fails", says: /^(a probe fails\n[^]*?){5}seen it: / },
  { name: "Many", count: 300, text: "a probe fails", says: /\n\nand 295 more\n\nseen it: / },
  { name: "Markup", count: 1, text: `1 < 2 & <b>"3"</b>`, says: /^1 < 2 & <b>"3"<\/b>\n/ },
  { name: "Control", count: 1, text: "a\u0000b\u007fc\u0085d\uffffe", says: /^a b c d e\n/ },
  ...["x", "🔥", "'", "<"].map((letter, index) => ({
    name: `Long${String(index)}${letter.repeat(2000)}`,
    count: 22,
    text: letter.repeat(2000),
    says: new RegExp(`^(${letter}){25,}…\n[^]*\n\nand 17 more$`),
  })),
];

describe("what ntfy, Telegram, Discord and Slack get", () => {
  let chain: AlertChain;

  before("a real Alertmanager with every outage at once", async () => {
    chain = await startAlertChain({
      alerting: {
        heartbeat: false,
        receivers: [
          { name: "phone", type: "ntfy", severities, auth: false },
          { name: "chat", type: "telegram", severities, chatId: 1 },
          { name: "guild", type: "discord", severities },
          { name: "team", type: "slack", severities },
        ],
      },
      alerts: [],
      intervals: renderedIntervals(),
    });
    const over = outage("Mixed", 9, "is over").map((alert) => ({
      ...alert,
      startsAt: new Date(Date.now() - 2000).toISOString(),
      endsAt: new Date(Date.now() - 1000).toISOString(),
    }));
    const lasts = { labels: { ...over[0]?.labels, instance: "zzz" } };
    const firing = outages.flatMap(({ name, count, text }) => outage(name, count, text));
    const answer = await fetch(`${chain.alertmanager}/api/v2/alerts`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify([...over, lasts, ...firing]),
    });
    assert.equal(answer.status, 200, await answer.text());
  });

  after(() => chain.stop());

  async function sentTo(path: string, name: string): Promise<unknown> {
    const { body } = await arrives(
      chain,
      60,
      ({ receiver, body }) => receiver.endsWith(path) && body.includes(`: ${name.slice(0, 5)}`),
    );
    return JSON.parse(body);
  }

  for (const { name, count, says } of outages) {
    it(`is within their limits, and the same text: ${name.slice(0, 7)}, ${String(count)} firing`, async () => {
      const { title, message } = ntfyBody.parse(await sentTo("phone", name));
      assert.ok(Buffer.byteLength(title + message) <= 4096, String(Buffer.byteLength(message)));
      assert.ok(title.length <= 256, title);
      assert.match(message, says);
      assert.equal(message.match(/^since: /gm)?.length, Math.min(count, 5));

      const telegram = telegramBody.parse(await sentTo("sendMessage", name));
      assert.equal(telegram.parse_mode, "HTML");
      assert.equal(asTelegramShows(telegram.text), `${title}\n\n${message}`);

      for (const path of ["guild", "team"]) {
        const { attachments } = slackBody.parse(await sentTo(path, name));
        assert.deepEqual(attachments, [{ title, text: message, fallback: title }]);
      }
    });
  }

  it("lists what still fires before what is over", async () => {
    const { message } = ntfyBody.parse(await sentTo("phone", "Mixed"));
    assert.match(message, /^Mixed\nwhere: .* zzz .*\nsince: .*\n\nover since [^]*\nand 5 more\n/);
  });
});
