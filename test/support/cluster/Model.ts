import assert from "node:assert/strict";
import { stoppedIn } from "../../../components/backup/restorer/stopped.ts";
import type { RunningApp } from "../../../operations/apps/findApp";
import { labelOfTag } from "../../../operations/apps/removed/tags";
import type { Backup } from "./FakeData";
import { restoreAppData } from "../../../operations/apps/restore";
import { rollBackData } from "../../../operations/apps/rollbackData";
import { withFolder } from "../folders";
import type { FakeCluster, Workload } from "./FakeCluster";
import { type Ended, FakeStack, type Trouble } from "./FakeStack";

export type Apps = Readonly<Record<string, { readonly image: string }>>;

/**
 * A user of a {@link FakeStack} who checks what Bramble promises:
 *
 * - Every acknowledged write is in the live data, and in the newest backup if it is older than that.
 *   `Writes` has the exceptions, write by write.
 * - What a failed version has destroyed is back once an undo has begun.
 * - No stopped app starts on the data of an unfinished restore or migration.
 * - `up` names an app that stays stopped, and one command, which starts it and loses no write.
 * - `up` exits 0 only with the stack file's versions, and no wait is silent or endless.
 */
export class Model {
  readonly cluster: FakeCluster;
  /** What the user has done and read, for the message of a failed check. */
  readonly transcript: string[] = [];
  /** The last stack file that had the app `shop`. */
  private apps: Apps = {};
  /** The second at which the `up` that runs has begun. */
  private upSince: number | undefined;
  private readonly restores = new Set<string>();

  constructor(readonly stack: FakeStack) {
    this.cluster = stack.cluster;
    this.cluster.writers = ["shop", "mailer"];
    this.cluster.isWritten = true;
    this.cluster.loops.push(() => {
      this.noticeUndo();
    });
  }

  async up(apps: Apps, trouble?: Trouble): Promise<Ended> {
    const { cluster, stack } = this;
    if ("shop" in apps) this.apps = apps;
    const images = Object.values(apps).map(({ image }) => image);
    // A preview can refuse a run only while apps are stopped, so the others save its time.
    const preview = this.records.length > 0 ? await stack.up({ apps }, {}, true) : undefined;
    if (preview?.error) return this.read(`preview ${images.join()}`, preview);
    const [began, hadShop] = [(this.upSince = cluster.second), this.hasShop];
    const ended = this.read(`up ${images.join()}`, await stack.up({ apps }, trouble));
    this.upSince = undefined;
    if (ended.error.includes("update is undone") && !ended.error.includes("so its data stays"))
      cluster.writes.oweDestroyed(began);
    if (hadShop && !this.hasShop) this.checkLastBackup();
    if (ended.error === "" && cluster.diedAt === undefined) await this.checkVersions(apps);
    return ended;
  }

  /** `apps restore shop`, which gives up the writes since the newest backup, or the one that it names. */
  async restore(trouble?: Trouble): Promise<Ended> {
    const { cluster, stack } = this;
    let said = "";
    const confirm = () => {
      for (const tag of cluster.data.keys()) {
        const [, time] = new RegExp(`${labelOfTag(tag)}: as of (\\S+)Z`).exec(said) ?? [];
        const isNamed = (one: Backup) =>
          one.tag === tag && one.reason !== "safety" && one.time.startsWith(time ?? "");
        cluster.requested.add(cluster.backups.findLast(isNamed));
      }
      return Promise.resolve(true);
    };
    const work = (app: RunningApp) => {
      const print = (text: string) => {
        said += text;
        app.print(text);
      };
      return restoreAppData({ ...app, print, confirm, confirmMixture: confirm });
    };
    return this.read("restore", await stack.command("shop", work, trouble));
  }

  /** `apps rollback shop --data`, which gives up the writes since the time that it prints. */
  async rollBack(trouble?: Trouble): Promise<Ended> {
    const { backups, requested } = this.cluster;
    const agree = (line: string) => {
      const [, tags = "", time = ""] = /^(.+): as of (\S+Z);/.exec(line) ?? [];
      const made = backups.filter((one) => Date.parse(one.time) <= Date.parse(time));
      for (const tag of tags.split(", ")) requested.add(made.findLast((one) => one.tag === tag));
    };
    return this.rollBackApp("shop", agree, trouble);
  }

  /** `apps restart`. It returns at once. */
  restart(app: string): void {
    const { cluster } = this;
    const live = cluster.get<Workload>("deployments", "apps", app);
    if (live === undefined) return;
    const { metadata, spec } = live.spec.template;
    const annotations = {
      ...metadata?.annotations,
      "kubectl.kubernetes.io/restartedAt": cluster.time,
    };
    const template = { metadata: { ...metadata, annotations }, spec };
    cluster.put("deployments", { ...live, spec: { ...live.spec, template } });
    this.transcript.push(`$ restart ${app}`);
  }

  async wait(seconds: number): Promise<void> {
    await this.cluster.run(() => false, seconds);
  }

