import { spawnSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { parseJsonQuietly } from "../../config/read/parseQuietly";
import { type StackFiles, stackFiles } from "../../config/read/otherStacks";
import {
  type KeysEvidence,
  keysRefusal,
  keysWarnings,
  type OpenStack,
  type PlainSecrets,
} from "../../config/secrets/copiedKeys";
import { type KeyringKey, readKeyring } from "../../config/stored/keyring";
import { outside, stackForCli } from "../engine/outside";
import type { Inputs } from "../engine/past";
import { projectRoot } from "../engine/project";
import { parseState, type StateResource } from "../engine/state";
import { areKeysClaimed, keyringResource, namesIn, recordedCommand } from "./Keyring";
import { isConfigSecret } from "../engine/sdk";

/** The CLI's answer about a stack. Undefined if it has none, as for another passphrase. */
function ask(stack: string, ...words: string[]): string | undefined {
  const flags = ["--show-secrets", "--stack", stackForCli(stack), "--non-interactive"];
  const { status, stdout } = spawnSync("pulumi", [...words, ...flags], {
    cwd: projectRoot(),
    // That variable names the file of this run's stack.
    env: { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "1", PULUMI_OPTION_CONFIG_FILE: undefined },
    encoding: "utf8",
    maxBuffer: Infinity,
    timeout: 120_000,
  });
  return status === 0 ? stdout : undefined;
}

/** The decrypted inputs with which a stack's last `up` has saved its keys. */
function savedBy(stack: string) {
  const state = ask(stack, "stack", "export");
  if (state === undefined) return undefined;
  return parseState<StateResource<Inputs & { readonly stdin?: string }>>(state).resources.find(
    ({ urn }) => urn.endsWith(`command:local:Command::${keyringResource}`),
  )?.inputs;
}

function withoutNamespace(entries: readonly (readonly [string, string])[]): PlainSecrets {
  const prefix = `${pulumi.getProject()}:`;
  const own = entries.filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(own.map(([key, value]) => [key.slice(prefix.length), value]));
}

function openStacks(stack: string, { own, others }: StackFiles): OpenStack[] {
  return others.flatMap((file) => {
    const text = ask(file.stack, "config", "--json", "--open=false");
    if (text === undefined) return [];
    const shown = parseJsonQuietly(text, "what pulumi config printed") as Record<
      string,
      { readonly value?: string; readonly secret: boolean }
    >;
    const secrets = Object.entries(shown).filter(([, { secret }]) => secret);
    return {
      name: file.stack,
      secrets: withoutNamespace(secrets.map(([key, { value = "" }]) => [key, value])),
      hasSamePassphrase: file.hasPassphrase && own?.hasPassphrase === true,
      hadThisName: () => namesIn(savedBy(file.stack)).stack === stack,
    };
  });
}

/**
 * Refuses a stack whose file has the keys of another stack, and warns of what two stacks share.
 *
 * @param hasOtherDestination whether a keyring has last had another destination of the apps' backups
 *   than the stack file has now.
 * @throws pulumi.RunError with the choices. Call this before any resource is created.
 */
export function requireOwnKeys(
  hasOtherDestination: (keys: Record<string, KeyringKey>) => boolean,
): void {
  const run = outside();
  if (run === undefined) return;
  const stack = pulumi.getStack();
  const config = Object.entries(pulumi.runtime.allConfig());
  const secrets = withoutNamespace(config.filter(([key]) => isConfigSecret(key)));
  const recorded = recordedCommand();
  const files = stackFiles(stack, projectRoot());
  const evidence: KeysEvidence = {
    stack,
    fullName: stackForCli(),
    secrets,
    others: openStacks(stack, files),
    unread: files.unread,
    isClaimed: areKeysClaimed(),
    hasOtherDestination: hasOtherDestination(readKeyring(secrets["keyring"])),
    // A state that cannot be read may have keys, so nobody is advised to remove them.
    lastRun:
      recorded || run.past === undefined
        ? {
            backupName: namesIn(recorded?.inputs).backupName,
            keyring: () => {
              const coded = /^keyring (\S+)/.exec(savedBy(stack)?.stdin ?? "")?.[1];
              return coded && Buffer.from(coded, "base64").toString();
            },
          }
        : undefined,
  };
  const refusal = keysRefusal(evidence);
  if (refusal !== undefined) throw new pulumi.RunError(refusal);
  for (const line of keysWarnings(evidence)) run.warn(line);
}
