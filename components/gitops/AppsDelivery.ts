import { CustomResource } from "@pulumi/kubernetes/apiextensions";
import { ComponentResource, type Resource } from "@pulumi/pulumi";
import { readinessOf } from "../cluster/ClusterProvider";
import type { Rollouts } from "../cluster/rollout/Rollouts";
import { type DeliveredApps, undelivered } from "./awaitApps";
import { type AccessArgs, createAccess } from "./Delivery";
import { appChecksumPatches, renderAppsSet } from "./renderAppsDelivery";

interface AppsDeliveryArgs extends AccessArgs {
  readonly environment: string;
  /** Whether Bramble installs Argo CD, and so knows its version. */
  readonly isOwnArgoCd: boolean;
  readonly apps: DeliveredApps["apps"];
  readonly disabled?: readonly string[];
}

/** Argo CD's objects for the user's own apps: rights, project, repository and ApplicationSet. */
export class AppsDelivery extends ComponentResource {
  /** Ready when every app in Git is synced and healthy. */
  readonly delivered: Resource;

  constructor(name: string, args: AppsDeliveryArgs) {
    super("bramble:gitops:AppsDelivery", name);
    const { settings, environment, apps, disabled = [], secretChecksums } = args;
    const { here } = createAccess(name, args, this);
    const patches = [...secretChecksums].flatMap(([app, digest]) =>
      appChecksumPatches(app, apps.get(app)?.isScheduled === true, (text) => digest.apply(text)),
    );
    const manifest = renderAppsSet(settings, environment, patches, args.isOwnArgoCd);
    const create = (opts: typeof here) => new CustomResource(name, manifest, opts);
    const [namespace, set] = [settings.argoCdNamespace, manifest.metadata.name];
    const ready = async (rollouts: Rollouts) => {
      const { api, dataWaits } = rollouts;
      // Report only the warnings of the last poll.
      let warnings: string[] = [];
      const warn = (line: string) => warnings.push(line);
      await rollouts
        .until("waiting for Argo CD to deliver the apps", () => {
          warnings = [];
          return undelivered({ api, namespace, set, apps, disabled, warn, dataWaits });
        })
        .finally(() => {
          warnings.forEach(rollouts.warn);
        });
    };
    const key = `ApplicationSet ${namespace}/${set}`;
    this.delivered = readinessOf(here)?.track(key, here, create, { ready }) ?? create(here);
    this.registerOutputs();
  }
}
