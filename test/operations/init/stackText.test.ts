import assert from "node:assert/strict";
import { parse } from "yaml";
import { k3sDefaults } from "../../../catalogue/k3s";
import { type Ask, stackTextFrom } from "../../../operations/init/stackText";
import type { OwnNetwork } from "../../../operations/lib/ownNetwork";

const home = { subnet: "192.168.1.0/24", gateway: "192.168.1.254", address: "192.168.1.77" };

/** Answers questions by their order; the others get their default. */
function answering(answers: Readonly<Record<number, string>>): { ask: Ask; asked: string[] } {
  const asked: string[] = [];
  const ask: Ask = (question, fallback, form) => {
    asked.push(question);
    return Promise.resolve(form.parse(answers[asked.length] ?? fallback));
  };
  return { ask, asked };
}

async function configOf(answers: Readonly<Record<number, string>>, network: OwnNetwork = home) {
  const text = await stackTextFrom(answering(answers).ask, "home", network);
  return (parse(text) as { config: Record<string, unknown> }).config;
}

describe("operations/init/stackText", () => {
  it("needs no answer and no network: three servers and an agent, and the version of k3s stays as it is", async () => {
    const { ask, asked } = answering({});
    const text = await stackTextFrom(ask, "home", undefined);
    assert.ok(asked.length <= 6);
    assert.match(text, /name: pi-3, address: 192\.168\.1\.13, role: server/);
    assert.match(text, /name: pi-4, address: 192\.168\.1\.14, role: agent/);
    assert.doesNotMatch(text, /gateway/);
    assert.ok(text.includes(`version: ${k3sDefaults.version} #`));
  });

  it("suggests addresses beside the hosts, and never two servers", async () => {
    const config = await configOf({ 1: "10.0.7.21, 10.0.7.22", 6: "10.0.7.5:/export/media" });
    assert.deepEqual(config["bramble:hosts"], [
      { name: "pi-1", address: "10.0.7.21", role: "server" },
      { name: "pi-2", address: "10.0.7.22", role: "agent" },
    ]);
    assert.deepEqual(config["bramble:storage"], {
      nfs: { server: "10.0.7.5", path: "/export/media" },
    });
    assert.match(JSON.stringify(config["bramble:network"]), /10\.0\.7\.150-10\.0\.7\.180/);
  });

  it("writes down the network of this machine only if the hosts are on it", async () => {
    const networkOf = async (answers = {}) =>
      JSON.stringify((await configOf(answers))["bramble:network"]);
    assert.match(await networkOf(), /"subnet":"192.168.1.0\/24","gateway":"192.168.1.254"/);
    assert.doesNotMatch(await networkOf({ 1: "10.0.7.21" }), /subnet|gateway/);
  });

  it("suggests addresses within a small network, and none that it knows to be taken", async () => {
    const small = { subnet: "10.0.7.128/26", gateway: "10.0.7.138", address: "10.0.7.140" };
    const { "bramble:network": network, ...rest } = await configOf({}, small);
    const last = JSON.stringify(rest).match(/(?<=10\.0\.7\.)\d+/g);
    assert.deepEqual(last, ["141", "142", "143", "144", "139"]);
    assert.match(JSON.stringify(network), /"10\.0\.7\.165-10\.0\.7\.173"/);
  });

  it("takes UTC where the machine's time zone is unknown", async () => {
    const { TZ } = process.env;
    process.env.TZ = "Nowhere/City";
    try {
      assert.deepEqual((await configOf({}))["bramble:media"], { enabled: false, timeZone: "UTC" });
    } finally {
      if (TZ === undefined) delete process.env.TZ;
      else process.env.TZ = TZ;
    }
  });

  it("refuses answers that contradict each other", async () => {
    await assert.rejects(configOf({ 3: "192.168.1.11" }), /^Error: bramble:.*192\.168\.1\.11/);
  });
});
