import { strict as assert } from "node:assert";
import { asRoot, operator, runs, servers } from "./restoreLab";
import { succeeded } from "../support/finish";

export const [first, second, third] = servers;

export const note = (value: string) =>
  `k3s kubectl create configmap canary --from-literal=value=${value} --dry-run=client -o yaml |
     k3s kubectl apply -f - >/dev/null`;

export async function noted(through: string): Promise<string> {
  const path = "jsonpath={.data.value}";
  return asRoot(through, `k3s kubectl get configmap canary --output '${path}'`);
}

/** Ready nodes by name; those whose etcd votes end in `*`, by their own word. */
export async function members(through: string): Promise<string[]> {
  const text = await asRoot(
    through,
    `k3s kubectl get nodes --output 'jsonpath={range .items[*]}{.metadata.name} {.status.conditions[?(@.type=="Ready")].status}{"\\n"}{end}'`,
  );
  return text
    .split("\n")
    .flatMap((line) => (line.endsWith(" True") ? [line.split(" ")[0]] : []))
    .filter((name) => name !== undefined)
    .sort();
}

/** The newest copy off the hosts that one server made. */
export async function newestCopy(of: string): Promise<string> {
  const listed = succeeded(await operator("restore"));
  const line = listed.split("\n").find((row) => row.startsWith(`home.etcd.${of}.`));
  assert.ok(line, listed);
  assert.match(line, /off the hosts +0 h \d+ min +\d+ +sealed$/);
  return line.split(" ")[0] ?? "";
}

export function lastRun(kind: string) {
  const run = runs().findLast((candidate) => candidate.kind === kind);
  return run ?? assert.fail(`no ${kind} on record`);
}
