import { all, type Input, type Output, secret } from "@pulumi/pulumi";
import type { NamedContainer } from "../../config/apps";
import { keyedChecksum } from "./checksum";
import { secretEntries } from "./ownFiles";
import { sourcesNote } from "./renderMetadata";
import type { Texts } from "./spec";

/** A value for the field `data` of a Secret. In `stringData`, a removed key would remain. */
export function encoded(value: Output<string>, isBase64 = false): Output<string> {
  return value.apply((text) => Buffer.from(text, isBase64 ? "base64" : "utf8").toString("base64"));
}

/**
 * Checksum of secret values; undefined if there are none. Used as a pod annotation, it restarts an
 * app only when one of its own values changes.
 */
export function secretChecksum(
  salt: Output<string>,
  values: Readonly<Record<string, Input<string>>>,
): Output<string> | undefined {
  if (Object.keys(values).length === 0) return undefined;
  return secret(all([salt, all(values)]).apply(([key, data]) => keyedChecksum(key, data)));
}

type Secrets = Readonly<Record<string, Output<string>>>;

/**
 * What the Secret of an app holds, as it is and for its field `data`.
 *
 * @param given values of the encrypted config, by key.
 * @param more other values, by their key in the Secret.
 */
export function secretOf(
  containers: readonly NamedContainer[],
  given: Secrets,
  more: Secrets = {},
) {
  const entries = [
    ...secretEntries(containers).flatMap(({ key, configKey, isBase64 = false }) => {
      const value = given[configKey];
      return value === undefined ? [] : [{ key, configKey, value, isBase64 }];
    }),
    ...Object.entries(more).map(([key, value]) => ({ key, configKey: "", value, isBase64: false })),
  ];
  const sources = entries.flatMap(({ key, configKey }) =>
    configKey ? [[key, configKey] as const] : [],
  );
  return {
    /** A rollback finds the present value of a renamed key by them. */
    annotations: {
      ...(sources.length > 0 && { [sourcesNote]: JSON.stringify(Object.fromEntries(sources)) }),
    } satisfies Texts,
    values: Object.fromEntries(entries.map(({ key, value }) => [key, value])),
    data: Object.fromEntries(entries.map((one) => [one.key, encoded(one.value, one.isBase64)])),
  };
}
