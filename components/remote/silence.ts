import type * as pulumi from "@pulumi/pulumi";
import { outside, valueOf, withHook } from "../engine/outside";
import { type HostTarget, patience } from "./connection";
import { deliver } from "./send";

// The command provider limits the time of a TCP connection, and not that of the SSH handshake. It
// would wait for ever for a host that has lost its disk or its memory, and ignore Ctrl+C.
// https://github.com/pulumi/pulumi-command/blob/v1.2.1/provider/pkg/provider/remote/connection.go

/** What OpenSSH says of a connection that was accepted. Otherwise it says `connect to host`. */
const silent = /^Connection to .* timed out|banner exchange|not responding|has not finished/;

/**
 * Logs in to a host. Any other failure is left to the provider, which tries again and names it.
 *
 * @param attempts each waits 10 seconds for the host's first words.
 * @throws Error with one line if the host accepts every connection and answers none.
 */
export async function refuseSilence(host: HostTarget, key: string | undefined, attempts: number) {
  for (let left = attempts; left > 0; left--) {
    const once = { attempts: 1, seconds: 60 };
    const problem = await deliver(host, { command: "true", stdin: "" }, key, once);
    if (!silent.test(problem ?? "")) return;
  }
  const who = host.bastion ? `${host.name} or its bastion` : host.name;
  throw new Error(`${who} accepts the connection, but SSH does not answer: restart it`);
}

/** A host that has answered is not asked before each of its many commands. */
const trustedSeconds = 10;

/**
 * The options of a resource that connects to a host: it fails if the host stays silent. A deletion
 * has no such check, since `pulumi destroy` refuses hooks unless it runs the program.
 */
export function unlessSilent(
  host: HostTarget,
  opts: pulumi.CustomResourceOptions,
  dialErrorLimit: number = patience.firstContact,
): pulumi.CustomResourceOptions {
  let asked: Promise<void> | undefined;
  const ask = async () => {
    await refuseSilence(host, await valueOf(host.privateKey), Math.ceil(dialErrorLimit / 4));
    setTimeout(() => (asked = undefined), trustedSeconds * 1000).unref();
  };
  const name = `${host.name}-at-${host.address}-answers-within-${dialErrorLimit}`;
  return withHook(
    opts,
    "before",
    outside()?.hook(name, () => (asked ??= ask())),
  );
}
