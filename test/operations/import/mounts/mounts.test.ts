import assert from "node:assert/strict";
import { ownZone } from "../../../../config/values/schedules";
import { resolve } from "node:path";
import * as fc from "fast-check";
import { parseConfig } from "../../../../config/read/parse";
import type { Fields, Project } from "../../../../operations/import/model";
import { translateMounts } from "../../../../operations/import/mounts/mounts";
import { withFiles } from "../../../support/files";

const stack = {
  hosts: [{ name: "pi-1", address: "192.0.2.11", role: "server" }],
  network: {
    domain: "home.example.com",
    pools: [{ name: "services", addresses: ["192.0.2.150-192.0.2.180"] }],
    ingressAddress: "192.0.2.150",
  },
  storage: { nfs: { server: "192.0.2.5", path: "/export/home" } },
  ssh: { requireHostKeys: false },
  ops: { appBackups: { nfs: { server: "192.0.2.6", path: "/copies" } } },
};

interface Given extends Partial<Pick<Project, "volumes" | "secrets" | "configs">> {
  readonly files?: Readonly<Record<string, string>>;
  readonly answers?: Readonly<Record<string, string>>;
  readonly apps?: Fields;
  readonly cluster?: Fields;
  readonly imageVolumes?: readonly string[];
}

type Services = Readonly<Record<string, Fields & { readonly volumes?: readonly string[] }>>;

/** Translates services with `volumes` in the short form, and checks that the stack takes the result. */
function translated(services: Services, given: Given = {}) {
  const { files = {}, answers = {}, apps = {}, imageVolumes } = given;
  return withFiles(files, async (folder) => {
    const long = (short: string) => {
      const [name = "", target, mode] = short.split(":");
      const [type, source] = /^[./]/.test(name)
        ? ["bind", resolve(folder, name)]
        : ["volume", name];
      return { type, source, target, read_only: mode === "ro" };
    };
    const placed = (section: Project["secrets"] = {}) =>
      Object.fromEntries(
        Object.entries(section).map(([name, { file, ...rest }]) => [
          name,
          typeof file === "string" ? { file: resolve(folder, file) } : rest,
        ]),
      );
    const project: Project = {
      name: "home",
      folder,
      services: Object.entries(services).map(([name, values]) => ({
        name,
        values: { ...values, volumes: values.volumes?.map(long) },
        at: (key) => `${name}.${key}`,
      })),
      networks: {},
      volumes: given.volumes ?? {},
      secrets: placed(given.secrets),
      configs: placed(given.configs),
      variables: {},
      notes: [],
    };
    const { config, problems: before } = parseConfig({
      ...stack,
      apps,
      ...(given.cluster && { cluster: given.cluster }),
    });
    assert.ok(config, JSON.stringify(before));
    const asked: string[] = [];
    const result = await translateMounts(project, {
      config,
      placements: new Map(project.services.map((service) => [service, { app: service.name }])),
      imageVolumes: () => imageVolumes,
      taken: new Set(),
      ask: (id, question, fallback, expected) => {
        asked.push(question);
        const problem = expected?.problem?.(answers[id] ?? "volume");
        return problem
          ? Promise.reject(new Error(problem))
          : Promise.resolve(answers[id] ?? fallback);
      },
    });
    const all = [...result.values()];
    const rows = [...result].map(([{ name }, { volumes, files: own, devices, needsNode }]) => {
      const node = needsNode ? { node: "pi-1" } : {};
      return [name, { image: "example.com/app:1", volumes, files: own, devices, ...node }] as const;
    });
    const { problems } = parseConfig({ ...stack, apps: { ...apps, ...Object.fromEntries(rows) } });
    assert.deepEqual(problems, []);
    assert.ok(all[0]);
    const notes = all
      .flatMap((one) => one.notes.map(({ place, text }) => `${place}: ${text}`))
      .join("\n");
    return { ...all[0], all, asked, notes: notes.replaceAll(folder, ".") };
  });
}

const one = (volumes: readonly string[], given?: Given) => translated({ shop: { volumes } }, given);

const size = "5Gi";

