import assert from "node:assert/strict";
import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { targetOf } from "../../cli/command";
import { outputOf } from "../../components/shared/run";
import { doctor } from "../../operations/doctor/doctor";
import { pulumiCli } from "../../operations/lib/pulumi/cli";
import { useStack } from "../../operations/lib/pulumi/stackName";
import { outdatedPulumi } from "../../operations/lib/pulumi/version";
import { withFolder } from "../support/folders";

/** Works with a shell script as the Pulumi CLI, and no other program on PATH. */
const withCli = <T>(script: string, work: (folder: string) => Promise<T>) =>
  withFolder(async (folder) => {
    const { PATH } = process.env;
    writeFileSync(join(folder, "pulumi"), `#!/bin/sh\n${script}`, { mode: 0o755 });
    process.env["PATH"] = folder;
    try {
      return await work(folder);
    } finally {
      Object.assign(process.env, { PATH });
    }
  });

describe("a stack in an organization", () => {
  afterEach(() => useStack("home"));

  const cli = `case $* in *--show-name\\ --fully-qualify*) echo acme/bramble/home ;; *) echo "$3" ;; esac`;
  for (const given of ["acme/home", "other/bramble/home", undefined]) {
    it(`has its full name only for Pulumi: ${given ?? "the selected one"}`, () =>
      withCli(cli, async (cwd) => {
        const { stack } = await targetOf({ stack: given, cwd });
        assert.equal(stack, "home");
        assert.equal(
          await pulumiCli(["up", "--stack", stack], cwd),
          `${given ?? "acme/bramble/home"}\n`,
        );
      }));
  }

  it("has one to three parts", async () => {
    for (const stack of ["", "acme/", "/home", "a/b/c/d", "my home"])
      await assert.rejects(targetOf({ stack, cwd: "." }), /^Error: --stack: .* write <stack>/);
  });
});

describe("an old Pulumi CLI", () => {
  it("is one before 3.264", async () => {
    for (const version of ["2.999.0", "3.99.0", "3.263.9"])
      assert.equal(
        await withCli(`echo v${version}`, outdatedPulumi),
        `the Pulumi CLI ${version} is too old`,
      );
    for (const version of ["3.264.0", "3.1000.0", "4.0.0-alpha.1"])
      assert.equal(await withCli(`echo v${version}`, outdatedPulumi), undefined);
  });

  it("stops init, and each command that would run pulumi up, at its start", () =>
    withCli("echo v3.263.0", async (folder) => {
      const commands = [
        "apps adopt",
        "apps rehearse",
        "cluster adopt",
        "cluster drift --heal",
        "cluster drill rebuild pi-1",
        "cluster restore --everything",
        "gitops handover",
        "secrets rotate --due",
      ].map((line) => [...line.split(" "), "--stack", "home", "--cwd", folder]);
      commands.push(["init", folder, "--yes"]);
      // In this process, other tests have taken the work out of the commands.
      const script = `const { program } = require("../../cli/program");
        (async () => {
          for (const words of ${JSON.stringify(commands)})
            await program.parseAsync(words, { from: "user" }).catch(({ message }) => console.log(message));
        })();`;
      const said = await outputOf(process.execPath, ["--import", "tsx", "--eval", script], {
        cwd: __dirname,
      });
      assert.equal(
        said.match(/3\.263\.0 is too old: install 3\.264\.0/g)?.length,
        commands.length,
        said,
      );
      assert.deepEqual(readdirSync(folder), ["pulumi"]);
    }));

  it("is a finding of the doctor", () =>
    withCli(
      `[ "$1" = version ] && echo v3.263.0 || echo '{"deployment":{}}'`,
      async (directory) => {
        writeFileSync(join(directory, "Pulumi.home.yaml"), "config: { bramble:hosts: [] }");
        let printed = "";
        const print = (text: string) => void (printed += text);
        await doctor({ stack: "home", directory, print, json: false, all: false });
        assert.match(printed, /FAIL .* 3\.263\.0 is too old\n.*install 3\.264\.0/);
      },
    ));
});
