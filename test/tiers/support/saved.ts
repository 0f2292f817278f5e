import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { cached, digestOf, folderFor } from "../../../lab/cache";
import { labFolder } from "../../../lab/folders";
import { down, type LabHost, type LabHostSpec, onHost, powerCut } from "../../../lab/hosts";
import { running, up } from "../../../lab/hosts";
import { outputOf } from "../../../components/shared/run";
import { projectDirectory } from "../../../operations/lib/ownPackage";

/** All that decides what a deployment leaves on its hosts and in its state. */
function sources(recipe: string): unknown {
  const paths = [":!test", ":!docs", ":!*.md", ":!.ci", ":!.github"];
  const listed = execFileSync("git", ["ls-files", "-coz", "--exclude-standard", ...paths], {
    cwd: projectDirectory,
    encoding: "utf8",
  });
  const files = listed.split("\0").filter(Boolean).sort();
  return [
    projectDirectory,
    ["BRAMBLE_K3S_DIRECTORY", "BRAMBLE_LAB_PLUGINS", "BRAMBLE_LAB_CHARTS"].map(
      (name) => process.env[name],
    ),
    [recipe, ...files.map((file) => join(projectDirectory, file))].filter(existsSync).map(digestOf),
  ];
}

const copy = (from: string, to: string) => outputOf("cp", ["-aT", "--reflink=auto", from, to]);

/**
 * A lab that is built once for each state of the sources, and then copied: disks, keys and state.
 *
 * @param recipe the file that has `build`.
 * @param build deploys to the lab's hosts, and returns JSON for the tests.
 */
export function savedCluster<T>(lab: string, recipe: string, build: () => Promise<T>) {
  const save = () => {
    const folder = folderFor(`saved/${lab}-${basename(dirname(recipe))}/cluster`, sources(recipe));
    // Each has some gigabytes, so only the last one stays.
    if (!existsSync(folder)) rmSync(dirname(folder), { recursive: true, force: true });
    return cached(folder, async (partial) => {
      console.log(`building the saved cluster of ${lab}`);
      await down(lab);
      writeFileSync(join(partial, "built.json"), JSON.stringify([await build()]));
      await Promise.all(running(lab).map((name) => onHost(lab, name, "sudo sync -f /var/lib")));
      await Promise.all(running(lab).map((name) => powerCut(lab, name)));
      await copy(labFolder(lab), join(partial, "lab"));
      await down(lab);
    });
  };

  /** Replaces the lab with the saved one. Its hosts answer to SSH; its cluster is still starting. */
  const start = async (): Promise<{ built: T; hosts: LabHost[] }> => {
    const folder = await save();
    await down(lab);
    mkdirSync(dirname(labFolder(lab)), { recursive: true });
    await copy(join(folder, "lab"), labFolder(lab));
    const read = (...path: string[]): unknown =>
      JSON.parse(readFileSync(join(folder, ...path), "utf8"));
    const specs = readdirSync(join(folder, "lab", "hosts")).map(
      (name) => read("lab", "hosts", name, "spec.json") as LabHostSpec,
    );
    const [built] = read("built.json") as [T];
    return { built, hosts: await up(lab, specs) };
  };
  return { save, start };
}

/** A script for a server: waits until every kubelet has reported since the boot, and all pods are ready. */
export const cameBack = `back() {
  local since
  since=$(date -ur /proc/sys/kernel/random/boot_id +%FT%TZ)
  k3s kubectl get nodes --output 'jsonpath={range .items[*].status.conditions[?(@.type=="Ready")]}{.status} {.lastHeartbeatTime}{"\\n"}{end}' |
    awk -v since="$since" '$1 != "True" || $2 < since { late = 1 } END { exit late || !NR }' &&
  k3s kubectl get pods --all-namespaces --field-selector status.phase=Running --output 'jsonpath={range .items[*]}{.status.conditions[?(@.type=="Ready")].status} {.status.containerStatuses[0].state.running.startedAt}{"\\n"}{end}' |
    awk -v since="$since" '$1 != "True" || $2 < since { exit 1 }'
}
set -o pipefail
until back 2>/dev/null; do [ $SECONDS -lt 300 ]; sleep 1; done`;
