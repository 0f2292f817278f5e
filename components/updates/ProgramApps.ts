import { type Api, read } from "../cluster/api";
import { revertedAnnotation } from "../cluster/resume/objects";
import type { Past, Recorded } from "../engine/past";
import { valueOf } from "../engine/outside";
import { pathOf } from "../cluster/kinds.ts";
import { readHistory } from "./checkpoints";
import {
  type App,
  containersIn,
  type Controller,
  controllerPath,
  keyOf,
  podTemplate,
  storageOf,
  withoutCanary,
} from "./deployed";
import { differs, needsBackup, type ConfigMapOrSecret } from "./version";

type Named = Pick<NonNullable<Recorded["inputs"]>, "kind" | "metadata">;

export const isController = (type: string): boolean =>
  /^kubernetes:.*:(Deployment|CronJob)$/.test(type);

/**
 * Matches the URNs of the objects of own apps and media apps. It leaves out the media stack's
 * tools, and the user's own code, where names may be outputs.
 */
const appUrn = /:(OwnApps|MediaStack)\$bramble:workload:(?!MediaTools)/;

/** The key of the app or canary that an object belongs to. */
export const ownerOf = (object: Named): string =>
  object.kind === "Job" ? keyOf(object).replace(/-before$/, "") : keyOf(object);

export function hasStorage(app: Controller): boolean {
  const { databases, folders } = storageOf(podTemplate(app));
  return databases.length + folders.length > 0;
}

/** Whether an app writes to a claim, or to a folder of a NAS or of its host. */
export function writesFiles(app: Controller): boolean {
  const mounts = containersIn(podTemplate(app)).flatMap(({ volumeMounts = [] }) => volumeMounts);
  return (podTemplate(app).spec?.volumes ?? []).some(
    ({ name, nfs, hostPath, persistentVolumeClaim }) =>
      (nfs ?? hostPath ?? persistentVolumeClaim) !== undefined &&
      !hostPath?.path?.startsWith("/dev/") &&
      mounts.some((mount) => mount.name === name && !mount.readOnly),
  );
}

/**
 * Whether a ConfigMap exists in the cluster and lacks one of these files, or has another text in
 * it.
 */
export async function lacksFiles(api: Api, configMap: Named): Promise<boolean> {
  const { metadata, data = {} } = configMap as ConfigMapOrSecret;
  const live = await read<ConfigMapOrSecret>(
    api,
    pathOf("configmaps", metadata.namespace, metadata.name),
  );
  return (
    live !== undefined && Object.entries(data).some(([key, text]) => live.data?.[key] !== text)
  );
}

/**
 * What a run does to an app.
 *
 * - `added`: the cluster does not have it.
 * - `version`: it gets another image, command, variable, file or secret, or other volumes.
 * - `pod`: it gets other limits, probes or the like, or was stopped.
 * - `removed`: it is deleted at the end of the run.
 * - `none`: its pod stays as it is.
 */
export type Change = "added" | "version" | "pod" | "removed" | "none";

/** An app as the run has found it, and what the run is going to do to it. */
export interface Member extends App {
  readonly change: Change;
  /** Whether the version in the stack file has a health check. */
  readonly hasProbe: boolean;
}

/** The apps as the program wants them, and as Pulumi's state has them. Keys are `<namespace>/<name>`. */
export class ProgramApps {
  readonly wanted = new Map<string, Controller>();
  private readonly secrets = new Map<string, ConfigMapOrSecret>();
  private readonly recorded: readonly Recorded[];

  /** @param appKeys the keys of the user's own apps and of the media apps. */
  constructor(
    private readonly past: Past | undefined,
    private readonly appKeys: readonly string[],
    private readonly restorer: string,
  ) {
    this.recorded = (past?.resources ?? []).filter(
      ({ urn, inputs }) => appUrn.test(urn) && inputs?.spec,
    );
  }

  /** Registers a resource of the program, if it is a controller or a Secret. */
  add(type: string, inputs: Named): void {
    if (isController(type)) this.wanted.set(keyOf(inputs), inputs as Controller);
    if (inputs.kind === "Secret") this.secrets.set(keyOf(inputs), inputs as ConfigMapOrSecret);
  }

  /** Whether an object is part of an app's version. */
  isOfApp(object: Named): boolean {
    return (
      /^(Deployment|CronJob|Job|ConfigMap|Secret)$/.test(object.kind ?? "") &&
      this.appKeys.includes(withoutCanary(ownerOf(object)))
    );
  }

