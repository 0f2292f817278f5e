import type { RunningApp } from "../operations/apps/findApp";
import { action, command, stackCommand, targetOf } from "./command";
import { refuseOutdatedPulumi } from "../operations/lib/pulumi/version";
import { shortStackName } from "../config/read/stackFile";

const list = stackCommand(
  "list",
  "show every app: whether it runs, its address and its login",
  "apps list",
  "apps list --hosts-file | sudo tee -a /etc/hosts",
)
  .option("--hosts-file", "print the names as lines for /etc/hosts")
  .action(
    action(async ({ hostsFile = false, ...options }) => {
      const { listApps } = await import("../operations/apps/list.ts");
      return listApps({ ...(await targetOf(options)), hostsFile });
    }),
  );

const check = stackCommand(
  "check",
  "check the connections between the media apps, from Seerr to Plex",
  "apps check",
)
  .option("-a, --all", "also show the checks that pass")
  .option("-j, --json", "as JSON")
  .addHelpText("after", "\nExit code: 0, or 1 when something is broken or cannot be checked.")
  .action(
    action(async ({ all = false, json = false, ...options }) => {
      const { checkApps } = await import("../operations/apps/media/check.ts");
      return checkApps({ ...(await targetOf(options)), all, json });
    }),
  );

const backup = stackCommand(
  "backup",
  "back up volumes and databases now; without an app, also test that the backups restore",
  "apps backup",
  "apps backup radarr",
)
  .argument("[app]", "only this app")
  .option("--verify-only", "make no new backup; only test the newest one of every app")
  .action(
    action(async (app, { verifyOnly, ...options }) => {
      const { backupApps, verifyAppBackups, withApps } =
        await import("../operations/apps/backup.ts");
      const target = await targetOf(options);
      return verifyOnly ? withApps(target, verifyAppBackups) : backupApps({ ...target, app });
    }),
  );

const backups = stackCommand(
  "backups",
  "list the backups of volumes and databases, the newest first",
  "apps backups",
  "apps backups notes",
)
  .argument("[app]", "only those of this app, which may be a removed one")
  .action(
    action(async (app, options) => {
      const { showBackups } = await import("../operations/apps/backups.ts");
      return showBackups({ ...(await targetOf(options)), app });
    }),
  );

const restore = stackCommand(
  "restore",
  "put an app's volumes and database back from a backup",
  "apps restore radarr",
  "apps restore notes --copy 2026-01-31",
  "apps restore notes --to ./notes --path /data/photos",
)
  .argument("[app]", "only this app")
  .option(
    "--copy <day>",
    "which backup: the last one up to this day or time in UTC, or its ID (default: the newest)",
  )
  .option("--empty", "start the app afresh, without its data; the backups stay")
  .option("--to <folder>", "download the backup to this new or empty folder; the app keeps running")
  .option(
    "--path <path>",
    "with --to: only this file or folder, as the app sees it or in its volume",
  )
  .option("-y, --yes", "restore without asking")
  .action(
    action(async (app, { copy, empty, to, path, yes = false, ...options }) => {
      if (to !== undefined || path !== undefined) {
        const { downloadApp } = await import("../operations/apps/download.ts");
        return downloadApp({ ...(await targetOf(options)), app, copy, empty, to, path });
      }
      const { restoreApp } = await import("../operations/apps/restore.ts");
      return restoreApp({ ...(await targetOf(options)), app, snapshot: copy, empty, yes });
    }),
  );

const deleting = stackCommand(
  "delete",
  "delete the volumes and databases that a removed app has left, or the old copies of an app's data",
  "apps delete notes",
  "apps delete notes --backups",
)
  .argument("<app>", "the app, or one of its volumes or databases")
  .option("--backups", "also delete the backups of that data, at every place", false)
  .option("-y, --yes", "delete without asking", false)
  .action(
    action(async (app, { backups, yes, ...options }) => {
      const { deleteApp } = await import("../operations/apps/removed/delete.ts");
      return deleteApp({ ...(await targetOf(options)), app, backups, yes });
    }),
  );

