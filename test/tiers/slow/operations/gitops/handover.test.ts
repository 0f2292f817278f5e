import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import {
  handover,
  type HandoverOptions,
  type HandoverTools,
} from "../../../../../operations/gitops/handover";
import { renderStack, writeFiles } from "../../../../../operations/gitops/render";
import { recordsOf } from "../../../../../operations/lib/records/records";
import { editStackFile } from "../../../../../operations/lib/stackFile/edit";
import { existingCluster } from "../../../../support/program";

const stack = "home";
const marker =
  "urn:x::bramble:workload:MediaStack$bramble:workload:DeliveredByPulumi::media-delivery";
const prefix = "urn:x::bramble:workload:MediaStack$";

/** A state as the CLI exports it. */
function exported(deletedWith: string | undefined): string {
  const radarr = {
    ...{ urn: `${prefix}kubernetes:apps/v1:Deployment::radarr` },
    ...{ type: "kubernetes:apps/v1:Deployment", custom: true },
    ...(deletedWith === undefined ? {} : { deletedWith }),
  };
  const secret = {
    urn: `${prefix}kubernetes:core/v1:Secret::media-stack-secrets`,
    ...{ type: "kubernetes:core/v1:Secret", custom: true },
  };
  const application = {
    urn: "urn:x::bramble:gitops:Delivery$kubernetes:argoproj.io/v1alpha1:Application::media-application",
    ...{ type: "kubernetes:argoproj.io/v1alpha1:Application", custom: true },
  };
  return JSON.stringify({ version: 3, deployment: { resources: [radarr, secret, application] } });
}

