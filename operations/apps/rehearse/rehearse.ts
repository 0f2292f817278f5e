import { backupJobName } from "../../../components/backup/settings";
import type { Config } from "../../../config/schema";
import { requiredSettings } from "../backup";
import { runNow } from "../../lib/kubectl/jobs";
import type { Kubectl } from "../../lib/kubectl/kubectl";
import { recordRun, type RunRecorder, runRows } from "../../lib/records/records";
import { renderTable } from "../../lib/table";
import {
  awaitRemoval,
  changedTemplates,
  namespaceState,
  podTemplates,
  rehearsalAnnotation,
  unavailable,
  usersOf,
} from "./checks";
import {
  type RehearsalCluster,
  rehearsalNamespace,
  rehearsalSections,
  sampleApp,
  withRotatedKey,
  type Sections,
} from "./stackSections";
import type { RehearsalEngine } from "./engine";
import type { StackTarget } from "../../lib/pulumi/stackTarget";
import { restoreAppData } from "../restore";
import { confirmUnless } from "../../lib/terminal";

export interface RehearseOptions extends StackTarget {
  readonly config: Config;
  readonly cluster: RehearsalCluster;
  readonly kubectl: Kubectl;
  readonly engine: RehearsalEngine;
}

const sampleKey = `${sampleApp}-api-key`;
const commonConfig = "media-common-config";

const inNamespace = ["--namespace", rehearsalNamespace];

/**
 * Removes what an interrupted rehearsal of this stack left.
 *
 * @throws Error with one line if the namespace is not its own.
 */
async function clearLeftovers({ stack, kubectl, print }: RehearseOptions): Promise<void> {
  const { exists, rehearsalOf } = await namespaceState(kubectl);
  if (!exists) return;
  if (rehearsalOf !== stack) {
    const owner = rehearsalOf === undefined ? "no rehearsal" : `a rehearsal of ${rehearsalOf}`;
    throw new Error(
      `namespace ${rehearsalNamespace} belongs to ${owner}: delete it if nobody needs it`,
    );
  }
  print(`Deleting namespace ${rehearsalNamespace} of an interrupted rehearsal.\n`);
  await kubectl(["delete", "namespace", rehearsalNamespace, "--wait=false"]);
  await awaitRemoval(kubectl);
}

async function deploy({ stack, engine, kubectl, config }: RehearseOptions, sections: Sections) {
  await kubectl(["create", "namespace", rehearsalNamespace]);
  await kubectl(["annotate", "namespace", rehearsalNamespace, `${rehearsalAnnotation}=${stack}`]);
  await engine.up(sections);
  if (!config.media.awaitReady) return;
  const down = await unavailable(kubectl);
  if (down.length > 0) throw new Error(`not available: ${down.join(", ")}`);
}

/** Changes two objects by hand and checks that the drift is detected and reverted. */
async function drift({ engine, kubectl }: RehearseOptions): Promise<void> {
  const config = ["configmap", commonConfig, ...inNamespace];
  const zone = () => kubectl(["get", ...config, "--output", "jsonpath={.data.TZ}"]);
  const before = await zone();
  const edit = '{"data":{"TZ":"Mars/Phobos"}}';
  await kubectl(["patch", ...config, "--type", "merge", "--patch", edit]);
  await kubectl(["delete", "service", sampleApp, ...inNamespace]);
  if (!(await engine.differs())) throw new Error("an edited object was not found");
  await engine.heal();
  if ((await zone()) !== before) throw new Error(`${commonConfig} is still as it was edited`);
  await kubectl(["get", "service", sampleApp, ...inNamespace]);
  if (await engine.differs())
    throw new Error("something still differs after the changes were undone");
}

/** Rotates one key and checks that only the apps that use it restart. */
async function rotate({ engine, kubectl }: RehearseOptions, sections: Sections): Promise<void> {
  const before = await podTemplates(kubectl);
  const expected = usersOf(sampleKey, before);
  await engine.up(withRotatedKey(sections, sampleApp));
  const changed = changedTemplates(before, await podTemplates(kubectl));
  const wrong = changed.filter((name) => !expected.includes(name));
  if (!changed.includes(sampleApp))
    throw new Error(`${sampleApp} was not restarted with its new key`);
  if (wrong.length > 0) throw new Error(`${wrong.join(", ")} restarted without using the key`);
}

/** Why backup and restore cannot be tested here; undefined if they can. */
function whyNoBackups({ config }: RehearseOptions): string | undefined {
  if (!config.media.awaitReady) return "media.awaitReady is false: pods do not run here";
  try {
    requiredSettings(config);
    return undefined;
  } catch {
    return "no place for copies: ops.appBackups names none";
  }
}

async function backUpAndRestore(options: RehearseOptions, derived: Config, recorder: RunRecorder) {
  const why = whyNoBackups(options);
  const [backup, restore] = [`copy ${sampleApp}`, `restore ${sampleApp}`];
  if (why !== undefined) {
    recorder.skip(backup, why);
    recorder.skip(restore, why);
    return;
  }
  const { kubectl } = options;
  await recorder.phase(backup, () =>
    runNow(kubectl, rehearsalNamespace, backupJobName(sampleApp), 3600),
  );
  await recorder.phase(restore, async () => {
    const rehearsal = { ...options, stack: `${options.stack}-rehearsal`, config: derived };
    await restoreAppData({ ...rehearsal, app: sampleApp, confirm: confirmUnless(true) });
  });
}

/**
 * Rehearses the media stack in its own namespace: deploy, drift, rotation, backup, restore,
 * removal. The real stack is not changed. All resources are always removed at the end.
 *
 * @param derived the validated configuration of the rehearsal.
 * @returns the exit code.
 * @throws the first error.
 */
export async function rehearse(options: RehearseOptions, derived: Config): Promise<number> {
  const { stack, config, cluster, kubectl, engine, print, directory } = options;
  const sections = rehearsalSections(config, cluster);
  if (!config.media.enabled) throw new Error(`stack ${stack} has no media stack to rehearse`);
  await clearLeftovers(options);
  return recordRun({ stack, kind: "rehearsal", nodes: [], directory }, async (recorder) => {
    const { phase, measure } = recorder;
    const failures: unknown[] = [];
    try {
      await phase("deploy", () => deploy(options, sections));
      await phase("repeat", async () => {
        if (await engine.differs()) throw new Error("a second run would change something");
      });
      await phase("drift", () => drift(options));
      await phase("rotation", () => rotate(options, sections));
      await backUpAndRestore(options, derived, recorder);
    } catch (error) {
      failures.push(error);
    }
    await phase("removal", async () => {
      // A PersistentVolumeClaim is not deleted while a pod uses it, even a completed one.
      await kubectl(["delete", "jobs", "--all", ...inNamespace]);
      await engine.destroy();
      measure("volumesLeftByTheirClass", await awaitRemoval(kubectl));
    }).catch((error: unknown) => failures.push(error));
    print(`\n${renderTable(runRows(recorder.run))}record: ${recorder.file}\n`);
    // Report the first failure: it causes the later ones.
    if (failures.length > 0) throw failures[0];
    return 0;
  });
}
