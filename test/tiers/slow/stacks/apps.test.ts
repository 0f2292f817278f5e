import assert from "node:assert/strict";
import type { Registration } from "../../../../operations/lib/program/inProcess";
import {
  existingCluster,
  find,
  ownCluster,
  plausibleOutputs,
  runProgram,
} from "../../../support/program";

const apps = {
  backend: {
    image: "acme/backend:1.8.0",
    port: 8000,
    secrets: ["paymentKey"],
    volumes: { "/data": { size: "1Gi" } },
    before: ["migrate"],
  },
  web: { image: "acme/web:1.0.0", port: 80 },
};

/** What the program registers for an app that replaces the system at a URL. */
async function replace(url: string): Promise<readonly Registration[]> {
  const backend = {
    image: "acme/backend:1",
    port: 80,
    host: "api",
    previous: { url, percent: 90 },
  };
  const sections = { ...ownCluster, media: { enabled: false }, apps: { backend } };
  return (await runProgram(sections, { outputs: plausibleOutputs })).registrations;
}

async function deploy(paymentKey: string): Promise<readonly Registration[]> {
  const secrets: object = { paymentKey };
  const sections = { ...ownCluster, media: { enabled: false }, apps };
  const { registrations } = await runProgram(sections, { secrets, outputs: plausibleOutputs });
  return registrations.filter(({ urn }) => urn.includes("bramble:workload:OwnApps$"));
}

function deployments(registrations: readonly Registration[]): Registration[] {
  return registrations.filter(({ type }) => type === "kubernetes:apps/v1:Deployment");
}

describe("the user's own apps", () => {
  it("log in to private registries by a pull secret where Bramble did not set up the nodes", async () => {
    const credentials = { "ghcr.io": { username: "me", password: "of-the-registry" } };
    const sections = {
      ...existingCluster,
      k3s: { registries: { configs: { "ghcr.io": { auth: true } } } },
      media: { enabled: false },
      apps: { web: apps.web },
    };
    const secrets = { registryCredentials: JSON.stringify(credentials) };
    const { registrations } = await runProgram(sections, { secrets, outputs: plausibleOutputs });
    const { inputs } = find(registrations, "registry-logins");
    const [text = ""] = Object.values(inputs["data"] as Record<string, string>);
    assert.match(Buffer.from(text, "base64").toString(), /"ghcr.io":\{"auth"/);
    const [web] = deployments(registrations).filter(({ name }) => name === "web");
    assert.match(
      JSON.stringify(web?.inputs),
      /"imagePullSecrets":\[\{"name":"registry-logins"\}\]/,
    );
  });

  it("restart for a new secret only if they name it", async () => {
    const [before, after] = [deployments(await deploy("old")), deployments(await deploy("new"))];
    const restarted = before.filter(
      ({ inputs }, index) => JSON.stringify(inputs) !== JSON.stringify(after[index]?.inputs),
    );
    assert.deepEqual(
      restarted.map(({ name }) => name),
      ["backend"],
    );
  });

  it("share their address with an old system as soon as both sides can answer", async () => {
    const registrations = await replace("http://10.69.1.20:8080");
    const of = (kind: string) =>
      registrations.find(({ urn }) => urn.endsWith(`:${kind}::backend-previous`)) ??
      assert.fail(kind);
    assert.ok(of("IngressRoute").dependsOn.includes(of("TraefikService").urn));
    for (const kind of ["Service", "EndpointSlice"])
      assert.ok(of("TraefikService").dependsOn.includes(of(kind).urn), kind);
  });

  it("have their metrics and alerts read by Prometheus once that is installed", async () => {
    const backend = {
      ...{ image: "acme/backend:1", port: 80, metrics: "/metrics" },
      alerts: { PaymentsFail: "increase(payments_failed_total[10m]) > 5" },
    };
    const sections = { ...ownCluster, media: { enabled: false }, apps: { backend } };
    const { registrations } = await runProgram(sections, { outputs: plausibleOutputs });
    const monitoring = registrations.find(
      ({ type, name }) => type.endsWith(":Release") && name === "monitoring",
    );
    for (const kind of ["PodMonitor", "PrometheusRule"]) {
      const one = registrations.find(({ name }) => name === `backend-${kind}`);
      assert.ok(one?.dependsOn.includes(monitoring?.urn ?? assert.fail()), kind);
    }
  });

  it("try a new version with the same database, and send it requests when it is ready", async () => {
    const backend = {
      image: "acme/backend:1",
      port: 80,
      host: "api",
      uses: ["postgres"],
      canary: { image: "acme/backend:2", percent: 10 },
    };
    const sections = { ...ownCluster, media: { enabled: false }, apps: { backend } };
    const { registrations } = await runProgram(sections, { outputs: plausibleOutputs });
    const [canary, current] = deployments(registrations)
      .filter(({ name }) => name.startsWith("backend"))
      .sort((a, b) => b.name.length - a.name.length);
    const variables = (one = current) => /"env":\[.*?\}\]/.exec(JSON.stringify(one?.inputs))?.[0];
    assert.match(variables() ?? "", /DATABASE_URL/);
    assert.equal(variables(canary), variables());
    const shares = registrations.find(({ type }) => type.endsWith(":TraefikService"));
    assert.ok(shares?.dependsOn.includes(canary?.urn ?? assert.fail()));
  });

  it("let Traefik follow host names only if an old system has one", async () => {
    const follows = async (url: string) =>
      JSON.stringify(await replace(url)).includes("allowExternalNameServices");
    assert.equal(await follows("https://old.example.org"), true);
    assert.equal(await follows("https://10.69.1.20"), false);
  });

  it("keep their volumes, and start after what has to run before them", async () => {
    const registrations = await deploy("key");
    assert.equal(find(registrations, "backend-data").retainOnDelete, true);
    assert.ok(find(registrations, "backend-data").dependsOn.some((urn) => urn.endsWith("volumes")));
    const backend = deployments(registrations).find(({ name }) => name === "backend");
    assert.ok(backend?.dependsOn.some((urn) => urn.endsWith("Job::backend-before")));
  });
});
