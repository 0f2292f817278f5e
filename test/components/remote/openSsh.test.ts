import assert from "node:assert/strict";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { ssh } from "../../../components/remote/openSsh";
import { withFolder } from "../../support/folders";
import { makeSshKey, needsOpenSsh } from "../../support/openSsh";

const verboseSsh = `#!/bin/sh\nexec "$(PATH=\${PATH#*:} command -v ssh)" -v -F /dev/null "$@"`;

describe("the path of an SSH key", () => {
  // ssh reads its keys once it has a connection.
  const server = createServer((socket) => socket.resume().end());
  before(async function () {
    needsOpenSsh(this);
    await once(server.listen(0, "127.0.0.1"), "listening");
  });
  after(() => server.close());

  for (const name of ["my key", "o'neil", 'a "b" #c', "100%h", "$HOME;`id`"]) {
    it(`reaches the real ssh, for the host and for its bastion: ${name}`, () =>
      withFolder(async (folder) => {
        const identity = join(folder, name);
        makeSshKey(identity);
        writeFileSync(join(folder, "ssh"), verboseSsh, { mode: 0o755 });
        const environment = { PATH: `${folder}:${process.env["PATH"] ?? ""}` };
        const { port } = server.address() as AddressInfo;
        const end = { address: "127.0.0.1", port, user: "pi" };
        const { stderr } = await ssh({ ...end, bastion: end }, ["true"], { identity, environment });
        const loaded = stderr.match(/(?<=identity file ).*(?= type \d)/g);
        assert.deepEqual(loaded, [identity, identity], stderr);
      }));
  }
});
