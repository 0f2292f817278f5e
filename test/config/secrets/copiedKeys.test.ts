import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import {
  copiedFileWarnings,
  type KeysEvidence,
  keysRefusal,
  keysWarnings,
  type OpenStack,
  type PlainSecrets,
} from "../../../config/secrets/copiedKeys";
import { writeKeyring } from "../../../config/stored/keyring";
import { withFolder } from "../../support/folders";

/** The secrets that `up` writes. Without an owner, they are as 0.5.0 has written them. */
function keys(key: string, owner?: string, former: string[] = []) {
  const keyring = writeKeyring({
    appBackupPassword: { revision: "1", value: key, former },
    ...(owner && { backupName: { revision: owner, value: owner, former: [] } }),
  });
  return { keyring, appBackupPassword: key };
}

const production = (secrets: PlainSecrets, more: Partial<OpenStack> = {}): OpenStack[] => [
  { name: "production", secrets, hasSamePassphrase: false, hadThisName: () => false, ...more },
];

const ranWith = (keyring: string | undefined, backupName = "staging") => ({
  backupName,
  keyring: () => keyring,
});

/** All that a run of the stack `staging` says. */
function said(secrets: PlainSecrets, more: Partial<KeysEvidence> = {}): string {
  const evidence = {
    stack: "staging",
    fullName: "acme/staging",
    secrets,
    others: [],
    unread: [],
    isClaimed: false,
    hasOtherDestination: false,
    ...more,
  };
  return keysRefusal(evidence) ?? keysWarnings(evidence).join("\n");
}

const bothChoices =
  /no changes made\n.*rm-all keyring recoveryKey appBackupPassword --stack acme\/staging\n.*\n.*BRAMBLE_KEEP_KEYS=staging$/;
const [owned, old] = [keys("KEY", "production"), keys("KEY")];

describe("the keys in a copied stack file", () => {
  it("are refused with both choices, wherever the original is", () => {
    assert.match(said(owned), bothChoices);
    assert.match(said(owned), /^Pulumi.staging.yaml has the keys of stack production/);
    assert.equal(said(owned, { isClaimed: true }), "");
  });

  it("are refused with the names of the other secrets that open the original", () => {
    const copy = { ...owned, sshPrivateKey: "SSH", shopToken: "SHOP", snapshotSshKey: "NEW" };
    const others = production({ ...copy, snapshotSshKey: "OLD" }, { hasSamePassphrase: true });
    assert.match(said(copy, { others }), /for: shopToken, sshPrivateKey, the passphrase \(/);
    assert.match(said(copy), /for: shopToken, snapshotSshKey, sshPrivateKey, the passphrase \(/);
    const rest = said({ sshPrivateKey: "SSH\n" }, { others });
    assert.match(rest, /^Stacks staging and production share sshPrivateKey, the passphrase,/);
    assert.doesNotMatch(said(copy, { others }) + rest, /"KEY"|SSH|SHOP/);
  });

  it("are refused without an owner if another stack has them, even as earlier keys", () => {
    for (const secrets of [old, { appBackupPassword: "KEY\n" }])
      for (const theirs of [old, owned, keys("NEXT", "production", ["KEY"])])
        assert.match(said(secrets, { others: production(theirs) }), bothChoices);
  });

  it("are refused without an owner for another destination, and else get a warning", () => {
    assert.match(said(old, { hasOtherDestination: true }), bothChoices);
    assert.match(said(old, { others: production(keys("OTHER")) }), /^\S+ does not say whose keys/);
  });

  it("are refused under the name that the original had until its rename", () => {
    const secrets = keys("KEY", "staging");
    const others = production(secrets, { hadThisName: () => true });
    assert.match(said(secrets, { others }), bothChoices);
  });

  it("do not replace those of a deployed stack, which is never told to remove its keys", () => {
    const own = keys("OWN", "staging");
    for (const secrets of [owned, old, { ...own, appBackupPassword: "KEY" }]) {
      const text = said(secrets, { lastRun: ranWith(own.keyring), others: production(owned) });
      assert.match(text, /no changes made\n.*from an earlier version/);
      assert.doesNotMatch(text, /rm-all/);
    }
  });

  it("do not pass for a rename in a deployed stack that has the original's earlier name", () => {
    const lastRun = ranWith(keys("OWN").keyring, "production");
    assert.match(said(owned, { lastRun }), /no changes made/);
  });

  it("get a warning in a copy that runs already, until no earlier key is left", () => {
    const others = production(owned);
    for (const secrets of [old, keys("KEY", "staging"), keys("OWN", "staging", ["KEY"])])
      for (const lastRun of [ranWith(secrets.keyring), ranWith(undefined)])
        assert.match(said(secrets, { others, lastRun }), /^Stacks .* share the keyring,/);
    const rotated = keys("OWN", "staging", ["KEY"]);
    assert.equal(
      said({ appBackupPassword: "OWN" }, { others, lastRun: ranWith(rotated.keyring) }),
      "",
    );
  });

  it("never stop a stack with keys of its own, whatever another stack's file holds", async () => {
    const property = fc.property(fc.oneof(fc.string(), fc.json()), (keyring) => {
      assert.equal(said(keys("OWN", "staging"), { others: production({ keyring }) }), "");
    });
    await fc.assert(property, { seed: 88 });
  });

  it("are seen without secrets in a plain copy of the file", () =>
    withFolder((folder) => {
      mkdirSync(join(folder, "stacks"));
      writeFileSync(join(folder, "Pulumi.yaml"), "name: bramble\nstackConfigDir: stacks\n");
      const file = (text: string) => `config:\n  bramble:keyring: { secure: ${text} }\n`;
      const files = { "a.yaml": file("x"), "b.yaml": file("x"), "c.yaml": file("y") };
      for (const [name, text] of Object.entries({ ...files, "d.yaml": "[", "a.bak": file("x") }))
        writeFileSync(join(folder, "stacks", `Pulumi.${name}`), text);
      const warnings = (stack: string) => copiedFileWarnings(stack, folder).map((w) => w.message);
      assert.match(warnings("b").join("\n"), /^stack a has the same keys: .*rm-all.*\n.*$/);
      assert.match(warnings("c").join("\n"), /^the file of stack d cannot be read, .*$/);
    }));

  it("are not ruled out by a file that cannot be read", () => {
    const more = { unread: ["production"], lastRun: ranWith(old.keyring) };
    assert.match(said(old, more), /^the file of stack production cannot be read, .*plan --stack/);
    assert.equal(said({}, more), "");
  });
});

describe("a stack's own keys", () => {
  it("stay after a destroy or on a new laptop, also with a new destination or beside a copy", () => {
    const own = keys("KEY", "staging");
    assert.equal(said({}), "");
    assert.equal(said(own, { hasOtherDestination: true }), "");
    assert.match(said(own, { others: production(own) }), /^Stacks .* share the keyring,/);
  });

  it("stay through an update from 0.5.0", () => {
    assert.equal(said(old, { lastRun: ranWith(old.keyring), hasOtherDestination: true }), "");
  });

  it("stay through a rename, also in a checkout whose keyring has the old name", () => {
    assert.equal(said(owned, { lastRun: ranWith(undefined, "production") }), "");
    assert.equal(said(owned, { lastRun: ranWith(keys("KEY", "staging").keyring) }), "");
  });
});
