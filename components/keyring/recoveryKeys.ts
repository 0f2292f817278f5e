import * as pulumi from "@pulumi/pulumi";
import { formsOf, ownerOf } from "../../config/stored/keyring";
import { lackWarning, recoveryContents, sealRecovery } from "../../config/stored/recoveryFile";
import { outside } from "../engine/outside";
import { projectRoot } from "../engine/project";
import { datedKey, type Keyring } from "./Keyring";

/**
 * The recovery key, its public key (`recipient`), and the ID of the stack's files (`owner`).
 *
 * @param since the date of its last rotation.
 */
export function recoveryKeys(since: string | undefined, keyring: Keyring, parent: pulumi.Resource) {
  const original = datedKey("recovery-key", undefined, parent);
  const key = since === undefined ? original : datedKey("recovery-key", since, parent);
  const recoveryKey = keyring.keep(
    "recoveryKey",
    since,
    key.privateKeyOpenssh,
    original.privateKeyOpenssh,
  ).value;
  // After a destroy, the keyring has another key than the one that was just generated.
  const recipient = pulumi.unsecret(
    pulumi
      .all([recoveryKey, key.privateKeyOpenssh, key.publicKeyOpenssh])
      .apply(([used, generated, publicKey]) =>
        used === generated ? publicKey : `${formsOf(used).open}\n`,
      ),
  );
  const stack = pulumi.getStack();
  const owner = recipient.apply((publicKey) => ownerOf(keyring.backupName, publicKey));

  // Wait for `keyring.stored`, so that the recovery file has the stack file with its keys.
  const sealRecoveryFile = (named: readonly string[] = [], dashboards: readonly string[] = []) =>
    pulumi.all([recoveryKey, owner, keyring.stored]).apply(([secret, id]) => {
      const contents = recoveryContents(
        stack,
        process.env,
        projectRoot(),
        keyring.file.path,
        named,
        dashboards,
      );
      const warning = lackWarning(contents, dashboards);
      if (warning !== undefined) outside()?.warn(warning);
      return sealRecovery(contents, secret, id);
    });
  return { recoveryKey, recipient, owner, sealRecoveryFile };
}
