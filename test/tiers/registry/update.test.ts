import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { radarr } from "../../../catalogue/media/apps/radarr";
import { updateApps, type UpdateAppsOptions } from "../../../operations/apps/update/update";
import { usesOf } from "../../../operations/apps/update/uses";
import { readStackConfig, stackFilePath } from "../../../operations/lib/stackFile/read";
import { stackText } from "../../../operations/lib/stackFile/edit";
import { withFakeStack } from "../../support/fakePulumi";
import type { Sections } from "../../support/program";
import { finish } from "../support/finish";
import { login, startServers } from "./servers";
import { projectDirectory } from "../../../operations/lib/ownPackage";

interface Case extends Partial<UpdateAppsOptions> {
  readonly sections?: Sections;
  readonly secrets?: Record<string, string>;
  /** Architectures by host; `null`: the cluster is down. */
  readonly nodes?: Record<string, string> | null;
  /** The images that the cluster has, by app. */
  readonly deployed?: Record<string, string>;
  /** Runs the command in another way than in this process. */
  readonly by?: (argv: string[]) => Promise<{ code: number; stdout: string }>;
}

/** STAND-IN for kubectl, which lists nodes and Deployments and nothing else. */
function kubectl({ nodes = { "pi-1": "arm64" }, deployed = {} }: Case): string {
  const deployments = Object.entries(deployed).map(([name, image]) => ({
    metadata: { name, namespace: "apps" },
    spec: { template: { spec: { containers: [{ name, image }] } } },
  }));
  const items = Object.entries(nodes ?? {}).map(([name, architecture]) => ({
    metadata: { name },
    status: { nodeInfo: { architecture } },
  }));
  const answer = nodes ? `echo '${JSON.stringify({ items })}'` : "echo refused >&2; exit 1";
  return `#!/bin/sh\ncase "$*" in *" get nodes "*) ${answer} ;;
    *" get deployments "*) echo '${JSON.stringify({ items: deployments })}' ;; *) exit 2 ;; esac\n`;
}

function update(apps: object | string, { sections, secrets, by, ...options }: Case = {}) {
  return withFakeStack(
    async ({ directory, target, printed, calls }) => {
      const rows = typeof apps === "string" ? apps : stringify(apps).replaceAll(/^(?=.)/gm, "    ");
      appendFileSync(stackFilePath("home", directory), `  bramble:apps:\n${rows}`);
      writeFileSync(join(directory, "kubectl"), kubectl(options), { mode: 0o755 });
      const [before, path = ""] = [stackText("home", directory), process.env["PATH"]];
      process.env["PATH"] = `${directory}:${path}`;
      const argv = [
        join(projectDirectory, "bramble"),
        "apps",
        "update",
        "-s",
        "home",
        "-C",
        directory,
      ];
      const here = () =>
        updateApps({ ...target, yes: true, major: false, ...options }).then(
          (code) => ({ code, stdout: printed() }),
          (error: unknown) => ({ code: 1, stdout: printed() + String(error) }),
        );
      const { code, stdout } = await (by ?? here)(argv).finally(() => (process.env["PATH"] = path));
      const tags = Object.fromEntries(
        usesOf(readStackConfig("home", directory)).map(({ name, image }) => [
          name,
          image.replace(/.*\/[^:@]*:?/, ""),
        ]),
      );
      return { code, stdout, tags, before, after: stackText("home", directory), calls: calls() };
    },
    { kubeconfig: "{}", ...secrets },
    { cluster: { name: "home", source: "existing" }, media: { enabled: false }, ...sections },
  );
}

/** Types each answer on a terminal when its question has come. */
const typing =
  (...answers: string[]) =>
  async (argv: string[]) => {
    const child = spawn("script", ["-qec", argv.map((word) => `'${word}'`).join(" "), "/dev/null"]);
    let [stdout, typed] = ["", 0];
    child.stdout.on("data", (text) => {
      stdout += String(text);
      const asked = new Set(stdout.match(/Update [^?]*\?/g)).size;
      if (asked > typed) child.stdin.write(`${answers[typed++] ?? ""}\r`);
    });
    const [code] = (await once(child, "close")) as [number];
    return { code, stdout };
  };