describe("mounts of an import", () => {
  it("keeps volumes and missing folders, whatever their names", async () => {
    const mounts = ["data:/data", "./flows:/home/.flows", "./conf.d:/etc/conf.d:ro", ":/cache"];
    const { volumes, asked, hasData } = await one(mounts, {
      imageVolumes: ["/data/", "/data/a", "/tmp"],
    });
    assert.deepEqual(volumes, {
      "/data": { size },
      "/home/.flows": { size },
      "/etc/conf.d": { size, readOnly: true },
      "/cache": { size },
      "/data/a": { size },
    });
    assert.deepEqual([asked, hasData], [[], true]);
  });

  it("makes one volume of a shared or nested source", async () => {
    const { all } = await translated({
      shop: { volumes: ["./data:/data"] },
      timer: { volumes: ["./data/in/new:/in:ro", "./database:/db"] },
      copy: { volumes_from: ["shop:ro"] },
    });
    const shared = { name: "shop-data", size };
    assert.deepEqual(
      all.map(({ volumes }) => volumes),
      [
        { "/data": shared },
        { "/in": { ...shared, subPath: "in/new", readOnly: true }, "/db": { size } },
        { "/data": { ...shared, readOnly: true } },
      ],
    );
  });

  it("joins the volume of another app only by its name in Docker", async () => {
    const apps = {
      old: {
        image: "example.com/old:1",
        volumes: {
          "/a": { name: "shop-data", size: "1Gi" },
          "/b": { name: "photos", size: "1Gi" },
        },
      },
    };
    const declared = { data: { name: "home_data" }, photos: { name: "photos", external: true } };
    const { volumes, notes } = await one(["data:/data", "photos:/photos"], {
      apps,
      volumes: declared,
    });
    assert.deepEqual(volumes, {
      "/data": { name: "shop-data-2", size },
      "/photos": { name: "photos" },
    });
    assert.match(notes, /another app has the volume photos/);
  });

  it("mounts NFS, and asks for other shares without showing their password", async () => {
    const declared = {
      music: { driver_opts: { type: "nfs", o: "addr=192.0.2.5,ro,soft", device: ":/music" } },
      scans: { driver_opts: { type: "cifs", o: "password=tulip", device: "//nas/scans" } },
    };
    const { volumes, asked, notes } = await one(["music:/music", "scans:/scans"], {
      volumes: declared,
    });
    assert.deepEqual(volumes, {
      "/music": { nfs: "192.0.2.5:/music", readOnly: true },
      "/scans": { size },
    });
    assert.equal(asked.length, 1);
    assert.match(notes, /not soft\n.*scans: is empty, and not the SMB share/);
    assert.doesNotMatch(notes + asked.join(), /tulip/);
  });

  const places = {
    volume: { name: "shop-example", size, subPath: "new" },
    host: { hostPath: "/mnt/example", subPath: "new" },
    "host:/srv/a": { hostPath: "/srv/a", subPath: "new" },
    "nas.lan:/a": { nfs: "nas.lan:/a", subPath: "new" },
    "media/films": { media: true, subPath: "films/new" },
  };
  for (const [answer, expected] of Object.entries(places)) {
    it(`asks once for a folder of the host, and takes ${answer}`, async () => {
      const mounts = ["/mnt/example:/all", "/mnt/example/new:/new:ro"];
      const { volumes, asked } = await one(mounts, { answers: { "/mnt/example": answer } });
      assert.deepEqual([volumes["/new"], asked.length], [{ ...expected, readOnly: true }, 1]);
    });
  }

  it("refuses an answer that names no folder", async () => {
    await assert.rejects(
      one(["/mnt/example:/a"], { answers: { "/mnt/example": "nas" } }),
      /nas is not <server>/,
    );
  });

  it("has a small folder's files there at the first start", async () => {
    const files = {
      "ro/a.yaml": "a: 1\n",
      "rw/sub/b.yaml": "b: 1\n",
      "rw/hidden/c.yaml": "c: 1\n",
    };
    const result = await one(["./ro:/ro:ro", "./rw:/rw", "other:/rw/hidden"], { files });
    assert.deepEqual(result.volumes, {
      "/ro": { tmpfs: "1Mi" },
      "/rw": { size },
      "/rw/hidden": { size },
    });
    assert.deepEqual(result.files, {
      "/ro/a.yaml": "a: 1\n",
      "/rw/sub/b.yaml": { text: "b: 1\n", writable: true },
    });
  });

  it("keeps scripts executable, written files writable, and every byte", async () => {
    const files = {
      start: "#!/bin/sh\nexec shop\n",
      "shop.db": "",
      "a.ini": "\uFEFFa = 1\r\n",
      logo: "\0\x01",
    };
    const result = await one(
      ["./start:/start", "./shop.db:/shop.db", "./a.ini:/a.ini:ro", "./logo:/logo:ro"],
      { files },
    );
    assert.deepEqual(result.files, {
      "/start": { text: files.start, executable: true },
      "/shop.db": { text: "", writable: true },
      "/a.ini": files["a.ini"],
      "/logo": { secret: "shopLogo", base64: true },
    });
    assert.deepEqual([...result.secrets], [["shopLogo", "AAE="]]);
  });

  it("leaves databases and what Pulumi cannot pass on to the migration", async () => {
    const large = "a line\n".repeat(7000);
    const files = {
      "data/a.yaml": "a: 1\n",
      "data/main": "SQLite format 3\0",
      "a.txt": large,
      "b.txt": large,
    };
    const mounts = [
      "./data:/data",
      "./a.txt:/a.txt:ro",
      "./b.txt:/b.txt:ro",
      "./c.db:/c.db",
      "./d.conf:/d.conf",
    ];
    const result = await one(mounts, { files });
    assert.deepEqual(result.files, { "/a.txt": large, "/c.db": { text: "", writable: true } });
    assert.match(
      result.notes,
      /\/data: starts empty, because .\/data has main, which is a database: .*migrate shop/,
    );
    assert.match(result.notes, /\/b.txt: left out, because .\/b.txt is too large/);
    assert.match(result.notes, /\/c.db: starts empty.*migrate shop/);
    assert.match(result.notes, /\/d.conf: left out, because .\/d.conf is missing/);
  });

  it("encrypts secrets, and files in doubt", async () => {
    const shop = {
      volumes: ["./word:/word:ro", "./a.env:/a.env:ro", "./b.conf:/b.conf:ro"],
      environment: { DB_PASS: "tulip-7" },
      secrets: [{ source: "signer" }, { source: "outer", target: "/outer" }],
      configs: [{ source: "hook", mode: "0555" }],
    };
    const { files, secrets, notes } = await translated(
      { shop },
      {
        files: {
          word: "tulip\n",
          "a.env": "A=1\nB=2\n",
          "b.conf": "login ann tulip-7\n",
          signer: "a rose\n",
        },
        secrets: { signer: { file: "signer" }, outer: { external: true } },
        configs: { hook: { content: "echo done" } },
      },
    );
    assert.deepEqual(files, {
      "/run/secrets/signer": { secret: "shopSigner" },
      "/outer": { secret: "shopOuter" },
      "/hook": { text: "echo done", executable: true },
      "/word": { secret: "shopWord" },
      "/a.env": { secret: "shopAEnv" },
      "/b.conf": { secret: "shopBConf" },
    });
    assert.deepEqual(
      [secrets.get("shopSigner"), secrets.get("shopOuter")],
      ["a rose\n", undefined],
    );
    assert.doesNotMatch(notes, /tulip|rose/);
  });

  it("refuses a secret whose file is missing, as Compose does", async () => {
    const result = translated({ shop: { secrets: ["a"] } }, { secrets: { a: { file: "a.txt" } } });
    await assert.rejects(result, /^Error: shop.secrets: .*a.txt is missing here/);
  });

  it("mounts parts of the host's system, but never its container engine", async () => {
    const engines = ["/var/run/docker.sock", "/run/user/1000/podman", "/run", "/var/lib/docker"];
    const paths = [
      "/etc/localtime",
      "/run/dbus",
      "/etc/machine-id",
      "/dev/dri",
      "/var/lib/containers/shop",
    ];
    const result = await one([...engines, ...paths].map((path) => `${path}:${path}:ro`));
    assert.deepEqual(result.volumes, {
      "/run/dbus": { hostPath: "/run/dbus", readOnly: true },
      "/etc/machine-id": { hostPath: "/etc/machine-id", type: "File", readOnly: true },
      "/var/lib/containers/shop": { size, readOnly: true },
    });
    assert.deepEqual([result.devices, result.environment], [["/dev/dri"], { TZ: ownZone() }]);
    for (const path of engines) assert.ok(result.notes.includes(`${path}: left out`), path);
  });

  it("leaves the host's time zone to cluster.timeZone, but keeps one that is named", async () => {
    const cluster = { timeZone: "Europe/Rome" };
    const after = async (path: string) =>
      (await one([`${path}:/etc/localtime:ro`], { cluster })).environment;
    assert.deepEqual(await after("/etc/localtime"), {});
    assert.deepEqual(await after("/usr/share/zoneinfo/Asia/Tokyo"), { TZ: "Asia/Tokyo" });
    assert.deepEqual(await after("/usr/share/zoneinfo/posix/Japan"), { TZ: "Asia/Tokyo" });
  });

  it("gives memory for tmpfs and shm_size", async () => {
    const { volumes } = await translated({
      shop: { shm_size: "1073741824", tmpfs: ["/a", "/b:ro,size=64m"] },
    });
    assert.deepEqual(volumes, {
      "/dev/shm": { tmpfs: "1Gi" },
      "/a": { tmpfs: "256Mi" },
      "/b": { tmpfs: "64Mi", readOnly: true },
    });
  });

  it("gives a valid stack for any mounts, with each of them carried over or reported", async () => {
    const files = { "a/one.yaml": "a: 1\n", "a/b/two.yaml": "b: 1\n", "c.ini": "c = 1\n" };
    const source = fc.constantFrom(
      "./a",
      "./a/b",
      "./a/one.yaml",
      "./c.ini",
      "./new",
      "data",
      "",
      "/mnt/example",
      "/run/dbus",
    );
    const mount = fc.tuple(
      source,
      fc.constantFrom("/x", "/x/b", "/x-b", "/x/one.yaml", "/y"),
      fc.constantFrom("ro", "rw"),
    );
    const mounts = fc.uniqueArray(mount, { selector: ([, target]) => target });
    await fc.assert(
      fc.property(
        mounts,
        mounts,
        fc.constantFrom("volume", "host"),
        async (first, second, answer) => {
          const volumes = (list: typeof first) => ({
            volumes: list.map((parts) => parts.join(":")),
          });
          const result = await translated(
            { shop: volumes(first), "shop-x": volumes(second) },
            { files, answers: { "/mnt/example": answer } },
          );
          for (const [, target, mode] of first) {
            const [volume, file] = [result.volumes[target], result.files[target]];
            assert.notEqual(volume ?? file, undefined, target);
            if (mode === "ro")
              assert.ok(volume?.readOnly ?? volume?.tmpfs ?? typeof file === "string", target);
          }
        },
      ),
      { seed: 1, numRuns: 60 },
    );
  });
});
