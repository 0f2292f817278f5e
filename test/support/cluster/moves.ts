// Stories in which volumes move, and what has to hold at their end.
import assert from "node:assert/strict";
import { wantedVolumes } from "../../../components/volumeMoves/wanted";
import { withFolder } from "../folders";
import { hostRow } from "../program";
import { type Ended, FakeStack, shop, type Trouble } from "./FakeStack";
import { client, store } from "./groups";
import { placeOf, StorageCluster } from "./StorageCluster";

export type Apps = Readonly<Record<string, object>>;

/** The shop with one volume, `shop-data`, and no database. */
export const shopWith = (row: object = {}, volume: object = {}, version = "1") => ({
  shop: shop(version, { uses: [], volumes: { "/data": { size: "1Gi", ...volume } }, ...row }),
});

/** The hosts and the NAS of a `StorageCluster`. */
export const threeHosts = [1, 2, 3].map((number) => hostRow(number, "server"));
export const nas = { server: "nas", path: "/export" };

const twoVolumes = { volumes: { "/data": { size: "1Gi" }, "/photos": { size: "2Gi" } } };

/** The apps before and after a change. Without `node`, a volume begins on pi-2. */
export const shapes = {
  "to another host": [shopWith({ node: "pi-2" }), shopWith({ node: "pi-3" })],
  "to the NAS": [shopWith(), shopWith({}, { shared: true })],
  "from the NAS": [shopWith({}, { shared: true }), shopWith({ node: "pi-3" })],
  "to a class on the same disk": [shopWith(), shopWith({}, { storageClass: "local-path-retain" })],
  "of two volumes": [shopWith(twoVolumes), shopWith({ ...twoVolumes, node: "pi-3" })],
  "of a database server": [
    { store: store("8.1"), ...shopWith(client) },
    { store: { ...store("8.1"), node: "pi-3" }, ...shopWith(client) },
  ],
} satisfies Record<string, [Apps, Apps]>;

/** A stack whose apps `shop` and `mailer` are written to throughout. */
export class Household {
  readonly cluster = new StorageCluster();
  readonly stack: FakeStack;
  readonly transcript: string[] = [];
  /** The last write that each folder has got from an app. */
  private readonly written = new Map<string, number>();

  constructor(folder: string) {
    const { cluster, written } = this;
    this.stack = new FakeStack(folder, cluster);
    this.stack.file = { hosts: threeHosts, storage: { nfs: nas } };
    cluster.writers = ["shop", "mailer"];
    cluster.isWritten = true;
    let seen = 0;
    cluster.loops.push(() => {
      for (; seen < cluster.acknowledged.length; seen += 1)
        for (const tag of cluster.acknowledged[seen] ?? [])
          written.set(cluster.folder(tag.replace("apps.", "")), seen + 1);
    });
  }

  async up(apps: Apps, trouble?: Trouble, isPreview = false): Promise<Ended> {
    const ended = await this.stack.up({ ...this.stack.file, apps }, trouble, isPreview);
    this.transcript.push(`$ up (${ended.seconds} s)`, ended.said, ended.error);
    return ended;
  }

  /** Runs `up`, which has to succeed, and checks the result. */
  async deploy(apps: Apps): Promise<Ended> {
    const ended = await this.up(apps);
    assert.equal(ended.error, "", ended.error);
    await this.check();
    return ended;
  }

  /** All folders of a claim, such as `pi-3` for the one in use and `pi-2 unused` for an old copy. */
  folders(claim = "shop-data"): string[] {
    const pattern = new RegExp(`^(.+):.*[_/]${claim}(?:\\.([a-z]+).*)?$`);
    const found = [...this.cluster.data.keys()].filter((key) => pattern.test(key));
    return found.map((key) => key.replace(pattern, "$1 $2").trim()).sort();
  }

