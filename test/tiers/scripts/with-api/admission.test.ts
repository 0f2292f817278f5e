import assert from "node:assert/strict";
import * as fc from "fast-check";
import { ownAppSpec } from "../../../../components/ownApps/spec";
import { canaryOf, podSpecsOf } from "../../../../components/app/renderApp";
import { renderAdmission } from "../../../../components/namespace/renderAdmission";
import { levelOf } from "../../../../components/namespace/rights";
import { podSecurityLabels } from "../../../../components/shared/podSecurity";
import { configSchema } from "../../../../config/schema";
import { changesBy, podWith, rightsStack } from "../../../support/pods";
import type { Host } from "../host";
import { until } from "../k3s";
import { create, withApi } from "./api";

const list = (items: readonly object[]) =>
  JSON.stringify({ apiVersion: "v1", kind: "List", items });

const pod = (namespace: string, name: string, spec: object, annotations = {}) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, namespace, annotations },
  spec,
});

const namespace = (name: string, level: Parameters<typeof podSecurityLabels>[0]) => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name, labels: podSecurityLabels(level) },
});

const dryRun = "kubectl create --dry-run=server --validate=false --output name --filename";

/** Whether the API server admits each pod. It must refuse none for another reason. */
function admits(host: Host, place: string, specs: readonly object[], annotations = {}): boolean[] {
  const pods = specs.map((spec, index) => pod(place, `pod-${index}`, spec, annotations));
  const { stdout, stderr } = host.try(`${dryRun} -`, list(pods));
  const answers = pods.map(({ metadata }) => stdout.includes(`pod/${metadata.name}\n`));
  const refusals = stderr.split("\n").filter((line) => line.includes("violates PodSecurity"));
  assert.equal(refusals.length, answers.filter((one) => !one).length, stderr);
  return answers;
}

/** Applies the policy for these pods, and waits until it is in force. Returns what the API holds. */
function guard(host: Host, place: string, specs: readonly object[]) {
  const marked = podWith({ serviceAccountName: `mark-${specs.length}`, hostIPC: true });
  const { policy, binding } = renderAdmission(place, [...specs, marked]);
  const apply = "kubectl apply --server-side --validate=false --output json --filename -";
  const held = host.sh(apply, list([policy, binding, namespace(place, "privileged")]));
  host.write("/run/marked", list([pod(place, "marked", marked)]));
  host.write("/run/other", list([pod(place, "other", podWith({ hostIPC: true }))]));
  host.sh(until(`{ ${dryRun} /run/marked && ! ${dryRun} /run/other; }`));
  const { items } = JSON.parse(held) as { items: { spec: object }[] };
  return { held: items.slice(0, 2).map(({ spec }) => spec), sent: [policy.spec, binding.spec] };
}

describe("the admission policy for apps with rights", () => {
  const all = Object.values(changesBy).flat();
  const combinable = all.filter((one) => !/hostProcess|hostNetwork|Port/.test(JSON.stringify(one)));

  it(
    "agrees with Pod Security admission on the level of a pod, and on what baseline forbids",
    withApi(async (host) => {
      const mixed = await fc.sample(
        fc.shuffledSubarray(combinable.slice(0, 45), { maxLength: 3 }),
        {
          seed: 29,
          numRuns: 40,
        },
      );
      const specs = [...all.map((one) => podWith(one)), ...mixed.map((some) => podWith(...some))];
      create(host, namespace("restricted", "restricted"), namespace("baseline", "baseline"));
      const { held, sent } = guard(host, "guarded", []);
      assert.deepEqual(held, sent, "the API server adds nothing that an update would take away");
      const [restricted, baseline] = ["restricted", "baseline"].map((one) =>
        admits(host, one, specs),
      );
      assert.deepEqual(
        specs.map((one) => levelOf([one])),
        specs.map((_, at) =>
          restricted?.[at] ? "restricted" : baseline?.[at] ? "baseline" : "privileged",
        ),
      );
      assert.deepEqual(admits(host, "guarded", specs), baseline);
      const unconfined = { "container.apparmor.security.beta.kubernetes.io/app": "unconfined" };
      assert.deepEqual(admits(host, "guarded", [podWith()], unconfined), [false]);
    }),
  );

  it(
    "gives each app its own rights, and neither more nor those of another",
    withApi((host) => {
      const rows = configSchema.parse(rightsStack).apps;
      const apps = Object.entries(rows).map(([name, row]) =>
        ownAppSpec(rows, name, row, [], { dns: "10.43.0.10" }),
      );
      const single = changesBy.privileged.map((one, index) =>
        podWith(one, { serviceAccountName: `app-${index}` }),
      );
      const own = apps.flatMap(podSpecsOf);
      guard(host, "granted", [...own, ...single]);
      const canary = { image: "example.org/new:2", percent: 10 };
      const canaries = apps.flatMap((app) => canaryOf({ ...app, canary }) ?? []);
      const wanted = [...own, ...canaries.flatMap(podSpecsOf), ...single];
      assert.deepEqual(new Set(admits(host, "granted", wanted)), new Set([true]));

      const folder = (path: string, readOnly: boolean) =>
        podWith({
          serviceAccountName: "photos",
          volumes: [{ name: "data", hostPath: { path } }],
          containers: [
            { name: "app", volumeMounts: [{ name: "data", mountPath: "/d", readOnly }] },
          ],
        });
      const folders = [folder("/srv/photos", true), folder("/srv/photos", false)];
      assert.deepEqual(admits(host, "granted", [...folders, folder("/srv", true)]), [
        true,
        false,
        false,
      ]);
      const withRights = own.filter((one) => levelOf([one]) === "privileged");
      const refused = [
        ...withRights.map((one) => ({ ...one, serviceAccountName: "plain" })),
        ...withRights.map((one) => ({ ...one, hostIPC: true })),
      ];
      assert.equal(refused.length, 12);
      assert.deepEqual(new Set(admits(host, "granted", refused)), new Set([false]));
    }),
  );

  it(
    "checks ephemeral containers, and lets a pod that has lost its right be annotated and deleted",
    withApi((host) => {
      const spec = podWith({ serviceAccountName: "meter", hostPID: true });
      guard(host, "revoked", [spec]);
      create(host, pod("revoked", "meter", spec));
      const kubectl = "kubectl --namespace revoked";
      const debug = (profile: string) =>
        host.try(`${kubectl} debug meter --image example.org/tools:1 --profile ${profile}`);
      assert.equal(debug("baseline").code, 0);
      assert.match(debug("sysadmin").stderr, /privileged is not among the rights/);
      guard(host, "revoked", []);
      host.sh(`${kubectl} annotate pod meter word=new; ${kubectl} delete pod meter`);
    }),
  );
});
