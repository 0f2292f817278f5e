/**
 * Reads the values that the SDK sends to the engine. Secrets and assets are encoded as objects with
 * a signature, unknown values as a special string.
 *
 * @see https://github.com/pulumi/pulumi/blob/master/sdk/nodejs/runtime/rpc.ts
 */
const signatureKey = "4dabf18193072939515e22adb298388d";
const secretSignature = "1b47061264138c4ac30d75fd1eb44270";
const assetSignature = "c44067f5952c0a294b673a41bacd8c17";
export const unknownText = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** Placeholders for secrets and for values that are unknown until resources exist. */
export const shownAs = { secret: "[secret]", unknown: "[computed]" } as const;

/** Whether a masked value stands for one that only the Pulumi state contains. */
export const isMasked = (value: unknown) => value === shownAs.secret || value === shownAs.unknown;

/** An object of unknown type. */
export type Fields = Readonly<Record<string, unknown>>;

export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});

function isMarkedSecret(value: unknown): value is Fields {
  return isFields(value) && value[signatureKey] === secretSignature;
}

/**
 * Only newer SDKs mark a secret whose value is unknown. It counts as unknown with all of them, so
 * that an update of the SDK changes no plan.
 */
const isSecret = (value: unknown) => isMarkedSecret(value) && !isUnknown(value);

/** Marks a value as secret in the encoding of the SDK. */
export function markSecret(value: unknown): unknown {
  return { [signatureKey]: secretSignature, value };
}

/** Whether a value is unknown until the resources it comes from exist. */
export function isUnknown(value: unknown): boolean {
  return (isMarkedSecret(value) ? value["value"] : value) === unknownText;
}

function isAsset(value: unknown): value is Fields {
  return isFields(value) && value[signatureKey] === assetSignature;
}

/** Replaces each item of a list, or each field of an object. */
function mapParts(value: unknown, change: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => change(item));
  if (!isFields(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, change(item)]));
}

/** Returns the value with secrets and assets in plain text, for creating resources. */
export function plainValue(value: unknown): unknown {
  if (isMarkedSecret(value)) return plainValue(value["value"]);
  if (isAsset(value)) return { path: value["path"], text: value["text"] };
  return mapParts(value, plainValue);
}

/** Returns the value in printable form: secrets masked, unknown values named. */
export function maskedValue(value: unknown): unknown {
  if (isSecret(value)) return shownAs.secret;
  if (isUnknown(value)) return shownAs.unknown;
  if (isAsset(value)) return { file: value["path"] };
  return mapParts(value, maskedValue);
}

/** Returns the paths of the parts of a value that match, such as `connection.privateKey`. */
export function pathsWhere(
  matches: (part: unknown) => boolean,
  value: unknown,
  path = "",
): string[] {
  if (matches(value)) return [path];
  if (Array.isArray(value)) {
    return value.flatMap((item, index) => pathsWhere(matches, item, `${path}[${String(index)}]`));
  }
  if (!isFields(value)) return [];
  return Object.entries(value).flatMap(([key, item]) =>
    pathsWhere(matches, item, path === "" ? key : `${path}.${key}`),
  );
}

export const secretPaths = (value: unknown, path = "") => pathsWhere(isSecret, value, path);

/** Copies a value with the keys of all its objects sorted. */
export function withSortedKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isFields(value)) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys(value[key])]));
}
