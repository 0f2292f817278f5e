import assert from "node:assert/strict";
import { ConfigMap } from "@pulumi/kubernetes/core/v1/configMap";
import { Provider } from "@pulumi/kubernetes/provider";
import { type ComponentResourceOptions, output } from "@pulumi/pulumi";
import { App, type AppArgs } from "../../../components/app/App";
import { type GivenSpec, withDefaults } from "../../../components/app/spec";
import { ClusterProvider } from "../../../components/cluster/ClusterProvider";
import { runInProcess } from "../../../operations/lib/program/inProcess";

const hello = { namespace: "web", image: "example.org/hello:1.2.3" };

async function deployed(args: AppArgs, options: () => ComponentResourceOptions) {
  const { registrations } = await runInProcess(() => new App("hello", args, options()), {
    stack: "home",
    config: {},
    secretKeys: [],
    preview: true,
    make: () => Promise.resolve({}),
  });
  const objects = registrations.filter(({ parent }) => parent?.endsWith("App::hello"));
  const deployment = objects.find(({ type }) => type.endsWith(":Deployment"));
  assert.ok(deployment);
  return { objects, deployment: JSON.stringify(deployment.inputs) };
}

describe("App in a user's own program", () => {
  it("needs only a namespace and an image, and lets a plain provider wait", async () => {
    const { objects, deployment } = await deployed(hello, () => ({
      provider: new Provider("own"),
    }));
    const kinds = objects.map(({ inputs }) => inputs["kind"]);
    assert.deepEqual(kinds.sort(), ["Deployment", "ServiceAccount"]);
    assert.match(deployment, /"limits":\{"memory":"256Mi"\}/);
    assert.doesNotMatch(deployment, /pulumi\.com\//);
  });

  it("waits itself on Bramble's provider, also one from `providers`", async () => {
    const ports = [{ name: "http", number: 8080 }];
    const { deployment, objects } = await deployed({ ...hello, ports }, () => ({
      providers: [new ClusterProvider("cluster", {}, {})],
    }));
    assert.match(deployment, /pulumi\.com\/waitFor/);
    const service = objects.find(({ inputs }) => inputs["kind"] === "Service");
    assert.match(JSON.stringify(service?.inputs), /"pulumi\.com\/skipAwait":"true"/);
  });

  it("passes its options on to every object", async () => {
    const ports = [{ name: "http", number: 8080 }];
    const { objects } = await deployed({ ...hello, ports }, () => ({
      protect: true,
      dependsOn: [new ConfigMap("first")],
      deletedWith: new ConfigMap("anchor"),
      transformations: [({ props, opts }) => ({ props, opts: { ...opts, retainOnDelete: true } })],
    }));
    assert.equal(objects.length, 3);
    for (const { protect, dependsOn, deletedWith, retainOnDelete } of objects) {
      assert.deepEqual([protect, retainOnDelete], [true, true]);
      assert.match(dependsOn.join(" "), /::first\b/);
      assert.match(deletedWith ?? "", /::anchor$/);
    }
  });

  it("takes an output as the value of a variable", async () => {
    const environment = { URL: output("https://example.org") };
    const { deployment } = await deployed({ ...hello, environment }, () => ({}));
    assert.match(deployment, /"env":\[\{"name":"URL","value":"https:\/\/example.org"\}\]/);
  });

  it("never runs two pods on a claim that only one may use", () => {
    const claims = [{ name: "data", size: "1Gi", accessMode: "ReadWriteOnce" as const }];
    assert.equal(withDefaults("hello", { ...hello, claims }).exclusive, true);
    assert.equal(withDefaults("hello", hello).exclusive, false);
  });

  it("names a required field that is missing", () => {
    const given = { namespace: "web" } as GivenSpec;
    assert.throws(() => withDefaults("hello", given), /App hello: image is missing/);
  });
});
