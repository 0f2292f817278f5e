import { strict as assert } from "node:assert";
import type { ProgramResult } from "../support/run";
import { list } from "./server";
import { apply, clusterUp } from "./stack";
import { eventually } from "../support/eventually";

const namespace = "films";
const off = Object.fromEntries(
  ["plex", "lidarr", "overseerr", "sabnzbd"].map((name) => [name, { enabled: false }]),
);
const local = { mediaClass: "local-path", configClass: "local-path" };

const deploy = (discardVolumes: boolean): Promise<ProgramResult> =>
  apply({ namespace, apps: off, storage: { ...local, discardVolumes } });

/** The namespace's volumes by claim, as `NAME PHASE`. */
function volumes(): Record<string, string> {
  const found = list("persistentvolumes").flatMap(({ metadata, spec, status }) => {
    const claim = spec?.["claimRef"] as { name: string; namespace: string } | undefined;
    return claim?.namespace === namespace
      ? [[claim.name, `${metadata.name} ${String(status?.["phase"])}`] as const]
      : [];
  });
  return Object.fromEntries(found.sort());
}

const volumesOnce = (holds: (phases: readonly string[]) => boolean) =>
  eventually(volumes, (found) => holds(Object.values(found).map((one) => one.split(" ")[1] ?? "")));

const bound = () =>
  volumesOnce((phases) => phases.length === 5 && phases.every((phase) => phase === "Bound"));

const remove = () => apply({ enabled: false });

describe("volumes whose class deletes them with their claim", () => {
  let atFirst: Record<string, string>;

  before(async () => {
    await clusterUp();
    // The one node has no room for the apps of other tests as well.
    await remove();
    await deploy(false);
    atFirst = await bound();
    assert.equal(Object.keys(atFirst).length, 5);
  });

  it("stay when their namespace goes", async () => {
    await remove();
    const left = await volumesOnce((phases) => phases.every((phase) => phase === "Released"));
    const names = (found: Record<string, string>) =>
      Object.values(found).map((one) => one.split(" ")[0]);
    assert.deepEqual(names(left), names(atFirst));
  });

  it("are given back to the claims of their names, each to its own", async () => {
    await deploy(false);
    assert.deepEqual(await bound(), atFirst);
  });

  it("stay the second time as well, and go once the configuration says that they may be lost", async () => {
    await remove();
    await deploy(true);
    assert.deepEqual(await bound(), atFirst);
    await remove();
    assert.deepEqual(await volumesOnce((phases) => phases.length === 0), {});
  });
});
