import { setTimeout as sleep } from "node:timers/promises";
import type * as pulumi from "@pulumi/pulumi";
import { outside, valueOf, withHook } from "../engine/outside";
import { type HostTarget, patience } from "./connection";
import { deliver } from "./send";

// The command provider limits the time of a TCP connection, and not that of the SSH handshake. It
// would wait for ever for a host that has lost its disk or its memory, and ignore Ctrl+C.
// https://github.com/pulumi/pulumi-command/blob/v1.2.1/provider/pkg/provider/remote/connection.go

/**
 * OpenSSH's errors for a connection that was accepted and then got no answer. The error for a
 * connection that was never accepted has `connect to host`.
 */
const noAnswer = /^Connection to .* timed out|banner exchange|not responding|has not finished/;

/**
 * Debian 13's sshd counts 5 seconds for each failed login, and drops all connections of an address that
 * has more than 15. The provider tries faster than that, and would report the dropped connection.
 */
const secondsBetweenLogins = 5;

/**
 * Checks that a host's SSH server answers and takes the login. Other failures are left to the provider,
 * which retries and reports them.
 *
 * @param attempts each waits 10 seconds for the SSH banner.
 * @throws Error with one line if the host answers no connection, or refuses every login.
 */
export async function refuseSilence(host: HostTarget, key: string | undefined, attempts: number) {
  for (let left = attempts; left > 0; left--) {
    const once = { attempts: 1, seconds: 60 };
    const problem = (await deliver(host, { command: "true", stdin: "" }, key, once)) ?? "";
    if (problem.includes("Permission denied (")) {
      if (left === 1)
        throw new Error(
          `${host.name} refuses the login (${problem}): check the user, and that your public key is in that user's ~/.ssh/authorized_keys`,
        );
      // On its first boot, a host may answer before it has the key.
      await sleep(secondsBetweenLogins * 1000);
    } else if (!noAnswer.test(problem)) {
      return;
    }
  }
  const who = host.bastion ? `${host.name} or its bastion` : host.name;
  throw new Error(`${who} accepts the connection, but SSH does not answer: restart it`);
}

/** How long one answer counts, so that a host is not checked before each of its many commands. */
const trustedSeconds = 10;

/**
 * Adds a hook that fails a resource if its host does not answer. Deletions are not checked, because
 * `pulumi destroy` refuses hooks unless it runs the program.
 */
export function withAnswerCheck(
  host: HostTarget,
  opts: pulumi.CustomResourceOptions,
  dialErrorLimit: number = patience.firstContact,
): pulumi.CustomResourceOptions {
  let lastCheck: Promise<void> | undefined;
  const check = async () => {
    await refuseSilence(host, await valueOf(host.privateKey), Math.ceil(dialErrorLimit / 4));
    setTimeout(() => (lastCheck = undefined), trustedSeconds * 1000).unref();
  };
  const name = `${host.name}-at-${host.address}-answers-within-${dialErrorLimit}`;
  return withHook(
    opts,
    "before",
    outside()?.hook(name, () => (lastCheck ??= check())),
  );
}
