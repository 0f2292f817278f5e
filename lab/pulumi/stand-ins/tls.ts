import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withPrivateFolder } from "../../../components/remote/privateFolder";
import { type Fields, markSecret } from "../../../operations/lib/program/values";
import { outputOf } from "../../../components/shared/run";
import type { ResourceType } from "./provider";

function create({ algorithm }: Fields) {
  return withPrivateFolder(async (folder) => {
    if (algorithm !== "ED25519")
      throw new Error("the lab's stand-in provider makes only ED25519 keys");
    const file = join(folder, "key");
    await outputOf("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
    const publicKeyOpenssh = `${readFileSync(`${file}.pub`, "utf8").trim()}\n`;
    return {
      id: createHash("sha1").update(publicKeyOpenssh).digest("hex"),
      outputs: { publicKeyOpenssh, privateKeyOpenssh: markSecret(readFileSync(file, "utf8")) },
    };
  });
}

/** Stands in for the provider `tls`: keys in OpenSSH's format, replaced when an input changes. */
export const tls = {
  "tls:index/privateKey:PrivateKey": { replaces: () => true, create },
} satisfies Record<string, ResourceType>;
