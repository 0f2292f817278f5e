import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { assertNoLeaks, folderPlaces } from "../../support/searchPlaces";
import { update } from "../engine/pulumi";
import { eventually } from "../support/eventually";
import { succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import {
  application,
  apps,
  askWeb,
  delivered,
  deployApps,
  fieldOf,
  handOver,
  imageOf,
  merge,
  newImage,
  objects,
  oldImage,
  running,
  token,
} from "./delivery";
import { asRoot, inApp, kubectl, podsOf, type Stack } from "./stack";

describe("own apps, delivered by the real Argo CD", () => {
  let stack: Stack;
  let deployed: Record<string, unknown>;

  inTurn();
  before(async () => {
    stack = await deployApps();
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
    await handOver();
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

  it("rolls a merged change out, but not past a `before` that fails", async () => {
    await delivered("web", await merge({ "apps.web.environment.VERSION": "2" }));
    await eventually(askWeb, (text) => text.startsWith("2 "));
    const before = await running();
    await merge({ "apps.web.environment.VERSION": "broken" });
    await eventually(() => application("web", ".status.operationState.retryCount"));
    assert.deepEqual(await running(), before);
    await delivered("web", await merge({ "apps.web.environment.VERSION": "3" }));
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

  it("hands back to Pulumi without a restart", async () => {
    const [before, found] = [await running(), await objects()];
    succeeded(await stack.tryCommand("gitops", "handover", "--apps", "--to", "pulumi"));
    assert.equal(await kubectl("get applications.argoproj.io -A --output name"), "");
    assert.deepEqual(await running(), before);
    assert.deepEqual(await objects(), found);
    await stack.run(["preview", "--diff", "--expect-no-changes"]);
    stack.edit({ "apps.notes.port": 8090 });
    assert.match(await stack.run(["preview"]), /Deployment notes update/);
  });
});
