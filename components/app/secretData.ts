import { all, type Input, type Output, secret } from "@pulumi/pulumi";
import { keyedChecksum } from "../shared/checksum";

/**
 * Encodes a value for the field `data` of a Secret. With `stringData`, a removed key would remain
 * in the Secret.
 */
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
