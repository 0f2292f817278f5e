import { parseConfig } from "../../../config/read/parse";
import { backupsGoTo } from "../../../config/derived";
import type { Config } from "../../../config/schema";
import { problemLine } from "../../../config/problems/problems";
import { withKubeconfig } from "../../lib/kubectl/kubectl";
import { readConfigSecret } from "../../lib/secrets/read";
import { readStackConfig } from "../../lib/stackFile/read";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { rehearsalSections } from "./stackSections";
import { type RehearsalSecrets, withPulumiRehearsal } from "./engine";
import { rehearse } from "./rehearse";

/** Reads the secrets for the backup destination from the encrypted config of the real stack. */
async function secretsOf(
  stack: string,
  config: Config,
  directory: string,
): Promise<RehearsalSecrets> {
  const names = [
    ...(backupsGoTo(config, "s3") ? (["snapshotS3AccessKey", "snapshotS3SecretKey"] as const) : []),
    ...(backupsGoTo(config, "ssh") ? (["snapshotSshKey"] as const) : []),
  ];
  const values = names.map(async (name) => [
    name,
    await readConfigSecret(name, { stack, directory, reason: "for copies of the rehearsal" }),
  ]);
  return Object.fromEntries(await Promise.all(values)) as RehearsalSecrets;
}

export function rehearseApps(options: StackTarget): Promise<number> {
  const { stack, directory } = options;
  const config = readStackConfig(stack, directory);
  return withKubeconfig(stack, config, directory, async (kubeconfigPath, context, kubectl) => {
    const current = () => kubectl(["config", "current-context"]);
    const cluster = { kubeconfigPath, context: context ?? (await current()).trim() };
    const derived = parseConfig(rehearsalSections(config, cluster));
    if (derived.config === undefined) {
      throw new Error(derived.problems.map(problemLine).join("\n"));
    }
    const rehearsed = derived.config;
    const secrets = await secretsOf(stack, rehearsed, directory);
    return withPulumiRehearsal(secrets, (engine) =>
      rehearse({ ...options, config, cluster, kubectl, engine }, rehearsed),
    );
  });
}
