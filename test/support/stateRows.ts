// What each command says in each ordinary state. The slot `scripts` runs the rows.

export type State =
  | "no stack"
  | "no outputs"
  | "destroyed"
  | "hosts off"
  | "cluster down"
  | "existing cluster down"
  | "no passphrase"
  | "wrong passphrase";

/** An exit code with what is printed, or why the command is not run in that state. */
export type Expected = readonly [code: number, said: RegExp] | string;

type Row = Readonly<Record<State, Expected>>;

/** The line of each state. */
const lines: Readonly<Record<State, string>> = {
  "no stack": "no stack named 'home' found: run .*pulumi stack init home .*, then pulumi up",
  "no outputs": "stack home is not deployed: run pulumi up -s home",
  destroyed: "stack home is not deployed: run pulumi up -s home",
  "hosts off": "no host of stack home answers SSH: switch them on .*bramble cluster on -s home",
  "cluster down": "the Kubernetes API of stack home does not answer: run bramble doctor -s home",
  "existing cluster down": "the Kubernetes API .* does not answer: check that the cluster runs.*",
  "no passphrase": "no passphrase is set: set PULUMI_CONFIG_PASSPHRASE_FILE .*",
  "wrong passphrase": "incorrect passphrase in PULUMI_CONFIG_PASSPHRASE: unset it, and set .*",
};

const each = (expected: (line: string) => Expected) =>
  Object.fromEntries(Object.entries(lines).map(([state, line]) => [state, expected(line)])) as Row;

/** It needs the kubeconfig, and prints nothing but the state's line. */
const byApi = each((line) => [1, new RegExp(`^${line}\n$`)]);

const inPassphraseStates = (expected: Expected) => ({
  "no passphrase": expected,
  "wrong passphrase": expected,
});

const notDeployed = (expected: Expected) => ({ "no outputs": expected, destroyed: expected });

/** It uses only SSH, so it needs no passphrase. The hosts are off in those states. */
const withoutPassphrase = (row: Row): Row => ({ ...row, ...inPassphraseStates(row["hosts off"]) });

const noHosts = {
  "existing cluster down": [1, /^this command needs SSH to hosts, and \S+ lists none\n$/],
} as const;

const bySsh = withoutPassphrase({ ...byApi, ...noHosts });

const silent = /^pi-1:? does not answer SSH at .*: is it on, /m;

/** It is about the hosts themselves, whatever is deployed. */
const onHosts = (off: number, on: Expected): Row => ({
  ...each(() => [off, silent]),
  "no outputs": on,
  "cluster down": on,
  ...noHosts,
});

/** It reads a secret, and needs no cluster. */
const fromState = (works: Expected, existing = works): Row => ({
  ...byApi,
  "hosts off": works,
  "cluster down": works,
  "existing cluster down": existing,
});

const listed: Expected = [2, /^SECRET [^]*is missing: .*\n$/];
const restore: Row = withoutPassphrase({
  ...byApi,
  "no stack": [1, /^no stack named .*: to bring a lost cluster back, add --everything .*\n$/],
  ...notDeployed([1, /^stack home is not deployed: .*--everything .*pulumi up -s home\n$/]),
  "cluster down": [1, /^no snapshot.*bramble cluster (backup|restore)/m],
});
const compared = (end: string): Row =>
  withoutPassphrase({
    ...each((line) => [1, new RegExp(`the cluster was not checked: ${line}${end}`)]),
    "no stack": byApi["no stack"],
    ...notDeployed(byApi.destroyed),
  });

