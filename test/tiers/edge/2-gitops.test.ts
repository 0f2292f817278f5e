import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { inside } from "../../../lab/hosts";
import { packagedValues, unpackaged } from "../../../lab/settings";
import { outputOf } from "../../../operations/lib/run";
import { inShortLines, type StackEdits } from "../../../operations/lib/stackFileEdit";
import { plainCanary } from "../../support/canaries";
import { assertNoLeaks, folderPlaces } from "../../support/searchPlaces";
import { server } from "../pods/lab";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { repository, serveRepository, startArgoCd, withArgoCdChart } from "./argoCd";
import { asRoot, blankHosts, inApp, kubectl, lab, podsOf, type Stack, update } from "./stack";

const token = plainCanary("webToken");
const receiver = "http://127.0.0.1:9/notify";
const secrets = { TOKEN: "webToken" };

/** Both have Node.js. */
const [oldImage, newImage] = [imageReference(images.node), imageReference(images.postgres)];

const apps = {
  web: server("1", {
    host: "web",
    secrets,
    before: ["sh", "-c", '[ "$VERSION" != broken ]'],
  }),
  notes: server("1", {
    volumes: { "/data": { size: "1Gi" } },
    files: { "/etc/notes.conf": "a: {{ b }}\n" },
  }),
  scaled: server("1", { replicas: { min: 2, max: 3 } }),
  nightly: { image: oldImage, command: ["true"], user: 1000, schedule: "0 3 1 1 *", secrets },
};

const running = () => Promise.all(["web", "notes", "scaled"].map(podsOf));

/** What the apps' objects say, without who manages them. */
async function objects(): Promise<Record<string, unknown>> {
  const kinds = "deploy,cronjob,svc,cm,sa,netpol,ingress,hpa,pdb,pvc";
  const { items } = JSON.parse(await kubectl(`get ${kinds} --namespace apps -o json`)) as {
    items: { kind: string; metadata: { name: string }; spec?: object; data?: object }[];
  };
  return Object.fromEntries(
    items.map(({ kind, metadata, spec, data }) => [`${kind}/${metadata.name}`, { spec, data }]),
  );
}

const fieldOf = (what: string, path: string) =>
  kubectl(`get ${what} --ignore-not-found --output 'jsonpath={${path}}'`);
const application = (app: string, path: string) =>
  fieldOf(`--namespace argocd applications.argoproj.io apps-${app}`, path);
const imageOf = (app: string) =>
  fieldOf(`--namespace apps deployment ${app}`, ".spec.template.spec.containers[0].image");

async function askWeb(): Promise<string> {
  const name = "web.local.bramble.home.arpa";
  const curl = ["curl", "-sk", "-m", "9", "--resolve", `${name}:443:10.77.0.150`];
  return (await finish(inside(lab, [...curl, `https://${name}/`]))).stdout;
}

