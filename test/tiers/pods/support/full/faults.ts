import assert from "node:assert/strict";
import { boot, powerCut } from "../../../../../lab/hosts";
import { eventually } from "../../../support/eventually";
import { placeOf } from "../diary";
import { keepersAnswer } from "../drills";
import { asRoot, command, lab } from "../lab";
import { fieldOf, type Labels, messages, openAlerts, targets } from "./lab";

/** Something that a person must hear of. */
export interface Fault {
  /** Of its alert. */
  readonly labels: Labels;
  readonly cause: () => Promise<unknown>;
  readonly fix: () => Promise<unknown>;
}

/** The hosts of a program's pods, by the pods' names. */
export const hostsWith = async (name: string) =>
  (await fieldOf("monitoring", `pods -l app.kubernetes.io/name=${name}`, "..nodeName")).split(" ");

const deadHost = (host: string, labels: Labels): Fault => ({
  labels,
  cause: () => powerCut(lab, host),
  fix: () => boot(lab, host),
});

export const faults = {
  "an app crashes": async () => {
    const { node, folder } = await placeOf("notes-data");
    return {
      labels: { alertname: "BrambleAddressDown", app: "notes" },
      cause: () => asRoot(node, `touch ${folder}/crash`),
      fix: () => asRoot(node, `rm ${folder}/crash`),
    };
  },
  "a disk fills": async () => {
    const [node = ""] = await hostsWith("prometheus");
    // Only on a disk of the host's own: otherwise this would fill that of the machine.
    // The alert comes below 8 % of free space. Below 5 %, the kubelet would evict the other drills' pods.
    const fill = `findmnt -no SOURCE /var/lib | grep ^/dev/loop
      fallocate -l "$(df -BM --output=avail,size /var/lib | awk 'END { print int($1 - $2 * 0.07) }')M" /var/lib/filler`;
    return {
      labels: { alertname: "BrambleDiskFull", node },
      cause: () => asRoot(node, fill),
      fix: () => asRoot(node, "rm /var/lib/filler"),
    };
  },
  "a backup fails": () => {
    const backup = () => command("apps", "backup", "radarr");
    return Promise.resolve({
      labels: { alertname: "BrambleBackupFailed", cronjob: "backup-radarr" },
      cause: () => keepersAnswer("000").then(() => assert.rejects(backup, /failed/)),
      fix: () => keepersAnswer("644").then(backup),
    });
  },
  "a host with Alertmanager dies": async () => {
    const [spared] = await hostsWith("prometheus");
    const node = (await hostsWith("alertmanager")).find((one) => one !== spared) ?? "";
    return deadHost(node, { alertname: "BrambleNodeDown", node });
  },
  "the host of Prometheus dies": async () => {
    const [node = ""] = await hostsWith("prometheus");
    return deadHost(node, { alertname: "BramblePrometheusDown" });
  },
} satisfies Record<string, () => Promise<Fault>>;

/** Does something, and returns the seconds until the webhook hears that an alert has this status. */
export async function toldAfter(work: () => Promise<unknown>, status: string, labels: Labels) {
  await work();
  const began = Date.now();
  const isWanted = (alert: { status: string; labels: Labels }) =>
    alert.status === status &&
    Object.entries(labels).every(([name, value]) => alert.labels[name] === value);
  const alerts = () =>
    messages("/alerts", began).flatMap(({ at, body }) =>
      (JSON.parse(body) as { alerts: Parameters<typeof isWanted>[0][] }).alerts.map((one) => ({
        at,
        status: one.status,
        labels: one.labels,
      })),
    );
  const all = await eventually(alerts, (found) => found.some(isWanted), 600);
  return Math.round(((all.find(isWanted)?.at ?? NaN) - began) / 1000);
}

/** Causes a fault, waits for its alert, and fixes it. The tier `alerts` shows the message that it is over. */
export async function drill({ labels, cause, fix }: Fault): Promise<void> {
  await toldAfter(cause, "firing", labels);
  await fix();
}

/** Waits until every target is up, both Alertmanagers among them, and no critical alert is open. */
export const calm = () =>
  eventually(async () => {
    const all = await targets();
    assert.deepEqual(
      all.filter(({ health }) => health !== "up"),
      [],
    );
    // Each with its reloader.
    assert.equal(all.filter(({ job }) => job?.endsWith("-alertmanager")).length, 4);
    assert.deepEqual(
      (await openAlerts()).filter(({ severity }) => severity === "critical"),
      [],
    );
    return true;
  });
