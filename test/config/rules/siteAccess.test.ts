import assert from "node:assert/strict";
import { parseConfig } from "../../../config/read/parse";
import { find, hostRow, ownCluster, plausibleOutputs, runProgram } from "../../support/program";

/** Whether the export admits the host at another site, and the warnings about its app. */
async function accessWith(volume: object) {
  const sections = {
    ...ownCluster,
    hosts: [hostRow(1, "server"), hostRow(2, "agent"), hostRow(3, "agent", { site: "forest" })],
    media: { enabled: false },
    storage: { nfs: { host: "pi-1", path: "/srv/nfs" } },
    apps: { camera: { image: "acme/camera:1", node: "pi-3", volumes: { "/data": volume } } },
  };
  const { registrations } = await runProgram(sections, { outputs: plausibleOutputs });
  const command = JSON.stringify(find(registrations, "pi-1-nfs-export").shown);
  assert.match(command, /10\.69\.1\.11 10\.69\.1\.12/);
  const warnings = parseConfig(sections).warnings.flatMap(
    ({ message }) => message.match(/keys to the backups|all of storage/g) ?? [],
  );
  return [command.includes("10.69.1.13"), ...warnings];
}

describe("a host at another site", () => {
  it("is not admitted to the NFS export without a need", async () => {
    assert.deepEqual(await accessWith({ size: "1Gi", backup: false }), [false]);
    assert.deepEqual(await accessWith({ nfs: "nas.lan:/srv/nfs2", backup: false }), [false]);
  });

  it("stays admitted, with a warning, if its app or its backups may need the export", async () => {
    assert.deepEqual(await accessWith({ nfs: "hub.lan:/srv/nfs/clips", backup: false }), [
      true,
      "all of storage",
    ]);
    assert.deepEqual(await accessWith({ size: "1Gi" }), [
      true,
      "keys to the backups",
      "all of storage",
    ]);
  });
});
