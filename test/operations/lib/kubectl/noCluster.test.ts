import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connectionProblem } from "../../../../operations/lib/ssh/connectionProblem";
import { inspectionOf, whyAbsent } from "../../../../operations/lib/inspect/inspect";
import { noClusterError } from "../../../../operations/lib/kubectl/noCluster";
import { readStackConfig } from "../../../../operations/lib/stackFile/read";
import { withFakeStack } from "../../../support/fakePulumi";

/** What ssh says of a host, or what the host says of k3s. */
const hosts = {
  silent: "ssh: connect to host 10.69.1.11 port 22: Connection timed out",
  locked: "pi@10.69.1.11: Permission denied (publickey).",
  blank: { isInstalled: false, active: false },
  stopped: { isInstalled: true, active: false },
  running: { isInstalled: true, active: true },
} as const;

type Backend = "deployed" | "empty" | "unreadable";

const inBackend = <T>(backend: Backend, work: (directory: string) => Promise<T>) =>
  withFakeStack(({ directory }) => {
    const state = join(directory, "cli", "state.json");
    if (backend === "empty") writeFileSync(state, '{ "deployment": {} }');
    if (backend === "unreadable") rmSync(state);
    return work(directory);
  });

/** The error for three servers and an agent. Hosts that are not listed are like the last one. */
const said = (backend: Backend, kinds: readonly (keyof typeof hosts)[]) =>
  inBackend(backend, async (directory) => {
    const config = readStackConfig("home", directory);
    const all = config.hosts.map((host, at) => ({
      host,
      kind: hosts[kinds[at] ?? kinds.at(-1) ?? "silent"],
    }));
    const states = all.flatMap(({ host, kind }) =>
      typeof kind === "string"
        ? []
        : { host, role: kind.isInstalled ? host.role : ("none" as const), active: kind.active },
    );
    const lost = all.flatMap(({ host, kind }) =>
      typeof kind === "string"
        ? { host, reason: connectionProblem(kind, { ...host, user: "pi" }) }
        : [],
    );
    return (await noClusterError({ stack: "home", config, directory }, { states, lost })).message;
  });

describe("why there is no cluster", () => {
  const cases = [
    ["hosts that time out", "deployed", ["silent"], /^no host .*bramble cluster on -s home$/],
    ["the same without Pulumi", "unreadable", ["silent"], /^no host .*, or pulumi up if it was/],
    ["a stopped k3s", "deployed", ["stopped"], /^k3s does not run .*: run bramble cluster on /],
    ["new disks", "deployed", ["blank"], /^no server .* has k3s: .*restore --everything/],
    ["a new laptop", "empty", ["running"], /^the Kubernetes API .*: run bramble doctor -s home$/],
    ["a lost majority", "deployed", ["running", "silent"], /^pi-2: does not[^]*\nthe Kubernetes/],
    ["a key that is refused", "deployed", ["locked"], /^pi-1: refuses your key[^]*\nthe Kube/],
    ["the same at the start", "empty", ["locked", "silent"], /^pi-1: refuses.*\nstack home is not/],
  ] as const;
  for (const [what, backend, kinds, expected] of cases) {
    it(`has the right advice for ${what}`, async () => {
      assert.match(await said(backend, kinds), expected);
    });
  }

  it("takes an existing cluster for empty only if neither it nor the state has the stack", async () => {
    const labels = { "app.kubernetes.io/managed-by": "pulumi" };
    const ours = { kind: "Pod", metadata: { name: "notes", uid: "1", labels } };
    const absent = (backend: Backend, objects: readonly (typeof ours)[]) =>
      inBackend(backend, (directory) =>
        whyAbsent("home", directory, { ...inspectionOf([]), objects }),
      );
    assert.match(String(await absent("empty", [])), /is not deployed: run pulumi up/);
    assert.equal(await absent("empty", [ours]), undefined);
    assert.equal(await absent("deployed", []), undefined);
    assert.equal(await absent("unreadable", []), undefined);
  });
});
