/**
 * A response of the engine for any copy of the SDK. The user's folder may have a newer copy than
 * Bramble's, which reads fields that Bramble does not know. Those are empty, as they would be in the
 * response of an older engine.
 */
export function response<Getters extends object>(getters: Getters): Getters {
  return new Proxy(getters, {
    get(known, name): unknown {
      if (name in known || typeof name !== "string") return Reflect.get(known, name);
      if (/^get\w+List$/.test(name)) return () => [];
      if (/^get\w+Map$/.test(name)) return () => new Map();
      // Zero is false too, and it is the first value of every enum, such as a result's `SUCCESS`.
      return /^(get|has)[A-Z]/.test(name) ? () => 0 : undefined;
    },
  });
}
