import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { request, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";

/** Options of a request to Traefik's address for a host name. Its certificate is self-signed. */
export function throughIngress(address: string, name: string, headers = {}): RequestOptions {
  return {
    host: address,
    servername: name,
    headers: { ...headers, host: name },
    rejectUnauthorized: false,
  };
}

/**
 * Asks Traefik for the start page of a host name.
 *
 * @param auth `user:password`.
 */
export async function askIngress(address: string, name: string, auth?: string) {
  const call = request({
    ...throughIngress(address, name),
    auth,
    signal: AbortSignal.timeout(15_000),
  }).end();
  const [response] = (await once(call, "response")) as [IncomingMessage];
  return { status: response.statusCode ?? 0, body: await text(response) };
}
