import * as pulumi from "@pulumi/pulumi";
import { RandomUuid7 } from "@pulumi/random/randomUuid7";
import { ChartRelease, type ChartReleaseArgs, type ReleaseSecret } from "../../helm/ChartRelease";
import type { Login } from "../login/Login";
import { keepersOf } from "../../shared/keepers";
import { componentOptions, inheritOptions } from "../../shared/options";
import { type ArgoCdSettings, argoCdValues, notificationsSecret } from "./values";
import { lastingLogin, type LoginKeyring } from "../../shared/password";
import { mergeValues } from "../../../config/values/mergeValues";
import { argoCdCallValues, type WebCalls } from "../webCalls";

/**
 * `passwordMtime` for a password that was never rotated. It is constant, so previews show no
 * change.
 */
const neverRotated = "2026-01-01T00:00:00Z";

/**
 * The timestamp of a version 7 UUID, rounded up to whole seconds, the resolution of Argo CD.
 * Rounding up also invalidates sessions that were created in the same second before the change.
 *
 * @see https://www.rfc-editor.org/rfc/rfc9562#name-uuid-version-7
 */
export function momentOf(uuid: string): string {
  const milliseconds = parseInt(uuid.replaceAll("-", "").slice(0, 12), 16);
  const second = new Date(Math.ceil(milliseconds / 1000) * 1000);
  return second.toISOString().replace(/\.\d+Z$/, "Z");
}

/** URL and token of the notification receiver; both secret. */
export interface ArgoCdNotifications {
  readonly url: pulumi.Output<string> | undefined;
  readonly token: pulumi.Output<string> | undefined;
}

interface ArgoCdArgs {
  readonly release: ChartReleaseArgs;
  readonly settings: ArgoCdSettings;
  /** Receiver of notifications about failed syncs. Required if `settings.notify` is set. */
  readonly notifications?: ArgoCdNotifications | undefined;
  /** The web names of the stack that it calls. Default: none. */
  readonly calls?: WebCalls | undefined;
  /** Certificate of the private authority, if it signs those of the ingress. */
  readonly authority?: pulumi.Output<string> | undefined;
  readonly keyring?: LoginKeyring | undefined;
  readonly clientSecret: Login["clients"]["argocd"] | undefined;
}

/** Argo CD, with a generated password for its admin. */
export class ArgoCd extends pulumi.ComponentResource {
  readonly chart: ChartRelease;
  /** Password of the `admin` user; secret. */
  readonly adminPassword: pulumi.Output<string>;

  constructor(name: string, args: ArgoCdArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:ArgoCd", name, {}, componentOptions(opts));
    const since = args.settings.passwordSince;
    const password = lastingLogin(`${name}-admin`, 24, {
      parent: this,
      since,
      keyring: args.keyring,
    });
    this.adminPassword = password.result;
    const inUse = this.inUseSince(name, since, opts);
    this.chart = new ChartRelease(
      name,
      {
        ...args.release,
        defaults: mergeValues(
          argoCdValues(args.settings),
          argoCdCallValues(args.calls, args.authority),
        ),
        secrets: [
          {
            // Argo CD requires this name and label, and adds its own keys to the Secret.
            name: "argocd-secret",
            labels: { "app.kubernetes.io/part-of": "argocd" },
            stringData: {
              "admin.password": password.bcryptHash,
              "admin.passwordMtime": inUse,
              ...args.clientSecret,
            },
          },
          notificationSecret(args),
        ],
      },
      inheritOptions(this, opts),
    );
    this.registerOutputs({});
  }

  /**
   * When the password was changed. Argo CD rejects sessions that started earlier.
   *
   * The date in the stack file cannot be used. If an update was interrupted, the old password
   * stayed valid after that date, so sessions opened with it in the meantime would remain valid.
   * And with a date in the future by mistake, Argo CD would reject every session until then. So
   * Pulumi records the time itself, right before it writes the Secret.
   */
  private inUseSince(
    name: string,
    since: string | undefined,
    opts: pulumi.ResourceOptions,
  ): pulumi.Input<string> {
    if (since === undefined) return neverRotated;
    const after = { parent: this, ...(opts.dependsOn && { dependsOn: opts.dependsOn }) };
    const made = new RandomUuid7(`${name}-admin-since`, keepersOf(since), after);
    return made.result.apply(momentOf);
  }
}

/**
 * The Secret stays, empty, while notifications are off. Pulumi deletes removed resources last, so a
 * Secret with the former name would still exist when the chart creates its own, and Helm would
 * fail.
 */
function notificationSecret({ settings, notifications }: ArgoCdArgs): ReleaseSecret {
  const { url, token } = (settings.notify && notifications) ?? {};
  return {
    name: notificationsSecret,
    formerly: "argocd-notifications-secret",
    ...(url && { stringData: { url, ...(token && { token }) } }),
  };
}
