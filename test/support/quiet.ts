import * as pulumi from "@pulumi/pulumi";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { dropDebuggingAids } from "../../operations/lib/program";

// Without an engine the SDK writes warnings to the terminal, for every plan of every test the same
// ones. What is warned of is asserted where the configuration is parsed.
Object.assign(pulumi.log, { warn: () => Promise.resolve() });

dropDebuggingAids();

/** What a value is after its way through protobuf: a copy whose keys are sorted. */
function sorted(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted);
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries.map(([key, inner]) => [key, sorted(inner)]));
}

// Without an engine, inputs would be encoded only to be decoded at once: a quarter of each plan.
Struct.fromJavaScript = (inputs) =>
  Object.assign(new Struct(), { toJavaScript: () => sorted(inputs) });