describe("operations/gitops/handover", () => {
  let folder: string;
  let project: string;
  let done: string[];
  const stackFile = () => join(project, `Pulumi.${stack}.yaml`);
  const deliversNow = () => /by: (\w+)/.exec(readFileSync(stackFile(), "utf8"))?.[1];
  const git = (...args: string[]) => {
    const { status, stderr } = spawnSync("git", ["-C", project, ...args], { encoding: "utf8" });
    assert.equal(status, 0, stderr);
  };
  const publish = async () => {
    // A branch whose name ends like ours, with other files.
    git("commit", "--quiet", "--allow-empty", "--message", "Begin");
    git("push", "--quiet", "origin", "main:refs/heads/renovate/main");
    const { folder: path, files } = await renderStack(stack, project);
    writeFiles(join(project, path), files);
    git("add", "--all");
    git("commit", "--quiet", "--message", "Render");
    git("push", "--quiet", "origin", "main");
  };
  const options = (to: "pulumi" | "argocd"): HandoverOptions => ({
    stack,
    to,
    directory: project,
    print: () => undefined,
  });
  const tools = (state = exported(marker)): HandoverTools => ({
    read: () => Promise.resolve(state),
    engine: (args, _directory, environment) => {
      done.push(
        [deliversNow(), args[0], ...args.slice(5), ...Object.keys(environment ?? {})].join(" "),
      );
      return Promise.resolve();
    },
    kubectl: (args) => {
      done.push(`kubectl ${args[0] ?? ""}`);
      const annotations = { "argocd.argoproj.io/tracking-id": "media-stack:apps/Deployment" };
      const metadata = { name: "radarr", uid: "1", annotations };
      return Promise.resolve(JSON.stringify({ items: [{ kind: "Deployment", metadata }] }));
    },
  });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "bramble-handover-"));
    project = join(folder, "project");
    done = [];
    for (const args of [
      ["init", "--quiet", "--bare", join(folder, "home.git")],
      ["init", "--quiet", "--initial-branch", "main", project],
    ]) {
      spawnSync("git", args);
    }
    git("config", "user.email", "me@example.org");
    git("config", "user.name", "me");
    // `delivery.repository` takes no local path, so Git is told to map the URL to one.
    git("config", `url.${folder}/.insteadOf`, "https://git.example.org/");
    git("remote", "add", "origin", join(folder, "home.git"));
    const sections = {
      ...existingCluster,
      platform: { argocd: { enabled: false } },
      delivery: { by: "pulumi", repository: "https://git.example.org/home.git" },
    };
    const config = Object.entries(sections).map(([key, value]) => [`bramble:${key}`, value]);
    const text = stringify({ config: Object.fromEntries(config) as object });
    writeFileSync(stackFile(), `# Ours.\n${text}`);
  });

  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  const refused = async (state?: string) => {
    const { message } = await handover(options("argocd"), tools(state)).then(
      () => new Error("it was not refused"),
      (error: unknown) => error as Error,
    );
    assert.deepEqual(done, []);
    assert.equal(deliversNow(), "pulumi");
    const [first, reason = ""] = message.split("\n");
    assert.equal(first, "no changes made");
    return reason;
  };

  it("refuses until the files are rendered, committed and pushed", async () => {
    assert.match(await refused(), /is out of date: run bramble gitops render --stack home/);
    const { folder: path, files } = await renderStack(stack, project);
    writeFiles(join(project, path), files);
    assert.match(await refused(), /gitops\/talos has changes that are not committed/);
    git("add", "--all");
    git("commit", "--quiet", "--message", "Render");
    assert.match(await refused(), /has no branch or tag main/);
    git("push", "--quiet", "origin", "main");
    writeFileSync(join(project, path, "radarr", "service.yaml"), "other\n");
    assert.match(await refused(), /is out of date/);
  });

  it("refuses while the engine would delete the workloads", async () => {
    await publish();
    assert.match(await refused(exported(undefined)), /does not protect radarr yet: run pulumi up/);
    assert.match(await refused(exported("urn:x::cluster-id")), /does not protect radarr yet/);
  });

  it("hands over by one changed word and one up", async () => {
    await publish();
    const before = readFileSync(stackFile(), "utf8");
    assert.equal(await handover(options("argocd"), tools()), 0);
    assert.deepEqual(done, ["argocd up"]);
    assert.equal(readFileSync(stackFile(), "utf8"), before.replace("by: pulumi", "by: argocd"));
    const runs = recordsOf("run", stack, project);
    assert.deepEqual(
      runs.map(({ kind, outcome }) => `${kind} ${outcome}`),
      ["handover succeeded"],
    );
  });

  it("lets Argo CD go before Pulumi takes what exists", async () => {
    await publish();
    const text = readFileSync(stackFile(), "utf8");
    editStackFile(stack, { "delivery.by": "argocd" }, project);
    assert.equal(await handover(options("pulumi"), tools()), 0);
    assert.deepEqual(done, [
      "argocd destroy --target urn:x::bramble:gitops:Delivery$kubernetes:argoproj.io/v1alpha1:Application::media-application",
      "kubectl get",
      "kubectl patch",
      "pulumi up PULUMI_K8S_UPSERT_EXISTING_OBJECTS",
    ]);
    assert.equal(readFileSync(stackFile(), "utf8"), text);
  });

  it("clears the annotation of an earlier rollback, and keeps those of others", async () => {
    editStackFile(stack, { "delivery.by": "argocd" }, project);
    const annotations = {
      "argocd.argoproj.io/tracking-id": "media-stack:apps/Deployment",
      "bramble.dev/returned": "{}",
      "example.org/owner": "me",
    };
    const items = [{ kind: "Deployment", metadata: { name: "radarr", annotations } }];
    let patch: { op: string; path: string }[] = [];
    await handover(options("pulumi"), {
      ...tools(),
      kubectl: (args) => {
        if (args[0] === "patch") patch = JSON.parse(args.at(-1) ?? "") as typeof patch;
        return Promise.resolve(JSON.stringify({ items }));
      },
    });
    assert.deepEqual(
      patch.filter(({ op }) => op === "remove").map(({ path }) => path),
      [
        "/metadata/annotations/argocd.argoproj.io~1tracking-id",
        "/metadata/annotations/bramble.dev~1returned",
      ],
    );
  });

  it("stays with who delivers when the engine fails before", async () => {
    editStackFile(stack, { "delivery.by": "argocd" }, project);
    const failing = { ...tools(), engine: () => Promise.reject(new Error("no engine")) };
    await assert.rejects(handover(options("pulumi"), failing), /no engine/);
    assert.equal(deliversNow(), "argocd");
  });
});
