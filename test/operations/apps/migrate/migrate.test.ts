import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { stringify } from "yaml";
import { ownAppSpecs } from "../../../../components/ownApps/spec";
import { renderDeployment } from "../../../../components/app/renderWorkloads";
import { configSchema } from "../../../../config/schema";
import { findWorkload } from "../../../../operations/apps/findApp";
import { migrateApp } from "../../../../operations/apps/migrate/migrate";
import { findOldApp, oldServerOf } from "../../../../operations/apps/migrate/oldHost";
import { kubectlWith } from "../../../../operations/lib/kubectl/kubectl";
import { withFolder } from "../../../support/folders";

const container = (Name: string, more: object = {}, Labels: object | null = null) => ({
  Name,
  State: { Running: true },
  Config: { Image: "ghcr.io/acme/notes:1", Env: [], Labels, ...more },
  Mounts: [{ Source: `/srv/${Name}`, Destination: "/data" }],
});

/** A host where Podman has these containers; the commands that change them are written to a file. */
function withHost<T>(
  containers: readonly object[],
  work: (changes: () => string, folder: string) => Promise<T>,
): Promise<T> {
  const path = process.env["PATH"] ?? "";
  return withFolder(async (folder) => {
    const changes = join(folder, "changes");
    const programs = {
      ssh: 'exec bash -c "${@: -1}"',
      sudo: 'shift; exec "$@"',
      podman: `case $1 in
        ps) echo id ;;
        inspect) cat ${folder}/containers ;;
        *) echo "podman $*" >>${changes} ;;
      esac`,
    };
    for (const [name, text] of Object.entries(programs)) {
      writeFileSync(join(folder, name), `#!/usr/bin/env bash\n${text}\n`, { mode: 0o755 });
    }
    writeFileSync(changes, "");
    writeFileSync(join(folder, "containers"), JSON.stringify(containers));
    process.env["PATH"] = `${folder}:${path}`;
    try {
      return await work(() => readFileSync(changes, "utf8"), folder);
    } finally {
      process.env["PATH"] = path;
    }
  });
}

