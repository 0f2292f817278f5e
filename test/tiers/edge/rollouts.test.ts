import assert from "node:assert/strict";
import { inShortLines } from "../../../operations/lib/stackFile/edit";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";
import {
  application,
  askWeb,
  delivered,
  deployApps,
  handOver,
  imageOf,
  merge,
  newImage,
  oldImage,
  running,
} from "./delivery";
import { podsOf, type Stack, update } from "./stack";

describe("new versions of own apps, delivered by the real Argo CD", () => {
  let stack: Stack;

  inTurn();
  before(async () => {
    stack = await deployApps();
    await merge();
    await handOver();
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
});
