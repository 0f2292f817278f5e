import assert from "node:assert/strict";
import { k3sMemory } from "../../catalogue/k3s";
import { demandOf, sum } from "../../components/capacity/demand";
import { requested } from "../../components/capacity/fit";
import { checkMemory, neededMemory } from "../../lab/memory";
import { writeValues } from "../../lab/pulumi/stack";
import { labConfig } from "../../lab/settings";
import { readStackConfig } from "../../operations/lib/stackFile/read";
import { withFolder } from "../support/folders";

const online = { small: false, ownImages: false, full: false };

describe("the lab's check of memory", () => {
  for (const small of [false, true]) {
    it(`asks for what a ${small ? "small" : "whole"} lab with real images requests`, () =>
      withFolder((folder) => {
        const k3s = { version: "v1.36.3+k3s1", directory: folder };
        const overrides = {
          hosts: [],
          k3s,
          workloads: "all",
          oneServer: small || undefined,
        } as const;
        writeValues({ folder, name: "local" }, labConfig(overrides, "/dev/null"));
        const config = readStackConfig("local", folder);
        const { total, perHost } = requested(demandOf(config));
        const mebibytes = total + sum(config.hosts, ({ role }) => k3sMemory[role] + perHost);
        assert.equal(neededMemory({ ...online, small }), Math.ceil(mebibytes / 1024) + 1);
      }));
  }

  it("refuses a machine that is too small, and names a lab that it accepts", () => {
    const laptop = { total: 7.6, available: 5 };
    assert.throws(
      () => checkMemory(online, laptop),
      /has 7\.6 GiB: run \.\/bramble lab up --small,/,
    );
    assert.equal(checkMemory({ ...online, small: true }, laptop), undefined);
  });

  it("names the plan if no lab fits", () => {
    assert.throws(() => checkMemory(online, { total: 2, available: 1 }), /run \.\/bramble plan/);
  });

  it("only warns if other programs have the memory", () => {
    const warning = checkMemory(online, { total: 15.5, available: 9 });
    assert.match(warning ?? "", /only 9\.0 GiB are free: close other programs.*--small/);
  });
});
