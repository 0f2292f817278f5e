import * as pulumi from "@pulumi/pulumi";
import { App } from "../../app/App";
import { createGuard } from "../../namespace/createGuard";
import { createNamespace } from "../../namespace/createNamespace";
import type { GuardSettings } from "../../namespace/renderGuard";
import { inheritOptions } from "../../options";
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
    const namespace = createNamespace(tracingNamespace, "restricted", inheritOptions(this, opts));
    const guard = createGuard(tracingNamespace, guards, inheritOptions(this, opts, [namespace]));
    const spec = jaegerService(settings);
    new App(spec.name, spec, inheritOptions(this, opts, [namespace, ...guard]));
    this.registerOutputs({});
  }
}
