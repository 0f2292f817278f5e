// The client of the Kubernetes API. The restorer runs this file as it is, so it imports only Node
// and patience.ts.
import type { IncomingMessage } from "node:http";
import { request, type RequestOptions } from "node:https";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { isAboutKubelet, type PatienceOptions, patient, type Send, Transient } from "./patience.ts";

/** Calls the Kubernetes API. Returns the body, or undefined for 404 and 409: gone, or there already. */
export type Api = (path: string, method?: string, body?: object) => Promise<string | undefined>;

/** Where the API is, with credentials. A function, because a pod's token is renewed. */
export type Access = () => RequestOptions;

function open(options: RequestOptions, path: string, method = "GET", body?: object) {
  const sent = body && JSON.stringify(body);
  return new Promise<IncomingMessage>((resolve, reject) => {
    const call = request({ ...options, path, method }, resolve).on("error", reject);
    call.on("timeout", () =>
      call.destroy(new Transient("no answer", { isOff: call.socket?.connecting === true })),
    );
    call.setHeader("content-type", `application/${method === "PATCH" ? "merge-patch+" : ""}json`);
    if (sent) call.setHeader("content-length", Buffer.byteLength(sent));
    call.end(sent);
  });
}

/** Throws a network's error as {@link Transient}. A bad certificate, for example, is a clear no. */
function throwNetworkError(error: unknown): never {
  const { code = "", syscall = "", message } = error as NodeJS.ErrnoException;
  const isOff = ["connect", "getaddrinfo"].includes(syscall) || error instanceof AggregateError;
  const isBroken = /^E(CONNRESET|CONNABORTED|PIPE|TIMEDOUT|(HOST|NET)(UNREACH|DOWN))$/.test(code);
  throw isOff || isBroken ? new Transient(message || code, { isOff }) : error;
}

/** The sentence in a `Status`. A proxy, and k3s while it starts, answer with other text. */
function reasonIn(body: string): string {
  const quoted = /"message": ?("(?:[^"\\]|\\.)*")/.exec(body)?.[1];
  const reason = quoted === undefined ? body : (JSON.parse(quoted) as string);
  return reason.replaceAll(/\s+/g, " ").trim().slice(0, 300);
}

/** Calls the API with one try. */
export function sendTo(access: Access): Send {
  return async (path, method, body, seconds) => {
    const options = { ...access(), timeout: seconds * 1000 };
    const answer = await open(options, path, method, body).catch(throwNetworkError);
    const { statusCode = 0, headers } = answer;
    const said = await text(answer).catch(throwNetworkError);
    if (statusCode < 300) return said;
    if (statusCode === 404 || statusCode === 409) return undefined;
    const reason = `${statusCode} ${reasonIn(said)}`;
    // Admission answers 403 until it has filled its caches.
    const isStarting = /not yet ready to handle request|status unknown for quota/.test(reason);
    const isPassing = isStarting || [408, 429, 500, 502, 503, 504].includes(statusCode);
    if (!isPassing || isAboutKubelet(reason)) throw new Error(`${path}: ${reason}`);
    throw new Transient(reason, { retryAfter: Number(headers["retry-after"]) || 0 });
  };
}

export const apiAt = (access: Access, options?: PatienceOptions): Api =>
  patient(sendTo(access), options);

interface Named {
  readonly metadata: { readonly name: string };
}

/**
 * Keeps a list up to date. To ask for it again and again would fill the audit log on an SD card.
 *
 * @returns a function that gives the objects; undefined while the API cannot be read.
 */
export function watched(access: Access, path: string): () => Named[] | undefined {
  let known: Map<string, Named> | undefined;
  const follow = async () => {
    const said = await sendTo(access)(path, "GET", undefined, 75);
    if (said === undefined) return;
    const list = JSON.parse(said) as { items: Named[]; metadata: { resourceVersion: string } };
    known = new Map(list.items.map((one) => [one.metadata.name, one]));
    const from = `resourceVersion=${list.metadata.resourceVersion}`;
    const events = await open(access(), `${path}?watch=1&allowWatchBookmarks=1&${from}`);
    for await (const line of createInterface(events)) {
      const { type, object } = JSON.parse(line) as { type: string; object: Named };
      if (type === "DELETED") known.delete(object.metadata.name);
      if (type === "ADDED" || type === "MODIFIED") known.set(object.metadata.name, object);
    }
  };
  void (async () => {
    let last = "";
    for (;;) {
      const problem = await follow().then(() => "", String);
      known = undefined;
      if (problem !== last && problem !== "") console.error(problem);
      last = problem;
      await sleep(2000);
    }
  })();
  return () => known && [...known.values()];
}
