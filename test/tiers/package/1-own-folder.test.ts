import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { sealRecovery } from "../../../config/recoveryFile";
import { ownPackage } from "../../../operations/lib/ownPackage";
import { outputOf, run } from "../../../operations/lib/run";
import { projectDirectory } from "../../../operations/lib/stackFile";
import { withFolder } from "../../support/folders";

const readAll = (folder: string) =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ name }) => [name, readFileSync(join(folder, name), "utf8")]);

describe("a folder of the user's own", () => {
  it("is made by the package, plans what the clone plans, is not changed by a second run, and comes back", async () => {
    await withFolder(async (folder) => {
      const cache = (await outputOf("npm", ["config", "get", "cache"])).trim();
      const environment = {
        HOME: join(folder, "user"),
        npm_config_cache: cache,
        // `true` takes the place of the Pulumi CLI.
        BRAMBLE_ENGINE: "true",
      };
      const start = join(folder, "start");
      const home = join(start, "home");
      mkdirSync(start);
      const pack = ["pack", projectDirectory, "--silent", "--pack-destination", folder];
      const tarball = (await outputOf("npm", pack)).trim();
      const packed = await outputOf("tar", ["-tzf", join(folder, tarball)]);
      assert.doesNotMatch(packed, /package\/(test|lab|examples|node_modules|\.)|Pulumi\.\w+\.yaml/);

      const install = ["install", "--ignore-scripts", "--prefer-offline", join(folder, tarball)];
      await outputOf("npm", install, { cwd: start, environment });
      const bramble = (words: readonly string[], more = {}) =>
        run(join(start, "node_modules", ".bin", "bramble"), words, {
          cwd: start,
          environment: { ...environment, ...more },
        });
      assert.equal((await bramble(["--version"])).stdout, `${ownPackage.version}\n`);
      const lab = await bramble(["lab", "status"]);
      assert.equal(lab.code, 1);
      assert.match(lab.stderr, /^the package has no lab: .*\n$/);

      // Commands load their code only when they run, so a missing file or dependency shows late.
      const installed = join(start, "node_modules", ownPackage.name);
      const modules = readdirSync(join(installed, "operations"), {
        recursive: true,
        encoding: "utf8",
      })
        .filter((file) => file.endsWith(".ts"))
        .map((file) => join(installed, "operations", file));
      const load = "for (const file of process.argv.slice(1)) require(file)";
      await outputOf("node", ["--require", "tsx/cjs", "-e", load, ...modules], { cwd: start });

      const offline = { npm_config_offline: "true", npm_config_cache: join(folder, "empty") };
      const failed = await bramble(["init", "home", "--yes"], offline);
      assert.equal(failed.code, 1);
      assert.match(failed.stdout, /npm install failed:\n.*ENOTCACHED/);
      const project = readFileSync(join(home, "Pulumi.yaml"), "utf8");
      assert.ok(project.includes(`"file://${environment.HOME}/bramble-state"`), project);

      const init = () =>
        outputOf("npx", ["bramble", "init", "home", "--yes"], { cwd: start, environment });
      assert.match(
        await init(),
        /cd \/.*home\n.*export PULUMI_.*\n.*npx bramble hosts card pi-1\n$/,
      );
      const before = readAll(home);
      await init();
      assert.deepEqual(readAll(home), before);

      // The program as `pulumi up` starts it, with an engine that ends at the first resource.
      const up = `require("@pulumi/pulumi").runtime.setMocks({ newResource: () => process.exit(9) })
        .then(() => require("./index.js"))`;
      const stale = await run("node", ["-e", up], {
        cwd: home,
        environment: {
          SSH_AUTH_SOCK: join(folder, "agent"),
          PULUMI_CONFIG: JSON.stringify({
            "project:hosts": '[{"name":"pi-1","address":"10.69.1.11","role":"server"}]',
            "project:ssh": '{"auth":"agent","requireHostKeys":false}',
            "project:platform": '{"metallb":{"enabled":false}}',
            "project:media": '{"enabled":false}',
          }),
        },
      });
      assert.match(stale.stderr, /SSH_AUTH_SOCK: no ssh-agent answers at/);
      assert.equal(stale.code, 1);

      const [key, recovery] = [join(folder, "key.txt"), join(folder, "home.recovery")];
      const stackFile = readFileSync(join(home, "Pulumi.home.yaml"), "utf8");
      const lost = { stack: "home", stackFile, passphrase: "of the lost laptop" };
      writeFileSync(key, "secret key\n");
      writeFileSync(recovery, sealRecovery(lost, "secret key"));
      const [again, laptop] = [join(folder, "again", "home"), join(folder, "new-laptop")];
      const from = ["bramble", "init", again, "--from", recovery, "--recovery-key", key];
      await outputOf("npx", from, { cwd: start, environment: { ...environment, HOME: laptop } });
      assert.equal(readFileSync(join(again, "Pulumi.home.yaml"), "utf8"), stackFile);
      const passphrase = join(laptop, ".config/bramble/home.passphrase");
      assert.equal(readFileSync(passphrase, "utf8"), lost.passphrase);

      const plan = ["plan", "--stack", "home", "--json"];
      const own = await outputOf("npx", ["bramble", ...plan], { cwd: home, environment });
      const clone = join(projectDirectory, "bramble");
      assert.equal(own, await outputOf(clone, [...plan, "--cwd", home], { environment }));
      assert.match(own, /::pi-4/);
    });
  });
});
