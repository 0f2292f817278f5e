// The program of an app that has a role in a project. It knows only what the real program would:
// its image, its mounts, and whether a peer answers.
import { storageOf } from "../../../components/updates/deployed";
import { type Exit, FakeData } from "./FakeData";
import { appOf, isReady, type Pod } from "./pods";

/** What an app really does, whatever its row says. All names are those of apps. */
export interface Role {
  /** Where its writes come from, besides its callers: from users, or from a queue or a timer. */
  readonly takes?: "requests" | "jobs";
  /** Its database server. It buffers each write for a second, and saves the last at shutdown. */
  readonly database?: string;
  /** It sends these a write for each one that it takes, and lives on if they do not answer. */
  readonly calls?: readonly string[];
  /** It ends at its start if one of these does not answer. */
  readonly endsWithout?: readonly string[];
  /** It does not start until all of these answer. */
  readonly waitsFor?: readonly string[];
  /** Like nginx, it ends at its start if this name has no address. */
  readonly resolves?: string;
  /** It is an init container that migrates its database, and ends. */
  readonly migrates?: true;
  /** Its version `next` waits until the database on this server is migrated. */
  readonly awaitsMigrationOf?: string;
}

/**
 * The end of an image's tag says what that version does once it has its peers.
 *
 * - `good` works, and so does `next`, which comes with a migration.
 * - `crashing` damages all data that it can write, and ends.
 * - `hanging` never opens its port.
 * - `unready` works for eight seconds, with an error on its health page, and ends.
 */
export type Version = "good" | "next" | "crashing" | "hanging" | "unready";

/** What data holds besides acknowledged writes, which count from 1. */
export const marks = { damaged: -1, migrated: -2 };

/** The volumes and shared databases that a pod can write. */
export function writtenBy({ spec }: Pick<Pod, "spec">): string[] {
  const { databases, folders } = storageOf({ spec });
  const claims = folders.flatMap(({ claim, readOnly }) => (readOnly ? [] : `apps.${claim}`));
  return [...new Set([...databases, ...claims])];
}

export class Service {
  /** Whether it has finished its start, and has its port open. */
  works = false;
  private readonly tags: readonly string[];
  private version = "";
  private workedSeconds = 0;
  private stoppingSeconds = 0;
  private buffer: number[] = [];

  constructor(
    private readonly cluster: FakeServices,
    readonly pod: Pod,
    readonly role: Role,
  ) {
    this.tags = writtenBy(pod);
  }

  /** A probe of the port passes as soon as the port is open. */
  get isHealthy(): boolean {
    const isOfPort = this.pod.spec.containers?.[0]?.readinessProbe?.tcpSocket !== undefined;
    return this.works && (isOfPort || this.version !== "unready");
  }

  /** Runs for one second. */
  run(image: string, age: number): Exit | undefined {
    this.version = image.slice(image.lastIndexOf("-") + 1);
    if (!this.works) return age === 0 ? undefined : this.start();
    this.flush();
    const isReached = isReady(this.pod) || this.pod.spec.hostNetwork === true;
    const hasWork = this.role.takes === "jobs" || (this.role.takes === "requests" && isReached);
    if (hasWork && this.cluster.isWritten) this.take();
    if (this.version !== "unready" || (this.workedSeconds += 1) < 8) return undefined;
    this.flush();
    return this.fail("out of memory");
  }

  /** One second after its pod was deleted. Returns whether it has ended. */
  shutDown(): boolean {
    const { seconds = 0 } = this.pod.spec.containers?.[0]?.lifecycle?.preStop?.sleep ?? {};
    const sinceSignal = this.stoppingSeconds - seconds;
    this.stoppingSeconds += 1;
    if (sinceSignal >= 0) this.works = false;
    if (sinceSignal < (this.buffer.length > 0 ? 2 : 0)) return false;
    this.flush();
    return true;
  }

  ended(): void {
    [this.works, this.workedSeconds, this.buffer] = [false, 0, []];
  }

