import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { createPublicKey } from "node:crypto";
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { adopt } from "../../../../operations/cluster/adopt/adopt";
import {
  isGenerated,
  knownValues,
  marked,
  secretPlaces,
  secretsToRead,
} from "../../../../operations/cluster/adopt/generated";
import {
  agreedFacts,
  parseObserved,
  refusals,
} from "../../../../operations/cluster/adopt/observed";
import {
  existingReleases,
  importFile,
  unknownJobs,
  urnsBefore,
} from "../../../../operations/cluster/adopt/releases";
import { k3sDefaults } from "../../../../catalogue/k3s";
import { parseState } from "../../../../components/engine/state";
import { adoptedState } from "../../../../operations/cluster/adopt/state";
import type { Registration } from "../../../../operations/lib/program/inProcess";
import { stackRegistrations } from "../../../../operations/plan/plan";
import { outputOf } from "../../../../components/shared/run";
import { withFolder } from "../../../support/folders";
import { ownCluster } from "../../../support/program";
import { projectDirectory } from "../../../../operations/lib/ownPackage";

const id = "7f2c1d5e-0000-4000-8000-000000000000";
const other = "00000000-0000-4000-8000-000000000000";

function printed(changes: object = {}): string {
  return JSON.stringify({
    clusterId: id,
    serverToken: "s3cretserver",
    agentToken: "s3cretagent",
    running: true,
    member: true,
    version: k3sDefaults.version,
    since: "42",
    secrets: [],
    releases: [],
    ...changes,
  });
}

const server = (name: string, changes?: object) =>
  parseObserved({ name, role: "server" }, printed(changes));

describe("hosts that are to be adopted", () => {
  it("are taken when they agree", () => {
    const agent = parseObserved({ name: "pi-4", role: "agent" }, printed({ serverToken: null }));
    assert.deepEqual(agreedFacts([server("pi-1"), server("pi-2"), agent]), {
      clusterId: id,
      serverToken: "s3cretserver",
      agentToken: "s3cretagent",
    });
  });

  const cases = [
    ["another cluster", { clusterId: other }, /different cluster ids: pi-1 7f2c/],
    ["no cluster", { clusterId: null }, /pi-2 is not in a cluster of Bramble/],
    ["another server token", { serverToken: "other" }, /different server tokens/],
    ["another agent token", { agentToken: "other" }, /different agent tokens/],
    ["a stopped k3s", { running: false }, /pi-2 does not run k3s/],
  ] as const;
  for (const [what, changes, expected] of cases) {
    it(`are refused with ${what}, and no token is told`, () => {
      const text = refusals([server("pi-1"), server("pi-2", changes)]).join("\n");
      assert.match(text, expected);
      assert.doesNotMatch(text, /s3cret/);
    });
  }

  it("are refused when the first server is blank: it would begin a second cluster", () => {
    const problems = refusals([server("pi-1", { member: false }), server("pi-2")]);
    assert.match(problems.join(), /pi-1 .* has no data .* second cluster/);
  });
});

/** What the program registers for a configuration. */
function registrationsOf(config: object): Promise<readonly Registration[]> {
  return withFolder((folder) => {
    const entries = Object.entries(config).map(([key, value]) => [
      `bramble:${key}`,
      value as unknown,
    ]);
    const text = stringify({ config: Object.fromEntries(entries) as object });
    writeFileSync(join(folder, "Pulumi.home.yaml"), text);
    return stackRegistrations("home", folder, marked);
  });
}

interface KeyOutputs {
  readonly ecdsaCurve: string;
  readonly rsaBits: number;
  readonly publicKeyOpenssh: string;
  readonly privateKeyPem: { readonly plaintext: string };
}

