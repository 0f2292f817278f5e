import { type Api, read } from "../../cluster/api";
import { returnedNote } from "../../cluster/resume/objects";
import type { Past, Recorded } from "../../engine/past";
import { valueOf } from "../../engine/outside";
import { pathOf } from "../restorer/objects.ts";
import { type Controller, controllerPath, keyOf, podTemplate, storageOf } from "./deployed";
import { differs, type Keys } from "./version";

type Named = Pick<NonNullable<Recorded["inputs"]>, "kind" | "metadata">;

export const isController = (type: string): boolean =>
  /^kubernetes:.*:(Deployment|CronJob)$/.test(type);

/** Not the user's own code, whose names may be outputs, nor the media stack's tools. */
const ofApp = /:(OwnApps|MediaStack)\$bramble:workload:(?!MediaTools)/;

/** The app or canary that an object belongs to. */
export const ownerOf = (object: Named): string =>
  object.kind === "Job" ? keyOf(object).replace(/-before$/, "") : keyOf(object);

export function hasStorage(app: Controller): boolean {
  const { databases, folders } = storageOf(podTemplate(app));
  return databases.length + folders.length > 0;
}

/** Whether a ConfigMap exists in the cluster, and has other texts than these. */
export async function lacksFiles(api: Api, map: Named): Promise<boolean> {
  const { metadata, data = {} } = map as Keys;
  const live = await read<Keys>(api, pathOf("configmaps", metadata.namespace, metadata.name));
  return (
    live !== undefined && Object.entries(data).some(([key, text]) => live.data?.[key] !== text)
  );
}

/** The apps as the program wants them, and as Pulumi's state has them. Keys are `<namespace>/<name>`. */
export class ProgramApps {
  readonly wanted = new Map<string, Controller>();
  private readonly secrets = new Map<string, Keys>();
  private readonly recorded: readonly Recorded[];

  /** @param keys those of the user's own apps and of the media apps. */
  constructor(
    private readonly past: Past | undefined,
    private readonly keys: readonly string[],
  ) {
    this.recorded = (past?.resources ?? []).filter(
      ({ urn, inputs }) => ofApp.test(urn) && inputs?.spec,
    );
  }

  /** Notes a resource of the program. */
  add(type: string, inputs: Named): void {
    if (isController(type)) this.wanted.set(keyOf(inputs), inputs as Controller);
    if (inputs.kind === "Secret") this.secrets.set(keyOf(inputs), inputs as Keys);
  }

  /** Whether an object is part of an app's version. */
  isOfApp(object: Named): boolean {
    return (
      /^(Deployment|CronJob|Job|ConfigMap|Secret)$/.test(object.kind ?? "") &&
      this.keys.includes(ownerOf(object).replace(/-canary$/, ""))
    );
  }

  /**
   * Whether the cluster has another version of an object's app than the state, after a rollback or an
   * edit by hand. Pulumi itself compares only the state with the stack file.
   */
  async isOutdated(api: Api, object: Named): Promise<boolean> {
    const key = ownerOf(object);
    const { inputs, outputs } = this.recordedAs(key) ?? {};
    const live = inputs && (await read<Controller>(api, controllerPath(inputs as Controller)));
    if (!live) return false;
    if (live.metadata.annotations?.[returnedNote] !== undefined) return true;
    if (object.kind === "ConfigMap" && (await lacksFiles(api, object))) return true;
    // The outputs have what an admission webhook has changed. The state has secrets only encrypted.
    const recorded = [outputs, inputs]
      .map((one) => podTemplate({ spec: {}, ...one } as Controller))
      .find(({ spec }) => spec && !JSON.stringify(spec).includes('"ciphertext"'));
    // If the cluster has the wanted version, a killed run has applied it, after its `before`.
    return [recorded, podTemplate(this.wanted.get(key) ?? { spec: {} })].every(
      (one) => one && differs(one, podTemplate(live), ["program", "files"]),
    );
  }

  /** The apps with data that this run removes or disables, as the state has them. */
  removed(): Controller[] {
    return this.recorded
      .flatMap(({ type, inputs }) => (isController(type) ? (inputs as Controller) : []))
      .filter((app) => !this.isOfApp({ ...app, kind: "Deployment" }) && hasStorage(app));
  }

  /** The recorded `before` of an app: empty if it has none, undefined without a state. */
  beforeOf(key: string): readonly string[] | undefined {
    const job = this.recordedAs(`${key}-before`, (type) => type.endsWith(":Job"))?.inputs;
    return job ? podTemplate(job as Controller).spec?.containers?.[0]?.command : this.past && [];
  }

  /** The Secret that an app is to have. The SDK has made an output of its `data`. */
  async secretOf(key: string): Promise<Keys | undefined> {
    const secret = this.secrets.get(key);
    const data = await valueOf<Keys["data"]>(secret?.data);
    return secret && data && { metadata: secret.metadata, data };
  }

  /** The controller that runs in the place of a wanted one: for a new canary, that of its app. */
  async liveOf(api: Api, wanted: Controller): Promise<Controller | undefined> {
    const live = await read<Controller>(api, controllerPath(wanted));
    // An app that gets or loses its schedule changes its kind.
    const recorded = this.recordedAs(keyOf(wanted).replace(/-canary$/, ""))?.inputs;
    return live ?? (recorded && read<Controller>(api, controllerPath(recorded as Controller)));
  }

  private recordedAs(key: string, isKind = isController): Recorded | undefined {
    return this.recorded.find(({ type, inputs = {} }) => isKind(type) && keyOf(inputs) === key);
  }
}
