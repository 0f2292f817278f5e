import { action, command, hostCommand, stackCommand, targetOf } from "./command";

const trust = hostCommand(
  "trust",
  "pin the hosts' SSH keys in the stack file, after showing their fingerprints",
  "hosts trust --stack production",
)
  .option("-y, --yes", "pin without asking")
  .option("--replace <hosts...>", "hosts whose pinned key may be replaced by another one")
  .action(
    action(async ({ replace = [], yes = false, identity, ...options }) => {
      const { trust: run } = await import("../operations/hosts/trust.ts");
      return run({ ...(await targetOf(options)), identity, yes, replace });
    }),
  );

const card = hostCommand(
  "card",
  "write what a host's first boot needs to a freshly flashed card, and pin its SSH key",
  "hosts card pi-1",
)
  .argument("<host>")
  .option("-y, --yes", "write without asking")
  .option("--overwrite", "also write to the card of another host, or to one that has booted")
  .action(
    action(async (host, { yes = false, overwrite, identity, ...options }) => {
      const { card: run } = await import("../operations/hosts/card.ts");
      return run({ ...(await targetOf(options)), identity, yes, overwrite, host });
    }),
  );

const check = hostCommand(
  "check",
  "show what `pulumi up` would change on the hosts; changes nothing",
  "hosts check --stack production",
).action(
  action(async ({ identity, ...options }) => {
    const { check: run } = await import("../operations/hosts/check.ts");
    return run({ ...(await targetOf(options)), identity });
  }),
);

const ssh = hostCommand(
  "ssh",
  "open a shell on a host, or run a command there, with the pinned host key",
  "hosts ssh pi-1",
  "hosts ssh pi-1 -- uptime",
)
  .argument("<host>")
  .argument("[command...]")
  .action(
    action(async (host, words, { identity, ...options }) => {
      const { connect } = await import("../operations/hosts/ssh.ts");
      return connect({ ...(await targetOf(options)), identity, host, command: words });
    }),
  );

const certificate = stackCommand(
  "certificate",
  "sign your public SSH key for some hours (needs ssh.userCa.enabled)",
  "hosts certificate --hours 4",
)
  .option("--hours <number>", "how long it is valid (default: ssh.userCa.hours)", Number)
  .option("--public-key <file>", "the key to sign (default: ~/.ssh/id_ed25519.pub)")
  .action(
    action(async ({ hours, publicKey, ...options }) => {
      const { signKey } = await import("../operations/hosts/certificate.ts");
      return signKey({ ...(await targetOf(options)), hours, publicKey });
    }),
  );

export const hosts = command("hosts", "set up, check and log in to the machines", "hosts check")
  .addCommand(card)
  .addCommand(trust)
  .addCommand(check)
  .addCommand(ssh)
  .addCommand(certificate);
