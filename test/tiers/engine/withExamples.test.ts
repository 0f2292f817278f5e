import { strict as assert } from "node:assert";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { down, inside, type LabHost, sshKeyPath, up } from "../../../lab/hosts";
import { startRegistry } from "../../../lab/images/registry";
import { configureStack, pulumiEnvironment } from "../../../lab/pulumi/stack";
import { labConfig, labHostSpecs } from "../../../lab/settings";
import { buildStandin } from "../../../lab/standin";
import { bramble } from "../support/bramble";
import { stackIn } from "../support/engine";
import { finish, succeeded } from "../support/finish";
import { hostsOf } from "../support/hosts";
import { lab, stack } from "./pulumi";
import { projectDirectory } from "../../../operations/lib/ownPackage";

const { asRoot } = hostsOf(lab);

describe("the examples, each on a host of its own", () => {
  let hosts: readonly LabHost[];
  let root: string;

  before(async () => {
    root = mkdtempSync(join(tmpdir(), "bramble-examples-"));
    await down(lab);
    hosts = await up(lab, labHostSpecs().slice(0, 2));
    await startRegistry(lab);
  });

  after(async () => {
    rmSync(root, { recursive: true, force: true });
    await down(lab);
  });

  /** Deploys an example with the lab's settings, and returns its folder and its stack outputs. */
  async function deploy(example: string, host: string) {
    const k3s = await buildStandin();
    const { config, secretKeys } = labConfig({ hosts, k3s, workloads: "none" }, sshKeyPath(lab));
    const rows = JSON.parse(config["bramble:hosts"] ?? "") as { name: string }[];
    const one = { "bramble:hosts": JSON.stringify(rows.filter(({ name }) => name === host)) };
    const own = await stackIn(join(root, example), stack);
    const program = join(projectDirectory, "examples", example, "index.js");
    await configureStack(own, { config: { ...config, ...one }, secretKeys }, program);
    const pulumi = async (...words: string[]) => {
      const argv = ["pulumi", "--cwd", own.folder, ...words, "--stack", stack, "--non-interactive"];
      return succeeded(await finish(inside(lab, argv), "", pulumiEnvironment(own)));
    };
    await pulumi("up", "--yes");
    const shown = await pulumi("stack", "output", "--json", "--show-secrets");
    return { folder: own.folder, outputs: JSON.parse(shown) as Record<string, string> };
  }

  it("a k3s cluster alone has a node that is ready, and a kubeconfig with its address", async () => {
    const { outputs } = await deploy("k3s-cluster", "bramble-1");
    const kubeconfig = outputs["kubeconfig"] ?? assert.fail("no kubeconfig");
    const ready =
      '{.items[*].metadata.name} {.items[*].status.conditions[?(@.type=="Ready")].status}';
    const nodes = await asRoot("bramble-1", `k3s kubectl get nodes --output 'jsonpath=${ready}'`);
    assert.equal(nodes, "bramble-1 True");
    assert.match(kubeconfig, /https:\/\/10\.77\.0\.11:6443/);
  });

  it("a folder makes a resource of its own, whose drift is found", async () => {
    const { folder, outputs } = await deploy("own-resource", "bramble-2");
    assert.equal(outputs["greeting"], "greeting");
    assert.ok("kubeconfig" in outputs && !("provider" in outputs), Object.keys(outputs).join());
    const kubectl = (words: string) =>
      asRoot("bramble-2", `k3s kubectl --namespace default ${words}`);
    assert.equal(
      await kubectl("get configmap greeting --output jsonpath={.data.text}"),
      "Hello from local",
    );

    await kubectl("delete configmap greeting");
    const drift = await bramble(lab, stack, folder, ["cluster", "drift"]);
    assert.match(drift.stdout, /ConfigMap default\/greeting +missing/, drift.stderr);
    assert.equal(drift.code, 2);
  });
});
