import { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import type {
  RegisterResourceRequest,
  RegisterResourceResponse,
} from "@pulumi/pulumi/proto/resource_pb";
import { getMonitor, isDryRun } from "@pulumi/pulumi/runtime/settings";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { readRegistration } from "../../../operations/lib/program/inProcess";
import { type Fields, plainValue } from "../../../operations/lib/program/values";
import { type FromProgram, roundsFile, type Watch } from "./messages";

// Bramble's program as the Pulumi CLI runs it for program() of run.ts. It tells the test what
// passes between SDK and engine, and lets the test act just before a resource is made.

interface Monitor {
  registerResource(
    request: RegisterResourceRequest,
    callback: (error: unknown, response?: RegisterResourceResponse) => void,
  ): void;
}

// Unset where a `bramble` command runs Pulumi.
const watch = JSON.parse(process.env["BRAMBLE_TEST_RUN"] ?? "{}") as Partial<Watch>;
const { dialAttempts } = watch;
// The preview makes nothing, so the test neither hears of it nor holds it.
const { socket: path, hold = [] }: Partial<Watch> = isDryRun() ? {} : watch;
const rounds = readFileSync(roundsFile).length;
const socket = path === undefined ? undefined : connect(path).unref();
const tell = (message: FromProgram) => socket?.write(`${JSON.stringify(message)}\n`);
const released = new EventEmitter();
if (socket) createInterface(socket).on("line", (name) => released.emit(name));

const monitor = getMonitor() as Monitor;
const register = monitor.registerResource.bind(monitor);
monitor.registerResource = (request, callback) => {
  const inputs = request.getObject()?.toJavaScript() ?? {};
  const registration = readRegistration(request, inputs, []);
  const { urn, name, type, custom } = registration;
  if (type === "command:remote:Command") {
    const { value } = inputs["connection"] as {
      value: { dialErrorLimit: number; perDialTimeout: number };
    };
    value.dialErrorLimit = dialAttempts ?? value.dialErrorLimit;
    // Any change of its connection runs a command again.
    value.perDialTimeout += rounds;
    request.setObject(Struct.fromJavaScript(inputs));
  }
  const go = () => {
    register(request, (error, response) => {
      if (response?.getId())
        tell({
          kind: "end",
          urn,
          outputs: plainValue(response.getObject()?.toJavaScript() ?? {}) as Fields,
        });
      callback(error, response);
    });
  };
  if (custom) tell({ kind: "begin", registration });
  if (!custom || !hold.includes(name)) {
    go();
    return;
  }
  const alive = setInterval(() => undefined, 1000);
  released.once(name, () => {
    clearInterval(alive);
    go();
  });
};

export = createRequire(__filename)("../../../index.ts") as object;
