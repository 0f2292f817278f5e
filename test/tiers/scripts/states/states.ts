// The ordinary states of a stack, with the real Pulumi CLI, kubectl, ssh and sshd. Commands run in
// the network of a throw-away host, which leads nowhere.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { secretInState } from "../../../../components/engine/state";
import { installKubernetes } from "../../../../lab/conda";
import { configureStack, pulumi, pulumiEnvironment } from "../../../../lab/pulumi/stack";
import { stackFilePath } from "../../../../operations/lib/stackFile/read";
import { withFolder } from "../../../support/folders";
import type { State } from "../../../support/stateRows";
import { stackIn } from "../../support/engine";
import { finish, succeeded } from "../../support/finish";
import { type Host, onHost } from "../host";
import { dataFolder, k3sAnswers, publishRelease } from "../k3s";

interface Situation {
  /** What Pulumi's backend has. `begun`: a first `pulumi up` has failed, so there are no outputs. */
  readonly backend: "nothing" | "begun" | "deployed" | "destroyed";
  /** `down`: k3s runs, and its API does not answer. `none`: Bramble did not create the cluster. */
  readonly hosts: "off" | "blank" | "down" | "none";
  readonly passphrase?: "none" | "wrong";
}

export const states: Readonly<Record<State, Situation>> = {
  "no stack": { backend: "nothing", hosts: "off" },
  "no outputs": { backend: "begun", hosts: "blank" },
  destroyed: { backend: "destroyed", hosts: "off" },
  "hosts off": { backend: "deployed", hosts: "off" },
  "cluster down": { backend: "deployed", hosts: "down" },
  "existing cluster down": { backend: "deployed", hosts: "none" },
  "no passphrase": { backend: "deployed", hosts: "off", passphrase: "none" },
  "wrong passphrase": { backend: "deployed", hosts: "off", passphrase: "wrong" },
};

/** The host's own, in its own network. A stack file may not have a loopback address. */
const address = "192.0.2.11";

export const kubeconfigOf = (server: string) =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "home", cluster: { server } }],
    contexts: [{ name: "home", context: { cluster: "home", user: "admin" } }],
    users: [{ name: "admin", user: { token: "made-up" } }],
    "current-context": "home",
  });

const kubeconfig = kubeconfigOf("https://127.0.0.1:6443");

/** Starts sshd on port 22. A host that is off is given another port, which refuses. */
function prepareHost(host: Host, { hosts }: Situation): void {
  host.sh(`ip route del default
    useradd -m -p '*' pi; echo 'pi ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/010_pi
    for key in /run/host-key /run/login; do ssh-keygen -qt ed25519 -N '' -f $key; done
    install -D -m 644 /run/login.pub /home/pi/.ssh/authorized_keys
    mkdir /run/sshd; /usr/sbin/sshd -h /run/host-key -o ListenAddress=${address}`);
  if (hosts !== "down") return;
  publishRelease(host);
  host.sh(`install /srv/release/k3s /usr/local/bin; mkdir -p ${dataFolder}/server/db/etcd
    touch /etc/systemd/system/k3s.service; systemctl start k3s`);
  const refused = "The connection to the server 127.0.0.1:6443 was refused";
  k3sAnswers(host, `kubectl*|etcd-snapshot*) echo "${refused}" >&2; exit 1 ;;`);
}

function sections(host: Host, { hosts }: Situation): Record<string, unknown> {
  const hostKey = host.read("/run/host-key.pub").split(" ", 2).join(" ");
  const nfs = { server: "198.51.100.5", path: "/export" };
  const cluster = { name: "home", people: [{ role: "view" }] };
  const own = {
    cluster,
    hosts: [{ name: "pi-1", address, role: "server", hostKey }],
    ssh: { user: "pi", port: hosts === "off" ? 2222 : 22, userCa: { enabled: true } },
  };
  return {
    ...(hosts === "none" ? { cluster: { ...cluster, source: "existing" } } : own),
    network: {
      pools: [{ name: "services", addresses: ["198.51.100.150-198.51.100.180"] }],
      ingressAddress: "198.51.100.150",
    },
    storage: { nfs },
    ops: { appBackups: { nfs: { server: "198.51.100.6", path: "/backups" } } },
    apps: { notes: { image: "127.0.0.1:5000/notes:1.0.0", port: 80 } },
  };
}

