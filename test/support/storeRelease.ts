// Deploys a release in a small lab, and stores its stack and its backups for the slot `old-releases`.
import { copyFileSync, existsSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { outputOf } from "../../components/shared/run";
import { down } from "../../lab/hosts";
import { inShortLines } from "../../operations/lib/stackFile/edit";
import { runMain } from "../../operations/lib/terminal";
import { diary, write } from "../tiers/pods/support/diary";
import { asRoot, folder, kubectl, lab, onlyMedia, pulumi } from "../tiers/pods/support/lab";
import { deployRelease } from "../tiers/pods/support/release";
import { tiers } from "../tiers/tiers";
import { withFolder } from "./folders";
import { storedReleases } from "./released";

/** Runs the release's own jobs. Today's `apps backup` would not be what that release has written. */
async function backUp(): Promise<void> {
  const jobs = { apps: "backup-diary-data", postgres: "backup-diary", media: "backup-radarr" };
  for (const [namespace, job] of Object.entries(jobs)) {
    await kubectl(`create job -n ${namespace} --from cronjob/${job} stored`);
    await kubectl(`wait -n ${namespace} job/stored --for condition=Complete --timeout 300s`);
  }
}

async function pack(files: string, archive: string): Promise<void> {
  for (const name of ["Pulumi.local.yaml", "passphrase"])
    copyFileSync(join(folder(), name), join(files, name));
  // These two fields have paths of this machine, and no test needs them.
  const state: unknown = JSON.parse(await pulumi(["stack", "export"]), (key, value: unknown) =>
    ["sourcePosition", "stackTrace"].includes(key) ? undefined : value,
  );
  writeFileSync(join(files, "state.json"), JSON.stringify(state));
  const backups = "tar -cC /var/lib/bramble-copies/store app-configs | base64";
  writeFileSync(join(files, "backups.tar"), await asRoot("bramble-1", backups), "base64");
  await outputOf("tar", ["-cf", archive, "-I", "zstd -19", "-C", files, "."]);
}

runMain(async ([commit, ...more]) => {
  if (commit === undefined || more.length > 0)
    throw new Error("usage: npm run release:store -- <commit>");
  const archive = join(storedReleases, `${commit}.tar.zst`);
  if (existsSync(archive)) throw new Error(`${archive} exists: a release is stored only once`);
  console.log(await tiers.pods.prepare(console.log));
  await down(lab);
  try {
    const apps = { ...onlyMedia("radarr"), "apps.diary": inShortLines(diary) };
    // The slot previews with the plugins that the lab builds, so the state must come from those.
    await deployRelease(commit, apps, { oneServer: true, engine: "in-process" });
    await write("released");
    await backUp();
    await withFolder((files) => pack(files, archive));
  } finally {
    await down(lab);
  }
  console.log(`stored ${relative(".", archive)}`);
  return 0;
});
