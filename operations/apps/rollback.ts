import { readHistory, rollbackTargets } from "../../components/updates/checkpoints";
import { type Controller, groupOf, namesOf, podTemplate } from "../../components/updates/deployed";
import { planReverts, revertApps } from "../../components/updates/replaceData";
import { Stops, stoppedWithHolds } from "../../components/updates/Stops";
import {
  checkRevert,
  differs,
  imageOf,
  placedLike,
  revertTo,
} from "../../components/updates/version";
import { list } from "../../components/cluster/api";
import { applicationOf } from "../../components/gitops/renderAppsDelivery";
import { pause } from "../gitops/applications";
import { editStackFile, placeFor } from "../lib/stackFile/edit";
import { typedWord } from "../lib/terminal";
import { nameLabel, type RunningApp } from "./findApp";
import { clusterOf, deployedIn } from "./whileStopped";

const revisionOf = ({ metadata }: Controller) =>
  Number(metadata.annotations?.["deployment.kubernetes.io/revision"]);

/** The pod of a ReplicaSet, without the label that its Deployment has added. */
function podOf(set: Controller) {
  const template = podTemplate(set);
  const { "pod-template-hash": _, ...labels } = template.metadata?.labels ?? {};
  return { ...template, metadata: { ...template.metadata, labels } };
}

/** Starts the earlier versions of a group that an unfinished update keeps stopped. */
async function startAsItIs(app: RunningApp, confirm: typeof typedWord): Promise<number> {
  const { cluster, apps } = await deployedIn(app);
  const group = groupOf(
    apps.filter(({ name }) => name === app.app),
    apps,
  );
  const [checkpoint] = rollbackTargets(await readHistory(cluster, app.app));
  const reverts = checkpoint ? await planReverts(cluster, checkpoint, group, [app.app]) : [];
  const warning = `This starts ${namesOf(group)} on the data that an unfinished update has left. --data would restore the data from before it.`;
  if (!(await confirm(warning, app.app))) return 1;
  await revertApps(cluster, new Stops(cluster), group, reverts, new Map(), { app: app.app });
  for (const { version } of reverts) app.print(`${version.name} returns to ${imageOf(version)}\n`);
  app.print("The next pulumi up deploys the stack file's version again.\n");
  return 0;
}

/**
 * Returns an app to its previous version. Then offers to write that version to the stack file,
 * because the next `pulumi up` would undo the rollback.
 *
 * @throws Error with one line if there is no previous version, if its files are gone, or if Argo CD would undo it.
 */
export async function rollBack(
  app: RunningApp,
  confirm: typeof typedWord = typedWord,
): Promise<number> {
  const { app: name, config, stack, directory, namespace, print } = app;
  const isOwn = name in config.apps;
  if (!isOwn && config.delivery.by === "argocd") {
    throw new Error(`Argo CD would undo this: revert the commit that changed ${name}`);
  }
  const [cluster, live] = [clusterOf(app), app.workload as Controller];
  const current = podTemplate(live);
  const records = await stoppedWithHolds(cluster);
  if (records.some(([, { hold }]) => hold?.app === name)) return startAsItIs(app, confirm);
  const template = (
    await list<Controller>(cluster.api, `/apis/apps/v1/namespaces/${namespace}/replicasets`)
  )
    .filter(({ metadata }) => metadata.labels?.[nameLabel] === name)
    .sort((a, b) => revisionOf(b) - revisionOf(a))
    .map((one) => placedLike(live, podOf(one)))
    // Skip ReplicaSets that differ only by a restart, a rotated secret or their host.
    .find((one) => differs(one, placedLike(live, current), ["pod", "files"]));
  if (template === undefined) throw new Error(`the cluster has no earlier version of ${name}`);
  const history = await readHistory(cluster, name);
  const recorded = rollbackTargets(history)
    .flatMap((checkpoint) => checkpoint.apps)
    .find((one) => one.name === name && !differs(one.template, template, ["program", "files"]));
  const previous = { ...recorded, name: live.metadata.name, namespace, template };
  const image = imageOf(previous);
  await checkRevert(cluster, previous, live);
  const isPaused = isOwn && config.delivery.apps === "argocd";
  if (isPaused) await pause(app, applicationOf(name));
  await revertTo(cluster, previous, live);
  print(`${name} returns to ${image}. Its data stays as it is.\n`);

  const key = `${isOwn ? "apps" : "media.apps"}.${name}.image`;
  const position = placeFor(stack, key, directory);
  if (!isOwn && !(name in config.media.apps)) {
    print("The next pulumi up may undo this: its version comes with Bramble.\n");
  } else if (image === imageOf({ template: current })) {
    print(`The next pulumi up undoes this, unless you change its settings back: ${position}\n`);
  } else {
    const cost = isOwn ? "" : " Bramble updates it again once you remove that line.";
    const question = `The next pulumi up undoes this. Write that image to ${position}, too?${cost}`;
    if (await confirm(question, "yes")) {
      editStackFile(stack, { [key]: image }, directory);
    }
  }
  if (isPaused) {
    const steps =
      "bramble gitops render --apps, commit and push, then bramble gitops handover --apps";
    print(`Argo CD is paused for ${name}. When the stack file is right: ${steps}\n`);
  }
  return 0;
}