const rehearse = stackCommand(
  "rehearse",
  "deploy the media apps to the namespace media-test, test drift, rotation and removal there, and clean up",
  "apps rehearse --stack production",
).action(
  action(async (options) => {
    await refuseOutdatedPulumi();
    const { rehearseApps } = await import("../operations/apps/rehearse/command.ts");
    return rehearseApps(await targetOf(options));
  }),
);

const repeated = (one: string, before: string[] | undefined) => [...(before ?? []), one];

const importing = stackCommand(
  "import",
  "turn containers of Docker Compose or Podman Quadlet into apps of the stack file",
  "apps import compose.yaml",
  "apps import compose.yaml --yes --answer frigate.node=pi-2",
  "apps import ~/.config/containers/systemd/*.container",
)
  .argument("<files...>", "Compose files and Quadlet units, or their folders")
  .option("--answer <id=value>", "answer one of its questions; may be repeated", repeated)
  .option("--without <service>", "leave this service out; may be repeated", repeated)
  .option("--offline", "do not look the images up in their registries", false)
  .option("--replace", "replace apps and secrets that are there already", false)
  .option("-y, --yes", "take the default answers, and write without asking", false)
  .action(
    action(
      async (files, { replace, yes, answer: answers = [], without = [], offline, ...options }) => {
        const { importApps } = await import("../operations/import/import.ts");
        const target = await targetOf(options);
        return importApps({ ...target, files, replace, yes, answers, without, offline });
      },
    ),
  );

const update = stackCommand(
  "update",
  "list newer versions of the apps' images, and write the chosen ones to the stack file",
  "apps update",
  "apps update notes --yes --major",
)
  .argument("[app]", "only the images of this app")
  .option("-y, --yes", "write all but new major versions, without asking", false)
  .option("--major", "with --yes: write the next major version too", false)
  .addHelpText("after", "\nExit code: 0, or 1 when an image could not be checked.")
  .action(
    action(async (app, { yes, major, ...options }) => {
      const { updateApps } = await import("../operations/apps/update/update.ts");
      return updateApps({ ...(await targetOf(options)), app, yes, major });
    }),
  );

const adopt = stackCommand(
  "adopt",
  "take over media apps that already run in the cluster, without a restart",
  "apps adopt",
)
  .option("-y, --yes", "take over without asking", false)
  .action(
    action(async ({ yes, ...options }) => {
      await refuseOutdatedPulumi();
      const { adoptApps } = await import("../operations/apps/adopt.ts");
      return adoptApps({ ...(await targetOf(options)), yes });
    }),
  );

/** Calls a function with an app that runs in the cluster. */
async function onApp(
  app: string,
  options: { stack?: string; cwd: string },
  work: (app: RunningApp) => Promise<number>,
): Promise<number> {
  const { withApp } = await import("../operations/apps/findApp.ts");
  return withApp({ ...(await targetOf(options)), app }, work);
}

const podCommands = () => import("../operations/apps/podCommands.ts");

const open = stackCommand(
  "open",
  "print the address of an app, or open a tunnel if it has none",
  "apps open radarr",
)
  .argument("<app>")
  .action(
    action((name, options) =>
      onApp(name, options, async (app) => (await podCommands()).openApp(app)),
    ),
  );

const logs = stackCommand("logs", "print an app's logs", "apps logs radarr --follow")
  .argument("<app>")
  .option("-f, --follow", "keep printing until Ctrl+C", false)
  .action(
    action((name, { follow, ...options }) =>
      onApp(name, options, async (app) => (await podCommands()).showLogs(app, follow)),
    ),
  );

const shell = stackCommand(
  "shell",
  "open a shell in an app, or run a command there",
  "apps shell radarr",
  "apps shell radarr -- ls -l /config",
)
  .argument("<app>")
  .argument("[command...]")
  .action(
    action((name, words, options) =>
      onApp(name, options, async (app) => (await podCommands()).openShell(app, words)),
    ),
  );

const restart = stackCommand(
  "restart",
  "restart an app, or run a scheduled one now",
  "apps restart radarr",
)
  .argument("<app>")
  .action(
    action((name, options) =>
      onApp(name, options, async (app) => (await podCommands()).restartApp(app)),
    ),
  );

