import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { imageReference } from "../../catalogue/images";
import { labImages } from "../../lab/images/images";
import { labConfig, labHostSpecs } from "../../lab/settings";
import { runProgram } from "../support/program";

/** Collects the images of all containers in a value. */
function imagesIn(value: unknown): string[] {
  if (typeof value !== "object" || value === null) return [];
  const { image } = value as { image?: unknown };
  return [...(typeof image === "string" ? [image] : []), ...Object.values(value).flatMap(imagesIn)];
}

describe("lab/images", () => {
  it("has every image that the lab's pods need", async () => {
    const folder = mkdtempSync(join(tmpdir(), "bramble-images-"));
    const key = join(folder, "key");
    for (const name of ["key", "k3s"]) writeFileSync(join(folder, name), "text\n");
    const hostKey = `ssh-ed25519 ${"A".repeat(68)}`;
    const hosts = labHostSpecs().map(({ name, address }) => ({ name, address, hostKey }));
    const k3s = { version: "v1.36.3+k3s0", directory: folder, sha256: "0".repeat(64) };
    const { config, secretKeys } = labConfig({ hosts, k3s, workloads: "packaged" }, key);
    const sections = Object.entries(config)
      .filter(([name]) => !secretKeys.includes(name))
      .map(([name, text]) => [name.replace("bramble:", ""), JSON.parse(text) as unknown] as const);
    const { registrations: resources } = await runProgram(Object.fromEntries(sections));
    rmSync(folder, { recursive: true });
    const wanted = resources.flatMap(({ inputs }) => imagesIn(inputs));
    const present = labImages.map(({ replaces }) => imageReference(replaces));
    assert.ok(wanted.length > 10);
    assert.deepEqual(
      wanted.filter((image) => !present.includes(image)),
      [],
    );
  });
});
