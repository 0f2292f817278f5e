import assert from "node:assert/strict";
import { textsAt } from "../../../../components/namespace/rights";
import { ownCluster, runProgram } from "../../../support/program";

describe("what the program says of the volumes of a host that leaves", () => {
  it("names one group for the claims of apps that share a volume, also by way of others", async () => {
    const app = (volumes: object) => ({ image: "example.org/app:1", volumes });
    const size = "1Gi";
    const apps = {
      web: app({ "/own": { size }, "/a": { name: "uploads", size } }),
      worker: app({ "/a": { name: "uploads" }, "/b": { name: "queue", size } }),
      cron: { ...app({ "/own": { size }, "/b": { name: "queue" } }), schedule: "0 3 * * *" },
      notes: app({ "/own": { size }, "/all": { name: "common", size, shared: true } }),
      wiki: app({ "/own": { size }, "/all": { name: "common" } }),
    };
    const { registrations } = await runProgram({ ...ownCluster, apps });
    const groups = registrations
      .filter(({ type }) => type.endsWith(":PersistentVolumeClaimPatch"))
      .map(({ name, inputs }) => {
        const { annotations } = inputs["metadata"] as { annotations: Record<string, string> };
        return [name, annotations["bramble.dev/moves-with"]];
      });
    assert.deepEqual(Object.fromEntries(groups), {
      "web-own": "cron",
      uploads: "cron",
      queue: "cron",
      "cron-own": "cron",
      "notes-own": "notes",
      "wiki-own": "wiki",
      common: undefined,
    });
  });

  it("gives up the same claims however the host leaves, and the traces only with a disk", async () => {
    const changes = [{}, { state: "gone", discardVolumes: ["apps/cache"] }, { generation: 2 }];
    const hosts = ownCluster.hosts.map((host, index) => ({ ...host, ...changes[index] }));
    const { registrations } = await runProgram({ ...ownCluster, hosts });
    const command = (name: string, verb = "create") =>
      String(registrations.find((one) => one.name === name)?.inputs[verb]);
    const [forget, room] = [command("pi-2-forgotten"), command("pi-3-generation-2-room")];
    const all = [forget, room, command("pi-2-reassigned"), command("pi-4-membership", "delete")];
    const lists = all.map((one) => /--renewable '(.*?)'/.exec(one)?.[1] ?? assert.fail(one));
    assert.equal(new Set(lists).size, 1);
    const { inputs } =
      registrations.find(({ urn }) => /:Tracing\$.*:PersistentVolumeClaim::/.test(urn)) ??
      assert.fail();
    const traces = ["namespace", "name"].flatMap((key) => textsAt(inputs, `metadata.${key}`));
    assert.ok(forget.includes(`--discard 'apps/cache ${traces.join("/")}' `), forget);
    assert.ok(room.includes(`--discard ${traces.join("/")} `), room);
  });
});
