import { strict as assert } from "node:assert";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference } from "../../../catalogue/images";
import { mediaApps } from "../../../catalogue/media/mediaApps";
import { labFolder } from "../../../lab/folders";
import { readStackConfig } from "../../../operations/lib/stackFile/read";
import { editStackFile } from "../../../operations/lib/stackFile/edit";
import { bramble } from "../support/bramble";
import { kubectl, lab, list, readKubeconfig, type Stored } from "./server";
import { ownCluster } from "./stack";
import { configureStack, pulumi, pulumiEnvironment } from "../../../lab/pulumi/stack";
import { stackIn } from "../support/engine";
import { inside } from "../../../lab/hosts";
import { succeeded, finish } from "../support/finish";
import { eventually } from "../support/eventually";

const namespace = "grown";
const key = "0123456789abcdef0123456789abcdef";
const labels = { app: "radarr" };
const address = { "metallb.io/loadBalancerIPs": "10.69.1.156" };

const claim = (name: string, storage: string) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name, namespace },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "local-path",
    resources: { requests: { storage } },
  },
});

/** Radarr as somebody deployed it by hand, with labels of their own. */
const found = [
  { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
  claim("media-storage", "10Gi"),
  claim("media-configs-radarr", "1Gi"),
  {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "media-stack-secrets", namespace },
    stringData: { "radarr-api-key": key, "of-others": "kept" },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "radarr", namespace, annotations: address },
    spec: { type: "LoadBalancer", selector: labels, ports: [{ port: 7878 }] },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "notes", namespace },
    spec: { ports: [{ port: 80 }] },
  },
  {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name: "radarr", namespace },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          containers: [
            {
              name: "app",
              image: imageReference(mediaApps.radarr.image),
              volumeMounts: [
                { name: "config", mountPath: "/config" },
                { name: "data", mountPath: "/data" },
              ],
            },
          ],
          volumes: [
            { name: "config", persistentVolumeClaim: { claimName: "media-configs-radarr" } },
            { name: "data", persistentVolumeClaim: { claimName: "media-storage" } },
          ],
        },
      },
    },
  },
];

const off = { enabled: false };
const others = ["plex", "prowlarr", "sonarr", "qbittorrent", "lidarr", "overseerr", "sabnzbd"];

const sections = (kubeconfigPath: string) => ({
  hosts: [],
  k3s: {},
  storage: {},
  cluster: { name: "talos", source: "existing", kubeconfigPath, context: "default" },
  platform: {
    ...Object.fromEntries(
      ["traefik", "metallb", "certManager", "monitoring", "logging", "argocd"].map((part) => [
        part,
        off,
      ]),
    ),
  },
  ops: { statusPage: off, probes: off, appBackups: off },
  media: {
    namespace,
    wiring: off,
    apps: Object.fromEntries(others.map((name) => [name, off])),
    storage: {
      ...{ mediaClass: "local-path", mediaSize: "10Gi" },
      ...{ configClass: "local-path", configSize: "1Gi" },
    },
  },
});

describe("media apps that run already", () => {
  const object = (kind: string, name: string): Stored =>
    list(kind, namespace).find(({ metadata }) => metadata.name === name) ??
    assert.fail(`no ${kind} ${name}`);
  const pod = () =>
    list("pods", namespace).find(
      ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined && status?.["phase"] === "Running",
    );
  const inPod = (command: string) =>
    kubectl(`exec --namespace ${namespace} ${pod()?.metadata.name ?? ""} -- ${command}`);

  ownCluster();
  before(async () => {
    for (const one of found) kubectl("apply --filename -", one);
    // What the cluster's own load balancer would have written. Pulumi waits for it.
    const patch = JSON.stringify({
      status: { loadBalancer: { ingress: Object.values(address).map((ip) => ({ ip })) } },
    });
    kubectl(
      `patch service radarr --namespace ${namespace} --subresource status --patch '${patch}'`,
    );
    assert.ok(await eventually(pod, (one) => one !== undefined));
    inPod("sh -c 'echo films >/config/precious'");
  });

  it("become Bramble's without a restart, and get its settings when the user says so", async () => {
    const kubeconfig = join(labFolder(lab), "kubeconfig");
    writeFileSync(kubeconfig, readKubeconfig(), { mode: 0o600 });
    const stack = await stackIn(join(labFolder(lab), "adopted"), "home");
    const values = Object.entries(sections(kubeconfig)).map(
      ([name, value]) => [`bramble:${name}`, JSON.stringify(value)] as const,
    );
    await configureStack(stack, { config: Object.fromEntries(values), secretKeys: [] });
    const run = (...words: string[]) => bramble(lab, "home", stack.folder, words);
    const up = async () =>
      succeeded(
        await finish(
          inside(lab, ["pulumi", "up", "--yes", "--cwd", stack.folder]),
          "",
          pulumiEnvironment(stack),
        ),
      );
    const [before, service] = [pod(), object("services", "radarr")];
    const { code, stdout, stderr } = await run("apps", "adopt", "--yes");
    assert.equal(code, 0, `${stdout}${stderr}`);
    assert.match(stdout, /Deployment grown\/radarr +stays as it is/);
    assert.match(stdout, /PersistentVolumeClaim grown\/media-storage +is the same/);
    assert.match(stdout, /Service grown\/notes +is left alone/);
    assert.ok(!stdout.includes(key));
    assert.equal((await pulumi(stack, ["config", "get", "radarrApiKey"])).trim(), key);
    const { adopted } = readStackConfig("home", stack.folder).media;
    assert.deepEqual([...(adopted["radarr"] ?? [])].sort(), ["Deployment", "Service"]);

    await up();
    assert.equal(pod()?.metadata.uid, before?.metadata.uid);
    assert.deepEqual(pod()?.status?.["startTime"], before?.status?.["startTime"]);
    assert.deepEqual(object("services", "radarr").spec, service.spec);
    const { data = {} } = object("secrets", "media-stack-secrets");
    const clear = (name: string) => Buffer.from(data[name] ?? "", "base64").toString();
    assert.deepEqual([clear("radarr-api-key"), clear("of-others")], [key, "kept"]);
    const doctor = await run("doctor", "--all");
    assert.match(doctor.stdout, /^cluster: \d+ ok/m, doctor.stderr);
    const drift = await run("cluster", "drift");
    assert.match(drift.stdout, /^No differences in \d+ checks/m, drift.stdout + drift.stderr);

    editStackFile("home", { "media.adopted.radarr": undefined }, stack.folder);
    await up();
    assert.equal(pod()?.metadata.labels?.["app.kubernetes.io/name"], "radarr");
    assert.equal(inPod("cat /config/precious"), "films\n");
  });
});
