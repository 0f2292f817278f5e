import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import {
  keyInUse,
  keyringMistakes,
  readKeyring,
  recoveryKeyMistakes,
  tidyKey,
  writeKeyring,
} from "../../../config/stored/keyring";
import { withFolder } from "../../support/folders";
import { find, ownCluster, plausibleOutputs, runProgram } from "../../support/program";

describe("the keyring", () => {
  it("changes a key only when asked, and never drops one, through destroys, rotations and saved keys", async () => {
    const events = fc.array(fc.constantFrom("up", "destroy", "rotate", "set"));
    const property = fc.property(events, (all) => {
      let [revision, generated] = [1, "made"];
      let kept = keyInUse(undefined, undefined, "1", [generated]);
      const used = new Set([kept.value]);
      for (const [index, event] of all.entries()) {
        if (event === "destroy" || event === "rotate") generated = `made-${index}`;
        if (event === "rotate") revision += 1;
        const wanted = {
          up: kept.value,
          destroy: kept.value,
          rotate: generated,
          set: `own-${index}`,
        }[event];
        const stored = readKeyring(writeKeyring({ kept }))["kept"];
        kept = keyInUse(
          stored,
          event === "set" ? `own-${index}\r\n` : kept.value,
          String(revision),
          [generated],
        );
        assert.equal(kept.value, wanted);
        assert.deepEqual(new Set([kept.value, ...kept.former]), used.add(wanted));
      }
    });
    await fc.assert(property, { seed: 26 });
  });

  it("reads a key as people save it, and names what is none without repeating it", async () => {
    assert.equal(tidyKey("\uFEFF-BEGIN-\r\n  abc \r\n\r\n-END-"), "-BEGIN-\nabc\n-END-\n");
    const property = fc.property(fc.string(), (text) => {
      assert.match(recoveryKeyMistakes(text).join(), /^is no ED25519 key/);
      assert.match(keyringMistakes(text).join(), /^is not as Bramble wrote it/);
    });
    await fc.assert(property, { seed: 26 });
    assert.match(keyringMistakes('{"format":4,"keys":{}}').join(), /has format 4/);
  });

  it("gives Hydra its new secret first, and the former one to read with", async () => {
    const sections = {
      ...ownCluster,
      media: { enabled: false },
      apps: { web: { image: "acme/web:1", uses: ["hydra"] } },
      secrets: { rotated: { hydraSystemSecret: "2026-01-31", keepersKey: "2026-01-31" } },
    };
    const keyring = writeKeyring({
      hydraSystemSecret: { revision: "", value: "kept", former: [] },
    });
    const { registrations } = await runProgram(sections, {
      outputs: plausibleOutputs,
      secrets: { keyring },
    });
    assert.match(
      JSON.stringify(find(registrations, "hydra-secrets").inputs),
      /"secretsSystem":"generated-hydra-system-rotated,kept"/,
    );
    assert.ok(
      find(registrations, "pi-1-copies").dependsOn.includes(
        find(registrations, "copies-key-20260131").urn,
      ),
    );
  });

  it("lets `up` go on, but not `destroy`, where the keys cannot be written", async () => {
    const { inputs } = find(
      (await runProgram(ownCluster, { outputs: plausibleOutputs })).registrations,
      "keyring",
    );
    await withFolder((cwd) => {
      writeFileSync(join(cwd, "Pulumi.home.yaml"), "");
      const run = (verb: string) =>
        spawnSync("bash", ["-c", `STACK=home; pulumi() { false; }\n${String(inputs[verb])}`], {
          cwd,
          input: String(inputs["stdin"]),
          encoding: "utf8",
        });
      assert.deepEqual([run("create").status, run("delete").status], [0, 1]);
      assert.equal(run("create").stdout, "not written\n");
      assert.match(run("delete").stderr, /were not destroyed.*set PULUMI_CONFIG_PASSPHRASE_FILE/);
    });
  });
});
