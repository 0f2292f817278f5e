import { Secret } from "@pulumi/kubernetes/core/v1/secret";
import { ComponentResource, type Output, type ResourceOptions, secret } from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random/randomPassword";
import { type MediaSecretConfigKey, mediaSecrets } from "../../catalogue/media/mediaApps";
import { loginSecret } from "./mediaSettings";
import type { MediaConfig } from "../../config/schema";
import { type InUseSince, keepersOf } from "../shared/keepers";
import { groupOptions, inheritOptions } from "../shared/options";
import { renderLoginShell, renderSecretShell } from "./renderShared";
import { encoded, secretChecksum } from "../app/secretData";
import { lasting, lastingPassword, type LoginKeyring, newPassword } from "../shared/password";

/** Values from the stack's encrypted config that replace generated ones. */
export type GivenMediaSecrets = Readonly<
  Partial<Record<MediaSecretConfigKey | "mediaLoginPassword", Output<string> | undefined>>
>;

interface MediaSecretsArgs {
  readonly media: MediaConfig;
  readonly given: GivenMediaSecrets;
  /** Dates of the last rotation, by config key. Changing a date generates a new value. */
  readonly since?: InUseSince | undefined;
  readonly keyring?: LoginKeyring | undefined;
}

/**
 * 128 bits as hexadecimal digits, the format in which the apps generate their own keys. RandomBytes
 * is not an option: its resource ID is the value, and IDs are shown unencrypted in the state and on
 * the terminal.
 */
const apiKey = {
  length: 32,
  lower: false,
  upper: false,
  numeric: false,
  special: true,
  overrideSpecial: "0123456789abcdef",
};

const formats = { apiKey, password: { length: 32, special: false } };

/**
 * The API keys and passwords of the media apps in one Secret. Values that are not set are
 * generated.
 */
export class MediaSecrets extends ComponentResource {
  /** All values, by key in the Secret. Each is a secret output. */
  readonly values: ReadonlyMap<string, Output<string>>;
  readonly object: Secret;
  private readonly salt: Output<string>;

  constructor(
    name: string,
    { media, given, since = {}, keyring }: MediaSecretsArgs,
    opts: ResourceOptions,
  ) {
    super("bramble:workload:MediaSecrets", name, {}, groupOptions(opts));

    const values = new Map<string, Output<string>>();
    for (const { key, app, configKey, generated } of mediaSecrets) {
      // A generated value that the user has replaced with their own must not come back.
      keyring?.dropUnused(key);
      const fromConfig = given[configKey];
      if (fromConfig !== undefined) values.set(key, secret(fromConfig));
      else if (generated !== "never") {
        const rotation = media.apps[app].secretGeneration;
        const random = {
          ...formats[generated],
          ...keepersOf(since[configKey], { generation: String(rotation) }),
        };
        const { result } = new RandomPassword(key, random, { parent: this });
        values.set(key, lasting(key, result, { keyring, since: since[configKey], rotation }));
      }
    }
    this.values = values;
    this.salt = newPassword(`${name}-salt`, 43, { parent: this }).result;

    const data = Object.fromEntries([...values].map(([key, value]) => [key, encoded(value)]));
    this.object = new Secret(
      name,
      // The salt is kept in the Secret, so that a cluster can be adopted without restarting its
      // apps.
      { ...renderSecretShell(media), data: { ...data, "checksum-salt": encoded(this.salt) } },
      inheritOptions(this, opts),
    );
    this.registerOutputs();
  }

  /** {@link secretChecksum} of the values of some keys, and of `more` values that an app uses. */
  checksum(
    keys: readonly string[],
    more: Readonly<Record<string, Output<string>>> = {},
  ): Output<string> | undefined {
    const own = [...this.values].filter(([key]) => keys.includes(key));
    return secretChecksum(this.salt, { ...Object.fromEntries(own), ...more });
  }
}

interface MediaLoginArgs {
  readonly media: MediaConfig;
  /** Password from the stack's encrypted config. */
  readonly given: Output<string> | undefined;
  /** Date of the last rotation. Changing it generates a new password. */
  readonly since?: string | undefined;
  readonly keyring?: LoginKeyring | undefined;
}

/**
 * Password for the apps' web interfaces, generated unless configured. Only the wiring scripts get
 * it, not the apps.
 */
export class MediaLogin extends ComponentResource {
  readonly password: Output<string>;
  readonly object: Secret;

  constructor(
    name: string,
    { media, given, since, keyring }: MediaLoginArgs,
    opts: ResourceOptions,
  ) {
    super("bramble:workload:MediaLogin", name, {}, groupOptions(opts));
    const random = { parent: this, since, rotation: media.login.generation, keyring };
    keyring?.dropUnused(name);
    this.password = given === undefined ? lastingPassword(name, 24, random) : secret(given);
    this.object = new Secret(
      name,
      { ...renderLoginShell(media), data: { [loginSecret.key]: encoded(this.password) } },
      inheritOptions(this, opts),
    );
    this.registerOutputs();
  }
}
