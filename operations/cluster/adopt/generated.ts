import type { Made, Registration } from "../../lib/program/inProcess";
import { fieldsOf } from "../../lib/program/values";
import type { ClusterFacts } from "./observed";

/** Whether a resource is a generated value that only the Pulumi state contains. */
export function isGenerated({ type }: Registration): boolean {
  return /^(random|tls):/.test(type);
}

function markerOf(name: string): string {
  return `generated-by-${name}`;
}

/** Returns placeholder outputs for generated resources, to find out where their values are used. */
export function marked({ type, name }: Registration): Made {
  // Only these types appear unchanged in a Secret. A RandomUuid7, for example, is converted to a
  // timestamp.
  if (!/^random:index\/random(Password|Uuid):/.test(type)) return {};
  return { outputs: { result: markerOf(name) } };
}

/** The Secret key that stores a generated value: `namespace/secret/key`. */
export type SecretPlaces = ReadonlyMap<string, string>;

/**
 * Finds the Secret that stores each generated value, from a run with {@link marked} values.
 *
 * @returns Secret keys by the name of the generated resource.
 */
export function secretPlaces(registrations: readonly Registration[]): SecretPlaces {
  const names = new Map(
    registrations.filter(isGenerated).map(({ name }) => [markerOf(name), name] as const),
  );
  const places = new Map<string, string>();
  for (const { type, inputs } of registrations) {
    if (type !== "kubernetes:core/v1:Secret") continue;
    const { namespace = "default", name } = fieldsOf(inputs["metadata"]);
    if (typeof namespace !== "string" || typeof name !== "string") continue;
    const texts = [
      ...Object.entries(fieldsOf(inputs["stringData"])),
      ...Object.entries(fieldsOf(inputs["data"])).map(
        ([key, text]) => [key, Buffer.from(String(text), "base64").toString("utf8")] as const,
      ),
    ];
    for (const [key, text] of texts) {
      const found = names.get(String(text));
      if (found !== undefined) places.set(found, `${namespace}/${name}/${key}`);
    }
  }
  return places;
}

/** The Secrets to read, as `namespace/name`. */
export function secretsToRead(places: SecretPlaces): string[] {
  const names = [...places.values()].map((place) => place.split("/").slice(0, 2).join("/"));
  return [...new Set(names)].sort();
}

/** Returns the known values of generated resources, by resource name. */
export function knownValues(
  registrations: readonly Registration[],
  places: SecretPlaces,
  facts: ClusterFacts,
  secrets: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const own: Readonly<Record<string, string>> = {
    "cluster-id": facts.clusterId,
    "server-token": facts.serverToken,
    "agent-token": facts.agentToken,
  };
  return new Map(
    registrations.filter(isGenerated).flatMap(({ name }) => {
      const value = own[name] ?? secrets.get(places.get(name) ?? "");
      return value === undefined ? [] : [[name, value] as const];
    }),
  );
}
