import { bramble } from "../support/bramble";
import { stackFolder } from "../../../lab/folders";
import { down, sshKeyPath, up } from "../../../lab/hosts";
import { startRegistry } from "../../../lab/images/registry";
import { chosenK3s, prepareForRealK3s } from "../../../lab/k3s";
import { labConfig, labStack } from "../../../lab/settings";
import { type Finished } from "../support/finish";
import { type RecordOf, recordsOf } from "../../../operations/lib/records/records";
import { program } from "../support/run";
import { hostsOf } from "../support/hosts";

/** A lab of its own, whose hosts are led astray. */
export const lab = "bramble-astray";

/** A server and an agent. */
export const names = ["bramble-1", "bramble-2"] as const;

const specs = names.map((name, index) => ({ name, address: `10.77.0.${String(index + 31)}` }));

export const { asRoot } = hostsOf(lab);

/** Brings both hosts up blank, and the program's cluster on them. */
export async function labUp(): Promise<void> {
  await down(lab);
  const hosts = await up(lab, specs);
  await startRegistry(lab);
  const k3s = await chosenK3s();
  if (k3s.real) await prepareForRealK3s(lab, names, k3s);
  const settings = { hosts, k3s, workloads: "none" } as const;
  const { config, secretKeys } = labConfig(settings, sshKeyPath(lab));
  const rows = hosts.map((host, index) =>
    index === 0
      ? { ...host, role: "server" }
      : { ...host, role: "agent", labels: { zone: "attic" } },
  );
  const media = { storage: { mediaClass: "local-path", configClass: "local-path" } };
  await program(lab, {
    folder: stackFolder(lab),
    stack: labStack,
    secretKeys,
    config: {
      ...config,
      "bramble:hosts": JSON.stringify(rows),
      "bramble:media": JSON.stringify({ ...media, awaitReady: true }),
    },
  });
}

/** Ends the lab. */
export function labDown(): Promise<void> {
  return down(lab);
}

/** Runs `bramble cluster drift` inside the lab's network. */
export function drift(...words: readonly string[]): Promise<Finished> {
  return bramble(lab, labStack, stackFolder(lab), ["cluster", "drift", ...words]);
}

/** The checks that were recorded. */
export function recordedChecks(): RecordOf<"drift">[] {
  return recordsOf("drift", labStack, stackFolder(lab));
}
