// HTTP requests to registries: with a custom CA, with redirects that send a login only to its own
// host, and with waits for rate limits.
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { get as getWithTls } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { rootCertificates } from "node:tls";
import { withoutAlias } from "./imageName";
import type { Logins } from "./logins";

/** A server that has a repository: its registry, or a mirror. */
export interface Endpoint {
  /** The URL of the server's API, such as `https://ghcr.io/v2`. */
  readonly url: URL;
  readonly repository: string;
  /** Default: those that `docker login` and `podman login` have saved. */
  readonly logins?: Logins | undefined;
  /** What to do about a refused login. Default: `docker login`. */
  readonly loginFix?: string | undefined;
  /** Ends all requests, and their waits. */
  readonly signal?: AbortSignal | undefined;
  readonly tls?: { readonly ca?: string; readonly insecureSkipVerify: boolean } | undefined;
}

/** The value of `Authorization` by origin, so that no server gets the login of another. */
export type Authorizations = ReadonlyMap<string, string | undefined>;

type Method = "GET" | "HEAD";

const accept = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

const isLocal = ({ hostname }: URL) => ["localhost", "127.0.0.1"].includes(hostname);

export function registryUrl(host: string): URL {
  const url = new URL(`https://${host === "docker.io" ? "registry-1.docker.io" : host}/v2`);
  return isLocal(url) ? new URL(`http://${url.host}/v2`) : url;
}

async function send(
  { tls }: Endpoint,
  url: URL,
  options: { method: Method; headers: Record<string, string>; signal: AbortSignal },
) {
  if (url.protocol === "http:" || !(tls?.ca ?? tls?.insecureSkipVerify)) {
    return fetch(url, { ...options, redirect: "manual" });
  }
  // fetch has no option for a CA, so use node:https.
  const ca = [...rootCertificates, tls.ca ?? []].flat();
  const sent = getWithTls(url, { ...options, ca, rejectUnauthorized: !tls.insecureSkipVerify });
  const [body] = (await once(
    sent.on("error", () => undefined),
    "response",
  )) as [IncomingMessage];
  const fields = Object.entries(body.headers).map(([name, value]): [string, string] => [
    name,
    String(value),
  ]);
  return { status: body.statusCode ?? 0, headers: new Headers(fields), body };
}

/**
 * Sends a request and follows its redirects. `from` in the result is the URL that finally answered.
 */
async function follow(
  endpoint: Endpoint,
  first: URL,
  authorizations: Authorizations,
  method: Method,
) {
  const signal = AbortSignal.any([AbortSignal.timeout(10_000), endpoint.signal ?? []].flat());
  for (let url = first, hop = 0; hop < 6; hop++) {
    const mayBePlain =
      url.origin === endpoint.url.origin || (isLocal(url) && isLocal(endpoint.url));
    if (url.protocol !== "https:" && !(url.protocol === "http:" && mayBePlain)) {
      throw new Error(`refers to ${url.host} without HTTPS`);
    }
    const authorization = authorizations.get(url.origin);
    const fields = { accept, ...(authorization !== undefined && { authorization }) };
    const answer = await send(endpoint, url, { method, headers: fields, signal });
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of (answer.body ?? []) as AsyncIterable<Uint8Array>) {
      size += chunk.length;
      if (size > 4 * 2 ** 20) throw new Error("answers with more than 4 MiB");
      chunks.push(chunk);
    }
    const { status, headers } = answer;
    const next = status >= 300 && status < 400 ? headers.get("location") : null;
    if (next === null) return { status, headers, body: Buffer.concat(chunks), from: url };
    url = new URL(next, url);
  }
  throw new Error("redirects without end");
}

export const loginFixOf = ({ loginFix, url }: Endpoint) =>
  loginFix ?? `run docker login ${withoutAlias(url.host)}`;

/**
 * Sends a request, and repeats it after a rate limit of up to a minute. A longer limit is an error:
 * Docker Hub's lasts for hours.
 */
export async function request(
  endpoint: Endpoint,
  url: URL,
  authorizations: Authorizations,
  method: Method = "GET",
) {
  for (let attempt = 0; ; attempt++) {
    const answer = await follow(endpoint, url, authorizations, method);
    if (answer.status !== 429) return answer;
    const after = answer.headers.get("retry-after") ?? "";
    const waitSeconds = /^[\d.]+$/.test(after)
      ? Number(after)
      : (Date.parse(after) - Date.now()) / 1000;
    if (attempt === 4 || waitSeconds > 60) {
      const time = waitSeconds > 60 ? ` ${Math.ceil(waitSeconds / 60)} minutes` : "";
      throw new Error(`limits requests: wait${time}, or ${loginFixOf(endpoint)}`);
    }
    await sleep(1000 * (waitSeconds >= 0 ? waitSeconds : 2 ** attempt / 2), undefined, {
      signal: endpoint.signal,
    });
  }
}