async function prepareStack(folder: string, host: Host, situation: Situation) {
  const stack = await stackIn(folder, "home");
  const { backend, hosts } = situation;
  const secrets = hosts === "none" ? { kubeconfig } : {};
  const config = Object.fromEntries(
    Object.entries({ ...sections(host, situation), ...secrets }).map(([key, value]) => [
      `bramble:${key}`,
      typeof value === "string" ? value : JSON.stringify(value),
    ]),
  );
  const secretKeys = Object.keys(secrets).map((key) => `bramble:${key}`);
  await configureStack(stack, { config, secretKeys });
  if (backend === "nothing") {
    await pulumi(stack, ["stack", "rm", "--yes", "--preserve-config"]);
    return stack;
  }
  const outputs = {
    kubeconfig: secretInState(kubeconfig),
    grafanaPassword: secretInState("made-up"),
    sshAuthority: secretInState(host.read("/run/login")),
  };
  const type = "pulumi:pulumi:Stack";
  const urn = `urn:pulumi:home::bramble::${type}::bramble-home`;
  const root = { urn, type, custom: false, outputs: backend === "begun" ? {} : outputs };
  const state = JSON.parse(await pulumi(stack, ["stack", "export"])) as { deployment: object };
  const deployment = { ...state.deployment, resources: [root] };
  await pulumi(stack, ["stack", "import"], { input: JSON.stringify({ ...state, deployment }) });
  if (backend === "destroyed") await pulumi(stack, ["destroy", "--yes", "--skip-preview"]);
  return stack;
}

/** What a command has printed on both streams, and its exit code. */
export interface Answer {
  readonly said: string;
  readonly code: number;
}

/** Runs command lines in a state, one after the other, and tells whether the stack file changed. */
export async function answersIn(state: State, lines: readonly string[]) {
  const situation = states[state];
  const result = { answers: new Map<string, Answer>(), isEdited: false };
  await onHost((host) =>
    withFolder(async (folder) => {
      prepareHost(host, situation);
      const stack = await prepareStack(folder, host, situation);
      const identity = join(folder, ".ssh", "id_ed25519");
      mkdirSync(dirname(identity));
      writeFileSync(identity, host.read("/run/login"), { mode: 0o600 });
      writeFileSync(`${identity}.pub`, host.read("/run/login.pub"));
      const own = pulumiEnvironment(stack);
      const environment = {
        ...own,
        ...(situation.passphrase && { PULUMI_CONFIG_PASSPHRASE_FILE: undefined }),
        ...(situation.passphrase === "wrong" && { PULUMI_CONFIG_PASSPHRASE: "wrong" }),
        PATH: `${await installKubernetes()}:${own["PATH"] ?? ""}`,
        HOME: folder,
        BRAMBLE_STACK: stack.name,
        BRAMBLE_CWD: folder,
        BRAMBLE_IDENTITY: identity,
      };
      const stackFile = () => readFileSync(stackFilePath(stack.name, folder), "utf8");
      const before = stackFile();
      const runner = [process.execPath, "--import", "tsx", join(__dirname, "runner.ts"), ...lines];
      const inNetwork = ["nsenter", "--target", host.pid, "--net"];
      const argv = [...inNetwork, "sh", "-c", 'exec "$@" 2>&1', "sh", ...runner];
      const parts = succeeded(await finish(argv, "", environment)).split("\0");
      for (const [index, line] of lines.entries()) {
        const [said = "", code] = parts.slice(2 * index);
        result.answers.set(line, { said, code: Number(code) });
      }
      result.isEdited = stackFile() !== before;
    }),
  )();
  return result;
}
