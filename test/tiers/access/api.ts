import { generateKeyPairSync, randomUUID } from "node:crypto";
import { fullOutputOf } from "../../../lab/programs";
import { type Machine, sources } from "./machine";
import { type Manifest, ofKind } from "./objects";
import { installAccessPrograms } from "./programs";

/** Starts a real API server without controllers, and creates the objects. Returns its kubeconfig's path. */
export async function startApi(machine: Machine, objects: readonly Manifest[]): Promise<string> {
  const programs = await installAccessPrograms();
  const token = randomUUID();
  const cluster = { server: "https://127.0.0.1:6443", "insecure-skip-tls-verify": true };
  const kubeconfig = machine.write(
    "kubeconfig",
    JSON.stringify({
      "current-context": "test",
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      users: [{ name: "test", user: { token } }],
      clusters: [{ name: "test", cluster }],
    }),
  );
  const options = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${machine.folder}/cache`];
  const kubectl = (words: string, input = "") =>
    fullOutputOf(programs.kubectl, [...words.split(" "), ...options], { input });
  const create = (items: readonly Manifest[]) =>
    kubectl(
      "create --validate=strict --filename -",
      items.map((item) => JSON.stringify(item)).join("\n"),
    );

  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  machine.write("key", privateKey.export({ type: "sec1", format: "pem" }));
  machine.write("tokens", `${token},admin,1,system:masters\n`);
  await machine.start([programs.etcd, "--unsafe-no-fsync"], () =>
    fetch("http://127.0.0.1:2379/health"),
  );
  const flags = [
    `--advertise-address ${sources.home} --etcd-servers http://127.0.0.1:2379 --cert-dir api`,
    "--token-auth-file tokens --service-cluster-ip-range 10.43.0.0/16 --watch-cache=false",
    "--service-account-issuer test --service-account-key-file key",
    "--service-account-signing-key-file key",
  ].flatMap((line) => line.split(" "));
  await machine.start([programs.apiServer, ...flags], () => kubectl("get --raw /readyz"));

  const namespaces = [...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))]
    .filter((name) => !["default", "kube-system"].includes(name))
    .map((name) => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } }));
  const definitions: Manifest[] = ofKind(objects, "CustomResourceDefinition");
  await create([...definitions, ...namespaces]);
  await kubectl("wait customresourcedefinitions --all --for condition=Established --timeout 120s");
  await create(objects.filter((one) => !definitions.includes(one)));
  return kubeconfig;
}
