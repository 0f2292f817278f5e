import assert from "node:assert/strict";
import { withFolder } from "../folders";
import type { Workload } from "./FakeCluster";
import { type Ended, FakeStack } from "./FakeStack";
import type { Roles } from "./roles";
import { marks, type Version, writtenBy } from "./Service";

/** The rows of `bramble:apps`. */
export type Rows = Readonly<Record<string, object>>;

export type Versions = Readonly<Record<string, Version>>;

export interface Setup {
  readonly apps: Rows;
  readonly roles: Roles;
  readonly secrets?: Readonly<Record<string, string>>;
  /** Other sections of the stack file. */
  readonly sections?: object;
}

/** What a preview, its run and the time after it have done. */
export interface Outcome extends Ended {
  readonly preview: string;
  readonly verdicts: Readonly<Record<string, string>>;
  /** For each app that was down, the seconds in which its program did not work. */
  readonly down: Readonly<Record<string, number>>;
  /** Of those, the seconds in which it was scaled to 0. */
  readonly stopped: Readonly<Record<string, number>>;
  readonly stillDown: readonly string[];
  /** The data that still has the damage of a crashing version. */
  readonly damaged: readonly string[];
  /** All output, for the message of an assertion. */
  readonly story: string;
}

/** The images of a row and its sidecars, without the helper that the import adds. */
const images = /(?<="image":")(?![^"]*busybox)[^"]+/g;

export const imageIn = (row: object | undefined) => JSON.stringify(row).match(images)?.[0];

const inVersion = (row: object, version: Version | undefined) =>
  version ? (JSON.parse(JSON.stringify(row).replace(images, `$&-${version}`)) as object) : row;

/** Apps with roles on the fake cluster, which are written to throughout. */
export class Project {
  readonly names: readonly string[];
  private down: Record<string, number> = {};
  private stopped: Record<string, number> = {};

  constructor(
    readonly stack: FakeStack,
    readonly setup: Setup,
  ) {
    this.names = Object.keys(setup.roles);
    assert.deepEqual(Object.keys(setup.apps).sort(), this.names.toSorted());
    stack.secrets = setup.secrets ?? {};
    stack.cluster.roles = setup.roles;
    stack.cluster.loops.push(() => {
      for (const app of this.downNow()) {
        this.down[app] = (this.down[app] ?? 0) + 1;
        if (this.specOf(app)?.replicas === 0) this.stopped[app] = (this.stopped[app] ?? 0) + 1;
      }
    });
  }

  async deploy(): Promise<void> {
    const { stack } = this;
    assert.equal((await stack.up(this.fileWith({}))).error, "");
    stack.cluster.isWritten = true;
    await stack.settle();
    assert.deepEqual(this.downNow(), []);
    assert.ok(stack.cluster.acknowledged.length > 0);
  }

  /** Previews and runs an update, once. Whatever its verdict is, no write may be lost. */
  async update(versions: Versions): Promise<Outcome> {
    const [{ stack }, { cluster }, file] = [this, this.stack, this.fileWith(versions)];
    [this.down, this.stopped] = [{}, {}];
    const { said: preview, error } = await stack.up(file, {}, true);
    assert.equal(error, "");
    const ended = await stack.up(file);
    await stack.settle();
    await cluster.run(() => this.downNow().length === 0, 60);
    const [down, stopped, stillDown] = [{ ...this.down }, { ...this.stopped }, this.downNow()];
    const story = [
      `preview:\n${preview}\nup:`,
      ...ended.process.said.map(([second, line]) => `${second} ${line.trimEnd()}`),
      ended.error,
      JSON.stringify({ down, stopped, stillDown }),
    ].join("\n");
    const faults = [...new Set(cluster.faults), ...(await this.losses())];
    assert.ok(faults.length === 0, `${faults.join("; ")}\n${story}`);
    const lines = [...ended.said.matchAll(/^([\w-]+): (updated|undone|left|not begun)$/gm)];
    const verdicts = Object.fromEntries(lines.map(([, app = "", verdict = ""]) => [app, verdict]));
    const damaged = [...cluster.data].flatMap(([tag, { writes }]) =>
      writes.includes(marks.damaged) ? tag : [],
    );
    return { ...ended, preview, verdicts, down, stopped, stillDown, damaged, story };
  }

  specOf(app: string): Workload["spec"] | undefined {
    return this.stack.cluster.get<Workload>("deployments", "apps", app)?.spec;
  }

  /** The data that an app really writes, also through its database server. */
  dataOf(app: string): string[] {
    const { database } = this.setup.roles[app] ?? {};
    const own = writtenBy({ spec: this.specOf(app)?.template.spec ?? {} });
    return database === undefined ? own : [...own, ...this.dataOf(database)];
  }

  /** Lets the apps empty their buffers, and names the data that lacks an acknowledged write. */
  private async losses(): Promise<string[]> {
    const { cluster } = this.stack;
    cluster.isWritten = false;
    await cluster.run(() => false, 2);
    cluster.isWritten = true;
    return [...new Set(cluster.acknowledged.flat())].flatMap((tag) => {
      const { length } = cluster.writes.missing(tag, cluster.contentOf(tag).writes);
      return length > 0 ? `${tag} lacks ${length} acknowledged writes` : [];
    });
  }

  private downNow(): string[] {
    return this.names.filter((app) => !this.stack.cluster.servicesOf(app).some((one) => one.works));
  }

  private fileWith(versions: Versions) {
    const { apps, sections } = this.setup;
    const rows = Object.entries(apps).map(
      ([app, row]) => [app, inVersion(row, versions[app])] as const,
    );
    return { ...sections, apps: Object.fromEntries(rows) };
  }
}

export const withProject = <T>(setup: Setup, story: (project: Project) => Promise<T>) =>
  withFolder(async (folder) => {
    const project = new Project(new FakeStack(folder), setup);
    await project.deploy();
    return story(project);
  });
