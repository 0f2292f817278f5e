import assert from "node:assert/strict";
import { powerCut } from "../../../lab/hosts";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { addAgent, rowOf } from "./support/agents";
import { asSuperuser, read, write } from "./support/diary";
import { command, destroy, edit, kubectl, lab, up } from "./support/lab";
import { diaryIsBackedUp, onlyOn, show } from "./support/drills";

describe("data in a PostgreSQL with a replica", () => {
  const postgres = "--namespace postgres clusters.postgresql.cnpg.io/postgres";
  const awaitStatus = (field: string, value: string) =>
    kubectl(`wait ${postgres} --for 'jsonpath={.status.${field}}=${value}' --timeout 300s`).catch(
      async (error: unknown) => {
        for (const question of [
          "get --namespace postgres clusters.postgresql.cnpg.io,pods,jobs,pvc --output wide",
          "logs --namespace postgres --selector cnpg.io/cluster --all-containers --tail 20",
          "logs --namespace cnpg-system --selector app.kubernetes.io/name=cloudnative-pg --tail 40",
        ])
          console.log(await kubectl(question).catch(String));
        throw error;
      },
    );

  inTurn();
  before(async () => {
    await diaryIsBackedUp();
    await command("apps", "backup", "guestbook");
  });

  it("takes the replica's data, not the backup, when the primary's host is dead", async () => {
    // The host that dies is to hold the primary and no other volume.
    await addAgent("bramble-3");
    edit({ "services.postgres.instances": 2 });
    await onlyOn("bramble-3", () => up().then(() => awaitStatus("readyInstances", "2")));
    await kubectl(
      `patch ${postgres} --subresource status --type merge --patch '{"status":{"targetPrimary":"postgres-2"}}'`,
    );
    await awaitStatus("currentPrimary", "postgres-2");
    const streams = () =>
      asSuperuser("SELECT replay_lsn = pg_current_wal_lsn() FROM pg_stat_replication");
    await eventually(streams, (isEqual) => isEqual === "t");
    await write("replicated");
    await eventually(streams, (isEqual) => isEqual === "t");
    const before = await read();
    await powerCut(lab, "bramble-3");
    edit({ [`${rowOf("bramble-3")}.state`]: "gone" });
    assert.doesNotMatch(await up(), /restored from/);
    assert.deepEqual(await read(), before);
    await awaitStatus("readyInstances", "2");
  });

  it("has every write after destroy and up, with the rows of a dead and of a rebuilt host", async () => {
    await write("destroyed");
    const before = await read();
    await destroy();
    edit({ "hosts.0.generation": 2 });
    show(await up());
    assert.deepEqual(await read(), before);
    await awaitStatus("readyInstances", "2");
  });
});
