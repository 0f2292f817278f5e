import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../../lab/folders";
import { configureStack } from "../../../../lab/pulumi/stack";
import { readLabStack, stackOf } from "../../../../lab/settings";
import { outputOf } from "../../../../components/shared/run";
import { kubectl, lab, pulumi } from "./lab";
import { projectDirectory } from "../../../../operations/lib/ownPackage";

/** Unpacks a release's program. It runs with the packages of this checkout. */
export async function releasedProgram(release: string): Promise<string> {
  const folder = join(labFolder(lab), "release");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  await outputOf("git", ["archive", `--output=${folder}.tar`, release], { cwd: projectDirectory });
  await outputOf("tar", ["-xf", `${folder}.tar`, "-C", folder]);
  symlinkSync(join(projectDirectory, "node_modules"), join(folder, "node_modules"));
  return join(folder, "index.ts");
}

const precious =
  /^(random|tls):|:(Namespace|PersistentVolumeClaim|Secret|Release|Cluster|Database|DatabaseRole)(Patch)?$/;

/** All that holds data or a key, or whose deletion would wipe a host, with what a replacement changes. */
export async function holders(): Promise<string[]> {
  const { deployment } = JSON.parse(await pulumi(["stack", "export"])) as {
    deployment: { resources: { urn: string; type: string; id?: string; created: string }[] };
  };
  const kept = deployment.resources.filter(
    ({ type, urn }) => precious.test(type) || urn.endsWith("-teardown"),
  );
  const kinds = ["namespaces", "persistentvolumes", "persistentvolumeclaims"];
  if (kept.some(({ type }) => type.includes("cnpg.io"))) kinds.push("clusters.postgresql.cnpg.io");
  const objects = await kubectl(
    `get ${kinds.join()} -A --output 'jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.uid}{"\\n"}{end}'`,
  );
  return [
    ...kept.map(({ type, id = "", created }) => `${type} ${id} ${created}`),
    ...objects.split("\n"),
  ];
}

export async function keys(): Promise<unknown[]> {
  const outputs = JSON.parse(
    await pulumi(["stack", "output", "--json", "--show-secrets"]),
  ) as Record<string, unknown>;
  return ["recoveryKey", "appBackupPassword", "ingressPassword", "mediaPassword"].map(
    (name) => outputs[name] ?? assert.fail(name),
  );
}

/** What `npm update` does in a user's folder: the program changes, and the stack file stays. */
export async function useThisCheckout(): Promise<void> {
  await configureStack(await stackOf(lab), readLabStack(lab));
}
