import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { cached, digestOf, folderFor } from "../../../lab/cache";
import { labFolder } from "../../../lab/folders";
import { down, type LabHostSpec, onHost, powerCut, running, up } from "../../../lab/hosts";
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
    ["BRAMBLE_K3S_DIRECTORY", "BRAMBLE_LAB_PLUGINS"].map((name) => process.env[name]),
    [recipe, ...files.map((file) => join(projectDirectory, file))].filter(existsSync).map(digestOf),
  ];
}

const copy = (from: string, to: string) => outputOf("cp", ["-aT", "--reflink=auto", from, to]);

/**
 * A lab that is built once for each state of the sources, and then copied: disks, keys and state.
 *
 * @param recipe the file that has `build`.
 * @param build deploys to the lab's hosts.
 */
export function savedCluster(lab: string, recipe: string, build: () => Promise<void>) {
  const save = () => {
    const folder = folderFor(`saved/${lab}`, sources(recipe));
    // Each has some gigabytes, so only the last one stays.
    if (!existsSync(folder)) rmSync(dirname(folder), { recursive: true, force: true });
    return cached(folder, async (partial) => {
      console.log(`building the saved cluster of ${lab}`);
      await down(lab);
      await build();
      await Promise.all(running(lab).map((name) => onHost(lab, name, "sudo sync -f /var/lib")));
      await Promise.all(running(lab).map((name) => powerCut(lab, name)));
      await copy(labFolder(lab), partial);
      await down(lab);
    });
  };

  /** Replaces the lab with the saved one. Its hosts answer to SSH; its cluster is still starting. */
  const start = async (): Promise<void> => {
    const folder = await save();
    await down(lab);
    mkdirSync(dirname(labFolder(lab)), { recursive: true });
    await copy(folder, labFolder(lab));
    const specOf = (name: string) =>
      JSON.parse(readFileSync(join(folder, "hosts", name, "spec.json"), "utf8")) as LabHostSpec;
    await up(lab, readdirSync(join(folder, "hosts")).map(specOf));
  };
  return { save, start };
}