  /** The stack file holds, the apps serve with all their writes, and no move has left anything. */
  async check(): Promise<void> {
    const { cluster, stack } = this;
    await stack.settle();
    for (const { name, pin, accessMode, storageClass } of wantedVolumes(stack.config)) {
      const { spec } = cluster.claim(name) ?? assert.fail(`${name} has no claim`);
      const wanted = storageClass ?? "local-path";
      assert.deepEqual([spec.accessModes, spec.storageClassName], [[accessMode], wanted]);
      this.checkWrites(name);
      const volume = cluster.volume(name);
      if (volume === undefined) continue;
      const [place] = placeOf(volume).split(":");
      assert.equal(
        place,
        wanted === "nfs-client" ? stack.config.storage.nfs?.server : (pin?.host ?? place),
      );
      const found = this.folders(name).filter((one) => !one.endsWith("unused"));
      assert.deepEqual(found, [place], `${name} has the folders ${found.join()}`);
      const policy = wanted === "local-path" ? "Delete" : "Retain";
      assert.equal(volume.spec.persistentVolumeReclaimPolicy, policy, "the policy has changed");
    }
    for (const [app, { enabled, schedule }] of Object.entries(stack.config.apps))
      if (enabled && !schedule) assert.ok(cluster.serving(app).length > 0, `${app} is down`);
    const left = [...cluster.all("persistentvolumeclaims"), ...cluster.all("configmaps")];
    assert.doesNotMatch(left.map(({ metadata }) => metadata.name).join(), /\.(incoming|moving)/);
    this.checkOldCopies();
  }

  checkWrites(claim = "shop-data"): void {
    const [{ cluster }, tag] = [this, `apps.${claim}`];
    const missing = cluster.writes.missing(tag, cluster.contentOf(tag).writes);
    assert.equal(missing.length, 0, `${claim} lacks ${missing.length} writes`);
  }

  /** Each folder that an app has left is still there, with a volume that tells of it. */
  private checkOldCopies(): void {
    const { cluster } = this;
    for (const volume of cluster.volumes.filter(({ status }) => status?.phase !== "Bound")) {
      const { claimRef, persistentVolumeReclaimPolicy: policy } = volume.spec;
      const state = [claimRef?.name, volume.status?.phase, policy].join();
      assert.match(state, /\.unused,Released,Retain$/, `a volume is left as ${state}`);
      assert.ok(cluster.data.has(placeOf(volume)), `${placeOf(volume)} is missing`);
    }
    const known = cluster.volumes.map(placeOf);
    for (const [folder, last] of this.written) {
      const has = (one: string) =>
        one.startsWith(folder) && cluster.contentOf(one).writes.includes(last);
      assert.ok(known.some(has), `the old copy in ${folder} is lost`);
    }
  }
}

export const withHousehold = <T>(apps: Apps, story: (home: Household) => Promise<T>): Promise<T> =>
  withFolder(async (folder) => {
    const home = new Household(folder);
    try {
      await home.deploy(apps);
      const result = await story(home);
      assert.deepEqual(home.cluster.faults, []);
      return result;
    } catch (cause) {
      const lines = [(cause as Error).message, ...home.transcript].filter(Boolean);
      throw new Error(lines.join("\n"), { cause });
    }
  });

/** What interrupts a move, and what the user does then. */
export interface Mishap {
  readonly by: NonNullable<Trouble["interrupted"]>["by"];
  readonly host?: string;
  /** The next run comes before the restorer has started the apps. */
  readonly isHurried?: boolean;
  readonly isTakenBack?: boolean;
}

/** Interrupts a move. Whatever that has done, the next run succeeds and no write is lost. */
export const interruptMove = (
  shape: keyof typeof shapes,
  { by, host, isHurried, isTakenBack }: Mishap,
  step: number | RegExp,
) =>
  withHousehold(shapes[shape][0], async (home) => {
    const [before, after] = shapes[shape];
    home.cluster.mortal = host ?? "";
    const ended = await home.up(after, { interrupted: { by, step } });
    assert.ok(ended.said.includes(`(${by}: `), "the step was not reached");
    if (host && ended.error) assert.ok(ended.error.includes(host), "the dead host is not named");
    if (by === "sleep") assert.ok(ended.seconds < 240, "the run fights with the restorer");
    if (!isHurried) await home.stack.settle();
    const next = isTakenBack ? before : after;
    assert.equal((await home.up(next, {}, true)).error, "", "the next preview fails");
    await home.deploy(next);
    assert.ok(home.cluster.acknowledged.length > 0);
  });
