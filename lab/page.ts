import { existsSync } from "node:fs";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { request as secureRequest } from "node:https";
import type { Server } from "node:net";
import { kubeconfigFile, type LabApp, listApps } from "./cluster";
import { throughIngress } from "./ingress";

// The start page of a lab. It runs inside the lab's network and listens outside, on a socket that
// its parent process sends: `page.ts <lab>`. `http://<app>.localhost:<port>/` leads to an app.

const [, , lab = ""] = process.argv;

const escaped = (text: string) => text.replace(/[&<>]/g, (sign) => `&#${sign.charCodeAt(0)};`);

function renderPage(apps: readonly LabApp[], port: string): string {
  const rows = apps.map(
    ({ name, description, isStandIn, isRunning }) =>
      `<tr><td><a href="http://${name}.localhost:${port}/">${name}</a><td>${escaped(description)}<td>${isStandIn ? "stand-in" : "real"}<td>${isRunning ? "running" : "starting"}`,
  );
  const note = apps.some(({ isStandIn }) => isStandIn)
    ? "<p>A stand-in is a small server of the lab, not the app whose name it has."
    : "";
  const body =
    rows.length === 0 ? "<p>The cluster is starting." : `<table>${rows.join("\n")}</table>${note}`;
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Bramble lab</title>
<meta name="viewport" content="width=device-width"><meta http-equiv="refresh" content="5">
<style>:root{color-scheme:light dark}body{font:1rem/1.6 system-ui;max-width:50rem;margin:3rem auto;padding:0 1rem}td{padding:.3rem 1rem .3rem 0}td:not(:nth-child(2)){white-space:nowrap}</style>
<h1>Bramble lab</h1>${body}</html>\n`;
}

function forward(
  { name, own, ingress }: LabApp,
  asked: IncomingMessage,
  answer: ServerResponse,
): void {
  const { method, url: path, headers } = asked;
  // Some apps only accept requests for their own name.
  const call = own
    ? request({
        host: own.address,
        port: own.port,
        method,
        path,
        headers: { ...headers, host: name },
      })
    : ingress &&
      secureRequest({ ...throughIngress(ingress.address, ingress.name, headers), method, path });
  if (call === undefined) throw new Error(`${name} has no address`);
  call.once("response", (response) => {
    answer.writeHead(response.statusCode ?? 502, response.headers);
    response.pipe(answer);
  });
  call.once("error", ({ message }) => {
    answer.writeHead(502).end(`${name} does not answer: ${message}\n`);
  });
  asked.pipe(call);
}

async function respond(asked: IncomingMessage, answer: ServerResponse): Promise<void> {
  const [, name, port = "80"] = /^(?:(.+)\.)?[^.:]+:?(\d+)?$/.exec(asked.headers.host ?? "") ?? [];
  const apps = existsSync(kubeconfigFile(lab)) ? await listApps(lab) : [];
  const app = apps.find((one) => one.name === name);
  if (app !== undefined) {
    forward(app, asked, answer);
    return;
  }
  answer.writeHead(name === undefined ? 200 : 404, { "Content-Type": "text/html; charset=utf-8" });
  answer.end(renderPage(apps, port));
}

process.once("message", (_message, listener: Server) => {
  // Node.js fails if this happens while it handles the message.
  setImmediate(() => {
    process.disconnect?.();
  });
  createServer((asked, answer) => {
    respond(asked, answer).catch((error: unknown) => {
      answer.writeHead(503).end(`The cluster does not answer: ${String(error)}\n`);
    });
  }).listen(listener);
});
