import { isDeepStrictEqual } from "node:util";
import { credentials } from "@grpc/grpc-js";
import { EngineClient } from "@pulumi/pulumi/proto/engine_grpc_pb";
import { LogRequest, LogSeverity } from "@pulumi/pulumi/proto/engine_pb";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import * as rpc from "@pulumi/pulumi/proto/provider_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { type JavaScriptValue, Struct } from "google-protobuf/google/protobuf/struct_pb";
import type { Fields } from "../../../operations/lib/program/values";
import { unary } from "./unary";

/** Shows a line beside the resource in the CLI's output. */
export type Log = (line: string) => void;

/** A type of resource. Values are as the engine sends them, with their secrets marked. */
export interface ResourceType {
  /** @throws Error if an input has the wrong type. */
  readonly check?: (inputs: Fields) => void;
  /** Whether a change of this input replaces the resource. */
  readonly replaces: (input: string) => boolean;
  /** Returns the outputs beside the inputs. */
  readonly create: (inputs: Fields, log: Log) => Promise<{ id: string; outputs: Fields }>;
  readonly update?: (state: Fields, inputs: Fields, log: Log) => Promise<Fields>;
  readonly remove?: (state: Fields, log: Log) => Promise<unknown>;
}

const read = (struct: Struct | undefined): Fields => struct?.toJavaScript() ?? {};
const write = (fields: Fields) => Struct.fromJavaScript(fields as Record<string, JavaScriptValue>);

/** The engine compares assets by their hash, wherever the file is. */
const comparable = (value: unknown): unknown => (value as { hash?: string } | null)?.hash ?? value;

/** The inputs that differ, and those of them that replace the resource. */
export function diffOf(type: ResourceType, olds: Fields, news: Fields) {
  const changed = Object.keys({ ...olds, ...news }).filter(
    (key) => !isDeepStrictEqual(comparable(olds[key]), comparable(news[key])),
  );
  return { changed, replaced: changed.filter(type.replaces) };
}

/** The gRPC methods of a provider with these types. A refresh finds every resource as it was. */
export function providerService(
  types: Readonly<Record<string, ResourceType>>,
  version: string,
  engineAddress: string,
) {
  const engine = new EngineClient(engineAddress, credentials.createInsecure());
  const typeOf = (request: { getType(): string }): ResourceType => {
    const type = types[request.getType()];
    if (type === undefined)
      throw new Error(`the lab's stand-in provider has no ${request.getType()}`);
    return type;
  };
  /** Sends the lines of an operation in their order, and before its result. */
  const logged = async <T>(request: { getUrn(): string }, work: (log: Log) => T | Promise<T>) => {
    let sent: Promise<unknown> = Promise.resolve();
    try {
      return await work((line) => {
        const entry = new LogRequest()
          .setSeverity(LogSeverity.INFO)
          .setUrn(request.getUrn())
          .setMessage(line)
          .setEphemeral(true);
        sent = sent.then(() => new Promise((resolve) => engine.log(entry, resolve)));
      });
    } finally {
      await sent;
    }
  };
  return {
    getPluginInfo: unary(() => new PluginInfo().setVersion(version)),
    configure: unary(() =>
      new rpc.ConfigureResponse().setAcceptsecrets(true).setSupportspreview(true),
    ),
    check: unary((request: rpc.CheckRequest) => {
      typeOf(request).check?.(read(request.getNews()));
      return new rpc.CheckResponse().setInputs(request.getNews());
    }),
    diff: unary((request: rpc.DiffRequest) => {
      const { changed, replaced } = diffOf(
        typeOf(request),
        read(request.getOldInputs()),
        read(request.getNews()),
      );
      const { DIFF_NONE, DIFF_SOME } = rpc.DiffResponse.DiffChanges;
      return new rpc.DiffResponse()
        .setChanges(changed.length > 0 ? DIFF_SOME : DIFF_NONE)
        .setDiffsList(changed)
        .setReplacesList(replaced);
    }),
    // In a preview, the SDK takes an output that is left out as unknown.
    create: unary(async (request: rpc.CreateRequest) => {
      const inputs = read(request.getProperties());
      const { id, outputs } = request.getPreview()
        ? { id: "", outputs: {} }
        : await logged(request, (log) => typeOf(request).create(inputs, log));
      return new rpc.CreateResponse().setId(id).setProperties(write({ ...inputs, ...outputs }));
    }),
    update: unary(async (request: rpc.UpdateRequest) => {
      const inputs = read(request.getNews());
      const outputs = request.getPreview()
        ? {}
        : await logged(request, (log) =>
            typeOf(request).update?.(read(request.getOlds()), inputs, log),
          );
      return new rpc.UpdateResponse().setProperties(write({ ...inputs, ...outputs }));
    }),
    delete: unary(async (request: rpc.DeleteRequest) => {
      await logged(request, (log) => typeOf(request).remove?.(read(request.getProperties()), log));
      return new Empty();
    }),
    read: unary((request: rpc.ReadRequest) =>
      new rpc.ReadResponse()
        .setId(request.getId())
        .setProperties(request.getProperties())
        .setInputs(request.getInputs()),
    ),
    cancel: unary(() => new Empty()),
  };
}