/** For each command line its row, or why no state matters to it. */
export const rows: Readonly<Record<string, Row | string>> = {
  "lab up": "the lab has its own hosts, state and passphrase",
  "lab down": "as lab up",
  "lab status": "as lab up",
  "lab run": "as lab up",
  init: "it creates the stack and its passphrase",
  plan: "it reads only the stack file",
  migrate: "it edits only the stack file",
  completion: "it has no stack",
  "gitops render": "it reads only the stack file",
  "apps promote": "it reads one stack file, and edits another",
  "apps import": "it edits the stack file; it sets secrets as `secrets import` does",
  "hosts card": "it needs a card, and no host; it reads its key as `secrets show` does",
  "hosts trust --yes": onHosts(1, [0, /^Every host is pinned/m]),
  "hosts check": onHosts(1, [1, /^pi-1: would change: /m]),
  "hosts ssh pi-1 echo there": onHosts(255, [0, /^there\n$/]),
  "hosts certificate": fromState([0, /valid until/], [1, /has no SSH authority: set /]),
  "cluster status": withoutPassphrase(byApi),
  "cluster kubeconfig": fromState([0, /context home written/], [1, /use the kubeconfig that you/]),
  "cluster kubeconfig --for guest --role view": byApi,
  "cluster drift": {
    ...compared("\nNothing was checked\\.\n$"),
    // The host is compared all the same, and the test has installed only a part of k3s there.
    "cluster down": [2, /heal\nNOT CHECKED: the cluster .*: run bramble doctor -s home\nnot comp/],
  },
  "cluster drill rebuild pi-1 --yes": { ...byApi, ...noHosts },
  "cluster drill failover pi-1 --yes": bySsh,
  "cluster backup": withoutPassphrase({
    ...byApi,
    "cluster down": [1, /^not every server was backed up: run bramble doctor/m],
  }),
  "cluster restore": restore,
  "cluster restore etcd-snapshot-pi-1-1 --yes": restore,
  "cluster adopt": {
    ...onHosts(1, [1, /^pi-1: .*: see that the API answers here, then run this again$/m]),
    "no outputs": [1, /^nothing to adopt, since no host has k3s: run pulumi up -s home\n$/],
  },
  "cluster off": withoutPassphrase({
    ...bySsh,
    "no outputs": [1, /^This stops k3s and then the hosts pi-1\. /],
    "hosts off": [1, /^no host .*: it is off already\. To start it, .*cluster on -s home\n$/],
    "cluster down": [1, /run bramble doctor\nnothing was switched off: .*--force/],
  }),
  "cluster on --patience 0": withoutPassphrase({
    ...bySsh,
    "hosts off": [1, /^waiting for pi-1 [^]*cold-start\.md, then run this again\n$/],
    "cluster down": "it starts k3s and waits for etcd, as the slot `power` shows",
  }),
  "apps list": each((line) => [0, new RegExp(`^notes +\\? [^]*\n${line}\n$`, "m")]),
  "apps adopt --yes": {
    ...byApi,
    // Apps that run already are taken over before the first `pulumi up`.
    "no stack": [1, /^no stack named .*pulumi stack init home for a new one\n$/],
  },
  "apps migrate notes --from pi@127.0.0.1": byApi,
  "apps open notes": byApi,
  "apps logs notes": byApi,
  "apps shell notes": byApi,
  "apps restart notes": byApi,
  "apps update notes": each((line) => [1, new RegExp(`architectures are unknown.*\\(${line}\\)`)]),
  "apps rollback notes --yes": byApi,
  "apps canary notes": byApi,
  "apps dev notes": byApi,
  "apps debug notes": byApi,
  "apps check": {
    ...each((line) => [1, new RegExp(`^addresses: 0 ok, 8 not checked\n[^]*keys +${line}\n`)]),
    "no stack": byApi["no stack"],
    ...notDeployed(byApi.destroyed),
    "hosts off": byApi["hosts off"],
  },
  "apps backup": byApi,
  "apps backups": byApi,
  "apps restore radarr --yes": byApi,
  "apps delete notes --yes": byApi,
  "apps rehearse": byApi,
  "secrets list": {
    ...each(() => listed),
    "no stack": [2, new RegExp(`^Ages are unknown: ${lines["no stack"]}`, "m")],
    ...notDeployed([2, new RegExp(`^Ages are unknown: ${lines.destroyed}`, "m")]),
    "existing cluster down": [0, /^kubeconfig +set /m],
  },
  "secrets show grafanaPassword": fromState([0, /^made-up\n$/]),
  "secrets import --from-cluster": byApi,
  "secrets rotate grafanaPassword --yes": byApi,
  "secrets rotate --due": {
    ...fromState([0, /^nothing to rotate\n$/]),
    ...inPassphraseStates([0, /^nothing to rotate\n$/]),
  },
  "gitops handover": byApi,
  "gitops score": compared("\n$"),
  doctor: withoutPassphrase({
    ...each((line) => [
      1,
      new RegExp(
        `^cluster: 0 ok, 1 fail, \\d+ not checked\n.* ${line.replace(": ", "\n +→ ")}\npi-1 `,
      ),
    ]),
    "cluster down": [1, /^cluster: 0 ok, [^]*no server's API answers\n.*journalctl -u k3s/],
    "existing cluster down": byApi["existing cluster down"],
  }),
  "benchmark podman": bySsh,
  "log --add swapped": each(() => [0, /^$/]),
  log: each((line) => [1, new RegExp(`^TIME [^]*swapped[^]*\nNOT READ: ${line}\n$`)]),
};
