// Reaches the backups of a stack that backs nothing up any more, and so has no jobs and no keys in
// its cluster. It does for one command what AppBackups.ts does for good.
import { asFile, nameOf } from "../../../components/backup/destination";
import { formerDestinations, formerLogins } from "../../../components/backup/formerDestinations";
import { destinationOf } from "../../../components/backup/places";
import { renderVerify } from "../../../components/backup/renderJobs";
import {
  renderConfigMap,
  renderExport,
  renderNetworkPolicy,
  renderServiceAccount,
} from "../../../components/backup/renderShared";
import { passwordKey, secretKeys } from "../../../components/backup/repository";
import type { CronJob } from "../../../components/cluster/kinds.ts";
import { readState } from "../../../components/engine/state";
import { backupsByNamespace } from "../../../components/workloads/backups";
import { apps } from "../../../config/apps/schema";
import { appBackupDestination } from "../../../config/derived";
import type { Config } from "../../../config/schema";
import { backupNameEntry, backupNameOf } from "../../../config/stored/backupName";
import { readKeyring } from "../../../config/stored/keyring";
import { pulumiCli } from "../../lib/pulumi/cli";
import { readConfigSecrets } from "../../lib/secrets/read";
import { recordSecrets } from "../../lib/secrets/record";
import { type AppDataContext, requiredSettings } from "../backup";
import { withScratchNamespace } from "./scratch";

const reason = "to reach the backups";

/** The stack as if it had something to back up. Only then does it name the places of its backups. */
export const withData = (config: Config): Config => ({
  ...config,
  apps: apps.parse({ any: { image: "any:1", volumes: { "/data": { size: "1Gi" } } } }),
  ops: { ...config.ops, appBackups: { ...config.ops.appBackups, enabled: true } },
});

async function keepersKey({ stack, directory }: AppDataContext): Promise<string | undefined> {
  const { resources } = await readState((args) => pulumiCli(args, directory), stack, {
    showSecrets: true,
  });
  recordSecrets({ stack, directory, reason }, "read", ["keepersKey"]);
  const key = resources.find((one) => /::copies-key(-\d+)?$/.test(one.urn) && !one.delete);
  return key?.outputs?.["privateKeyOpenssh"] as string | undefined;
}

/** The settings of the jobs, the values of their Secret, and the stack's name in its backups. */
async function accessOf(context: AppDataContext) {
  const { stack, directory } = context;
  const config = withData(context.config);
  requiredSettings(config);
  const configured = appBackupDestination(config);
  const login = configured?.s3 ? ["snapshotS3AccessKey", "snapshotS3SecretKey"] : [];
  const names = ["keyring", ...login, ...(configured?.ssh ? ["snapshotSshKey"] : [])];
  const given = await readConfigSecrets(names, { stack, directory, reason });
  const keys = readKeyring(given.get("keyring"));
  const { ignoredPlaces, rotation } = config.ops.appBackups;
  const former = formerDestinations(keys, [
    ...ignoredPlaces,
    configured ? nameOf(destinationOf(configured)) : "",
  ]);
  const hostsKey = await keepersKey(context);
  // A single host without any backups has no account for them, so it cannot be asked.
  const asked = hostsKey === undefined ? { ...config, hosts: [] } : config;
  const [first] = backupsByNamespace(
    asked,
    former.map(({ destination }) => destination),
  );
  const password = keys["appBackupPassword"];
  if (first === undefined || password === undefined)
    throw new Error("the stack lacks the keys of the backups: run pulumi up");
  const files = {
    ...formerLogins(former, config.cluster.name),
    [secretKeys.formerPasswords]: password.former.join("\n"),
    [secretKeys.sshKey]: configured ? given.get("snapshotSshKey") : hostsKey,
    [secretKeys.hostsKey]: hostsKey,
  };
  const stringData = {
    ...Object.fromEntries(Object.entries(files).map(([key, text]) => [key, asFile(text ?? "")])),
    [passwordKey(rotation)]: password.value,
    [secretKeys.s3AccessKey]: given.get("snapshotS3AccessKey"),
    [secretKeys.s3SecretKey]: given.get("snapshotS3SecretKey"),
  };
  return {
    usual: first.settings,
    stringData,
    backupName: backupNameOf(stack, keys[backupNameEntry]),
  };
}

/** Calls a function with the CronJob from which Jobs that reach the backups are made. */
export async function withOwnReader<T>(
  context: AppDataContext,
  work: (template: CronJob) => Promise<T>,
): Promise<T> {
  const { usual, stringData, backupName } = await accessOf(context);
  return withScratchNamespace(context.kubectl, async ({ name, uid }) => {
    const settings = { ...usual, namespace: name };
    const account = renderServiceAccount(settings);
    const exports = [
      renderExport(settings),
      ...Object.entries(settings.repository.formerNfs).map((one) => renderExport(settings, ...one)),
    ].filter((one) => one !== undefined);
    // A PersistentVolume is in no namespace, and goes with this one only as its dependent.
    const ownerReferences = [{ apiVersion: "v1", kind: "Namespace", name, uid }];
    const items = [
      account,
      renderConfigMap(settings, backupName),
      renderNetworkPolicy(settings),
      { apiVersion: "v1", kind: "Secret", metadata: account.metadata, stringData },
      ...exports.flatMap(({ volume, claim }) => [
        { ...volume, metadata: { ...volume.metadata, ownerReferences } },
        claim,
      ]),
    ];
    await context.kubectl(
      ["create", "--filename", "-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
    return work(renderVerify(settings) as CronJob);
  });
}
