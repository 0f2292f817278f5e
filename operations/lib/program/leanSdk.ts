import { createRequire, Module } from "node:module";

// Import this before the Pulumi SDK. Its serializer of functions loads the TypeScript compiler and
// much of npm, which is most of the time that the SDK takes to load. Only dynamic providers in a
// user's own code call it.

const load = createRequire(__filename);

type Functions = Readonly<Record<string, (...args: unknown[]) => unknown>>;

/** Loads a module only when one of its functions is called. */
function defer(name: string, functions: readonly string[]): void {
  const path = load.resolve(name);
  const placeholder = Object.assign(new Module(path), { loaded: true });
  const later =
    (key: string) =>
    (...args: unknown[]) => {
      if (load.cache[path] === placeholder) Reflect.deleteProperty(load.cache, path);
      return (load(path) as Functions)[key]?.(...args);
    };
  placeholder.exports = Object.fromEntries(functions.map((key) => [key, later(key)]));
  load.cache[path] ??= placeholder;
}

defer("@pulumi/pulumi/runtime/closure/serializeClosure", [
  "serializeFunction",
  "serializeFunctionAsync",
]);
defer("@pulumi/pulumi/runtime/closure/codePaths", ["computeCodePaths"]);