describe("the state of an adopted stack", () => {
  let registrations: readonly Registration[];
  const facts = { clusterId: id, serverToken: "s3cretserver", agentToken: "s3cretagent" };
  const rotated = {
    ...ownCluster,
    k3s: { ...ownCluster.k3s, rotation: { serverToken: 3 } },
    media: { apps: { radarr: { secretGeneration: 2 } } },
    apps: { notes: { image: "acme/notes:1" } },
  };

  before(async () => {
    registrations = await registrationsOf(rotated);
  });

  it("knows, without a table, which Secret holds which generated value", () => {
    const places = secretPlaces(registrations);
    assert.equal(places.get("radarr-api-key"), "media/media-stack-secrets/radarr-api-key");
    assert.equal(places.get("monitoring-grafana-admin"), "monitoring/grafana-admin/admin-password");
    const salt = "media/media-stack-secrets/checksum-salt";
    assert.equal(places.get("media-stack-secrets-salt"), salt, "another one restarts every app");
    assert.equal(places.get("apps-salt"), "apps/checksum-salt/salt", "so does this one");
    assert.deepEqual(secretsToRead(places), [
      "apps/checksum-salt",
      "media/media-stack-secrets",
      "media/media-web-login",
      "monitoring/grafana-admin",
    ]);
  });

  it("holds the generated values under the program's own inputs, so that none is replaced", () => {
    const secrets = new Map([
      ["media/media-stack-secrets/radarr-api-key", "00112233445566778899aabbccddeeff"],
    ]);
    const values = knownValues(registrations, secretPlaces(registrations), facts, secrets);
    const empty = JSON.stringify({ version: 3, deployment: { manifest: { version: "v3" } } });
    const text = adoptedState({
      ...{
        stack: "home",
        exported: parseState(empty),
        registrations,
        values,
        versions: { random: "4.21.2", tls: "5.6.1" },
      },
    });
    const { deployment } = JSON.parse(text) as {
      deployment: { resources: Record<string, unknown>[] };
    };
    const byUrn = (end: string) =>
      deployment.resources.find(({ urn }) => String(urn).endsWith(`::${end}`));
    assert.deepEqual(byUrn("server-token")?.["inputs"], {
      length: 48,
      special: false,
      keepers: { rotation: "3" },
    });
    assert.match(JSON.stringify(byUrn("server-token")?.["outputs"]), /s3cretserver/);
    assert.equal(byUrn("cluster-id")?.["id"], id);
    assert.equal(byUrn("radarr-api-key")?.["id"], "none");
    // Every parent comes before its child, or the CLI refuses the state.
    const seen = new Set<unknown>();
    for (const { urn, parent } of deployment.resources) {
      assert.ok(parent === undefined || seen.has(parent), `${String(urn)} before its parent`);
      seen.add(urn);
    }
    const releases = registrations.filter(({ type }) => type.endsWith(":Release"));
    assert.ok(releases.length > 0);
    for (const { urn, parent } of releases) assert.ok(seen.has(parent), `${urn} can be imported`);
    const generated = registrations.filter(isGenerated).map(({ name }) => name);
    assert.ok(generated.length > values.size, "what nobody knows is left to be made anew");
  });

  it("keeps the recovery key on paper, in the forms that the provider reads again", async () => {
    const key = await withFolder(async (folder) => {
      const file = join(folder, "key");
      await outputOf("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
      return { secret: readFileSync(file, "utf8"), open: readFileSync(`${file}.pub`, "utf8") };
    });
    const exported = parseState(JSON.stringify({ version: 3, deployment: {} }));
    const values = new Map([["recovery-key", key.secret]]);
    const text = adoptedState({
      ...{
        stack: "home",
        exported,
        registrations,
        values,
        versions: { random: "4", tls: "5.6.1" },
      },
    });
    const { deployment } = JSON.parse(text) as {
      deployment: { resources: { custom: boolean; outputs?: KeyOutputs }[] };
    };
    const outputs = deployment.resources.findLast(({ custom }) => custom)?.outputs;
    assert.equal(outputs?.publicKeyOpenssh.trim(), key.open.trim());
    // The provider replaces the key if it misses its own defaults.
    assert.deepEqual([outputs.ecdsaCurve, outputs.rsaBits], ["P224", 2048]);
    const pem = JSON.parse(outputs.privateKeyPem.plaintext) as string;
    const { x } = createPublicKey(pem).export({ format: "jwk" });
    const body = Buffer.from(key.open.split(" ")[1] ?? "", "base64");
    assert.equal(x, body.subarray(-32).toString("base64url"));
  });

  it("is refused where there is a state", () => {
    const exported = parseState(
      JSON.stringify({ version: 3, deployment: { resources: [{}, {}] } }),
    );
    assert.throws(
      () =>
        adoptedState({
          ...{
            stack: "home",
            exported,
            registrations,
            values: new Map(),
            versions: { random: "4", tls: "5.6.1" },
          },
        }),
      /stack home already has 2 resources/,
    );
  });

  it("accepts a user's resources without a name or a namespace", () => {
    const [any = assert.fail()] = registrations;
    const own = (type: string, inputs: Registration["inputs"]) => ({ ...any, type, inputs });
    const jobs = [{}, { metadata: { namespace: "web" } }, { metadata: { name: "seed" } }].map(
      (inputs) => own("kubernetes:batch/v1:Job", inputs),
    );
    assert.deepEqual(unknownJobs(jobs, ""), ["default/seed"]);
    const release = own("kubernetes:helm.sh/v3:Release", { name: "wiki" });
    assert.equal(existingReleases([release], ["default/wiki"]).length, 1);
    const password = own("random:index/randomPassword:RandomPassword", {});
    const stringData = { key: marked(password).outputs?.["result"] };
    const secret = own("kubernetes:core/v1:Secret", { metadata: { name: "wiki" }, stringData });
    assert.deepEqual([...secretPlaces([password, secret]).values()], ["default/wiki/key"]);
  });

  it("makes all that comes before a release first, and takes the release over by its id", () => {
    const releases = existingReleases(registrations, ["cert-manager/cert-manager", "x/y"]);
    assert.deepEqual(
      releases.map((release) => release.id),
      ["cert-manager/cert-manager"],
    );
    const later = releases.map(({ registration }) => registration);
    const names = urnsBefore(registrations, later).map((urn) => urn.split("::").at(-1));
    for (const name of ["pi-1-k3s", "kubeconfig", "cluster"]) assert.ok(names.includes(name), name);
    // A target whose component is no target is refused by the CLI.
    const urns = new Set(urnsBefore(registrations, later));
    for (const { urn, parent, custom } of registrations) {
      if (custom && urns.has(urn)) assert.ok(parent === undefined || urns.has(parent), urn);
    }
    const file = JSON.parse(importFile(releases)) as {
      nameTable: Record<string, string>;
      resources: Record<string, unknown>[];
    };
    assert.equal(file.resources[0]?.["id"], "cert-manager/cert-manager");
    assert.match(file.nameTable["cluster"] ?? "", /pulumi:providers:kubernetes::cluster$/);
    for (const { registration } of releases) {
      assert.ok(!urnsBefore(registrations, later).includes(registration.urn));
    }
  });
});

describe("fields that the lost state owned", () => {
  /** Runs `release_fields` against a cluster with these objects, and returns what it patches. */
  const release = (rows: string, listing = `printf '${rows}'`) =>
    withFolder((folder) => {
      const script = readFileSync(
        join(projectDirectory, "operations/cluster/adopt/host-adopt.sh"),
        "utf8",
      ).replaceAll(/^(source|main) .*$/gm, "");
      const kubectl = `kubectl() { case $1 in
        get) ${listing} ;;
        patch) cat "$3" >&2 ;;
      esac; }`;
      const text = `set -euo pipefail\n${script}\n${kubectl}\nrelease_fields "${folder}/objects" || exit 3`;
      const { status, stderr } = spawnSync("bash", ["-c", text], { encoding: "utf8" });
      return { status, patched: stderr };
    });

  it("are released, so that a new state can remove them, and those of others are not", async () => {
    const rows =
      "Apply pulumi-kubernetes-1a2b apps/v1 Deployment radarr media\\n" +
      "Update k3s v1 Node pi-1 \\nApply argocd v1 ConfigMap cm argocd\\n";
    const { status, patched } = await release(rows);
    assert.equal(status, 0);
    assert.deepEqual(JSON.parse(patched), {
      ...{ apiVersion: "apps/v1", kind: "Deployment" },
      metadata: { name: "radarr", namespace: "media" },
    });
  });

  it("stop the takeover if they cannot be read", async () => {
    assert.equal((await release("", "return 1")).status, 3);
  });
});

describe("what Pulumi makes first, on blank hosts and in a takeover", () => {
  const apps = {
    notes: { image: "acme/notes:1", uses: ["postgres", "valkey", "hydra", "oathkeeper"] },
  };
  const platform = ["traefik", "metallb", "certManager", "monitoring", "logging", "argocd"];
  const bare = {
    storage: {},
    media: { storage: { mediaClass: "local-path", configClass: "local-path" } },
    platform: Object.fromEntries(platform.map((name) => [name, { enabled: false }])),
  };
  for (const [what, changes] of Object.entries({ "a platform": {}, "k3s alone": bare })) {
    it(`needs nothing that comes later, with ${what}`, async () => {
      const config = { ...ownCluster, apps, ...changes };
      const registrations = await registrationsOf(config);
      for (const later of ["kubernetes:", "kubernetes:helm.sh/v3:Release"]) {
        const held = registrations.filter(({ type }) => type.startsWith(later));
        const targets = new Set(urnsBefore(registrations, held));
        assert.ok(targets.size > 0);
        // Pulumi refuses such targets.
        const refused = registrations.filter(({ urn, parent, deletedWith, dependsOn }) =>
          [parent, deletedWith, ...dependsOn].some(
            (needed) => targets.has(urn) && needed !== undefined && !targets.has(needed),
          ),
        );
        assert.deepEqual(
          refused.map(({ urn }) => urn),
          [],
        );
      }
    });
  }
});

describe("adopt", () => {
  const stackFile = `config:
  bramble:cluster: { name: home }
  bramble:hosts:
    - { name: pi-1, address: 192.168.1.21, role: server }
  bramble:ssh: { requireHostKeys: false, auth: agent }
  bramble:platform:
    { traefik: { enabled: false }, metallb: { enabled: false }, certManager: { enabled: false },
      monitoring: { enabled: false }, logging: { enabled: false }, argocd: { enabled: false } }
  bramble:media: { enabled: false }
`;

  it("hands the tokens to the CLI in a file of its own user, and prints none", () =>
    withFolder(async (folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), stackFile);
      let printed = "";
      let imported = "";
      const code = await adopt({
        ...{ stack: "home", directory: folder, dryRun: false },
        cli: (args) => {
          if (args[1] === "export") return Promise.resolve('{"version":3,"deployment":{}}');
          const file = args[args.indexOf("--file") + 1] ?? "";
          assert.equal(statSync(file).mode & 0o077, 0);
          imported = readFileSync(file, "utf8");
          return Promise.resolve("");
        },
        watch: () => Promise.resolve(),
        print: (text) => (printed += text),
        askHosts: () => Promise.resolve([server("pi-1")]),
      });
      assert.equal(code, 0);
      assert.match(imported, /s3cretserver/);
      assert.match(printed, /taken over: cluster-id, server-token, agent-token\n/);
      assert.doesNotMatch(printed, /s3cret/);
    }));

  it("runs no update when it is to fill the state only", () =>
    withFolder(async (folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), stackFile);
      const verbs: unknown[] = [];
      const code = await adopt({
        stack: "home",
        directory: folder,
        dryRun: false,
        stateOnly: true,
        cli: ([, verb]) => {
          verbs.push(verb);
          return Promise.resolve('{"version":3,"deployment":{}}');
        },
        watch: () => Promise.reject(new Error("up")),
        print: () => undefined,
        askHosts: (_, jobs) =>
          jobs ? Promise.reject(new Error("jobs")) : Promise.resolve([server("pi-1")]),
      });
      assert.deepEqual([code, verbs], [0, ["export", "import"]]);
    }));

  it("changes nothing in a dry run, or where the state is of something else", () =>
    withFolder(async (folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), stackFile);
      const options = {
        ...{ stack: "home", directory: folder, print: () => undefined },
        cli: ([, verb]: readonly string[]) =>
          verb === "export"
            ? Promise.resolve('{"version":3,"deployment":{"resources":[{}]}}')
            : Promise.reject(new Error(verb)),
        watch: () => Promise.reject(new Error("up")),
        askHosts: () => Promise.resolve([server("pi-1")]),
      };
      assert.equal(await adopt({ ...options, dryRun: true }), 0);
      await assert.rejects(adopt({ ...options, dryRun: false }), /already has 1 resources/);
    }));

  /** A state that knows the cluster, as after an interruption. */
  const cli = () => Promise.resolve(`{"version":3,"deployment":{"resources":["${id}"]}}`);

  it("deletes Jobs, whose template never changes, before the engine makes them anew", () =>
    withFolder(async (folder) => {
      const entries = Object.entries(ownCluster).map(([key, value]) => [`bramble:${key}`, value]);
      const text = stringify({ config: Object.fromEntries(entries) as object });
      writeFileSync(join(folder, "Pulumi.home.yaml"), text);
      const steps: string[] = [];
      await adopt({
        ...{ stack: "home", directory: folder, dryRun: false, cli },
        watch: ([verb = ""]) => {
          steps.push(verb);
          return Promise.resolve();
        },
        print: () => undefined,
        askHosts: (_secrets, jobs = []) => {
          steps.push(...jobs);
          return Promise.resolve([server("pi-1")]);
        },
      });
      const jobs = ["traefik/traefik-definitions", "media/media-wiring"];
      assert.deepEqual(steps, [...jobs, "up"]);
    }));

  it("fails when a k3s was restarted on the way", () =>
    withFolder(async (folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), stackFile);
      const starts = ["42", "43"];
      let printed = "";
      const code = await adopt({
        ...{ stack: "home", directory: folder, dryRun: false, cli },
        watch: () => Promise.resolve(),
        print: (text) => (printed += text),
        askHosts: () => Promise.resolve([server("pi-1", { since: starts.shift() ?? "" })]),
      });
      assert.equal(code, 1);
      assert.match(printed, /adopted, but k3s was restarted on pi-1/);
    }));
});
