import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { marked } from "../../../../../../operations/cluster/adopt/generated";
import { existingReleases, unknownJobs } from "../../../../../../operations/cluster/adopt/releases";
import { stackRegistrations } from "../../../../../../operations/plan/plan";
import { withFolder } from "../../../../../support/folders";
import { hostRow, ownCluster } from "../../../../../support/program";

const job = "kubernetes:batch/v1:Job";
const release = "kubernetes:helm.sh/v3:Release";

/**
 * The kinds that adoption can take over. Add a kind once it is known that Pulumi can create it over
 * an existing object. That fails if the program gives an immutable field a new value.
 */
const adoptable = [
  // These run again, and find nothing to do.
  /^command:(remote|local):(Command|CopyToRemote)$/,
  // These are put into the state, or created again.
  /^random:index\/random(Password|Uuid|Uuid7):|^tls:index\/privateKey:|^pulumi:providers:kubernetes$/,
  // This is created again, and stays unused if the cluster has an authority.
  /^tls:index\/selfSignedCert:/,
  // These are applied over the objects that exist.
  /^kubernetes:apps\/v1:Deployment$|^kubernetes:batch\/v1:CronJob$/,
  /^kubernetes:core\/v1:(ConfigMap|LimitRange|Namespace|PersistentVolume|PersistentVolumeClaim)$/,
  /^kubernetes:core\/v1:(ResourceQuota|Secret|Service|ServiceAccount)$/,
  /^kubernetes:networking\.k8s\.io\/v1:(Ingress|NetworkPolicy)$/,
  /^kubernetes:rbac\.authorization\.k8s\.io\/v1:(Role|ClusterRole)(Binding)?$/,
  /^kubernetes:storage\.k8s\.io\/v1:StorageClass$/,
  /^kubernetes:(argoproj|cert-manager|metallb|traefik)\.io\/|^kubernetes:monitoring\.coreos\.com\//,
];

const everything = {
  ...ownCluster,
  hosts: [
    ...ownCluster.hosts,
    hostRow(5, "server", { state: "gone" }),
    hostRow(6, "agent", { generation: 2, labels: { disk: "ssd" } }),
  ],
  ssh: { userCa: { enabled: true }, sudo: "scripts" },
  secrets: { rotated: { argoCdPassword: "2026-02-01T00:00:00Z" } },
  k3s: {
    ...ownCluster.k3s,
    snapshots: { offHost: { nfs: { server: "10.69.1.6", path: "/copies" } } },
    registries: { mirrors: { "*": {} } },
  },
  platform: { tracing: { enabled: true } },
};

const planOfEverything = () =>
  withFolder((folder) => {
    const entries = Object.entries(everything).map(([key, value]) => [`bramble:${key}`, value]);
    const config = Object.fromEntries(entries) as object;
    writeFileSync(join(folder, "Pulumi.home.yaml"), stringify({ config }));
    return stackRegistrations("home", folder, marked);
  });

describe("adoption", () => {
  for (const [name, plan] of [
    ...["local", "staging", "production"].map(
      (stack) => [stack, () => stackRegistrations(stack, undefined, marked)] as const,
    ),
    ["a stack with everything switched on", planOfEverything] as const,
  ]) {
    it(`covers every kind of resource of ${name}`, async () => {
      const registrations = (await plan()).filter(({ custom }) => custom);
      const ofType = (wanted: string) => registrations.filter(({ type }) => type === wanted);
      const unknown = registrations
        .map(({ type }) => type)
        .filter((type) => type !== job && type !== release)
        .filter((type) => !adoptable.some((pattern) => pattern.test(type)));
      assert.deepEqual([...new Set(unknown)], []);

      const ids = ofType(release).map(
        ({ inputs }) => `${String(inputs["namespace"])}/${String(inputs["name"])}`,
      );
      assert.equal(existingReleases(registrations, ids).length, ids.length);
      const jobs = ofType(job);
      assert.ok(jobs.length > 0);
      assert.equal(new Set(unknownJobs(registrations, "")).size, jobs.length);
      const state = JSON.stringify(jobs.map(({ urn }) => urn));
      assert.deepEqual(
        unknownJobs(registrations, state),
        [],
        "deleted only where it is made again",
      );
    });
  }
});
