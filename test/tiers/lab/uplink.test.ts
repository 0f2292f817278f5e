import assert from "node:assert/strict";
import { join } from "node:path";
import { rootFileSystem } from "../../../lab/hosts";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { finish, succeeded } from "../support/finish";

describe("the uplink of a lab, with the real slirp4netns", () => {
  const resolvers = { loopback: "127.0.0.53", private: "10.99.0.53", public: "192.0.2.53" };

  for (const [kind, address] of Object.entries(resolvers)) {
    it(`resolves names with a ${kind} name server, and keeps private addresses out of reach`, async () => {
      const scripts = join(projectDirectory, "lab/hosts");
      const argv = [join(__dirname, "uplink.sh"), scripts, await rootFileSystem(), address];
      assert.deepEqual(
        succeeded(await finish(argv))
          .trim()
          .split("\n"),
        [
          "lab charts.test: chart",
          "lab 10.99.0.53: nothing",
          "host charts.test: chart",
          "host 10.99.0.53: nothing",
        ],
      );
    });
  }
});
