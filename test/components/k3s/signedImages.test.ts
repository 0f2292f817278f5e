import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { signedImageFiles } from "../../../components/k3s/signedImages";
import { scriptText } from "../../../components/remote/scripts";
import type { SignedImages } from "../../../config/sections/k3s";
import { withFolder } from "../../support/folders";

const key = "-----BEGIN PUBLIC KEY-----\nMFkw\n-----END PUBLIC KEY-----\n";
const digest = `sha256:${"a".repeat(64)}`;

/** Says what it was asked, and finds no signature. */
const cosign = `#!/bin/bash
printf '%s\\n' "$@" "$KEY" >"$HOME/asked"
echo 'Error: no signatures found' >&2
exit 1
`;

/** What containerd is told when it is about to pull an image, and what cosign was asked for. */
function verdict(rules: readonly SignedImages[], image: string) {
  return withFolder((folder) => {
    const place = (name: string) => join(folder, name);
    writeFileSync(place("signed-images"), signedImageFiles(rules)["signed-images"] ?? "");
    writeFileSync(place("asked"), "");
    writeFileSync(place("cosign"), cosign);
    chmodSync(place("cosign"), 0o755);
    const script = scriptText("verify-image.sh")
      .replaceAll("/etc/rancher/k3s", folder)
      .replaceAll("/var/lib/bramble/k3s/cosign", folder);
    const words = ["-name", image, "-digest", digest, "-stdin-media-type", "application/json"];
    const { status, stdout } = spawnSync("bash", ["-c", script, "", ...words], {
      encoding: "utf8",
    });
    const asked = spawnSync("cat", [place("asked")], { encoding: "utf8" }).stdout;
    return { allowed: status === 0, says: stdout.trim(), asked };
  });
}

describe("verify-image.sh and the images that must be signed", () => {
  const rules = [
    { images: "ghcr.io/me/shop", repository: "Me/monorepo" },
    { images: "ghcr.io/me/*" },
    { images: "registry.lan:5000/*", key },
  ];

  it("are refused without a signature, with the reason", async () => {
    const { allowed, says } = await verdict(rules, "ghcr.io/me/notes:1.0.0");
    assert.equal(allowed, false);
    assert.equal(says, "not signed by a workflow of github.com/me/notes: no signatures found");
  });

  it("must come from the repository of their name, or the one that is set", async () => {
    const repositoryOf = async (image: string) =>
      /workflow-repository\n(.*)/.exec((await verdict(rules, image)).asked)?.[1];
    assert.equal(await repositoryOf("ghcr.io/me/notes/worker:1.0.0"), "me/notes");
    assert.equal(await repositoryOf("ghcr.io/me/shop:1.0.0"), "Me/monorepo");
  });

  it("are checked by digest, whatever the tag says, with a key of one's own", async () => {
    const { asked } = await verdict(rules, `registry.lan:5000/notes:1.0.0@${digest}`);
    assert.ok(asked.includes(`registry.lan:5000/notes@${digest}\n`), asked);
    assert.ok(asked.includes(key.trim()), asked);
  });

  it("leave all other images alone", async () => {
    const image = "docker.io/rancher/mirrored-pause:3.6";
    assert.deepEqual(await verdict(rules, image), {
      allowed: true,
      says: "needs no signature",
      asked: "",
    });
  });
});