  /**
   * Whether the cluster runs another version of an object's app than the state records, as after a
   * rollback or an edit by hand. Pulumi would not notice: it compares only the state with the
   * program.
   */
  async isOutdated(api: Api, object: Named): Promise<boolean> {
    const key = ownerOf(object);
    const { inputs, outputs } = this.recordedAs(key) ?? {};
    const live = inputs && (await read<Controller>(api, controllerPath(inputs as Controller)));
    if (!live) return false;
    // An update that has never ended needs a step too, whose hook reports and closes it.
    const history =
      object.kind === inputs.kind &&
      (await readHistory({ api, restorer: this.restorer }, live.metadata.name));
    if (history && history.update?.state === "tried") return true;
    if (live.metadata.annotations?.[revertedAnnotation] !== undefined) return true;
    if (object.kind === "ConfigMap" && (await lacksFiles(api, object))) return true;
    // Prefer the outputs, which include the changes of admission webhooks. Skip a template that has
    // a secret in it: the state has only its ciphertext.
    const recorded = [outputs, inputs]
      .map((one) => podTemplate({ spec: {}, ...one } as Controller))
      .find(({ spec }) => spec && !JSON.stringify(spec).includes('"ciphertext"'));
    // The wanted version is not outdated either: a killed run has applied it, after its `before`.
    return [recorded, podTemplate(this.wanted.get(key) ?? { spec: {} })].every(
      (one) => one && differs(one, podTemplate(live), ["program", "files"]),
    );
  }

  async changeOf({ namespace, name, controllers }: App): Promise<Change> {
    const key = `${namespace}/${name}`;
    const [wanted, live] = [this.wanted.get(key), controllers.find((one) => keyOf(one) === key)];
    if (!wanted && this.removed().map(keyOf).includes(key)) return "removed";
    if (!wanted?.spec || !this.appKeys.includes(key)) return "none";
    if (live === undefined) return "added";
    // The checksum of the secrets is an output. A preview does not know that of new ones.
    const template = (await valueOf<object>(podTemplate(wanted))) ?? {};
    if (needsBackup(template, podTemplate(live))) return "version";
    const recorded = podTemplate({ spec: {}, ...this.recordedAs(key)?.inputs } as Controller);
    const isSame =
      controllerPath(live) === controllerPath(wanted) &&
      live.spec.replicas !== 0 &&
      !differs(JSON.parse(JSON.stringify(template)) as object, recorded, ["pod"]);
    return isSame ? "none" : "pod";
  }

  /** The apps that this run removes or disables, as the state has them. */
  removed(): Controller[] {
    return this.recorded
      .flatMap(({ type, inputs }) => (isController(type) ? (inputs as Controller) : []))
      .filter((app) => !this.isOfApp({ ...app, kind: "Deployment" }));
  }

  /** An app's `before` command in the state: empty if it has none, undefined without a state. */
  beforeOf(key: string): readonly string[] | undefined {
    const job = this.recordedAs(`${key}-before`, (type) => type.endsWith(":Job"))?.inputs;
    return job ? podTemplate(job as Controller).spec?.containers?.[0]?.command : this.past && [];
  }

  /** The Secret that the program wants for an app, with its `data` resolved from an output. */
  async secretOf(key: string): Promise<ConfigMapOrSecret | undefined> {
    const secret = this.secrets.get(key);
    const data = await valueOf<ConfigMapOrSecret["data"]>(secret?.data);
    return secret && data && { metadata: secret.metadata, data };
  }

  /**
   * The live controller that a wanted one replaces. For a new canary, that is its app's controller.
   */
  async liveOf(api: Api, wanted: Controller): Promise<Controller | undefined> {
    const live = await read<Controller>(api, controllerPath(wanted));
    // An app that gains or loses its schedule changes its kind, so try the recorded kind too.
    const recorded = this.recordedAs(withoutCanary(keyOf(wanted)))?.inputs;
    return live ?? (recorded && read<Controller>(api, controllerPath(recorded as Controller)));
  }

  private recordedAs(key: string, isKind = isController): Recorded | undefined {
    return this.recorded.find(({ type, inputs = {} }) => isKind(type) && keyOf(inputs) === key);
  }
}
