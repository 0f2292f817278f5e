import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { HostTarget } from "../remote/connection";
import { remoteScript } from "../remote/remoteScript";
import { shellQuote } from "../remote/render";
import { scriptText } from "../remote/scripts";

/** Where kubectl runs: on a k3s server, or on the local machine. */
export type KubectlPlace =
  | { readonly server: HostTarget }
  | { readonly kubeconfig: pulumi.Input<string>; readonly context: string | undefined };

interface KeepVolumesArgs {
  readonly namespace: string;
  readonly kubectl: KubectlPlace;
  /** Whether to delete the data together with the namespace. */
  readonly discard: boolean;
}

/**
 * Keeps the volumes of a namespace when it is deleted, and binds them to claims of the same name
 * when it is created again. This resource must depend on the namespace, and the workloads and
 * claims on this resource, so that it is deleted between them.
 *
 * The resource is named after the namespace. Renaming the namespace therefore replaces the resource
 * and runs `delete` for the old one.
 */
export function keepVolumes(
  { namespace, kubectl, discard }: KeepVolumesArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const leaving = discard ? "discard" : "keep";
  return volumesCommand(
    `${namespace}-volumes`,
    { namespace, kubectl, create: "rebind", leaving },
    opts,
  );
}

interface VolumesCommandArgs extends Omit<KeepVolumesArgs, "discard"> {
  readonly create: "rebind" | "release" | "keep";
  readonly leaving?: "keep" | "discard";
  /** A change runs `create` again. */
  readonly revision?: string;
}

/** Runs verbs of kept-volumes.sh where the cluster's kubectl is. */
export function volumesCommand(
  name: string,
  { namespace, kubectl, create, leaving, revision }: VolumesCommandArgs,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  if ("server" in kubectl) {
    const run = (verb: string) => ({
      script: "k3s-volumes.sh" as const,
      args: [verb, "--namespace", namespace],
    });
    const { server: host } = kubectl;
    return remoteScript(
      name,
      { host, create: run(create), delete: leaving && run(leaving), revision },
      opts,
    );
  }
  const { kubeconfig, context } = kubectl;
  const run = (verb: string) =>
    [
      "set -euo pipefail",
      `command -v kubectl >/dev/null || { echo 'kubectl is not on PATH: install it (https://kubernetes.io/docs/tasks/tools/)' >&2; exit 1; }`,
      "umask 077",
      "KUBECONFIG=$(mktemp)",
      "export KUBECONFIG",
      `trap 'rm -f "$KUBECONFIG"' EXIT`,
      'cat >"$KUBECONFIG"',
      ...(context === undefined ? [] : [`kubectl config use-context ${shellQuote(context)}`]),
      `${scriptText("kubectl.sh")}kubectl_command=(kubectl)`,
      `${scriptText("kept-volumes.sh")}${verb}_volumes ${namespace}`,
    ].join("\n");
  return new local.Command(
    name,
    {
      interpreter: ["bash", "-c"],
      create: revision === undefined ? run(create) : `${run(create)} # ${revision}`,
      delete: leaving && run(leaving),
      stdin: pulumi.secret(kubeconfig),
      logging: local.Logging.None,
      addPreviousOutputInEnv: false,
    },
    { ...opts, additionalSecretOutputs: ["stdout", "stderr"] },
  );
}
