import assert from "node:assert/strict";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import { assertSettled, command, deploy, kubectl, server, up } from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

const volumes = { "/data": { size: "1Gi" }, "/photos": { size: "1Gi" } };

/** A `patch` that asks for a host with a label, of which the pods of backups know nothing. */
function needing(key: string) {
  const nodeSelectorTerms = [{ matchExpressions: [{ key, operator: "Exists" }] }];
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  return { affinity: { nodeAffinity } };
}

/** No host takes `picky` at first. `draft` asks for the server, though the agent has more room. */
const appsWith = (backupSchedule: string) => ({
  picky: server("1", { volumes, backupSchedule, patch: needing("disk") }),
  draft: server("1", {
    volumes,
    backupSchedule,
    patch: needing("node-role.kubernetes.io/control-plane"),
    enabled: false,
  }),
});

const bothOf = (app: string, prefix = "") => `${prefix}${app}-data ${prefix}${app}-photos`;

const fieldsOf = async (kind: string, names: string, path: string) =>
  (await kubectl(`get -n apps ${kind} ${names} -o 'jsonpath={.items[*]${path}}'`))
    .split(" ")
    .filter(Boolean);

const hostsOf = (app: string) =>
  fieldsOf(
    "pvc",
    bothOf(app),
    String.raw`.metadata.annotations.volume\.kubernetes\.io/selected-node`,
  );

const areBackedUp = (app: string) =>
  eventually(
    () => fieldsOf("cronjobs", bothOf(app, "backup-"), ".status.lastSuccessfulTime"),
    (times) => times.length === 2,
  );

/** Kubernetes starts an hourly job at once if its last start was two hours ago. */
async function makeDue(app: string): Promise<void> {
  const patch = JSON.stringify({ status: { lastScheduleTime: new Date(Date.now() - 7_200_000) } });
  await kubectl(
    `patch -n apps cronjobs ${bothOf(app, "backup-")} --subresource status --type merge -p '${patch}'`,
  );
}

describe("backups that are due before the first start of an app", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await assert.rejects(deploy(appsWith("hourly")), /picky/);
    await makeDue("picky");
    await makeDue("draft");
  });

  it("find the volumes of a disabled app on a host that takes it", async () => {
    await areBackedUp("draft");
    assert.deepEqual(await hostsOf("draft"), ["bramble-1", "bramble-1"]);
  });

  it("make no volume for an app that is yet to start, not even on command", async () => {
    await assert.rejects(command("apps", "backup", "picky"), /picky-data has no volume yet/);
    assert.deepEqual(await hostsOf("picky"), []);
  });

  it("are made once the app has chosen its host", async () => {
    await kubectl("label node bramble-4 disk=fast");
    await up();
    assert.deepEqual(await hostsOf("picky"), ["bramble-4", "bramble-4"]);
    await areBackedUp("picky");
  });

  it("go on after an edit and a refresh, which find nothing to undo", async () => {
    await deploy(appsWith("15 */6 * * *"));
    const states = () => fieldsOf("cronjobs", bothOf("picky", "backup-"), ".spec.suspend");
    assert.deepEqual(await states(), ["false", "false"]);
    await assertSettled();
    await up("--refresh");
    await assertSettled();
    assert.deepEqual(await states(), ["false", "false"]);
  });
});