describe("bramble apps migrate", () => {
  it("finds a container by the name that the import gives its app, and its own database", () => {
    const compose = (project: string, service: string) => ({
      "com.docker.compose.project": project,
      "com.docker.compose.service": service,
    });
    const Env = ["DATABASE_URL=postgres://clerk@db/notes"];
    const database = { Image: "docker.io/library/postgres:16", Env: ["POSTGRES_USER=clerk"] };
    const all = [
      container("wiki_db_1", database, compose("wiki", "db")),
      container("notes_db_1", database, compose("notes", "db")),
      container("notes_web_1", { Env }, compose("notes", "web")),
      container("notes_worker_1", { Env }, compose("notes", "worker")),
      container("seeds_django_1", { Image: "acme/seedbank:1" }, compose("seeds", "django")),
      container("systemd-vault", {}, { PODMAN_SYSTEMD_UNIT: "vault.service" }),
    ];
    return withHost(all, async () => {
      const notes = await findOldApp("old", "notes");
      assert.equal(notes.name, "notes_web_1");
      assert.equal(oldServerOf(notes, "postgres")?.name, "notes_db_1");
      assert.equal((await findOldApp("old", "notes-worker")).name, "notes_worker_1");
      assert.equal((await findOldApp("old", "wiki-db", ["db"])).name, "wiki_db_1");
      assert.equal((await findOldApp("old", "renamed", ["worker"])).name, "notes_worker_1");
      await assert.rejects(findOldApp("old", "other", ["db"]), /several .*wiki_db_1, notes_db_1$/);
      const chosen = await findOldApp("old", "jotter", [], () => "from ../notes: notes/web");
      assert.equal(chosen.name, "notes_web_1");
      const copied = await findOldApp("old", "seedbank", [], () => "from .: alpine/django");
      assert.equal(copied.name, "seeds_django_1");
      const vault = await findOldApp("old", "vault");
      assert.equal(vault.stop, "sudo -n systemctl stop vault.service");
      assert.equal(oldServerOf(vault, "postgres"), undefined);
      await assert.rejects(
        findOldApp("old", "blog"),
        /rename the right one of these to blog: wiki/,
      );
    });
  });

  it("goes back: starts the old app, and sends it all requests now and after pulumi up", () =>
    withHost([container("notes")], async (changes, directory) => {
      const previous = { url: "http://10.69.1.20:8080", percent: 0 };
      const apps = { notes: { image: "ghcr.io/acme/notes:1", port: 80, host: "notes", previous } };
      const file = join(directory, "Pulumi.home.yaml");
      writeFileSync(file, stringify({ config: { "bramble:apps": apps } }));
      const asked: string[] = [];
      const app = {
        ...{ stack: "home", directory, app: "notes", namespace: "apps", cluster: [] },
        config: configSchema.parse({ apps }),
        print: () => undefined,
        kubectl: (args: readonly string[]) => Promise.resolve(String(asked.push(args.join(" ")))),
        attached: () => Promise.resolve(0),
        workload: { kind: "Deployment", metadata: { name: "notes", uid: "1" } },
      };
      const back = { from: "old", back: true };
      assert.equal(await migrateApp(app, { ...back, confirm: () => Promise.resolve(false) }), 1);
      assert.equal(changes(), "");
      await migrateApp(app, { ...back, confirm: () => Promise.resolve(true) });
      assert.equal(changes(), "podman start notes\n");
      assert.match(
        asked.join("\n"),
        /^patch traefikservices\.traefik\.io notes-previous .*"value":100/,
      );
      assert.match(readFileSync(file, "utf8"), /percent: 100/);
    }));

  it("stops the old clients of a database server before it, and nothing else", () => {
    const containers = ["store", "web", "other"].map((name) =>
      container(name, {}, { "com.docker.compose.project": "notes" }),
    );
    return withHost(containers, async (changes, directory) => {
      const config = configSchema.parse({
        apps: {
          store: { image: "redis:8", networks: ["notes"] },
          web: { image: "acme/web:1", networks: ["notes"] },
          other: { image: "acme/other:1" },
        },
      });
      const items = ownAppSpecs(config.apps).map((spec) => renderDeployment(spec));
      const status = { replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
      const kubectl = (args: readonly string[]) =>
        Promise.resolve(
          JSON.stringify(
            args.includes("--all-namespaces") ? { items } : { metadata: {}, spec: {}, status },
          ),
        );
      await migrateApp(
        {
          stack: "home",
          directory,
          app: "store",
          namespace: "apps",
          cluster: [],
          config,
          kubectl,
          workload: await findWorkload(kubectl, config, "store"),
          print: () => undefined,
          attached: () => Promise.resolve(0),
        },
        { from: "old", back: false, confirm: () => Promise.resolve(true) },
      );
      assert.equal(changes(), "podman stop web\npodman stop store\n");
    });
  });

  it("moves apps that share a volume together, with sidecars and writable files, and no folder of a NAS", () =>
    withHost([], async (changes, directory) => {
      const image = "ghcr.io/acme/notes:1";
      const writable = { text: "first", writable: true };
      const config = configSchema.parse({
        apps: {
          notes: {
            image,
            volumes: {
              "/data": { size: "1Gi", name: "common" },
              "/photos": { nfs: "nas:/photos" },
            },
            files: { "/data/app.ini": writable, "/etc/loose.ini": writable },
            sidecars: { vpn: { image, volumes: { "/keys": { size: "1Gi" } } } },
          },
          worker: {
            image,
            volumes: { "/in": { name: "common", subPath: "queue/in", readOnly: true } },
          },
        },
      });
      const files = {
        "data/page": "a page",
        "data/app.ini": "",
        "app.ini": "inner",
        "loose.ini": "loose",
        "photos/cat": "a cat",
        "keys/key": "a key",
        "in/task": "a task",
      };
      for (const [path, text] of Object.entries(files)) {
        mkdirSync(join(directory, "old", path, ".."), { recursive: true });
        writeFileSync(join(directory, "old", path), text);
      }
      const mounting = (name: string, ...paths: string[]) => ({
        ...container(name),
        Mounts: paths.map((path) => ({
          Source: join(directory, "old", basename(path)),
          Destination: path,
        })),
      });
      const containers = [
        mounting("notes", "/data", "/photos", "/data/app.ini", "/etc/loose.ini"),
        mounting("vpn", "/keys"),
        mounting("worker", "/in"),
      ];
      writeFileSync(join(directory, "containers"), JSON.stringify(containers));
      const items = ownAppSpecs(config.apps).map((spec) => renderDeployment(spec));
      writeFileSync(join(directory, "workloads"), JSON.stringify({ items }));
      const kubectl = `#!/usr/bin/env bash
        case " $* " in
          *" exec "*) while [ "$1" != -- ]; do shift; done; shift; exec "\${@/#\\/claims/${directory}/claims}" ;;
          *" --all-namespaces "*) cat ${directory}/workloads ;;
          *" get pods "*) echo '{"items":[{"status":{"conditions":[{"type":"ContainersReady","status":"True"}]}}]}' ;;
          *"/deployments/"*) echo '{"metadata":{},"spec":{},"status":{"replicas":1,"updatedReplicas":1,"availableReplicas":1}}' ;;
          *" --raw "*) echo '{}' ;;
          *" replace "*) cat >/dev/null ;;
        esac`;
      writeFileSync(join(directory, "kubectl"), kubectl, { mode: 0o755 });
      const running = {
        stack: "home",
        directory,
        app: "notes",
        namespace: "apps",
        cluster: [],
        config,
      };
      const reach = kubectlWith("/dev/null", undefined);
      const workload = await findWorkload(reach, config, "notes");
      await migrateApp(
        {
          ...running,
          workload,
          kubectl: reach,
          print: () => undefined,
          attached: () => Promise.resolve(0),
        },
        { from: "old", back: false, confirm: () => Promise.resolve(true) },
      );
      const copied = execFileSync("grep", ["-r", "", "."], {
        cwd: join(directory, "claims"),
        encoding: "utf8",
      });
      assert.deepEqual(copied.trim().split("\n").sort(), [
        "./common/app.ini:inner",
        "./common/page:a page",
        "./common/queue/in/task:a task",
        "./notes-vpn-keys/key:a key",
        "./notes-writable-files/etc/loose.ini:loose",
      ]);
      assert.equal(changes(), "podman stop notes\npodman stop vpn\npodman stop worker\n");
    }));
});
