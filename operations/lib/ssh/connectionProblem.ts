export interface Destination {
  readonly name: string;
  readonly address: string;
  readonly user: string;
  /** The bastion in front of the host. */
  readonly bastion?: { readonly address: string; readonly user: string } | undefined;
}

/**
 * What to check when a host does not answer. macOS blocks the local network for an app until the
 * user allows it.
 */
export function silenceHint(platform = process.platform): string {
  const permission =
    " If so, allow your terminal in System Settings > Privacy & Security > Local Network";
  return `is it on, on this network, and does it run sshd?${platform === "darwin" ? permission : ""}`;
}

/** Whether a line of {@link connectionProblem} says that a host is off or out of reach. */
export const isSilence = (line: string): boolean =>
  /does not answer SSH|cannot be reached through the bastion/.test(line);

/** ssh error messages and their explanations for a host or a bastion. */
function explanations({ address, user }: { address: string; user: string }) {
  return [
    [
      /host key verification failed|identification has changed|no matching host key/i,
      `shows another host key than the pinned one: run \`bramble hosts trust\` to compare`,
    ],
    [
      /permission denied/i,
      `refuses your key for user ${user}: run \`ssh-copy-id ${user}@${address}\`, or name the key with --identity`,
    ],
    [
      /open failed|forwarding failed/i,
      `cannot be reached through the bastion: is it on, and does the bastion's sshd allow TCP forwarding (AllowTcpForwarding)?`,
    ],
    [
      /timed out|no route|refused|unreachable|could not resolve/i,
      `does not answer SSH at ${address}: ${silenceHint()}`,
    ],
    [
      /password is required|not in the sudoers|not allowed to|interactive authentication is required|afraid I can't do that/i,
      `user ${user} needs passwordless sudo: on the host run \`echo '${user} ALL=(ALL) NOPASSWD: ALL' | sudo tee /etc/sudoers.d/${user}\`, or set ssh.sudo to password`,
    ],
  ] as const;
}

/** Explains in one line why a connection failed and how to fix it. */
export function connectionProblem(stderr: string, destination: Destination): string {
  const { name, address, bastion } = destination;
  const last = stderr.trim().split("\n").at(-1) ?? "";
  // ssh names the machine that failed. It is the bastion only if the message does not name the
  // host.
  const atBastion =
    bastion !== undefined && stderr.includes(bastion.address) && !stderr.includes(address);
  const end = atBastion ? bastion : destination;
  const known = explanations(end).find(([pattern]) => pattern.test(stderr));
  const subject = atBastion ? `${name}: the bastion ${bastion.address}` : `${name}:`;
  return `${subject} ${known?.[1] ?? (last === "" ? "the check ended early" : last)}`;
}
