import assert from "node:assert/strict";
import { choiceVariable } from "../../../components/volumeMoves/copies";
import { deleteLeftovers } from "../../../operations/apps/removed/delete";
import type { Folder } from "../../../operations/apps/removed/folders";
import { ownersIn } from "../../../operations/apps/removed/owners";
import { restoreAppData } from "../../../operations/apps/restore";
import { rollBackData } from "../../../operations/apps/rollbackData";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { withFolder } from "../folders";
import { Disasters } from "./Disasters";
import type { Ended, Trouble } from "./FakeStack";
import { contentsOf } from "./MoveJobs";
import { Household, nas, shopWith } from "./moves";

/** Where the stack file wants the shop's volume. `disk` is any host's. */
export type Place = "nas" | "disk" | "pi-2" | "pi-3";

const tag = "apps.shop-data";

interface ExportJob {
  readonly spec?: { template: { spec: { containers: [{ command: string[] }] } } };
}

/**
 * The owner of a shop, to whom things happen, and who does what the manual and the messages say.
 * {@link check} holds Bramble to its promise: every acknowledged write is in the app, or the owner has
 * been told where it is, or it was lost with hardware after the last backup, or given up on request.
 */
export class Owner {
  readonly home: Household;
  readonly disasters: Disasters;
  place: Place = "pi-2";
  version = 1;
  hasShop = true;
  nfs: typeof nas & { state?: string; generation?: number; discardVolumes?: string[] } = nas;
  /** The cluster is from a snapshot, and no `pulumi up` has succeeded since. */
  private isRestored = false;
  private readonly snapshots: (() => void)[] = [];
  /** The writes in folders that a message has named. */
  private readonly told = new Set<number>();
  private readonly history: object[] = [];

  constructor(folder: string) {
    this.home = new Household(folder);
    this.disasters = new Disasters(this.home.cluster);
  }

  get cluster() {
    return this.home.cluster;
  }

  private get apps() {
    const { place, version, hasShop } = this;
    const [row, volume] = [
      place.startsWith("pi-") ? { node: place } : {},
      { shared: place === "nas" },
    ];
    return hasShop ? shopWith(row, volume, String(version)) : {};
  }

  wait(seconds = 5): Promise<unknown> {
    return this.cluster.run(() => false, seconds);
  }

  /** One `pulumi up` of the stack file as it is. */
  async up(trouble?: Trouble, isPreview = false): Promise<Ended> {
    const { home, apps, nfs } = this;
    home.stack.file = { ...home.stack.file, storage: { nfs } };
    if (this.isRestored && !isPreview) home.stack.refresh();
    home.transcript.push(`# ${JSON.stringify([this.place, this.hasShop, nfs])}`);
    this.history.unshift({ config: { "bramble:apps": { value: JSON.stringify(apps) } } });
    const ended = this.read(await home.up(apps, trouble, isPreview));
    if (ended.error !== "" || isPreview) return ended;
    // The manual has the owner delete an app that only the snapshot has.
    for (const kind of this.isRestored && !this.hasShop ? ["deployments", "cronjobs"] : [])
      for (const one of this.cluster.all(kind)) this.cluster.remove(kind, one);
    this.isRestored = false;
    return ended;
  }

  /** Runs `up`, and does what its error says, until the stack file holds. */
  async deploy(prefers: "first" | "last" = "first"): Promise<void> {
    const wanted = { place: this.place, hasShop: this.hasShop };
    for (let runs = 0; runs < 6; runs += 1) {
      const { error } = await this.up().finally(() =>
        Reflect.deleteProperty(process.env, choiceVariable),
      );
      if (error !== "") this.follow(error, prefers);
      else if (this.place !== wanted.place || this.hasShop !== wanted.hasShop)
        Object.assign(this, wanted);
      else {
        await this.home.stack.settle();
        assert.equal(this.cluster.serving("shop").length, Number(this.hasShop), "the shop is down");
        this.check();
        return;
      }
    }
    assert.fail("the advice leads in a circle");
  }

