import { command, hostCommand, stackCommand, targetOf } from "./command";

const trust = hostCommand(
  "trust",
  "pin the hosts' SSH keys in the stack file, after showing their fingerprints",
  "hosts trust --stack production",
)
  .option("-y, --yes", "pin without asking")
  .option("--replace <hosts...>", "hosts whose pinned key may be replaced by another one")
  .action(async ({ replace = [], yes = false, ...options }) => {
    const { trust: run } = await import("../operations/hosts/trust.ts");
    process.exitCode = await run({ ...(await targetOf(options)), yes, replace });
  });

const card = hostCommand(
  "card",
  "write what a host's first boot needs to a freshly flashed card, and pin its SSH key",
  "hosts card pi-1",
)
  .argument("<host>")
  .option("-y, --yes", "write without asking")
  .option("--overwrite", "also write to the card of another host, or to one that has booted")
  .action(async (host, { yes = false, ...options }) => {
    const { card: run } = await import("../operations/hosts/card.ts");
    process.exitCode = await run({ ...(await targetOf(options)), yes, host });
  });

const check = hostCommand(
  "check",
  "show what `pulumi up` would change on the hosts; changes nothing",
  "hosts check --stack production",
).action(async (options) => {
  const { check: run } = await import("../operations/hosts/check.ts");
  process.exitCode = await run(await targetOf(options));
});

const ssh = hostCommand(
  "ssh",
  "open a shell on a host, or run a command there, with the pinned host key",
  "hosts ssh pi-1",
  "hosts ssh pi-1 -- uptime",
)
  .argument("<host>")
  .argument("[command...]")
  .action(async (host, words, options) => {
    const { connect } = await import("../operations/hosts/ssh.ts");
    process.exitCode = await connect({ ...(await targetOf(options)), host, command: words });
  });

const certificate = stackCommand(
  "certificate",
  "sign your public SSH key for some hours (needs ssh.userCa.enabled)",
  "hosts certificate --hours 4",
)
  .option("--hours <number>", "how long it is valid (default: ssh.userCa.hours)", Number)
  .option("--public-key <file>", "the key to sign (default: ~/.ssh/id_ed25519.pub)")
  .action(async (options) => {
    const { signKey } = await import("../operations/hosts/certificate.ts");
    process.exitCode = await signKey(await targetOf(options));
  });

export const hosts = command("hosts", "set up, check and log in to the machines", "hosts check")
  .addCommand(card)
  .addCommand(trust)
  .addCommand(check)
  .addCommand(ssh)
  .addCommand(certificate);
