import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { type ServiceName, serviceNames, services } from "../../catalogue/services";
import { compare } from "../../operations/lib/compare";
import type { Registration } from "../../operations/lib/program/inProcess";
import { matchesGoldenYaml } from "../support/golden";
import { type Endpoint, isLetThrough, type NetworkPolicy } from "../support/networkPolicies";
import { find, ownCluster, plausibleOutputs, runProgram, type Sections } from "../support/program";

const file = join(__dirname, "..", "config", "valid", "services.yaml");
const sections = { ...ownCluster, ...(parse(readFileSync(file, "utf8")) as Sections) };

async function deploy(changes: Sections = {}): Promise<readonly Registration[]> {
  const all = { ...sections, hosts: ownCluster.hosts, network: ownCluster.network, ...changes };
  return (await runProgram(all, { outputs: plausibleOutputs })).registrations;
}

const namespaces = ["cnpg-system", "postgres", "mariadb", "valkey"];

/** Objects of the services' namespaces, and those themselves. */
function ofServices(registrations: readonly Registration[]): Registration[] {
  return registrations.filter(({ inputs }) => {
    const { name, namespace } = (inputs["metadata"] ?? inputs) as Record<string, unknown>;
    return namespaces.some((one) => one === namespace || one === name);
  });
}