describe("own apps, delivered by the real Argo CD", () => {
  let stack: Stack;
  let deployed: Record<string, unknown>;

  const git = (...args: string[]) =>
    outputOf("git", ["-c", "user.name=test", "-c", "user.email=test@example.org", ...args], {
      cwd: stack.folder,
    });
  /** The repository is served from its folder, so a commit is a push. Returns the commit. */
  const merge = async (edits: StackEdits = {}) => {
    stack.edit(edits);
    await stack.command("gitops", "render", "--apps");
    await git("add", "--all", "gitops");
    await git("commit", "--quiet", "--allow-empty", "--message", "Render");
    return (await git("rev-parse", "HEAD")).trim();
  };
  const delivered = (app: string, commit: string) =>
    eventually(
      () =>
        application(
          app,
          ".status.sync.revision} {.status.sync.status} {.status.health.status} {.status.operationState.phase",
        ),
      (found) => found === `${commit} Synced Healthy Succeeded`,
    );

  inTurn();
  before(async () => {
    const specs = ["hub", "desk"].map((name, at) => ({ name, address: `10.77.0.1${at + 1}` }));
    const { hosts, charts, createStack } = await blankHosts(specs);
    stack = await createStack(
      {
        hosts: hosts.map((host, at) => ({ ...host, role: at === 0 ? "server" : "agent" })),
        charts: { mirror: await withArgoCdChart(charts) },
        platform: { ...unpackaged, ...packagedValues.platform, argocd: { enabled: true } },
        delivery: { repository },
        apps,
      },
      { webToken: token, gitopsNotificationUrl: receiver },
    );
    await git("init", "--quiet", "--initial-branch", "main");
    await serveRepository(stack.folder);
    await stack.run(update);
    await inApp("notes", "echo saved >/data/word");
    await stack.command("apps", "backup", "notes");
    deployed = await objects();
  });

  it("renders a folder for each app, without secrets and claims", async () => {
    await merge();
    const folder = join(stack.folder, "gitops");
    assert.deepEqual(readdirSync(join(folder, "local-apps")), Object.keys(apps).sort());
    assert.deepEqual(readdirSync(folder), ["local-apps"]);
    assertNoLeaks(folderPlaces(folder), { token });
    const list = readFileSync(join(folder, "local-apps/notes/kustomization.yaml"), "utf8");
    assert.doesNotMatch(list, /claim|secret/);
  });

  it("hands over without a restart, and the files make the objects that Pulumi made", async () => {
    const before = await running();
    // As the real chart restarts it once it has its rights.
    const set = () => kubectl("get --namespace argocd applicationsets.argoproj.io --output name");
    await Promise.all([
      stack.command("gitops", "handover", "--apps"),
      eventually(set).then(startArgoCd),
    ]);
    assert.equal(await application("web", ".status.sync.status"), "Synced");
    assert.deepEqual(await objects(), deployed);
    assert.deepEqual(await running(), before);
    await stack.run([...update, "--expect-no-changes"]);

    await kubectl(
      "delete --namespace apps deployment/web cronjob/nightly configmap/notes ingress/web",
    );
    await eventually(
      objects,
      (found) => Object.keys(found).length === Object.keys(deployed).length,
    );
    assert.deepEqual(await objects(), deployed);
  });

  it("rolls a merged change out, but not past a `before` that fails", async () => {
    await delivered("web", await merge({ "apps.web.environment.VERSION": "2" }));
    await eventually(askWeb, (text) => text.startsWith("2 "));
    const before = await running();
    await merge({ "apps.web.environment.VERSION": "broken" });
    await eventually(() => application("web", ".status.operationState.retryCount"));
    assert.deepEqual(await running(), before);
    await delivered("web", await merge({ "apps.web.environment.VERSION": "3" }));
  });

  it("restarts only the app of a rotated secret, without a commit", async () => {
    const others = (await running()).slice(1);
    const set = ["config", "set", "--secret", "webToken"];
    assert.equal((await stack.tryRun(set, { input: "rotated-token" })).code, 0);
    await stack.run(update);
    const [pod = ""] = (await podsOf("web")).split(" ");
    assert.equal(
      await kubectl(`exec --namespace apps ${pod} -- sh -c 'echo $TOKEN'`),
      "rotated-token",
    );
    assert.deepEqual((await running()).slice(1), others);
  });

  it("gives a canary its share, and prunes it when it replaces the old version", async () => {
    const canary = inShortLines({ image: newImage, percent: 50 });
    await delivered("web", await merge({ "apps.web.canary": canary }));
    await eventually(askWeb, (text) => text.includes(" web-canary-"));
    await eventually(askWeb, (text) => /^\d web-(?!canary)/.test(text));
    await delivered(
      "web",
      await merge({ "apps.web.canary": undefined, "apps.web.image": newImage }),
    );
    assert.deepEqual([await imageOf("web"), await imageOf("web-canary")], [newImage, ""]);
  });

  it("does not undo a rollback, and goes on once Git has it", async () => {
    assert.match(await stack.command("apps", "rollback", "web"), /Argo CD is paused for web/);
    await delivered("notes", await merge({ "apps.notes.environment.VERSION": "2" }));
    assert.match(await stack.run(update), /Argo CD is paused for web/);
    assert.equal(await application("web", ".status.sync.status"), "OutOfSync");
    assert.equal(await imageOf("web"), oldImage);
    const before = await podsOf("web");
    await merge({ "apps.web.image": oldImage });
    await stack.command("gitops", "handover", "--apps");
    assert.equal(await application("web", ".spec.syncPolicy.automated.selfHeal"), "true");
    assert.equal(await podsOf("web"), before);
  });

  it("restores an app on command, and by itself when its volume is lost", async () => {
    await inApp("notes", "echo spoilt >/data/word");
    await stack.command("apps", "restore", "notes", "--yes");
    assert.equal(await inApp("notes", "cat /data/word"), "saved");
    const host = await fieldOf(
      "pods --namespace apps -l app.kubernetes.io/name=notes",
      "..nodeName",
    );
    await asRoot(host, "find /var/lib/rancher/k3s/storage/*_apps_notes-data -mindepth 1 -delete");
    await kubectl("delete pods --namespace apps --selector app.kubernetes.io/name=notes");
    assert.equal(await eventually(() => inApp("notes", "cat /data/word")), "saved");
  });

  it("prunes an app that leaves Git, and never its data", async () => {
    await inApp("notes", "echo unsaved >/data/word");
    await merge({ "apps.notes": undefined });
    await eventually(
      () => podsOf("notes"),
      (pods) => pods === "",
    );
    const may =
      "auth can-i delete pvc -n apps --as system:serviceaccount:argocd:argocd-application-controller";
    assert.equal(await kubectl(`${may} || true`), "no");
    await delivered("notes", await merge({ "apps.notes": inShortLines(apps.notes) }));
    assert.equal(await inApp("notes", "cat /data/word"), "unsaved");
  });

  it("switches notifications on and off, and Helm leaves their Secret alone", async () => {
    const url = () => fieldOf("--namespace argocd secret bramble-notifications", ".data.url");
    stack.edit({ "delivery.notifications": "webhook" });
    await stack.run(update);
    assert.equal(atob(await url()), receiver);
    stack.edit({ "delivery.notifications": undefined });
    await stack.run(update);
    assert.equal(await url(), "");
  });

  it("hands back to Pulumi without a restart", async () => {
    const [before, found] = [await running(), await objects()];
    succeeded(await stack.tryCommand("gitops", "handover", "--apps", "--to", "pulumi"));
    assert.equal(await kubectl("get applications.argoproj.io -A --output name"), "");
    assert.deepEqual(await running(), before);
    assert.deepEqual(await objects(), found);
    await stack.run([...update, "--expect-no-changes"]);
    stack.edit({ "apps.notes.port": 8090 });
    assert.match(await stack.run(["preview"]), /Deployment notes update/);
  });
});