  /** Lets the restorer finish, does what `up` says about stopped apps, and checks all data. */
  async check(): Promise<void> {
    const { cluster } = this;
    cluster.diedAt = undefined;
    await cluster.run(() => this.records.every(([, { hold }]) => hold && !hold.isRunning), 400);
    await this.wait(5);
    if (this.stoppedApps.length > 0) await this.release();
    cluster.requested.clear();
    assert.equal(cluster.faults.join("; "), "", cluster.faults[0]);
    for (const [tag, { writes }] of cluster.data) {
      this.checkWrites(tag, cluster.writes.missing(tag, writes));
      const backup = cluster.newest(tag);
      if (backup === undefined) continue;
      this.checkWrites(
        `the backup of ${tag}`,
        cluster.writes.missing(tag, backup.writes, backup.last),
      );
    }
    const pods = cluster.all("pods").filter(({ metadata }) => !metadata.labels?.["job-name"]);
    assert.doesNotMatch(
      JSON.stringify(pods.map(({ status }) => status)),
      /CreateContainerConfigError/,
    );
  }

  get hasShop(): boolean {
    return this.cluster.get("deployments", "apps", "shop") !== undefined;
  }

  private get records() {
    return stoppedIn(this.cluster.ledger.data);
  }

  private get stoppedApps(): string[] {
    return this.cluster
      .all<Workload>("deployments")
      .flatMap(({ metadata, spec }) => (spec.replicas === 0 ? metadata.name : []));
  }

  private async release(): Promise<void> {
    const { error } = await this.up(this.apps);
    if (this.stoppedApps.length === 0) return;
    for (const app of this.stoppedApps)
      assert.match(error, new RegExp(`${app}[\\w, ]* stays stopped`), `up does not name ${app}`);
    const commands = [...new Set(error.match(/bramble apps .*/g))].join();
    const [, app] = /^bramble apps rollback (\w+) --data$/.exec(commands) ?? [];
    assert.ok(app, "up does not name one command");
    await this.rollBackApp(app, () => undefined);
    await this.wait(5);
    assert.deepEqual(this.stoppedApps, [], "the command that up names leaves apps stopped");
  }

  private async rollBackApp(name: string, onLine: (line: string) => void, trouble?: Trouble) {
    const ended = await this.stack.command(
      name,
      (app) => {
        const print = (line: string) => {
          onLine(line);
          app.print(line);
        };
        return rollBackData({ ...app, print }, () => Promise.resolve(true));
      },
      trouble,
    );
    return this.read(`rollback ${name} --data`, ended);
  }

  /** An undo has begun when an `up` has recorded a restore in the ledger. */
  private noticeUndo(): void {
    const { cluster, restores, upSince } = this;
    for (const [key, { restoring }] of this.records) {
      if (restoring === undefined || restores.has(key)) continue;
      restores.add(key);
      if (upSince === undefined) continue;
      cluster.writes.oweDestroyed(upSince);
      for (const { tag, copy } of restoring.steps)
        cluster.writes.oweAgain(tag, cluster.backupOf(tag, copy)?.writes ?? []);
    }
  }

  private read(command: string, ended: Ended): Ended {
    const [{ said, error, seconds }, { second, diedAt = Infinity }] = [ended, this.cluster];
    this.noticeUndo();
    this.transcript.push(`$ ${command} (seconds ${second - seconds} to ${second})`, said, error);
    const awake = seconds - ended.process.sleptSeconds;
    assert.ok(
      awake < 10 || /^(waiting|pulling|stopping|backing|restoring) /m.test(said),
      "a silent wait",
    );
    assert.ok(awake < 1200, `a wait of ${awake} s`);
    if (second - diedAt > 200)
      assert.match(error + said, /pi-2 is down/, "the dead host is not named");
    return ended;
  }

  private async checkVersions(apps: Apps): Promise<void> {
    // After a power cut in the run's last step, the pods have to start again.
    await this.cluster.run(
      () => Object.keys(apps).every((app) => this.cluster.serving(app).length > 0),
      75,
    );
    await this.wait(2);
    for (const name of new Set(["shop", ...Object.keys(apps)])) {
      const image = apps[name]?.image;
      const wanted = image && name === "shop" ? `${image} ${image.replace(/.*:/, "")}` : image;
      const serving = [...new Set(this.cluster.serving(name))].join();
      assert.equal(serving, wanted ?? "", `exit 0, but ${name} serves "${serving}"`);
    }
  }

  /** The volume of a removed app may be deleted, so its backup needs every write. */
  private checkLastBackup(): void {
    const [{ cluster }, tag] = [this, "apps.shop-data"];
    this.checkWrites(
      "the last backup",
      cluster.writes.missing(tag, cluster.newest(tag)?.writes ?? []),
    );
  }

  private checkWrites(place: string, missing: readonly number[]): void {
    assert.equal(
      missing.length,
      0,
      `${place} lacks ${missing.length} writes, from ${missing[0] ?? 0} to ${missing.at(-1) ?? 0}`,
    );
  }
}

/** Deploys apps, lets them write, tells a story, and checks its end. */
export const withModel = <T>(apps: Apps, story: (model: Model) => Promise<T>): Promise<T> =>
  withFolder(async (folder) => {
    const model = new Model(new FakeStack(folder));
    try {
      assert.equal((await model.up(apps)).error, "");
      assert.ok(model.cluster.acknowledged.length > 0);
      const result = await story(model);
      await model.check();
      return result;
    } catch (cause) {
      throw new Error([(cause as Error).message, ...model.transcript].filter(Boolean).join("\n"), {
        cause,
      });
    }
  });
