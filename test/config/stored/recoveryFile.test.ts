import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  lackWarning,
  openRecovery,
  recoveryContents,
  sealRecovery,
} from "../../../config/stored/recoveryFile";
import { namedFiles } from "../../../config/rules/localFiles";
import { parseConfig } from "../../../config/read/parse";
import schema from "../../../stack.schema.json";
import { valuesIn } from "../../../config/problems/problems";
import { withFolder } from "../../support/folders";

const key = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNz\naC1rZXk=\n-----END-----\n";

describe("config/stored/recoveryFile", () => {
  it("brings stack file and passphrase to a new machine, with the key from paper", async () => {
    await withFolder((folder) => {
      writeFileSync(join(folder, "Pulumi.home.yaml"), "config: {}\n");
      const passphrase = join(folder, "passphrase");
      writeFileSync(passphrase, "correct horse\n");
      const environment = { PULUMI_CONFIG_PASSPHRASE_FILE: passphrase };
      const contents = recoveryContents("home", environment, folder);
      const sealed = sealRecovery(contents, key);
      assert.deepEqual(openRecovery(sealed, key.replaceAll("\n", " \r\n")), {
        stack: "home",
        stackFile: "config: {}\n",
        passphrase: "correct horse",
      });
      assert.equal(sealed, sealRecovery(contents, key), "every `up` would write the file");
      assert.throws(() => openRecovery(sealed, `${key}x`), /does not open with this recovery key/);
      assert.throws(() => openRecovery(sealed.slice(0, 60), key), /or is damaged/);
    });
  });

  it("warns of settings from Pulumi ESC and of a typed passphrase, and of nothing else", () => {
    const warning = (stackFile: string, passphrase?: string) =>
      lackWarning({ stack: "home", stackFile, passphrase });
    for (const environment of ["[home/base]", "{ imports: [home/base] }"])
      assert.match(warning(`environment: ${environment}`) ?? "", /lacks the settings .*Pulumi ESC/);
    assert.match(warning("encryptionsalt: v1:a") ?? "", /lacks the passphrase/);
    assert.equal(warning("encryptionsalt: v1:a\nenvironment: []", "p"), undefined);
    assert.equal(warning("secretsprovider: awskms://a\nconfig: { environment: [a] }"), undefined);
  });

  it("is told of every setting that names a file on this machine", () => {
    const keys = [...valuesIn(schema.definitions)].flatMap(([path, text]) =>
      path.at(-1) === "description" && String(text).includes("on this machine")
        ? [path.at(-2)]
        : [],
    );
    // A new setting of this kind belongs into `namedFiles`.
    assert.deepEqual(keys.sort(), ["airGapDirectory", "caFile", "kubeconfigPath", "mirror"]);
    const registries = { configs: { "registry.lan": { tls: { caFile: "ca.pem" } } } };
    const named = (mirror: string) => {
      const hosts = [{ name: "a", address: "10.69.1.11", role: "server" }];
      const k3s = { airGapDirectory: "~/k3s", registries };
      return namedFiles(parseConfig({ hosts, k3s, charts: { mirror } }).draft ?? assert.fail());
    };
    assert.deepEqual(named("/srv/charts"), ["ca.pem", "/srv/charts", "~/k3s"]);
    assert.deepEqual(named("oci://registry.lan/charts"), ["ca.pem", "~/k3s"]);
  });

  it("has a first line that changes with keys and secrets, and with no other edit", () => {
    const stackFile =
      "config:\n  a: 1\n  b:\n    secure: v1:AAAA:b+/=\n  c: { secure: 'v1:C:D' }\n";
    const line = (changes: object, recoveryKey = key) =>
      sealRecovery({ stack: "home", stackFile, passphrase: "p", ...changes }, recoveryKey).split(
        "\n",
      )[0];
    const edited = (from: string, to: string) => line({ stackFile: stackFile.replace(from, to) });
    assert.equal(edited("a: 1", "a: 2"), line({}));
    assert.equal(line({ code: { "index.js": "" } }), line({}));
    const others = [edited("b+/=", "b+/A"), edited("C:D", "C:E"), line({ passphrase: "q" })];
    assert.equal(new Set([line({}), line({}, `${key}x`), ...others]).size, 5);
  });
});
