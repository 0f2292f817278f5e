/** A feature that no longer exists, with what takes its place. */
interface Gone {
  readonly instead: string;
}

const gone = (instead: string): Gone => ({ instead });

/**
 * The npm scripts of the first release, and the commands that they are today. The first row that
 * matches counts.
 *
 * `<word>` is one word, `<words...>` at least one, and `...` any number. `--flag` and `--option=`
 * must be given; in brackets they may be, and are passed on. Every row takes `--directory`,
 * `--identity` and `--yes`.
 */
export const formerScripts: Readonly<Record<string, string | Gone>> = {
  "access ...": gone("bramble cluster kubeconfig --for; stacks deploy as the administrator"),
  "adopt <stack> check": "cluster adopt --dry-run",
  "adopt <stack>": "cluster adopt --state-only",
  "adopt <stack> state": "cluster adopt --state-only",
  "adopt <stack> finish": "cluster adopt",
  "backup <stack> snapshot [--host=]": "cluster backup",
  // `--host` is dropped: volumes are backed up by app now, on whichever host they are.
  "backup <stack> volumes --host=": "apps backup",
  "backup <stack> volumes": "apps backup",
  "backup <stack> restore-volumes ...": gone("bramble apps restore <app>"),
  "backup <stack> app-configs --app=": "apps backup <app>",
  "backup <stack> app-configs": "apps backup",
  "backup <stack> verify-app-configs": "apps backup --verify-only",
  "backup <stack> list": "cluster restore --dry-run",
  "bench ...": gone("npm run benchmark:rebuild, or npm run test:alerts for the time of an alert"),
  "charts verify": "charts",
  "charts <name> verify": "charts <name>",
  "charts <name> footprint ...": gone("kubectl describe nodes"),
  "charts kinds ...": gone("npm run charts"),
  "charts <name> kinds ...": gone("npm run charts"),
  "charts <name> unstick ...": gone("pulumi up"),
  "charts <names...>": "charts <names>",
  charts: "charts",
  "doctor <stack> [--all] [--format=]": "doctor",
  "doctor <stack> media [--all] [--format=]": "apps check",
  "doctor <stack> cis": gone("kube-bench"),
  "drift <stack> [--heal] [--format=]": "cluster drift",
  "drift <stack> rate": "cluster drift --rate",
  "drill <stack> rebuild <host> --wipe [--within=]": "cluster drill rebuild --wipe <host>",
  "drill <stack> rebuild <host> --reflash [--within=]": "cluster drill rebuild <host>",
  "drill <stack> failover <host> [--kind=] [--watch=]": "cluster drill failover <host>",
  "drill <stack> destroy": gone("pulumi destroy, then pulumi up"),
  "gitops <stack> render [--check]": "gitops render",
  "gitops <stack> handover [--to=]": "gitops handover",
  "hosts <stack> trust [--replace=]": "hosts trust",
  "hosts <stack> check": "hosts check",
  "kubeconfig <stack> [--file=]": "cluster kubeconfig",
  "kubeconfig <stack> for <name> [--role=] [--namespace=] [--hours=] [--file=]":
    "cluster kubeconfig --for=<name>",
  "kubeconfig <stack> list": "log --number=1000",
  "lab [--engine=] [--k3s=] [--charts=] [--lab=]": "lab up",
  "lab up [--engine=] [--k3s=] [--charts=] [--lab=]": "lab up",
  "lab down [--lab=]": "lab down",
  "lab status [--lab=]": "lab status",
  "lab run [--lab=]": "lab run",
  "plan <stack> [--against=] [--format=] [--longest=]": "plan",
  "policy ...": gone("pulumi preview --policy-pack policy"),
  "power <stack> off [--hosts-stay-on] [--force]": "cluster off",
  "power <stack> on [--patience=] [--grace=]": "cluster on",
  "rehearse <stack> --clear": gone("bramble apps rehearse, which cleans up by itself"),
  "rehearse <stack>": "apps rehearse",
  // Without `--dry-run`, this would restore the newest backup on a cluster that Bramble did not
  // create.
  "restore <stack> --list": "cluster restore --dry-run",
  "restore ... --token-file=": gone("bramble cluster restore, which finds the token by itself"),
  "restore <stack> --reset-only [--on=] [--without=] [--dry-run] [--recovery-key=]":
    "cluster restore --reset-only",
  "restore <stack> app-configs <app> [--copy=]": "apps restore <app>",
  "restore <stack> <snapshot> [--on=] [--without=] [--dry-run] [--recovery-key=]":
    "cluster restore <snapshot>",
  "rollout ...": gone("bramble hosts check, or pulumi preview"),
  "scan ...": gone('npx secretlint "**/*", or gitleaks for the history'),
  "score <stack> --deployed [--format=]": "gitops score",
  "score <stack> [--format=]": "gitops score",
  "secrets <stack> list": "secrets list",
  "secrets <stack> due": "secrets list",
  "secrets <stack> show <name> [--reason=]": "secrets show <name>",
  "secrets <stack> rotate ... --dry-run": gone("bramble secrets rotate, which asks first"),
  // The former script never rotated the recovery key, which users keep on paper.
  "secrets <stack> rotate --due [--reason=]": "secrets rotate --due --except=recoveryKey",
  "secrets <stack> rotate <names...> [--reason=]": "secrets rotate <names>",
  "secrets <stack> import ... --vault-password-file=": gone(
    "ansible-vault view | bramble secrets import -",
  ),
  "secrets <stack> import ... --namespace=": gone(
    "kubectl get secret -o yaml | bramble secrets import -",
  ),
  "secrets <stack> import <file> [--map=] [--dry-run] [--overwrite] [--partial]":
    "secrets import <file>",
  "secrets <stack> import ...": gone(
    "sops -d secrets.yaml | bramble secrets import -, for each file",
  ),
  "secrets <stack> import-media ...": gone("bramble secrets import --from-cluster"),
  "secrets <stack> trail ... --verify": gone("git log -p records"),
  "secrets <stack> trail ... --secret=": gone("bramble log --json"),
  "secrets <stack> trail": "log --number=1000",
  "secrets <stack> audit ...": gone("gitleaks"),
  "secrets <stack> check": gone("pulumi preview, which warns of a weak passphrase"),
  "secrets <stack> rekey ...": gone("pulumi stack change-secrets-provider"),
  "ssh <stack> certificate [--hours=] [--public-key=]": "hosts certificate",
  "ssh <stack> <words...>": "hosts ssh <words>",
  "test:import ...": gone("npm test"),
  "urls <stack>": "apps list",
  "urls <stack> table": "apps list",
  "urls <stack> hosts": "apps list --hosts-file",
};
