import { randomBytes } from "node:crypto";
import { podSecurityLabels } from "../../../components/shared/podSecurity";
import {
  getObjects,
  type Kubectl,
  listObjects,
  type StoredObject,
} from "../../lib/kubectl/kubectl";

const label = "bramble.dev/scratch";

/** Deletes those that a killed command has left over an hour ago, and whose Jobs have expired. */
async function deleteAbandoned(kubectl: Kubectl): Promise<void> {
  for (const { metadata } of await getObjects(kubectl, "namespaces", "--selector", label)) {
    const isOld = Date.now() - Date.parse(metadata.creationTimestamp ?? "") > 3600_000;
    if (isOld && (await listObjects(kubectl, "jobs", metadata.name)).length === 0)
      await kubectl(["delete", "namespace", metadata.name, "--wait=false", "--ignore-not-found"]);
  }
}

/** Gives the Jobs of a command a namespace of their own: that of the apps goes with the last app. */
export async function withScratchNamespace<T>(
  kubectl: Kubectl,
  work: (namespace: StoredObject["metadata"]) => Promise<T>,
): Promise<T> {
  await deleteAbandoned(kubectl);
  const name = `bramble-scratch-${randomBytes(3).toString("hex")}`;
  const metadata = { name, labels: { ...podSecurityLabels("baseline"), [label]: "true" } };
  await kubectl(
    ["create", "--filename", "-"],
    JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata }),
  );
  try {
    const stored = await kubectl(["get", "namespace", name, "--output", "json"]);
    return await work((JSON.parse(stored) as StoredObject).metadata);
  } finally {
    await kubectl(["delete", "namespace", name, "--wait=false"]);
  }
}
