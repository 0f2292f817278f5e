import { Server, ServerCredentials } from "@grpc/grpc-js";
import { LanguageRuntimeService } from "@pulumi/pulumi/proto/language_grpc_pb";
import { ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { dependencies } from "../../../package.json";
import { command } from "./command";
import { languageHost } from "./language";
import { providerService } from "./provider";
import { random } from "./random";
import { tls } from "./tls";

// Stand-ins for the Pulumi plugins that are not published as Go modules. The name of the
// program chooses one: `pulumi-resource-command [option...] <address of the engine>`.

// Each SSH session listens for signals, to remove its key file.
process.setMaxListeners(0);

const [, program = "", ...args] = process.argv;
const name = program.split("-").at(-1);
const engine = args.find((word) => /^[\d.]+:\d+$/.test(word)) ?? "";
const server = new Server({ "grpc.max_receive_message_length": -1 });
if (name === "command" || name === "random" || name === "tls") {
  const types = { command, random, tls }[name];
  server.addService(
    ResourceProviderService,
    providerService(types, dependencies[`@pulumi/${name}`], engine),
  );
} else {
  server.addService(LanguageRuntimeService, languageHost(engine));
}
server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
  if (error) throw error;
  process.stdout.write(`${port}\n`);
});

// Like the real plugins, end when the engine is gone, with all that was started. The engine gives
// each plugin a process group of its own.
const parent = process.ppid;
setInterval(() => {
  if (process.ppid !== parent) process.kill(-process.pid, "SIGKILL");
}, 100);
