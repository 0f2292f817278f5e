import assert from "node:assert/strict";
import { Secret } from "@pulumi/policy";
import { readsPassword } from "../../../../components/remote/render";
import { violationsOf } from "../../../../policy/check";
import { isAbout, exemptions } from "../../../../policy/exemptions";
import { readInputs } from "../../../../policy/inputs";
import { placeOf, type Resource } from "../../../../policy/resource";
import { type RuleId, rules } from "../../../../policy/rules";
import { withAt } from "../../../support/mutate";
import { fixturePlans, type PolicyPlan, stackPlan } from "../../../support/policyPlans";

/** One thing broken in production's plan: the resource, its inputs by path, or the rest of it. */
type Mutation = readonly [
  rule: RuleId,
  place: string,
  inputs: Readonly<Record<string, unknown>>,
  rest?: Partial<Resource>,
];

const page = "ops/Deployment/status-page";
const container = "spec.template.spec.containers[0]";
const token = "Command/pi-1-server-token";

const mutations: readonly Mutation[] = [
  [
    "command-secrets",
    token,
    { create: `${readsPassword}\nrun.sh`, logging: "stdoutAndStderr" },
    { additionalSecretOutputs: [] },
  ],
  ["image-tag", page, { [`${container}.image`]: "ghcr.io/twin/gatus:latest" }],
  ["image-tag", page, { [`${container}.image`]: "registry.lan:5000/gatus" }],
  ["resources", page, { [`${container}.resources.limits`]: undefined }],
  [
    "resources",
    "media/CronJob/media-wiring-regular",
    { "spec.jobTemplate.spec.template.spec.containers[0].resources.requests.cpu": undefined },
  ],
  ["probes", page, { [`${container}.livenessProbe`]: undefined }],
  ["host-ports", page, { [`${container}.ports[0].hostPort`]: 80 }],
  ["service-account-token", page, { "spec.template.spec.automountServiceAccountToken": undefined }],
  ["rbac", "ClusterRole/traefik-definitions", { "rules[0].verbs[0]": "*" }],
  ["rbac", "ClusterRoleBinding/traefik-definitions", { "roleRef.name": "cluster-admin" }],
  [
    "secret-in-text",
    "media/Deployment/radarr",
    { [`${container}.env[0]`]: { name: "RADARR__AUTH__APIKEY", value: "canary" } },
  ],
  [
    "secret-in-text",
    page,
    { [`${container}.args[0]`]: "--ping=https://hc-ping.com/01234567-89ab-cdef-0123-456789abcdef" },
  ],
  ["secret-in-text", "media/ConfigMap/media-common-config", { "data.API_TOKEN": "canary" }],
  ["secret-in-text", "Release/loki", { "values.loki.storage.s3.secretAccessKey": "canary" }],
  ["secret-in-text", "Release/loki", {}, { secretInputs: ["values.loki.auth"] }],
  [
    "secret-unmarked",
    "media/Secret/media-stack-secrets",
    { data: { "radarr-api-key": "Y2FuYXJ5" } },
    { secretInputs: [] },
  ],
  ["default-deny", "media/NetworkPolicy/default-deny", { "spec.policyTypes": ["Ingress"] }],
  [
    "load-balancer-address",
    "media/Service/plex",
    { 'metadata.annotations["metallb.io/loadBalancerIPs"]': undefined },
  ],
  ["ingress-tls", "media/Ingress/plex", { "spec.tls": undefined }],
  ["ingress-tls", "traefik/IngressRoute/traefik", { "spec.tls": undefined }],
  ["gate", "tracing/Service/jaeger", { "spec.type": "NodePort" }],
  ["identity-headers", "Release/traefik", { "values.ports.websecure.http.middlewares": [] }],
  ["disruption-budget", page, { "spec.replicas": 2 }],
  ["labels", page, { 'metadata.labels["app.kubernetes.io/part-of"]': undefined }],
  ["command-secrets", token, { logging: "stdoutAndStderr" }],
  ["command-secrets", token, {}, { secretInputs: ["connection", "create", "stdin"] }],
  ["command-secrets", "Command/kubeconfig", {}, { additionalSecretOutputs: ["stdout"] }],
  ["command-triggers", "Command/pi-1-teardown", { "triggers[0]": "changed" }],
  ["host-key", "Command/pi-1-facts", { "connection.hostKey": undefined }],
];

describe("the policy", () => {
  const plans: PolicyPlan[] = [];
  let production: PolicyPlan;

  before(async () => {
    production = await stackPlan("production");
    const others = [await stackPlan("local"), await stackPlan("staging")];
    plans.push(production, ...others, ...(await fixturePlans()));
  });

  it("is met by the plans of all stacks and of all valid configurations", () => {
    assert.ok(plans.length > 8);
    for (const { name, resources } of plans) assert.deepEqual(violationsOf(resources), [], name);
  });

  it("has no exemption for a resource that no stack makes", () => {
    const places = plans.flatMap(({ resources }) => resources.map(placeOf));
    const unused = exemptions.filter((row) => !places.some((place) => isAbout(row, place)));
    assert.deepEqual(unused, []);
  });

  for (const [rule, place, inputs, rest] of mutations) {
    const what = [...Object.keys(inputs), ...Object.keys(rest ?? {})].join(", ");
    it(`finds a broken ${rule}, and nothing else: ${place} ${what}`, () => {
      const index = production.resources.findIndex((one) => placeOf(one) === place);
      const found = production.resources[index];
      assert.ok(found, `there is no ${place}`);
      const broken = Object.entries(inputs).reduce<Resource["inputs"]>(
        (all, [path, to]) => withAt(all, path, to),
        found.inputs,
      );
      const resources: readonly Resource[] = production.resources;
      const violations = violationsOf(resources.with(index, { ...found, ...rest, inputs: broken }));
      assert.deepEqual([...new Set(violations.map((one) => one.rule))], [rule]);
      assert.ok(!JSON.stringify(violations).includes("canary"), "a message repeats the secret");
    });
  }

  it("has an example for each rule above", () => {
    const covered = new Set(mutations.map(([rule]) => rule));
    assert.deepEqual(
      Object.keys(rules).filter((rule) => !covered.has(rule as RuleId)),
      [],
    );
  });
});

describe("inputs as the engine hands them to the policy pack", () => {
  const unknown = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

  it("are read also beside those that are not known yet, which throw when read by name", () => {
    const props = new Proxy(
      { stdin: unknown, create: "run.sh" },
      {
        get: () => {
          throw new Error("not known during preview");
        },
      },
    );
    assert.deepEqual(readInputs(props).inputs, { stdin: unknown, create: "run.sh" });
  });

  it("come with the paths of secrets, at any depth", () => {
    const { inputs, secretInputs } = readInputs({
      connection: { privateKey: new Secret("canary") },
      list: [{ value: new Secret({ inner: "canary" }) }],
      create: "run.sh",
    });
    assert.deepEqual(secretInputs, ["connection.privateKey", "list[0].value"]);
    assert.deepEqual(inputs["list"], [{ value: { inner: "canary" } }]);
  });
});
