import { randomBytes } from "node:crypto";
import type { apps, core } from "@pulumi/kubernetes/types/output";
import { readdirSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { outputOf, run } from "../../components/shared/run";
import { awaitPod, watchOf } from "../lib/kubectl/jobs";
import { freePort, portOf, runningReference } from "./podCommands";
import type { RunningApp } from "./findApp";
import { withJob } from "../../components/cluster/jobs";

/** What a development pod runs, and in which directory. */
interface Program {
  readonly directory: string;
  readonly command: readonly string[];
}

/**
 * A script that restarts the program for each line on stdin. When stdin closes, the command on the
 * user's machine has ended or lost its connection, and the script stops the program.
 */
const supervisor = `while read -r _; do
  [ -z "$pid" ] || { kill -9 "-$pid"; wait "$pid"; } 2>/dev/null
  setsid "$@" & pid=$!
done
kill -9 "-$pid"`;

/**
 * Reads the command and directory of an app's first process. The API does not show an entrypoint.
 */
async function programOf(app: RunningApp, command: readonly string[]): Promise<Program> {
  const read = "readlink /proc/1/cwd && cat /proc/1/cmdline";
  const target = ["--namespace", app.namespace, await runningReference(app)];
  const text = await app.kubectl(["exec", ...target, "--", "sh", "-c", read]);
  const [directory = "/"] = text.split("\n", 1);
  if (directory === "/") {
    throw new Error(
      `${app.app} runs in /: set WORKDIR in its Dockerfile to a directory of its own`,
    );
  }
  const words = text.slice(directory.length + 1).replace(/\0+$/, "");
  // npm writes its whole command line into the first word.
  const running = words.split(words.includes("\0") ? "\0" : " ");
  return { directory, command: command.length > 0 ? command : running };
}

/**
 * A pod like those of an app, with the same secrets, policies and volumes, that runs what is copied
 * to it. It gets none of the app's requests.
 */
function renderDevelopment(
  { app, namespace, workload }: RunningApp,
  { directory, command }: Program,
) {
  const { template, strategy } = workload.spec as Partial<apps.v1.DeploymentSpec>;
  const [container] = template?.spec.containers ?? [];
  if (template === undefined || container === undefined) {
    throw new Error(`${app} runs at set times: only apps that run always can be developed so`);
  }
  const { image, securityContext, resources } = container;
  const { volumeMounts = [] } = container as Partial<core.v1.Container>;
  const {
    volumes: given = [],
    initContainers = [],
    hostNetwork,
  } = template.spec as Partial<core.v1.PodSpec>;
  if (hostNetwork === true) {
    throw new Error(`${app} has its host's ports, which a second pod cannot have too`);
  }
  const isWritten = ({ name }: core.v1.Volume) =>
    name.startsWith("data-") && volumeMounts.some((one) => one.name === name && !one.readOnly);
  const source = { name: "bramble-source", emptyDir: {} };
  // An app with the strategy Recreate must not run twice on the same files, so this pod gets empty
  // volumes.
  const volumes = given.map((volume) =>
    strategy?.type === "Recreate" && (isWritten(volume) || "persistentVolumeClaim" in volume)
      ? { name: volume.name, emptyDir: {} }
      : volume,
  );
  const noProbes = {
    startupProbe: null,
    livenessProbe: null,
    readinessProbe: null,
    lifecycle: null,
  };
  const pod = {
    ...template.spec,
    restartPolicy: "Never",
    terminationGracePeriodSeconds: 1,
    readinessGates: [{ conditionType: "bramble.dev/gets-requests" }],
    volumes: [...volumes, source],
    initContainers: [
      // Keep the app's sidecars and files, but not its await containers: they would wait for data
      // that this pod never gets.
      ...initContainers.filter(({ name }) => !name.startsWith("await-")),
      {
        name: "source",
        image,
        securityContext,
        resources,
        // Skip the files that the app's user cannot read: the app cannot use them either.
        command: ["sh", "-c", 'cp -R "$0/." /bramble-source || true', directory],
        volumeMounts: [{ name: source.name, mountPath: "/bramble-source" }],
      },
    ],
    containers: [
      {
        ...container,
        ...noProbes,
        stdin: true,
        stdinOnce: true,
        workingDir: directory,
        command: ["sh", "-c", supervisor, "sh", ...command],
        args: [],
        volumeMounts: [...volumeMounts, { name: source.name, mountPath: directory }],
      },
    ],
  };
  // Change the label `component`, or the app's PodDisruptionBudget would count this pod.
  const labels = { ...template.metadata.labels, "app.kubernetes.io/component": "development" };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: `${app}-dev-${randomBytes(3).toString("hex").slice(1)}`, namespace },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: 12 * 3600,
      ttlSecondsAfterFinished: 0,
      template: { metadata: { labels }, spec: pod },
    },
  };
}

