import assert from "node:assert/strict";
import { promisify } from "node:util";
import { Server, ServerCredentials, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import {
  type RequirePulumiVersionRequest,
  RequirePulumiVersionResponse,
} from "@pulumi/pulumi/proto/engine_pb";
import { outputOf } from "../../../components/shared/run";
import { unary } from "../../../lab/pulumi/stand-ins/unary";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const program = `try {
  console.log(require("./components/engine/outside").outside() && "goes on");
} catch (error) {
  console.log(error.message);
}`;

/** Begins a run against a stand-in for the engine that has only these methods. */
async function beginWith(methods: UntypedServiceImplementation): Promise<string> {
  const server = new Server();
  server.addService(EngineService, methods);
  const port = await promisify(server.bindAsync.bind(server))(
    "127.0.0.1:0",
    ServerCredentials.createInsecure(),
  );
  const address = `127.0.0.1:${port}`;
  try {
    return await outputOf(process.execPath, ["--require", "tsx/cjs", "--eval", program], {
      cwd: projectDirectory,
      environment: { PULUMI_NODEJS_ENGINE: address, PULUMI_NODEJS_MONITOR: address },
    });
  } finally {
    server.forceShutdown();
  }
}

describe("the program and the engine's version", () => {
  it("goes on if the engine is new enough", async () => {
    const requirePulumiVersion = unary(() => new RequirePulumiVersionResponse());
    assert.equal(await beginWith({ requirePulumiVersion }), "goes on\n");
  });

  it("refuses an engine that says it is older", async () => {
    const requirePulumiVersion = unary((request: RequirePulumiVersionRequest) => {
      assert.equal(request.getPulumiVersionRange(), ">=3.264.0");
      throw new Error('Pulumi CLI version 3.263.0 does not satisfy the version range ">=3.264.0"');
    });
    assert.match(
      await beginWith({ requirePulumiVersion }),
      /^the Pulumi CLI 3\.263\.0 is too old: install 3\.264\.0 .*no changes made\n$/,
    );
  });

  it("refuses an engine that does not know the question", async () => {
    assert.match(await beginWith({}), /^the Pulumi CLI is too old: install/);
  });
});
