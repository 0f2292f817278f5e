import assert from "node:assert/strict";
import { running } from "../../../../lab/hosts";
import { asSuperuser, diary, guestbookPage, placeOf, write } from "./diary";
import { asRoot, command, deploy, edit, kubectl, lab, onlyMedia } from "./lab";
import { oneServerIsUp } from "./oneServer";

/** Prints the lines of a drill that are about data. */
export function show(output: string): void {
  const lines = output
    .split("\n")
    .filter((line) =>
      /restored( from|$|:)|found the data|kept the data|had to wait|moving |^APP |^Duration|All apps/.test(
        line,
      ),
    );
  for (const line of new Set(lines.map((one) => one.replace(/.*(warning: |s\) )/, "").trim())))
    console.log(`      | ${line}`);
}

/** Lets new pods run on one node only. */
export async function onlyOn<T>(node: string, work: () => Promise<T>): Promise<T> {
  const others = `--selector 'kubernetes.io/hostname!=${node}'`;
  await kubectl(`cordon ${others}`);
  return work().finally(() => kubectl(`uncordon ${others}`));
}

/** Moves the volumes of a node to those that take pods. */
export const evacuate = (node: string) =>
  asRoot("bramble-1", `/usr/local/lib/bramble/k3s-node.sh evacuate --node ${node}`);

/** Starts the lab with a diary on its agent, whose backup has the word `saved`. */
export async function diaryIsBackedUp(): Promise<void> {
  await oneServerIsUp();
  edit(onlyMedia("radarr"));
  await onlyOn("bramble-4", () => deploy({ diary }));
  await write("saved");
  await command("apps", "backup", "diary");
}

/** Deletes the files of the diary and restarts it. */
export async function loseVolume(): Promise<void> {
  const { node, folder: path } = await placeOf("diary-data");
  assert.match(path, /_apps_diary-data$/);
  await asRoot(node, `find ${path} -mindepth 1 -delete`);
  await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=diary");
}

export const awaitDiary = () =>
  kubectl(
    "wait pods --namespace apps --selector app.kubernetes.io/name=diary --for condition=Ready --timeout 300s",
  );

/** Locks the account for backups on every host that has one, or unlocks it. */
export const keepersAnswer = async (mode: "644" | "000") => {
  const keys = "/var/lib/bramble-copies/.ssh/authorized_keys";
  for (const host of running(lab)) await asRoot(host, `[ ! -e ${keys} ] || chmod ${mode} ${keys}`);
};

/** Gives the diary and the guestbook data of every kind. */
export async function fillDiary(): Promise<void> {
  // Neither could be saved or restored by the app's own role.
  await asSuperuser(`CREATE EXTENSION pageinspect; CREATE ROLE auditor; CREATE TABLE hidden AS SELECT 7 AS number; ALTER TABLE hidden OWNER TO diary;
      ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; GRANT SELECT ON hidden TO auditor; ALTER DATABASE diary SET search_path = public, more`);
  await write("first");
  await guestbookPage("--data", "text=in+every+drill");
}
