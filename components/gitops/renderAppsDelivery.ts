import { stringify } from "yaml";
import {
  applicationSpec,
  automatedNote,
  type DeliverySettings,
  type KustomizePatch,
  renderSet,
  syncPolicy,
} from "./renderApplication";

/** Label of the Applications of the user's apps; the value is the app's name. */
export const appLabel = "bramble.dev/app";

export const applicationOf = (app: string): string => `apps-${app}`;

export const applicationSetOf = (environment: string): string => `apps-${environment}`;

/** `syncPolicy.automated` of an Application that is not paused. */
export const { automated } = syncPolicy({});

/**
 * Gives all pods of an app the checksum of its secrets, which Git must not have. Kustomize takes kind
 * and name as patterns, and skips a patch that fits nothing.
 */
export function appChecksumPatches<Text>(
  app: string,
  isScheduled: boolean,
  withDigest: (render: (digest: string) => string) => Text,
): KustomizePatch<Text>[] {
  const patch = (kind: string, name: string, nest: (spec: object) => object) => ({
    target: { kind, name },
    patch: withDigest((digest) => {
      const spec = { template: { metadata: { annotations: { "checksum/secrets": digest } } } };
      return stringify(
        { kind: "any", metadata: { name: app }, spec: nest(spec) },
        { compat: "yaml-1.1" },
      );
    }),
  });
  return [
    patch("(Deployment|Job)", `${app}(-canary)?(-before)?`, (spec) => spec),
    ...(isScheduled ? [patch("CronJob", app, (spec) => ({ jobTemplate: { spec } }))] : []),
  ];
}

/**
 * The ApplicationSet of an environment's own apps: an Application for each folder in Git. So an app
 * that fails holds up no other, and its `before` runs only for its own changes. Removing a folder
 * deletes its app. Volumes and databases belong to Pulumi, and stay.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/operator-manual/applicationset/Generators-Git/
 */
export function renderAppsSet<Text>(
  settings: DeliverySettings,
  environment: string,
  patches: readonly KustomizePatch<Text>[],
  isOwnArgoCd: boolean,
) {
  const { repository: repoURL, revision, path } = settings;
  const { retry, syncOptions } = syncPolicy({});
  const policy = {
    automated,
    syncOptions: syncOptions.filter((option) => !option.startsWith("CreateNamespace")),
    // Few retries, because each runs `before` again. With `refresh`, a retry picks up a new commit,
    // so a fix need not wait for the last retry. Argo CD before 3.2 refuses that field.
    retry: { ...retry, limit: 2, ...(isOwnArgoCd && { refresh: true }) },
  };
  const app = "{{.path.basename}}";
  return renderSet(settings, applicationSetOf(environment), "Delivers your own apps from Git", {
    generators: [{ git: { repoURL, revision, directories: [{ path: `${path}/*` }] } }],
    // A restore or a rollback pauses one Application. The ApplicationSet must not undo that.
    ignoreApplicationDifferences: [{ jsonPointers: ["/spec/syncPolicy/automated"] }],
    preservedFields: { annotations: [automatedNote] },
    template: {
      metadata: { name: applicationOf(app), labels: { [appLabel]: app } },
      spec: applicationSpec({ ...settings, path: "{{.path.path}}" }, policy, patches),
    },
  });
}
