import assert from "node:assert/strict";
import { compare } from "bcryptjs";
import { momentOf } from "../../../components/platform/argocd/ArgoCd";
import { diffOf } from "../../../lab/pulumi/stand-ins/provider";
import { random } from "../../../lab/pulumi/stand-ins/random";
import { tls } from "../../../lab/pulumi/stand-ins/tls";
import { plainValue, secretPaths } from "../../../operations/lib/program/values";

describe("the stand-ins for the providers random and tls", () => {
  it("draw a secret password of the wanted characters, with its hash", async () => {
    const { create } = random["random:index/randomPassword:RandomPassword"];
    const { outputs } = await create({
      length: 60,
      upper: false,
      lower: false,
      overrideSpecial: "abcdef",
    });
    const { result, bcryptHash } = plainValue(outputs) as { result: string; bcryptHash: string };
    assert.match(result, /^[0-9a-f]{60}$/);
    assert.ok(await compare(result, bcryptHash));
    assert.deepEqual(secretPaths(outputs), ["result", "bcryptHash"]);
  });

  it("put the time into a version 7 UUID", async () => {
    const before = Date.now();
    const { id } = await random["random:index/randomUuid7:RandomUuid7"].create();
    const moment = Date.parse(momentOf(id));
    assert.ok(before <= moment && moment <= Date.now() + 1000, id);
  });

  it("keep a value until an input changes, and then replace it", () => {
    for (const type of Object.values({ ...random, ...tls })) {
      assert.deepEqual(diffOf(type, { keepers: { a: "1" } }, { keepers: { a: "1" } }).changed, []);
      assert.deepEqual(diffOf(type, { keepers: { a: "1" } }, { keepers: { a: "2" } }).replaced, [
        "keepers",
      ]);
    }
  });
});
