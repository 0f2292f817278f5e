import assert from "node:assert/strict";
import { findObject, getObjects } from "../../../../operations/lib/kubectl/kubectl";

const object = { metadata: { name: "notes" } };

/** A cluster with one object of each kind. It notes what the client asks, and what kubectl is asked. */
function cluster(answer = (path: string): object | undefined => ({ items: [object], path })) {
  const asked: string[] = [];
  const process = (args: readonly string[]) => {
    asked.push(`kubectl ${args.slice(0, 2).join(" ")}`);
    return Promise.resolve(JSON.stringify({ items: [] }));
  };
  const send = (path: string) => {
    asked.push(path);
    return Promise.resolve(path)
      .then(answer)
      .then((body) => body && JSON.stringify(body));
  };
  return { asked, process, kubectl: Object.assign(process.bind(undefined), { send }) };
}

describe("a command's read of a k3s cluster", () => {
  it("starts no kubectl, and gives each object its kind", async () => {
    const { asked, kubectl } = cluster();
    const kinds = "deployments,storageclasses,pods";
    assert.deepEqual(await getObjects(kubectl, kinds, "--namespace", "apps"), [
      { ...object, apiVersion: "apps/v1", kind: "Deployment" },
      { ...object, apiVersion: "storage.k8s.io/v1", kind: "StorageClass" },
      { ...object, apiVersion: "v1", kind: "Pod" },
    ]);
    assert.deepEqual(asked, [
      "/apis/apps/v1/namespaces/apps/deployments",
      "/apis/storage.k8s.io/v1/storageclasses",
      "/api/v1/namespaces/apps/pods",
    ]);
  });

  it("passes selectors on as text", async () => {
    const { asked, kubectl } = cluster();
    await getObjects(kubectl, "events", "--all-namespaces", "--field-selector", "reason=A&b");
    await getObjects(kubectl, "pods", "--namespace", "apps", "--selector=a.io/name=x,b");
    assert.deepEqual(asked, [
      "/api/v1/events?fieldSelector=reason%3DA%26b",
      "/api/v1/namespaces/apps/pods?labelSelector=a.io%2Fname%3Dx%2Cb",
    ]);
  });

  it("finds one object by its name, and tells a missing one from one that it cannot read", async () => {
    const { kubectl } = cluster((path) => {
      if (path.endsWith("/secret")) throw new Error("403 forbidden");
      return path === "/apis/batch/v1/namespaces/apps/jobs/notes" ? object : undefined;
    });
    const find = (...words: string[]) => findObject(kubectl, ...words, "--namespace", "apps");
    const job = { ...object, apiVersion: "batch/v1", kind: "Job" };
    assert.deepEqual([await find("job/notes"), await find("job", "notes")], [job, job]);
    assert.equal(await find("job", "other"), undefined);
    await assert.rejects(find("job", "secret"), /403/);
  });

  it("leaves to kubectl other kinds, other options, the default namespace and other clusters", async () => {
    const { asked, kubectl, process } = cluster();
    await getObjects(kubectl, "pods,applications.argoproj.io", "--namespace", "argocd");
    await getObjects(kubectl, "nodes", "--sort-by=.metadata.name");
    await getObjects(kubectl, "pods");
    await getObjects(process, "namespaces");
    assert.deepEqual(
      asked,
      ["pods,applications.argoproj.io", "nodes", "pods", "namespaces"].map(
        (kinds) => `kubectl get ${kinds}`,
      ),
    );
  });
});