describe("backing services of apps", () => {
  let registrations: readonly Registration[];
  before(async () => {
    registrations = await deploy();
  });

  it("are what an app that uses them needs, as reviewed", () => {
    const app = registrations.filter(
      ({ name, type }) => name === "backend" && /:(Secret|NetworkPolicy)$/.test(type),
    );
    // The scripts of the backups have tests of their own.
    const shown = [...ofServices(registrations), ...app]
      .filter(({ type }) => !/:(ConfigMap|LimitRange|ResourceQuota)$/.test(type))
      .sort((left, right) => compare(left.urn, right.urn));
    matchesGoldenYaml(
      "services/plan.yaml",
      shown.map((one) => ({ [one.type.split(":").at(-1) ?? ""]: one.shown })),
    );
  });

  it("are never evicted, and neither is the ingress, but the app is", () => {
    const critical = registrations
      .filter(({ inputs }) => JSON.stringify(inputs).includes("system-cluster-critical"))
      .map(({ name }) => name);
    for (const name of ["postgres", "mariadb", "valkey", "traefik", "metallb"])
      assert.ok(critical.includes(name), `${name} is not among ${critical.join()}`);
    assert.ok(!critical.includes("backend"));
  });

  it("give the app its credentials in a Secret", () => {
    const { data } = find(
      registrations.filter(({ type }) => type.endsWith(":Secret")),
      "backend",
    ).inputs as { data: Record<string, string> };
    const text = (key: string) => Buffer.from(data[key] ?? "", "base64").toString();
    assert.equal(
      text("DATABASE_URL"),
      `postgresql://${["backend", "generated-postgres-backend"].join(":")}@postgres-rw.postgres.svc:5432/backend`,
    );
    assert.match(text("REDIS_URL"), /^redis:\/\/db(\d+):\w{32}@valkey\.valkey\.svc:6379\/\1$/);
  });

  const inputsOf = <T>(kind: string): T[] =>
    registrations.filter(({ type }) => type.endsWith(`:${kind}`)).map(({ inputs }) => inputs as T);

  const app = (name: string): Endpoint => ({
    address: "10.42.1.10",
    pod: {
      namespace: "apps",
      labels: { "app.kubernetes.io/name": name, "app.kubernetes.io/part-of": "apps" },
    },
  });
  const service = (name: ServiceName): Endpoint => ({
    address: "10.42.1.11",
    pod: services[name].pods,
  });

  it("are reached by the apps that use them alone, before each rollout too", () => {
    const policies = inputsOf<NetworkPolicy>("NetworkPolicy");
    const callers = (name: ServiceName) =>
      ["backend", "backend-before", "login", "web"].filter((caller) =>
        services[name].ports.every((port) =>
          isLetThrough(policies, { from: app(caller), to: service(name), port, protocol: "TCP" }),
        ),
      );
    assert.deepEqual(Object.fromEntries(serviceNames.map((name) => [name, callers(name)])), {
      postgres: ["backend", "backend-before"],
      mariadb: ["web"],
      valkey: ["backend", "backend-before"],
      hydra: ["login"],
      oathkeeper: ["login"],
    });
    const forwards = (name: string, port: number) =>
      isLetThrough(policies, {
        from: service("oathkeeper"),
        to: app(name),
        port,
        protocol: "TCP",
      });
    assert.deepEqual([forwards("login", 3000), forwards("backend", 8000)], [true, false]);
  });

  it("serve Hydra and Oathkeeper by name, and give Hydra a database of its own", () => {
    const rules = inputsOf<{ spec: { rules: { host: string }[] } }>("Ingress");
    const hosts = rules.flatMap(({ spec }) => spec.rules.map(({ host }) => host));
    assert.ok(hosts.includes("id.bramble.home.arpa"), hosts.join());
    assert.ok(hosts.includes("api-gateway.bramble.home.arpa"), hosts.join());
    const { stringData } = find(registrations, "hydra-secrets").inputs as {
      stringData: Record<string, string>;
    };
    assert.deepEqual(stringData, {
      dsn: `postgres://${["hydra", "generated-postgres-hydra"].join(":")}@postgres-rw.postgres.svc:5432/hydra`,
      secretsSystem: "generated-hydra-system",
      secretsCookie: "generated-hydra-system",
    });
  });

  it("are ready before the apps that use them, and before their migrations", () => {
    const jobs = registrations.filter(({ type }) => type.endsWith(":Job"));
    const waits = find(jobs, "backend-before").dependsOn.join();
    assert.match(waits, /Database::postgres-backend/);
    assert.match(waits, /Release::valkey/);
    assert.doesNotMatch(waits, /oathkeeper/);
  });

  it("give apps of one database the same login, and PostgreSQL an image with their extensions", async () => {
    const image = "acme/photos:1";
    const apps = {
      photos: { image, uses: ["postgres", "mariadb"], database: { extensions: ["earthdistance"] } },
      worker: { image, uses: ["postgres"], database: { name: "photos", extensions: ["vector"] } },
      import: { image, uses: ["mariadb"], database: { name: "photos" } },
    };
    const all = await deploy({ apps, services: {} });
    const of = (kind: string) => all.filter(({ type }) => type.endsWith(`:${kind}`));
    const url = (app: string) => {
      const { data } = find(of("Secret"), app).inputs as { data: Record<string, string> };
      return Buffer.from(data["DATABASE_URL"] ?? "", "base64").toString();
    };
    assert.match(url("photos"), /^postgresql:.*\/photos$/);
    assert.equal(url("worker"), url("photos"));
    assert.equal(
      url("import"),
      `mysql://${["photos", "generated-mariadb-photos"].join(":")}@mariadb.mariadb.svc:3306/photos`,
    );
    assert.deepEqual(
      of("Database").map(({ inputs }) => (inputs["spec"] as { extensions: unknown }).extensions),
      [[{ name: "cube" }, { name: "earthdistance" }, { name: "vector" }]],
    );
    assert.match(JSON.stringify(of("ClusterPatch")[0]?.inputs), /-standard-trixie"/);
  });

  it("leave the name mariadb to an app that has it", async () => {
    const apps = {
      mariadb: {
        image: "mariadb:11.4",
        port: 3306,
        volumes: { "/var/lib/mysql": { tmpfs: "1Gi" } },
      },
      blog: { image: "acme/blog:1", uses: ["mariadb"] },
    };
    const all = await deploy({ apps });
    assert.deepEqual(
      all.filter(({ type }) => type.endsWith(":Mariadb")),
      [],
    );
  });

  it("are not installed when no app uses them", async () => {
    const apps = { web: { image: "acme/web:1", port: 80 } };
    assert.deepEqual(ofServices(await deploy({ apps })), []);
  });

  it("leave their data in the cluster when no app uses them any more", () => {
    const kept = registrations.filter(({ retainOnDelete }) => retainOnDelete);
    assert.deepEqual(
      kept.map(({ type, name }) => `${type.split(":").at(-1) ?? ""} ${name}`).sort(),
      [
        "ClusterPatch postgres",
        "NamespacePatch mariadb",
        "NamespacePatch postgres",
        "NamespacePatch valkey",
        "PersistentVolumeClaimPatch mariadb",
      ],
    );
  });
});