describe("bramble apps update", () => {
  let servers: Awaited<ReturnType<typeof startServers>>;
  const realFetch = fetch;
  const at = (name: string, host: keyof typeof servers.hosts = "open") => ({
    image: `${servers.hosts[host]}/${name}`,
  });
  const pushAll = async (repository: string, tags: string) => {
    for (const tag of tags.split(" ")) await servers.push(`${repository}:${tag}`);
  };

  before(async () => {
    // If a mirror failed, the registry on the Internet would be next.
    globalThis.fetch = (url, options) => {
      assert.equal(new URL(new Request(url).url).hostname, "127.0.0.1");
      return realFetch(url, options);
    };
    servers = await startServers();
    await pushAll(
      "app",
      "1.2.0 1.9.0 1.10.0 1.11 1.11.0-rc1 1.2.0-alpine 1.9.0-alpine 2.0.0 3.1.0 latest",
    );
  });
  after(async () => {
    globalThis.fetch = realFetch;
    await servers.stop();
  });

  it("only lists without a terminal, whatever is piped to it", async () => {
    const by = (argv: string[]) => finish(argv, "major\nyes\n");
    const { code, stdout, before, after } = await update(
      { old: at("app:1.2.0"), fresh: at("app:3.1.0") },
      { by },
    );
    assert.match(stdout, /^fresh +\S+ +up to date\nold +\S+:1.2.0 +1.10.0 +2.0.0$/m);
    assert.match(stdout, /3.1.0 is more than one step away.*add --yes/s);
    assert.deepEqual([code, after], [0, before]);
  });

  it("asks for a major version separately, and takes no yes for it", async () => {
    const apps = { a: at("app:1.2.0"), b: at("app:1.9.0"), c: at("app:1.2.0-alpine") };
    const { tags } = await update(apps, { by: typing("major", "yes", "y", "") });
    assert.deepEqual(tags, { a: "2.0.0", b: "1.10.0", c: "1.2.0-alpine" });
  });

  it("changes only the tags in the file, and takes no major version with --yes", async () => {
    const { before, after } = await update(`    # Mine
    web: &web
        image:   &image ${at("app:1.2.0").image}   # from compose.yaml

        args: [ a,b ]
    worker: {image: *image, sidecars: {vpn: {image: ${at("app:1.2.0-alpine").image}}}}
    twin: *web
    merged: { <<: *web, port: 80 }
`);
    assert.equal(after, before.replace(":1.2.0 ", ":1.10.0 ").replace(":1.2.0-", ":1.9.0-"));
  });

  it("updates one app, together with those that have its image", async () => {
    const apps = { web: at("app:1.2.0"), worker: at("app:1.2.0"), other: at("app:1.9.0") };
    const { tags } = await update(apps, {
      by: (argv) => finish([...argv, "web", "-y", "--major"]),
    });
    assert.deepEqual(tags, { web: "2.0.0", worker: "2.0.0", other: "1.9.0" });
    assert.match((await update(apps, { app: "wab" })).stdout, /no app wab: did you mean `web`/);
  });

  it("takes no second step before the first is deployed", async () => {
    const attempt = (running: string) =>
      update({ web: at("app:2.0.0") }, { major: true, deployed: { web: at(running).image } });
    const early = await attempt("app:1.10.0");
    assert.deepEqual(early.tags, { web: "2.0.0" });
    assert.match(early.stdout, /web: 3.1.0 is more than one step away.*run pulumi up first/);
    assert.deepEqual((await attempt("app:2.0.0")).tags, { web: "3.1.0" });
  });

  it("leaves a held image, and whatever shares it", async () => {
    const { code, tags, stdout } = await update({
      web: { ...at("app:1.2.0"), hold: true, sidecars: { vpn: at("app:1.2.0-alpine") } },
      worker: at("app:1.2.0"),
      free: { ...at("app:1.9.0"), sidecars: { old: { ...at("app:2.0.0", "broken"), hold: true } } },
    });
    const moved = { "web/vpn": "1.9.0-alpine", free: "1.10.0" };
    assert.deepEqual(tags, { web: "1.2.0", worker: "1.2.0", "free/old": "2.0.0", ...moved });
    assert.match(stdout, /^web, worker: left as it is: web has `hold: true`$/m);
    assert.equal(code, 0);
  });

  it("passes over a tag whose manifest the registry has lost, also in a mirror", async () => {
    await pushAll("holes", "1.0 1.1");
    servers.lose(await servers.push("holes:1.2"));
    const mirrors = { [servers.hosts.broken]: { endpoints: [`http://${servers.hosts.open}`] } };
    const { code, tags, stdout } = await update(
      { direct: at("holes:1.0"), mirrored: at("holes:1.0", "broken") },
      { sections: { k3s: { registries: { mirrors } } } },
    );
    assert.deepEqual([code, tags], [0, { direct: "1.1", mirrored: "1.1" }], stdout);
    assert.match(stdout, /1.2 is listed, but the registry has no such image/);
  });

  it("pulls no manifest to learn that a pinned image is up to date", async () => {
    const pinned = async (tag: string) =>
      at(`calm:${tag}@${await servers.push(`calm:${tag}`)}`, "front");
    const { stdout } = await update({ a: await pinned("1.0"), b: await pinned("latest") });
    assert.equal(stdout.match(/up to date/g)?.length, 2);
    const methods = servers.log().match(/\w+(?= \/v2\/calm\/manifests)/g);
    assert.deepEqual(new Set(methods), new Set(["HEAD"]));
  });

  it("says once that a registry cannot be reached", async () => {
    const { stdout } = await update({ a: at("a:1.0", "broken"), b: at("b:1.0", "broken") });
    assert.deepEqual(stdout.match(/^.*(?=: \S+ cannot be reached)/gm), ["a, b"]);
  });

  it("takes only what the app's hosts can run", async () => {
    await pushAll("arch", "1.0 1.1 1.2");
    await servers.push("arch:1.3", "arm64");
    await servers.push("arch:1.4", "amd64 arm");
    const apps = { any: at("arch:1.0"), bound: { ...at("arch:1.1"), node: "nuc" } };
    const onPis = await update({ any: apps.any });
    assert.deepEqual(onPis.tags, { any: "1.3" });
    assert.match(onPis.stdout, /1.4 does not exist for arm64/);
    const mixed = await update(apps, { nodes: { pi: "arm64", nuc: "amd64" } });
    assert.deepEqual(mixed.tags, { any: "1.2", bound: "1.4" });
    const down = await update(apps, { nodes: null });
    assert.deepEqual(down.tags, { any: "1.2", bound: "1.2" });
    assert.match(down.stdout, /architectures are unknown.*refused/);
  });

  it("keeps pins, and treats a moved `latest` as a major version", async () => {
    const pin = async (tag: string, build = "") =>
      `${tag}@${await servers.push(`pin:${tag}`, undefined, build)}`;
    const old = {
      exact: await pin("1.0"),
      line: await pin("1"),
      moving: await pin("latest"),
      still: await pin("stable"),
    };
    const now = {
      ...old,
      exact: await pin("1.1"),
      line: await pin("1", "b"),
      moving: await pin("latest", "b"),
    };
    const bare = old.moving.replace("latest", "");
    const rows = Object.entries(old).map(([name, tag]) => [name, at(`pin:${tag}`)] as const);
    const apps = { ...Object.fromEntries(rows), bare: at(`pin${bare}`) };
    const { tags, stdout } = await update(apps);
    assert.deepEqual(tags, { ...now, moving: old.moving, bare });
    assert.deepEqual(stdout.match(/^\w+(?=.*up to date)/gm), ["still"]);
    assert.deepEqual((await update(apps, { major: true })).tags, { ...now, bare: now.moving });
  });

  it("offers no major version to a PostgreSQL with data", async () => {
    const latest = `latest@${await servers.push("postgres:latest", undefined, "old")}`;
    await pushAll("postgres", "16.3 16.4 16.10 17.2 latest");
    await pushAll("timescaledb", "2.1.0-pg16 3.0.0-pg16 3.1.0-pg17");
    const volumes = { "/var/lib/postgresql/data": { size: "1Gi" } };
    const apps = {
      db: { ...at("postgres:16.4"), volumes, dump: false },
      moving: { ...at(`postgres:${latest}`), volumes, dump: false },
      series: { ...at("timescaledb:2.1.0-pg16"), volumes, dump: false },
      client: at("postgres:16.3"),
    };
    const { tags, stdout } = await update(apps, { major: true });
    assert.deepEqual(tags, { db: "16.10", moving: latest, series: "3.0.0-pg16", client: "17.2" });
    assert.match(stdout, /db: 17.2 is a new major version of PostgreSQL: see docs/);
  });

  it("reads all pages, and waits for a rate limit between them", async () => {
    await pushAll("busy", "1.0 1.1 1.2 1.3 1.4 1.5 1.6");
    const { tags } = await update(
      { a: at("app:1.2.0", "front"), b: at("busy:1.0", "front") },
      { major: true },
    );
    assert.deepEqual(tags, { a: "2.0.0", b: "1.6" });
    assert.match(servers.log(), /busy\/tags\/list\?last=\S+ HTTP\/1.1" 429/);
  });

  it("names each image that it cannot judge, and updates the others", async () => {
    await pushAll("spent", "1.0 1.1 1.2 1.3");
    const { code, stdout, before, after } = await update({
      limited: at("spent:1.2", "front"),
      down: at("app:1.9.0", "broken"),
      missing: at("none:1.0"),
      typo: at("app:1.9.0-alpin"),
      word: at("app:apache"),
      trying: { ...at("app:1.9.0"), canary: { ...at("app:1.10.0"), percent: 5 } },
      fine: at("app:1.2.0"),
    });
    assert.deepEqual([code, after], [1, before.replace(":1.2.0", ":1.10.0")]);
    assert.doesNotMatch(stdout, /up to date/);
    for (const line of [
      /limited: \S+ limits requests: wait 360 minutes/,
      /down: \S+ cannot be reached/,
      /missing: \S+ has no such image/,
      /typo: the registry lists neither/,
      /word: apache names no version/,
      /trying: .*end the canary/,
    ])
      assert.match(stdout, line);
  });

  it("logs in to a private registry with the stack's credentials and CA", async () => {
    const { secure } = servers.hosts;
    const attempt = (tls: object, password = login.password) => {
      const mirrors = { [secure]: { endpoints: [`https://${secure}`] } };
      return update(
        { a: at("app:1.2.0", "secure") },
        {
          sections: {
            k3s: { registries: { mirrors, configs: { [secure]: { auth: true, tls } } } },
          },
          secrets: { registryCredentials: JSON.stringify({ [secure]: { ...login, password } }) },
        },
      );
    };
    const trusted = { caFile: servers.caFile };
    for (const tls of [trusted, { insecureSkipVerify: true }]) {
      const { tags, stdout, calls, after } = await attempt(tls);
      assert.deepEqual(tags, { a: "1.10.0" }, stdout);
      assert.ok(!(stdout + calls + after).includes(login.password));
    }
    assert.match((await attempt({})).stdout, /cannot be reached \(\w*SELF_SIGNED/);
    assert.match((await attempt(trusted, "wrong")).stdout, /refuses .* registryCredentials/);
  });

  it("updates a media app and its sidecar, through the first mirror that answers", async () => {
    const next = radarr.image.tag.replace(/\d+$/, "9999");
    await pushAll("copies/radarr", `${radarr.image.tag} ${next} nightly-99.0.0.1-ls1`);
    const endpoints = [servers.hosts.broken, servers.hosts.open].map((host) => `http://${host}`);
    const mirrors = { "lscr.io": { endpoints, rewrite: { "^linuxserver/(.*)": "copies/${1}" } } };
    const media = { apps: { radarr: { sidecars: { vpn: at("app:1.2.0") } } } };
    const { tags, stdout } = await update(
      {},
      { app: "radarr", sections: { media, k3s: { registries: { mirrors } } } },
    );
    assert.deepEqual([tags["radarr"], tags["radarr/vpn"]], [next, "1.10.0"]);
    assert.match(
      stdout,
      /Wrote media.apps.radarr.image: lscr.io\/linuxserver\/radarr:.* remove that line/,
    );
  });
});
