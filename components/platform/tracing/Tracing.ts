import * as pulumi from "@pulumi/pulumi";
import { App } from "../../app/App";
import { createGuardedNamespace } from "../../namespace/createGuard";
import type { GuardSettings } from "../../namespace/renderGuard";
import { inheritOptions } from "../../shared/options";
import { jaegerService, tracingNamespace, type TracingSettings } from "./jaeger";

/** Trace storage: a single Jaeger pod that accepts spans over OTLP. */
export class Tracing extends pulumi.ComponentResource {
  constructor(
    name: string,
    settings: TracingSettings,
    guards: GuardSettings,
    opts: pulumi.ResourceOptions,
  ) {
    super("bramble:platform:Tracing", name, {}, opts);
    const home = createGuardedNamespace(tracingNamespace, guards, inheritOptions(this, opts));
    const spec = jaegerService(settings);
    new App(spec.name, spec, inheritOptions(this, opts, home));
    this.registerOutputs({});
  }
}
