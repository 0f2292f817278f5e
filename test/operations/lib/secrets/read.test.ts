import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readSecretOutput } from "../../../../operations/lib/secrets/read";
import { rotateSecrets } from "../../../../operations/secrets/rotate";
import { showSecret } from "../../../../operations/secrets/show";
import { withFakeStack } from "../../../support/fakePulumi";
import { projectDirectory } from "../../../../operations/lib/ownPackage";
import { writeKeyring } from "../../../../config/stored/keyring";

describe("reading a secret", () => {
  it("records who read which one, when and why, and not its value", () =>
    withFakeStack(
      async (fake) => {
        const { stack, directory } = fake.target;
        const value = await readSecretOutput("recoveryKey", {
          stack,
          directory,
          reason: "a drill",
        });
        assert.equal(value, "c4n4ry");
        const [entry, ...others] = fake.record();
        assert.ok(entry !== undefined && others.length === 0);
        const { time, operator, ...rest } = entry;
        assert.ok(Date.now() - Date.parse(time) < 60_000 && operator !== "");
        assert.deepEqual(rest, {
          type: "secrets",
          action: "read",
          names: ["recoveryKey"],
          reason: "a drill",
        });
      },
      { recoveryKey: "c4n4ry" },
    ));

  it("with `secrets show` prints it alone, from the config or else from the outputs", () =>
    withFakeStack(
      async (fake) => {
        const show = (name: string) => showSecret({ ...fake.target, name, reason: "asked" });
        await show("radarrApiKey");
        await show("mediaLoginPassword");
        assert.equal(fake.printed(), "c4n4ry\nmade-up\n");
        assert.match(fake.calls(), /^config get radarrApiKey .*\nstack output mediaPassword /);
        assert.deepEqual(
          fake.record().map(({ names }) => names),
          [["radarrApiKey"], ["mediaLoginPassword"]],
        );
        await assert.rejects(show("radarApiKey"), /did you mean `radarrApiKey`/);
      },
      { radarrApiKey: "c4n4ry", mediaPassword: "made-up" },
    ));

  it("prints a generated key of a media app, and nothing else of the keyring", () =>
    withFakeStack(
      async (fake) => {
        await showSecret({ ...fake.target, name: "radarrApiKey", reason: "asked" });
        assert.equal(fake.printed(), "c4n4ry\n");
      },
      {
        keyring: writeKeyring({ "radarr-api-key": { revision: "1", value: "c4n4ry", former: [] } }),
      },
    ));

  it("prints the private authority's certificate, and does not open the keyring", () =>
    withFakeStack(
      async (fake) => {
        await showSecret({ ...fake.target, name: "privateAuthority", reason: "asked" });
        assert.equal(fake.printed(), "certificate\n");
        assert.doesNotMatch(fake.calls(), /config/);
      },
      { authorityCertificate: "certificate" },
    ));

  it("advises `pulumi up` for a missing secret only if that would make it", () =>
    withFakeStack(async (fake) => {
      const show = (name: string) => showSecret({ ...fake.target, name, reason: "asked" });
      await assert.rejects(show("ingressPassword"), /no ingressPassword yet: run pulumi up/);
      await assert.rejects(
        show("loginPasswords"),
        /stack home does not use loginPasswords: `bramble secrets list` shows its secrets$/,
      );
    }));

  it("says how to read or change a secret of an app", () =>
    withFakeStack(
      async (fake) => {
        const options = { ...fake.target, name: "notesPassword", reason: "asked", yes: true };
        await assert.rejects(
          showSecret(options),
          /: pulumi config get notesPassword --stack home$/,
        );
        await assert.rejects(
          rotateSecrets({ ...options, names: [options.name], due: false }),
          /: pulumi config set --secret notesPassword --stack home$/,
        );
      },
      { notesPassword: "c4n4ry" },
    ));

  it("happens in no other place, so that all of it is recorded", () => {
    const operations = join(projectDirectory, "operations");
    const readers = readdirSync(operations, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .filter((file) =>
        /"--show-secrets"|"config", "get"/.test(readFileSync(join(operations, file), "utf8")),
      );
    assert.deepEqual(readers.sort(), ["lib/secrets/read.ts", "secrets/import.ts"]);
  });
});
