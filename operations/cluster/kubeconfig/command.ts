import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { validKubeconfig, withKubectl } from "../../lib/kubectl/kubectl";
import { logEvent } from "../../lib/records/records";
import { readSecretOutput } from "../../lib/secrets/read";
import { readStackConfig } from "../../lib/stackFile/read";
import { mergeIntoFile } from "./file";
import { currentContext } from "./merge";
import { issuePersonAccess, personMistake } from "./person";
import type { StackTarget } from "../../lib/pulumi/stackTarget";

/** Merges a kubeconfig into a file, and returns the report for the user. */
function merge(path: string, added: string): string {
  const context = currentContext(added);
  const merged = mergeIntoFile(path, added);
  const lines = [
    `${merged.path}: ${merged.changed ? `context ${context} written` : `context ${context} unchanged`}`,
    ...(merged.backup === undefined ? [] : [`the file as it was: ${merged.backup}`]),
    currentContext(merged.text) === context
      ? "try: kubectl get nodes"
      : `your current context stays; try: kubectl --context ${context} get nodes`,
  ];
  return `${lines.join("\n")}\n`;
}

async function administrator(
  { stack, directory, print }: StackTarget,
  path: string,
): Promise<number> {
  const config = readStackConfig(stack, directory);
  if (config.cluster.source === "existing") {
    throw new Error(`${stack} runs on a cluster of yours: use the kubeconfig that you have`);
  }
  const reason = "to keep it in a kubeconfig file";
  const added = await readSecretOutput("kubeconfig", { stack, directory, reason });
  if (currentContext(added) === "") {
    throw new Error(`stack ${stack} has no kubeconfig: run pulumi up first`);
  }
  print(merge(path, await validKubeconfig(added, { stack, directory, config })));
  return 0;
}

export interface KubeconfigOptions extends StackTarget {
  /** Default: `~/.kube/config`. */
  readonly file?: string;
  /** Issues a certificate for this person instead of using the admin certificate. */
  readonly for?: string;
  readonly role?: string;
  readonly namespace?: string;
  readonly hours: number;
}

export async function kubeconfigCommand(options: KubeconfigOptions): Promise<number> {
  const { stack, directory, print, file, role, namespace, hours } = options;
  const path = file === undefined ? join(homedir(), ".kube", "config") : resolve(file);
  if (options.for === undefined) return administrator(options, path);
  if (role === undefined) throw new Error("--for needs --role <role>, one of cluster.people");
  const request = { name: options.for, role, namespace, hours };
  const config = readStackConfig(stack, directory);
  const mistake = personMistake(request, config);
  if (mistake !== undefined) throw new Error(mistake);
  const access = await withKubectl(stack, config, directory, (kubectl) =>
    issuePersonAccess(kubectl, config.cluster.name, request),
  );
  const until = access.until.toISOString();
  const noted = logEvent(options, {
    type: "access",
    to: "cluster",
    name: request.name,
    as: namespace === undefined ? role : `${role} in ${namespace}`,
    serial: access.serial,
    until,
  });
  print(merge(path, access.kubeconfig));
  print(`valid until ${until}, and cannot be revoked; recorded in ${noted}\n`);
  return 0;
}