  private follow(error: string, prefers: "first" | "last"): void {
    const copies = [...error.matchAll(/^ {2}(\S+) \(last written/gm)].map(([, folder]) => folder);
    const [, host] = /is on (pi-\d), and can move only once/.exec(error) ?? [];
    const present = this.cluster.folder("shop-data").split(":")[0] ?? "";
    if (copies.length > 0) process.env[choiceVariable] = copies.at(prefers === "first" ? 0 : -1);
    else if (error.includes("discardVolumes"))
      this.nfs = { ...this.nfs, discardVolumes: ["apps/shop-data"] };
    else if (error.includes("set `shared: true` for one run")) this.place = "nas";
    else if (error.includes("remove `shared`") || host) this.place = "disk";
    else if (/as it was|once in the old place/.test(error))
      this.place = present.startsWith("nas") ? "nas" : "disk";
    else assert.fail(`no advice that helps: ${error}`);
  }

  /** Has a snapshot taken in some seconds, which may be in the middle of the next run. */
  snapshot(seconds = 0): void {
    const [{ cluster }, due] = [this, this.cluster.second + seconds];
    const take = () => this.snapshots.push(cluster.snapshot());
    if (seconds === 0) take();
    else cluster.loops.push(() => cluster.second === due && take());
  }

  /** `bramble cluster restore`. */
  restore(index = -1): void {
    const { snapshots } = this;
    const putBack = snapshots.at(index % snapshots.length);
    if (putBack === undefined) return;
    this.home.transcript.push("$ cluster restore");
    putBack();
    this.disasters.afterRestore();
    this.isRestored = true;
  }

  /** All hosts are lost, and `cluster restore --everything` runs up to its `pulumi up`. */
  restoreEverything(index = -1): void {
    if (this.snapshots.length === 0) return;
    this.lose(...this.cluster.hosts);
    this.restore(index);
    this.home.stack.forget();
  }

  /** The last step of `cluster restore --everything`, after its `pulumi up`. */
  async restoreRest(): Promise<void> {
    const { cluster, home } = this;
    if (!this.hasShop || cluster.newest(tag) === undefined) return;
    const choice = { filled: new Map(), snapshot: cluster.time.slice(0, 19) };
    const { said, error } = await home.stack.command("shop", (app) =>
      restoreAppData({ ...app, ...choice, confirm: () => Promise.resolve(true) }),
    );
    home.transcript.push("$ the rest of --everything", said);
    assert.equal(error, "");
  }

  /** A host dies, and gets `state: gone` or a new disk. `pulumi up` begins with the hosts. */
  loseHost(host: string, target: string): void {
    this.lose(host);
    this.disasters.reassign(host, target);
    if (this.place === host && target !== host)
      this.place = target === "pi-1" ? "disk" : (target as Place);
  }

  /** The NAS dies, and the owner edits the stack file. */
  loseNas(next: "none" | "same address" | "other address"): void {
    const { server, state, generation = 1 } = this.nfs;
    this.lose(server);
    if (next !== "same address" || state === "gone") this.cluster.silent.add(server);
    if (next === "none" && this.place === "nas") this.place = "disk";
    const address = this.cluster.silent.has(server) ? `nas${generation + 1}` : server;
    this.nfs =
      next === "none"
        ? { ...this.nfs, state: "gone" }
        : { ...nas, server: address, generation: generation + 1 };
  }

  /** Ends the cluster. `pulumi destroy` makes a last backup, and a lost cluster does not. */
  async destroy(how: "destroy" | "hosts lost"): Promise<void> {
    const { cluster, home } = this;
    home.transcript.push(`$ ${how}`);
    if (how === "hosts lost") this.lose(...cluster.hosts);
    else {
      cluster.isWritten = false;
      await this.disasters.backUp();
      cluster.isWritten = true;
    }
    this.disasters.blank();
    // Pulumi has made the class by the time that it makes a claim.
    cluster.applyStorage(home.stack.config);
    this.disasters.findVolumes();
    home.stack.forget();
    this.isRestored = false;
  }

  /** `apps rollback shop --data`, which gives up the writes since the time that it prints. */
  async rollBack(): Promise<void> {
    const { cluster, home } = this;
    const ended = await home.stack.command("shop", (app) => {
      const print = (text: string) => {
        const [, time] = /: as of (\S+Z);/.exec(text) ?? [];
        const isMade = (one: { time: string }) => Date.parse(one.time) <= Date.parse(time ?? "");
        if (time) cluster.requested.add(cluster.backups.findLast(isMade));
        app.print(text);
      };
      return rollBackData({ ...app, print }, () => Promise.resolve(true));
    });
    home.transcript.push("$ apps rollback --data", ended.said, ended.error);
    cluster.requested.clear();
    const { shop } = home.stack.file["apps"] as { shop: { image: string } };
    this.version = Number(shop.image.split(":")[1]);
  }

  /** `bramble apps delete`, which the owner confirms without reading. */
  async deleteLeftovers(app = "shop"): Promise<Ended> {
    const { cluster, home, history } = this;
    const folders = [...cluster.data.keys()].flatMap((key): Folder | [] => {
      const [, host = "", path] = /^(pi-\d):(.*_shop-data[^/]*)$/.exec(key) ?? [];
      const measure = () => Promise.resolve(1);
      const examine = () => Promise.resolve(contentsOf(cluster.data.get(key)));
      const hasMark = (mark: string) => Promise.resolve(this.hasMark(key, mark));
      const remove = () => Promise.resolve(key).then(this.deleteFolder.bind(this));
      return path === undefined ? [] : { tag, host, path, measure, examine, hasMark, remove };
    });
    const ended = await home.stack.command("shop", (running) => {
      const context = { ...running, api: cluster.process().api, kubectl: this.exportJobs() };
      const options = { app, backups: false, confirm: () => Promise.resolve(true) };
      const disks = { folders, silent: new Map() };
      return deleteLeftovers(context, options, ownersIn(running.config, history), disks);
    });
    home.transcript.push(`$ apps delete ${app}`, ended.said, ended.error);
    return this.read(ended);
  }

  /** Stands in for nfs-folder.py in the Jobs of `apps delete`. */
  private exportJobs(): Kubectl {
    const { cluster } = this;
    let log = {};
    return ([verb], input = "{}") => {
      const { spec } = (JSON.parse(input) as ExportJob).spec?.template ?? {};
      const [, , , action, path = "", , mark = ""] = spec?.containers[0].command ?? [];
      const [, server = ""] = /"server":"(\w+)"/.exec(input) ?? [];
      const key = `${server}:${path}`;
      if (cluster.silent.has(server)) return Promise.reject(new Error("mount.nfs: timed out"));
      const named = [...cluster.data.keys()].filter((one) => one.split(".unused-")[0] === key);
      const names = named
        .map((one) => one.replace(/.*\//, ""))
        .filter((one) => !one.startsWith("."));
      if (action) log = { names, bytes: 1, ...contentsOf(cluster.data.get(key)) };
      if (action === "marks") log = { names: this.hasMark(key, mark) ? [mark] : [] };
      if (action === "delete") this.deleteFolder(key);
      const status = { conditions: [{ type: "Complete", status: "True" }] };
      return Promise.resolve(
        JSON.stringify(verb === "logs" ? log : { items: [], metadata: {}, status }),
      );
    };
  }

  private hasMark(key: string, mark: string): boolean {
    return this.cluster.data.get(key)?.marks?.includes(Number(mark)) === true;
  }

  private deleteFolder(key: string): void {
    const { data, moveJobs } = this.cluster;
    moveJobs.hadApps.add(key.replace(/[^/]+$/, ""));
    // The owner has been told of what a restore has kept inside a volume, and deletes that volume.
    for (const [inner, { writes }] of data)
      if (inner.startsWith(`${key}/`)) {
        data.delete(inner);
        this.excuse(writes, "deleted on request");
      }
    const { writes = [] } = data.get(key) ?? {};
    data.delete(key);
    if (!this.hasShop && !key.includes(".unused-")) this.excuse(writes, "deleted on request");
  }

  private lose(...places: readonly string[]): void {
    this.home.transcript.push(`# ${places.join(", ")} lost`);
    const onDisks = [...this.cluster.data].filter(([key]) =>
      places.includes(key.split(":")[0] ?? ""),
    );
    for (const place of places) this.disasters.wipe(place);
    this.excuse(
      onDisks.flatMap(([, { writes }]) => writes),
      "lost with hardware",
    );
  }

  /** Excuses those of these writes that no folder has any more, and that the last backup lacks. */
  private excuse(
    writes: readonly number[],
    why: "lost with hardware" | "deleted on request",
  ): void {
    const { cluster } = this;
    const left = new Set(this.inFolders.concat(cluster.newest(tag)?.writes ?? []));
    const gone = writes.filter((write) => !left.has(write));
    cluster.writes.excuse(tag, gone, why, cluster.second);
  }

  private get inFolders(): number[] {
    return [...this.cluster.data.values()].flatMap(({ writes }) => writes);
  }

  private read(ended: Ended): Ended {
    const { data, fills } = this.cluster;
    const notes = fills.splice(0);
    const words = new Set(
      [ended.said, ended.error, ...notes].flatMap((text) =>
        text
          .split("\n")
          .flatMap((line) =>
            /^(looking|freeing|renaming|measuring)/.test(line) ? [] : line.split(" "),
          ),
      ),
    );
    this.home.transcript.push(...notes);
    for (const [key, { writes }] of data)
      // A copy that the owner has left keeps its name, with an ending.
      if (words.has(key) || words.has(key.replace(/\.unused-\w+$/, "")))
        for (const write of writes) this.told.add(write);
    return ended;
  }

  /** @param isDeployed false: the owner has yet to run `pulumi up`, as the last command has said. */
  check(isDeployed = true): void {
    const { cluster } = this;
    this.read({ said: "", error: "" } as Ended);
    assert.deepEqual(cluster.faults, []);
    const anywhere = this.inFolders.concat(cluster.backups.flatMap(({ writes }) => writes));
    assert.deepEqual(cluster.writes.missing(tag, anywhere), [], "these writes are nowhere");
    // What a removed app gets back shows when it is added again, at the latest at the end.
    if (!isDeployed || !this.hasShop) return;
    const missing = cluster.writes.missing(tag, [...cluster.contentOf(tag).writes, ...this.told]);
    assert.equal(
      missing.length,
      0,
      `the shop lacks ${missing.length} writes, and nobody has said so`,
    );
  }

  /** The shop serves with every write that no disk has taken along. */
  checkComplete(): void {
    assert.equal(this.cluster.serving("shop").length, 1, "the shop is down");
    this.home.checkWrites();
  }
}

export const withOwner = (place: Place, story: (owner: Owner) => Promise<void>): Promise<void> =>
  withFolder(async (folder) => {
    const owner = Object.assign(new Owner(folder), { place });
    try {
      await owner.deploy();
      await story(owner);
    } catch (cause) {
      const said = owner.home.transcript.join("\n").split("\n");
      const lines = said.filter((line) => line && !/^\w+ing /.test(line));
      throw new Error([(cause as Error).message, ...lines].join("\n"), { cause });
    }
  });
