// containerd gives each `VOLUME` of an image a folder that ends with the container, unless something
// is mounted at exactly that path. This refuses the apps that would keep data in such a folder.
import { posix } from "node:path";
import type * as pulumi from "@pulumi/pulumi";
import { layoutsOf } from "../../config/apps/databaseImages";
import { appPath, type Apps, formerNames } from "../../config/apps/schema";
import { isTemporaryFolder } from "../../config/apps/volumes";
import { manualPage } from "../../config/problems/manual";
import { appsNamespace } from "../../catalogue/network";
import { type Outside, withHook } from "../engine/outside";
import { runError } from "../engine/runError";
import type { DeclaredVolumes } from "../registry/declaredVolumes";
import { containersIn, type Controller, keyOf, podTemplate, withoutCanary } from "./deployed";
import { isController, ownerOf } from "./ProgramApps";

type Container = ReturnType<typeof containersIn>[number];

const hasMountAt = ({ volumeMounts = [] }: Container, path: string): boolean =>
  volumeMounts.some(({ mountPath = "" }) => posix.resolve("/", mountPath) === path);

/** A sidecar that the import has added to copy an image's files, which a volume would hide. */
const isFiller = (container: Container): boolean =>
  /(^|-)fill-/.test(container.name ?? "") && hasMountAt(container, "/volume");

const quoted = (word: string) =>
  /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

export class ImageVolumes {
  /** The controllers of the program, by the key of their app. */
  private readonly wanted = new Map<string, Controller[]>();

  constructor(
    private readonly outside: Pick<Outside, "past" | "hook" | "announce">,
    private readonly apps: Apps,
    private readonly volumesOf: DeclaredVolumes,
  ) {}

  /**
   * Adds a hook to each part of an app, so that only a run that changes the app asks a registry.
   * Register it before the transformation of the change guard, whose hook stops the app.
   */
  readonly transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    const inputs = props as Partial<Controller>;
    if (!/^kubernetes:.*:(Deployment|CronJob|Job|ConfigMap|Secret)$/.test(type)) return undefined;
    // The user's own code may have outputs here.
    const { name, namespace } = inputs.metadata ?? {};
    if (typeof name !== "string" || typeof namespace !== "string") return undefined;
    const key = withoutCanary(ownerOf(inputs));
    const app = key.slice(namespace.length + 1);
    const row = Object.hasOwn(this.apps, app) ? this.apps[app] : undefined;
    if (!row || namespace !== (row.shipped?.namespace ?? appsNamespace)) return undefined;
    if (row.shipped && Object.keys(row.sidecars).length === 0) return undefined;
    if (isController(type) && inputs.spec)
      this.wanted.set(key, [...(this.wanted.get(key) ?? []), inputs as Controller]);
    const check = () => this.check(key, app, row);
    const hook = this.outside.hook(`image volumes of ${key}`, check, { onDryRun: true });
    return { props, opts: withHook(opts, "before", hook) };
  };

  private async check(key: string, app: string, row: Apps[string]): Promise<void> {
    const containers = (this.wanted.get(key) ?? []).flatMap((one) =>
      containersIn(podTemplate(one)),
    );
    const found = containers.map(async (container) => {
      const { name = "", image = "" } = container;
      const isSidecar = Object.hasOwn(row.sidecars, name);
      const isOwn = isSidecar || (withoutCanary(name) === app && !row.shipped);
      // The rules of the stack file know where the official databases keep their data.
      if (!isOwn || isFiller(container) || layoutsOf(image).length > 0) return [];
      const entry = `${appPath(app, row)}${isSidecar ? `.sidecars.${name}` : ""}`;
      const running = this.running(key, row);
      return (await this.declaredBy(image))
        .filter((path) => !isTemporaryFolder(path) && !hasMountAt(container, path))
        .map(
          (path) =>
            `bramble:${entry}.volumes: ${image} keeps files in ${path}, and loses them at each restart: add \`${path}: { size: 1Gi }\` to keep them, or \`${path}: { tmpfs: 64Mi }\` to start empty each time${running ? rescueOf(running, isSidecar ? name : running.metadata.name, path) : ""}`,
        );
    });
    const lines = new Set((await Promise.all(found)).flat());
    if (lines.size > 0) throw runError([...lines].join("\n"));
  }

  private async declaredBy(image: string): Promise<string[]> {
    try {
      return (await this.volumesOf(image)).map((path) => posix.resolve("/", path));
    } catch (error) {
      await this.outside.announce(
        `whether ${image} keeps files outside its volumes is unknown, because ${(error as Error).message}`,
      );
      return [];
    }
  }

  /** The Deployment that the last run has left of an app. */
  private running(key: string, row: Apps[string]): Controller | undefined {
    const keys = [key, ...formerNames(row).map((name) => `${appsNamespace}/${name}`)];
    return this.outside.past?.resources.find(
      ({ type, inputs = {} }) => type.endsWith(":Deployment") && keys.includes(keyOf(inputs)),
    )?.inputs as Controller | undefined;
  }
}

/** How to save what a running container has at a path, unless that is in a volume. */
function rescueOf(running: Controller, name: string, path: string): string {
  const container = containersIn(podTemplate(running)).find((one) => one.name === name);
  if (container === undefined || hasMountAt(container, path)) return "";
  const { name: app, namespace } = running.metadata;
  const folder = `${name}${path.replaceAll(/\W+/g, "-")}`;
  const save = `mkdir ${folder} && kubectl -n ${namespace} exec deploy/${app} -c ${name} -- tar -cC ${quoted(path)} . | tar -xC ${folder}`;
  return `. First save the files of the running app with \`${save}\`, and to put them back, see ${manualPage("apps/migrate.md#from-a-folder")}`;
}
