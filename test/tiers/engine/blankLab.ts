import { down, type LabHost, sshKeyPath, up } from "../../../lab/hosts";
import { labConfig, labHostSpecs } from "../../../lab/settings";
import { chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { givenSecrets } from "./leaks";
import { createWorkspace, lab, update } from "./pulumi";
import { startRegistry } from "../../../lab/images/registry";
import { type InProcessConfig } from "../../../operations/lib/stackFile/read";

async function stackConfig(hosts: readonly LabHost[]): Promise<InProcessConfig> {
  const k3s = await chosenK3s();
  const { config, secretKeys } = labConfig({ hosts, k3s, workloads: "none" }, sshKeyPath(lab));
  const given = Object.entries(givenSecrets).map(([name, value]) => [`bramble:${name}`, value]);
  return {
    config: {
      ...config,
      ...(Object.fromEntries(given) as object),
    },
    secretKeys: [...secretKeys, ...Object.keys(givenSecrets).map((name) => `bramble:${name}`)],
  };
}

/** Starts four blank hosts, and makes a stack for them. `values` are its keys without secrets. */
export async function blankLab() {
  await down(lab);
  const hosts = await up(lab, labHostSpecs());
  await startRegistry(lab);
  const k3s = await chosenK3s();
  if (k3s.real)
    await prepareForRealK3s(
      lab,
      hosts.map(({ name }) => name),
      k3s,
    );
  const settings = await stackConfig(hosts);
  const values = Object.fromEntries(
    Object.entries(settings.config).filter(([key]) => !settings.secretKeys.includes(key)),
  );
  return { workspace: await createWorkspace(settings), values };
}

let running: ReturnType<typeof blankLab> | undefined;

/** As {@link blankLab}, with the stack deployed. The test files of a slot share it. */
export const runningLab = () =>
  (running ??= blankLab().then(async (made) => {
    await made.workspace.run(update);
    return made;
  }));
