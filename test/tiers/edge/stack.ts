import { buildMirror } from "../../../lab/charts/charts";
import { down, type LabHostSpec, sshKeyPath, up } from "../../../lab/hosts";
import { registryUrl, startRegistry } from "../../../lab/images/registry";
import { labConfig } from "../../../lab/settings";
import { buildStandin } from "../../../lab/standin";
import type { Fields } from "../../../operations/lib/program/values";
import { editStackFile, type StackEdits } from "../../../operations/lib/stackFile/edit";
import { createWorkspace, stack } from "../engine/pulumi";
import { bramble } from "../support/bramble";
import { succeeded } from "../support/finish";
import { hostsOf } from "../support/hosts";

export const lab = "bramble-edge";

export const { asRoot, tryRoot } = hostsOf(lab);

/** Boots blank hosts. Returns them, and the lab's settings by section without any workloads. */
export async function blankHosts(specs: readonly LabHostSpec[]) {
  await down(lab);
  const hosts = await up(lab, specs);
  await startRegistry(lab);
  const [k3s, charts] = await Promise.all([buildStandin(), buildMirror()]);
  const overrides = { hosts, k3s, charts, workloads: "none", registry: registryUrl } as const;
  const { config, secretKeys } = labConfig(overrides, sshKeyPath(lab));
  const section = (name: string) => JSON.parse(config[`bramble:${name}`] ?? "{}") as Fields;

  /** Makes the stack, with these sections in place of the lab's. */
  const createStack = async (sections: Fields, secrets: Readonly<Record<string, string>>) => {
    const entries = [
      ...Object.entries(sections).map(([name, value]) => [name, JSON.stringify(value)] as const),
      ...Object.entries(secrets),
    ].map(([name, text]) => [`bramble:${name}`, text] as const);
    const workspace = await createWorkspace(
      {
        config: { ...config, ...Object.fromEntries(entries) },
        secretKeys: [...secretKeys, ...Object.keys(secrets).map((name) => `bramble:${name}`)],
      },
      lab,
    );
    const tryCommand = (...words: string[]) => bramble(lab, stack, workspace.folder, words);
    return {
      ...workspace,
      tryCommand,
      command: async (...words: string[]) => succeeded(await tryCommand(...words), words.join(" ")),
      edit: (edits: StackEdits) => editStackFile(stack, edits, workspace.folder),
    };
  };
  return { hosts, k3s, charts, section, createStack };
}

export type Stack = Awaited<ReturnType<Awaited<ReturnType<typeof blankHosts>>["createStack"]>>;

/** Runs kubectl on the server. */
export const kubectl = async (command: string) =>
  (await asRoot("hub", `k3s kubectl ${command}`)).trim();

export const inApp = (app: string, script: string) =>
  kubectl(`exec --namespace apps deployment/${app} -- sh -ec '${script}'`);

/** The pods of an app that are not ending, each with the number of its restarts. */
export async function podsOf(app: string): Promise<string> {
  const fields =
    "{.metadata.name} {.status.containerStatuses[0].restartCount} {.metadata.deletionTimestamp}";
  const found = await kubectl(
    `get pods --namespace apps --selector app.kubernetes.io/name=${app} --output 'jsonpath={range .items[*]}${fields};{end}'`,
  );
  return found
    .split(";")
    .filter((one) => one.endsWith(" "))
    .join("");
}
