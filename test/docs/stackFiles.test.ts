import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { planStack } from "../../operations/plan/plan";
import { withFolder } from "../support/folders";
import { projectDirectory } from "../../operations/lib/ownPackage";

/** Plans the first YAML block of a page, and returns the type and name of each resource. */
function planned(page: string): Promise<string[]> {
  const text = readFileSync(join(projectDirectory, page), "utf8");
  const [, indent = "", block = ""] = /^( *)```yaml\n([\s\S]*?)^ *```$/m.exec(text) ?? [];
  return withFolder(async (folder) => {
    writeFileSync(
      join(folder, "Pulumi.home.yaml"),
      block.replaceAll(new RegExp(`^${indent}`, "gm"), ""),
    );
    const { resources } = await planStack("home", folder);
    return resources.map(({ type, name }) => `${type} ${name}`);
  });
}

const missing = (resources: readonly string[], wanted: readonly RegExp[]) =>
  wanted.filter((pattern) => !resources.some((one) => pattern.test(one)));

describe("the complete stack file", () => {
  it("of the README has two hosts, the platform, and an app with a backed-up volume", async () => {
    const resources = await planned("README.md");
    assert.equal(resources.filter((one) => one.includes(":K3sNode ")).length, 2);
    const wanted = [
      /:Release .*traefik/,
      /:Deployment .*jellyfin/,
      /:Ingress .*jellyfin/,
      /:CronJob .*backup-jellyfin/,
    ];
    assert.deepEqual(missing(resources, wanted), []);
  });

  it("for an existing cluster has the platform and the media apps, and no command for a host", async () => {
    const resources = await planned("docs/existing-cluster.md");
    assert.deepEqual(missing(resources, [/:Release .*traefik/, /:Deployment .*radarr/]), []);
    assert.deepEqual(
      resources.filter((one) => one.startsWith("command:remote:")),
      [],
    );
  });
});

describe("the page about tests", () => {
  it("shows the example as the package's tests run it", () => {
    const read = (path: string) => readFileSync(join(projectDirectory, path), "utf8");
    assert.ok(read("docs/testing.md").includes(read("examples/testing/test/stack.test.js")));
  });
});