const rollback = stackCommand(
  "rollback",
  "return an app to its previous version, in the cluster and in the stack file",
  "apps rollback backend",
  "apps rollback notes --data",
)
  .argument("<app>")
  .option("--data", "also put back its volumes and database from before the update", false)
  .option("-y, --yes", "do not ask", false)
  .action(
    action((name, { data, yes, ...options }) =>
      onApp(name, options, async (app) => {
        const rollBack = data
          ? (await import("../operations/apps/rollbackData.ts")).rollBackData
          : (await import("../operations/apps/rollback.ts")).rollBack;
        return rollBack(app, yes ? () => Promise.resolve(true) : undefined);
      }),
    ),
  );

const promote = stackCommand(
  "promote",
  "give another stack the changes to this stack's apps: images, commands and variables",
  "apps promote production --stack staging",
)
  .argument("<to>", "stack that gets the changes")
  .option("-y, --yes", "do not ask")
  .action(
    action(async (to, options) => {
      const { promoteApps, promoteIfAgreed } = await import("../operations/apps/promote.ts");
      const promote = process.stdin.isTTY && !options.yes ? promoteIfAgreed : promoteApps;
      return promote({ ...(await targetOf(options)), to: shortStackName(to) });
    }),
  );

const dev = stackCommand(
  "dev",
  "run your local source code in a pod beside an app, and restart it on each save",
  "apps dev backend",
  "apps dev backend ~/code/backend -- node dev.ts",
)
  .argument("<app>")
  .argument("[folder]", "folder with the source code", ".")
  .argument("[command...]", "what to run (default: what the app runs)")
  .action(
    action((name, folder, words, options) =>
      onApp(name, options, async (app) => {
        const { developApp } = await import("../operations/apps/develop.ts");
        return developApp(app, folder, words);
      }),
    ),
  );

const canary = stackCommand(
  "canary",
  "compare an app's new version with the old one, and write its next share of the requests to the stack file",
  "apps canary backend",
)
  .argument("<app>")
  .action(
    action((name, options) =>
      onApp(name, options, async (app) => {
        const { judgeCanary } = await import("../operations/apps/canary.ts");
        return judgeCanary(app);
      }),
    ),
  );

const migrate = stackCommand(
  "migrate",
  "move an app's data here from a folder, or from Podman or Docker on another host",
  "apps migrate notes --from ./photos --path /data/photos",
  "apps migrate notes --from bramble-2:/mnt/usb/notes",
  "apps migrate notes --from pi@10.69.1.20",
  "apps migrate notes --from pi@10.69.1.20 --back",
)
  .argument("<app>")
  .requiredOption("--from <source>", "./folder, host:/folder, or the old app's host, as for ssh")
  .option("--path <path>", "where a folder's files go, as the app sees it or in its volume")
  .option("--back", "start the old app again, and send it the requests", false)
  .option("-y, --yes", "move without asking", false)
  .action(
    action((name, { from, path, back, yes, ...options }) =>
      onApp(name, options, async (app) => {
        const { migrateApp } = await import("../operations/apps/migrate/migrate.ts");
        const confirm = yes ? () => Promise.resolve(true) : undefined;
        return migrateApp(app, { from, path, back, confirm });
      }),
    ),
  );

const debug = stackCommand("debug", "explain why an app does not run", "apps debug radarr")
  .argument("<app>")
  .addHelpText("after", "\nExit code: 0, or 1 when a pod is not ready.")
  .action(
    action((name, options) =>
      onApp(name, options, async (app) => {
        const { explainApp } = await import("../operations/apps/debug.ts");
        return explainApp(app);
      }),
    ),
  );

export const apps = command("apps", "list, inspect, import, back up and restore apps", "apps list")
  .addCommand(list)
  .addCommand(importing)
  .addCommand(adopt)
  .addCommand(migrate)
  .addCommand(open)
  .addCommand(logs)
  .addCommand(shell)
  .addCommand(restart)
  .addCommand(update)
  .addCommand(rollback)
  .addCommand(promote)
  .addCommand(canary)
  .addCommand(dev)
  .addCommand(debug)
  .addCommand(check)
  .addCommand(backup)
  .addCommand(backups)
  .addCommand(restore)
  .addCommand(deleting)
  .addCommand(rehearse);