/**
 * The files in a folder that were saved since a time. Files that Git ignores do not count, unless
 * it ignores the whole folder, as with build output.
 */
async function savedFiles(folder: string, since: number): Promise<string[]> {
  const which = ["-z", "--cached", "--others", "--exclude-standard"];
  const { stdout } = await run("git", ["ls-files", ...which], { cwd: folder });
  const names = stdout === "" ? readdirSync(folder, { recursive: true }) : stdout.split("\0");
  return names.map(String).filter((name) => {
    const found = statSync(join(folder, name), { throwIfNoEntry: false });
    return found?.isFile() === true && found.mtimeMs > since;
  });
}

/**
 * Sends the saved files of a folder to the pod. Yields a line whenever the program must restart.
 */
async function* syncOnSave(
  folder: string,
  print: (text: string) => void,
  send: (archive: string) => Promise<unknown>,
) {
  // Otherwise tar adds files with the attributes that macOS keeps.
  const options = { cwd: folder, environment: { COPYFILE_DISABLE: "1" } };
  const pack = ["-c", "tar -cz --null -T - | base64"];
  for (let since = 0; ;) {
    const now = Date.now();
    const saved = await savedFiles(folder, since);
    if (saved.length > 0) {
      await outputOf("sh", pack, { ...options, input: saved.join("\0") })
        .then(send)
        .catch((error: unknown) => {
          print(`${String(error)}\n`);
        });
    }
    since = now;
    yield saved.length > 0 ? "\n" : "";
    await sleep(500);
  }
}

/**
 * Runs the source code in a folder beside an app, in a pod like the app's own, and copies each save
 * there. Ends with Ctrl+C.
 *
 * @param command what to run. Default: what the app runs.
 */
export async function developApp(
  app: RunningApp,
  folder: string,
  command: readonly string[],
): Promise<number> {
  const { kubectl, attached, directory, print } = app;
  if (resolve(folder) === directory) {
    throw new Error(`${folder} has the stack files: name the folder with the app's source code`);
  }
  const manifest = renderDevelopment(app, await programOf(app, command));
  // Ctrl+C ends the kubectl processes. Catch it here, so that the Job is still deleted.
  const interruption = new AbortController();
  const interrupt = () => {
    interruption.abort();
  };
  process.on("SIGINT", interrupt);
  const name = `job.batch/${manifest.metadata.name}`;
  const job = ["--namespace", app.namespace, name];
  let isOpen = true;
  const session = async () => {
    await kubectl(["wait", ...job, "--for=jsonpath={.status.active}=1", "--timeout=60s"]);
    const selector = name.replace("job.batch/", "--selector=job-name=");
    await awaitPod(kubectl, app.namespace, selector, { signal: interruption.signal });
    const port = portOf(app);
    const local = String(await freePort());
    // `kubectl port-forward` exits whenever the program is briefly down, so start it again.
    const forward = async () => {
      const ports = `${local}:${String(port)}`;
      while (isOpen) await kubectl(["port-forward", ...job, ports]).catch(() => sleep(200));
    };
    if (port !== undefined) void forward();
    print(port === undefined ? "" : `http://localhost:${local} until you press Ctrl+C\n`);
    const unpack = ["exec", "--stdin", ...job, "--", "sh", "-c", "base64 -d | tar -xz"];
    const lines = syncOnSave(folder, print, (archive) => kubectl(unpack, archive));
    await attached(["attach", "--stdin", "--quiet", ...job], lines);
  };
  const close = () => {
    isOpen = false;
    // A second Ctrl+C ends the wait for a cluster that does not answer.
    process.removeListener("SIGINT", interrupt);
  };
  await withJob(watchOf(kubectl), manifest, () => session().finally(close));
  return 0;
}
