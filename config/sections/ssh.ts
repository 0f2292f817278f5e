import { z } from "zod";
import { atLeast, between, hostKey, machine, matching, nonEmpty, port } from "../values/fields";

/** Preferably not a cluster host, because those reboot. If it is one, it is reached directly. */
const bastion = z.strictObject({
  address: machine.describe("Address or name of the bastion, as this machine reaches it."),
  port: port.default(22).describe("SSH port of the bastion."),
  user: nonEmpty
    .optional()
    .describe("SSH user of the bastion; needs no sudo. Default: `ssh.user`."),
  hostKey: hostKey
    .optional()
    .describe("Pinned SSH host key of the bastion; `bramble hosts trust` writes it."),
});

const linuxUser = matching(
  /^[a-z_][a-z0-9_-]{0,31}$/,
  "is not a Linux user (lower-case letters, digits, '-' and '_', such as pi)",
);

const userCa = z.strictObject({
  enabled: z
    .boolean()
    .default(false)
    .describe(
      "Hosts accept certificates of this stack's own authority beside keys; `bramble hosts certificate` issues one.",
    ),
  hours: between(1, 168).default(8).describe("How many hours a certificate is valid."),
  principals: z
    .array(linuxUser)
    .default([])
    .describe("Users a certificate may log in as. Default: `ssh.user`."),
  rotation: atLeast(1)
    .default(1)
    .describe(
      "Raise it by one to replace the authority. Hosts trust the one before as well until it is raised again.",
    ),
});

/** SSH connection settings: `bramble:ssh`. */
export const ssh = z.strictObject({
  user: nonEmpty.default("pi").describe("SSH user: root, or one who may use sudo."),
  port: port.default(22).describe("SSH port."),
  auth: z
    .enum(["key", "agent"])
    .default("key")
    .describe("`key`: the secret `sshPrivateKey`. `agent`: the running ssh-agent (SSH_AUTH_SOCK)."),
  bastion: bastion.optional().describe("Machine through which the hosts are reached."),
  sudo: z
    .enum(["all", "scripts", "password"])
    .default("all")
    .describe(
      "What the SSH user may do on hosts without a password. `scripts`: run Bramble's own scripts, nothing else; needs sudo 1.9.10. `password`: nothing; sudo gets the secret `sudoPassword`.",
    ),
  userCa: userCa.prefault({}).describe("Short-lived certificates for whoever logs in to hosts."),
  requireHostKeys: z
    .boolean()
    .default(true)
    .describe("Refuse hosts without a pinned `hostKey`. Without a pin any host key is accepted."),
});

export type SshConfig = z.output<typeof ssh>;