  /** The program that answers at an app's name. */
  peer(app: string | undefined): Service | undefined {
    if (app === undefined) return undefined;
    const ignoresReadiness = this.cluster.networkServices.get(app)?.publishNotReadyAddresses;
    return this.cluster
      .servicesOf(app)
      .find(({ works, pod }) => works && (ignoresReadiness === true || isReady(pod)));
  }

  private start(): Exit | undefined {
    const { cluster, role, version } = this;
    const { endsWithout = [], waitsFor = [], resolves, awaitsMigrationOf } = role;
    if (waitsFor.some((app) => !this.peer(app))) return undefined;
    const lacking = endsWithout.find((app) => !this.peer(app));
    if (lacking) return this.fail(this.errorOf(lacking));
    if (resolves && !this.hasAddress(resolves))
      return this.fail(`host not found in upstream "${this.hostOf(resolves)}"`);
    const database = this.peer(role.database)?.tags ?? [];
    const tags = [...this.tags, ...database];
    if (tags.some((tag) => cluster.contentOf(tag).unfinished === "restore"))
      cluster.faults.push(`${appOf(this.pod)} has started on the data of an unfinished restore`);
    if (version === "hanging") return undefined;
    if (version === "crashing") {
      this.store(tags, [marks.damaged]);
      return this.fail("no such table: orders");
    }
    if (role.migrates) {
      if (version === "next") this.store(database, [marks.migrated]);
      return [0];
    }
    const isMigrated = (tag: string) => cluster.contentOf(tag).writes.includes(marks.migrated);
    const waits = version === "next" && awaitsMigrationOf !== undefined;
    this.works = !waits || this.peer(awaitsMigrationOf)?.tags.some(isMigrated) === true;
    return undefined;
  }

  private fail(line: string): Exit {
    this.cluster.logs.set(this.pod.metadata.name, `${line}\n`);
    return [1, line];
  }

  /** The words of Node.js, which names a peer only if its name has no address. */
  private errorOf(app: string): string {
    return this.hasAddress(app)
      ? "connect ECONNREFUSED 10.43.0.20:80"
      : `getaddrinfo ENOTFOUND ${this.hostOf(app)}`;
  }

  /** A program calls its peer by the name that it had under Compose. */
  private hostOf(app: string): string {
    return [...this.cluster.aliases].find(([, owner]) => owner === app)?.[0] ?? app;
  }

  /** The name of a headless Service has the addresses of its pods, and so none without them. */
  private hasAddress(app: string): boolean {
    const { clusterIP, publishNotReadyAddresses } = this.cluster.networkServices.get(app) ?? {};
    const isListed = ({ pod }: Service) => publishNotReadyAddresses === true || isReady(pod);
    return clusterIP !== "None" || this.cluster.servicesOf(app).some(isListed);
  }

  /** Without its database, it answers with an error and acknowledges nothing. */
  private take(): void {
    const server = this.peer(this.role.database);
    if (this.role.database !== undefined && !server) return;
    const write = this.cluster.acknowledged.push([...this.tags, ...(server?.tags ?? [])]);
    this.store(this.tags, [write]);
    if (server) this.buffer.push(write);
    for (const app of this.role.calls ?? []) this.peer(app)?.take();
  }

  private flush(): void {
    const server = this.buffer.length > 0 && this.peer(this.role.database);
    if (server) this.store(server.tags, this.buffer.splice(0));
  }

  private store(tags: readonly string[], writes: readonly number[]): void {
    for (const tag of tags)
      this.cluster.change([tag], { writes: this.cluster.contentOf(tag).writes.concat(writes) });
  }
}

interface NetworkService {
  readonly clusterIP?: string;
  readonly publishNotReadyAddresses?: boolean;
}

/** Adds the programs of projects, and the names by which they find each other. */
export class FakeServices extends FakeData {
  /** The apps whose pods run a {@link Service} instead of what programs.ts says. */
  roles: Readonly<Record<string, Role>> = {};
  readonly services = new Set<Service>();
  /** By app, the spec of the Kubernetes Service behind its names in its networks. */
  readonly networkServices = new Map<string, NetworkService>();
  /** The app of each alias. */
  readonly aliases = new Map<string, string>();

  servicesOf(app: string): Service[] {
    return [...this.services].filter(({ pod }) => appOf(pod) === app);
  }
}
