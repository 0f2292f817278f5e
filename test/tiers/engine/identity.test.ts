import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { batch } from "@pulumi/kubernetes/types/output";
import type { Sparse } from "../../../components/shared/sparse";
import {
  configureStack,
  type LabStack,
  pulumi,
  pulumiEnvironment,
} from "../../../lab/pulumi/stack";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { kubeconfigOf } from "../scripts/states/states";
import { stackIn } from "../support/engine";
import { finish } from "../support/finish";

type Job = Sparse<batch.v1.Job>;

/** A STAND-IN for an empty cluster. It runs the script of a Job in a folder that stands in for the NAS. */
class EmptyCluster {
  uid = "first";
  jobs = 0;
  private job: object | undefined;
  private pod: object | undefined;

  readonly server = createServer((request, response) => {
    void text(request).then((body) => {
      const found = this.answer(request.method ?? "", request.url ?? "", body);
      const missing = { kind: "Status", apiVersion: "v1", status: "Failure", reason: "NotFound" };
      response.writeHead(found ? 200 : 404, { "content-type": "application/json" });
      response.end(JSON.stringify(found ?? { ...missing, code: 404 }));
    });
  });

  constructor(private readonly nas: string) {}

  private answer(method: string, url: string, body: string): object | undefined {
    if (/^\/api\/v1\/namespaces\/kube-system(\?|$)/.test(url))
      return { metadata: { uid: this.uid } };
    if (url.startsWith("/version")) return { gitVersion: "v1.36.0" };
    if (url.includes("/pods?labelSelector=job-name")) return { items: [this.pod] };
    if (!url.includes("/namespaces/kube-system/jobs")) return undefined;
    if (method === "POST") this.run(JSON.parse(body) as Job);
    return this.job;
  }

  private run(job: Job): void {
    const { containers = [], volumes = [] } = job.spec?.template?.spec ?? {};
    const cwd = join(this.nas, volumes[0]?.nfs?.path ?? "");
    const [program = "", ...args] = containers[0]?.command ?? [];
    mkdirSync(cwd, { recursive: true });
    const env = { PATH: process.env["PATH"], RESULT_FILE: "-" };
    const { status, stdout, stderr } = spawnSync(program, args, { cwd, env, encoding: "utf8" });
    const terminated = { exitCode: status, reason: "Error", message: stdout + stderr };
    const uid = String((this.jobs += 1));
    this.job = { ...job, metadata: { ...job.metadata, uid } };
    this.pod = {
      metadata: { labels: { "batch.kubernetes.io/controller-uid": uid } },
      spec: job.spec?.template?.spec,
      status: { containerStatuses: [{ name: "move", state: { terminated } }] },
    };
  }
}

describe("whose cluster and export a stack has, with the Pulumi CLI", () => {
  let root: string;
  let cluster: EmptyCluster;

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), "bramble-identity-"));
    cluster = new EmptyCluster(join(root, "nas"));
    await once(cluster.server.listen(0, "127.0.0.1"), "listening");
    const { port } = cluster.server.address() as AddressInfo;
    writeFileSync(join(root, "kubeconfig"), kubeconfigOf(`http://127.0.0.1:${port}`));
  });

  afterEach(() => {
    cluster.server.close();
    rmSync(root, { recursive: true, force: true });
  });

  /** A stack named `home`, in a folder of its own. */
  async function stackWith(folder: string, path?: string): Promise<LabStack> {
    const stack = await stackIn(join(root, folder), "home");
    const off = { enabled: false };
    const parts = [
      "metallb",
      "traefik",
      "certManager",
      "monitoring",
      "logging",
      "tracing",
      "argocd",
    ];
    const sections = {
      cluster: { source: "existing", kubeconfigPath: join(root, "kubeconfig"), context: "home" },
      network: { domain: "home.example.org" },
      platform: Object.fromEntries(parts.map((part) => [part, off])),
      media: off,
      ops: { statusPage: off, probes: off },
      storage: { nfs: path && { server: "nas.invalid", path } },
    };
    const values = Object.entries(sections).map(
      ([key, value]) => [`bramble:${key}`, JSON.stringify(value)] as const,
    );
    const program = join(__dirname, "identityProgram.ts");
    await configureStack(stack, { config: Object.fromEntries(values), secretKeys: [] }, program);
    return stack;
  }

  const run = (stack: LabStack, words: string, variables = {}) =>
    pulumi(stack, [...words.split(" "), "--yes", "--skip-preview"], {
      environment: { ...pulumiEnvironment(stack), ...variables },
    });

  const appOf = ({ folder }: LabStack) =>
    existsSync(join(folder, "app")) ? readFileSync(join(folder, "app"), "utf8").trim() : "none";

  it("refuses another cluster in a run, a destroy and a command, until the owner names it", async () => {
    const stack = await stackWith("one");
    await run(stack, "up");
    cluster.uid = "second";
    const refusal = /cluster\.context: home leads to another cluster[^]*BRAMBLE_NEW_CLUSTER=second/;
    await assert.rejects(run(stack, "up", { VERSION: "2", BRAMBLE_NEW_CLUSTER: "third" }), refusal);
    await assert.rejects(run(stack, "destroy", { BRAMBLE_SKIP_BACKUP: "true" }), refusal);
    const words = [join(projectDirectory, "bramble"), "apps", "restart", "notes", "-s", "home"];
    const command = await finish([...words, "-C", stack.folder], "", pulumiEnvironment(stack));
    assert.match(command.stderr, refusal);
    assert.equal(appOf(stack), "1");

    const accepted = { BRAMBLE_NEW_CLUSTER: "second", VERSION: "2" };
    await run(stack, "refresh --run-program", accepted);
    await run(stack, "up", accepted);
    await run(stack, "up --expect-no-changes", { VERSION: "2" });
    assert.equal(appOf(stack), "2");
    await run(stack, "destroy");
    assert.equal(appOf(stack), "none");
  });

  it("refuses the export of another stack of the same name, and lets it have a path of its own", async () => {
    await run(await stackWith("one", "/export"), "up");
    const other = await stackWith("other", "/export/");
    const refusal = /has the volumes of another stack \(home\).*give this stack a path of its own/;
    await assert.rejects(run(other, "up"), refusal);
    await assert.rejects(run(other, "up --continue-on-error"), refusal);
    assert.equal(appOf(other), "none");
    await run(await stackWith("other", "/second"), "up");
    assert.equal(appOf(other), "1");
  });

  it("looks once, and lets the same stack in without its state, its keys, its name or its passphrase", async () => {
    const stack = await stackWith("one", "/export");
    await run(stack, "up", { SAVES_NO_KEYS: "true" });
    await run(stack, "destroy");
    await run(stack, "up");
    await run(stack, "up --expect-no-changes");
    assert.equal(cluster.jobs, 2);

    await pulumi(stack, ["stack", "rename", "attic"]);
    const renamed = { ...stack, name: "attic" };
    await pulumi(renamed, ["stack", "change-secrets-provider", "passphrase"], { input: "another" });
    writeFileSync(join(stack.folder, "passphrase"), "another");
    await run(renamed, "up");
    await run(renamed, "destroy");
    await run(renamed, "up");
    assert.deepEqual([appOf(stack), cluster.jobs], ["1", 3]);
  });
});
