import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { outputOf } from "../../../components/shared/run";
import { buildTools } from "../../../lab/goPrograms";
import { installEngine } from "../../../lab/pulumi/engine";
import { downloadPulumi } from "../../../operations/init/installPulumi";
import { dependencies } from "../../../package.json";
import { brokenOff, type Mirror, withMirror } from "../../support/mirror";
import { withVariables } from "../../support/variables";

const version = dependencies["@pulumi/pulumi"];
const releases = "github.com/pulumi/pulumi/releases/download";
const cliUrl = `${releases}/v${version}/pulumi-v${version}-linux-${process.arch}.tar.gz`;
const providers = ["command", "kubernetes", "random", "tls"] as const;

function providerUrl(name: (typeof providers)[number]): string {
  const tag = `v${dependencies[`@pulumi/${name}`]}`;
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  return `github.com/pulumi/pulumi-${name}/releases/download/${tag}/pulumi-resource-${name}-${tag}-linux-${arch}.tar.gz`;
}

/** STAND-IN for https://get.pulumi.com/install.sh, unless BRAMBLE_PULUMI_INSTALLER names a copy. */
function installer(): string {
  const real = process.env["BRAMBLE_PULUMI_INSTALLER"];
  if (real) return readFileSync(real, "utf8");
  return `set -e
test "$1 $2 $4" = "--no-edit-path --install-root --version"
cd "$(mktemp -d)"
curl --fail -L -o archive "https://${releases}/v$5/pulumi-v$5-linux-${process.arch}.tar.gz"
tar -xzf archive
mkdir -p "$3"
mv pulumi "$3/bin"`;
}

describe("the download of Pulumi from a mirror, with the real SDK, curl and CLI", () => {
  let cli = "";
  before(async () => {
    cli = join(await buildTools(), "bin", "pulumi");
  });

  const withReleases = (work: (mirror: Mirror) => Promise<void>) =>
    withMirror(async (mirror) => {
      const { files, folder } = mirror;
      const publish = async (url: string, name: string) => {
        await outputOf("tar", ["-czf", "archive", name], { cwd: folder });
        files.set(url, readFileSync(join(folder, "archive")));
      };
      files.set("get.pulumi.com/install.sh", installer());
      mkdirSync(join(folder, "pulumi"));
      symlinkSync(cli, join(folder, "pulumi", "pulumi"));
      await publish(cliUrl, "pulumi");
      for (const name of providers) {
        writeFileSync(join(folder, `pulumi-resource-${name}`), "#!/bin/sh\n", { mode: 0o755 });
        await publish(providerUrl(name), `pulumi-resource-${name}`);
      }
      const laptop = {
        HOME: folder,
        TMPDIR: folder,
        PATH: "/usr/bin:/bin",
        PULUMI_SKIP_UPDATE_CHECK: "1",
      };
      await withVariables(laptop, () => work(mirror));
    });

  it("gives the lab the CLI and the pinned providers, also from a slow server", () =>
    withReleases(async ({ files }) => {
      const archive = files.get(cliUrl);
      files.set(cliUrl, (response) => void setTimeout(() => response.end(archive), 4500));
      const environment = await installEngine("official");
      const listed = await outputOf("pulumi", ["plugin", "ls", "--json"], { environment });
      assert.deepEqual(
        (JSON.parse(listed) as { name: string; version: string }[]).map((row) => [
          row.name,
          row.version,
        ]),
        providers.map((name) => [name, dependencies[`@pulumi/${name}`]]),
      );
      files.clear();
      assert.deepEqual(await installEngine("official"), environment);
    }));

  it("names a provider that is damaged, and caches nothing", () =>
    withReleases(async ({ files, folder }) => {
      files.set(providerUrl("random"), "<html>Sign in to this network</html>");
      await assert.rejects(installEngine("official"), {
        message: /^the provider random \S+ was not installed \(.*gzip.*\): run this again$/,
      });
      assert.deepEqual(readdirSync(join(folder, "bramble")), []);
    }));

  const faults = [
    ["breaks off", brokenOff, "curl"],
    ["is damaged", "<html>Sign in to this network</html>", "gzip"],
  ] as const;
  for (const [fault, answer, program] of faults) {
    it(`says in a line that the CLI of init ${fault}, and installs it the next time`, () =>
      withReleases(async ({ files, folder }) => {
        const [root, archive = ""] = [join(folder, ".pulumi"), files.get(cliUrl)];
        files.set(cliUrl, answer);
        await assert.rejects(downloadPulumi(root), {
          message: new RegExp(
            `^the Pulumi CLI was not installed \\(${program}: .{10,150}\\): see .*$`,
          ),
        });
        assert.equal(existsSync(join(root, "bin/pulumi")), false);
        files.set(cliUrl, archive);
        await downloadPulumi(root);
        assert.equal(await outputOf(join(root, "bin/pulumi"), ["version"]), `v${version}\n`);
      }));
  }
});
