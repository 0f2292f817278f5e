import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";

const exporting = (host: Host, verb: string, path = "/srv/media", clients = "192.0.2.12") =>
  host.script("nfs-export.sh", [verb, "--path", path, "--clients", clients]);

/** Path and client of each export, from the table that the NFS server reads. */
const exported = (host: Host) => host.read("/var/lib/nfs/etab").match(/^[^(\n]+/gm) ?? [];

describe("nfs-export.sh", () => {
  it(
    "exports the folder to each client, while the server runs already",
    onHost((host) => {
      host.sh("systemctl start nfs-server");
      succeeded(exporting(host, "converge", "/srv/media", "192.0.2.12 192.0.2.13"));
      assert.deepEqual([...exported(host)].sort(), [
        "/srv/media\t192.0.2.12",
        "/srv/media\t192.0.2.13",
      ]);
      succeeded(exporting(host, "converge"));
      assert.deepEqual(exported(host), ["/srv/media\t192.0.2.12"]);
      assert.equal(succeeded(exporting(host, "converge")), "unchanged\n");
    }),
  );
});
