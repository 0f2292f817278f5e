import assert from "node:assert/strict";
import { media } from "../../../config/sections/media";
import { parse } from "yaml";
import { k3sDefaults } from "../../../catalogue/k3s";
import { parseConfig } from "../../../config/read/parse";
import { type Ask, stackTextFrom } from "../../../operations/init/stackText";
import type { OwnNetwork } from "../../../operations/lib/ownNetwork";
import { demandOf } from "../../../components/capacity/demand";
import { compareMemory, hostMemory } from "../../../components/capacity/fit";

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

  it("keeps the databases of the media apps off the NAS", async () => {
    const { "bramble:media": written } = await configOf({ 6: "nas.lan:/media" });
    const { enabled, storage } = media.parse(written ?? {});
    assert.deepEqual([enabled, storage.configClass], [true, "local-path-retain"]);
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

  it("writes a stack that fits one to four hosts, and says what it does without", async () => {
    const nas = "10.0.7.5:/export/media";
    const written = async (count: number, answers: Record<number, string>) => {
      const hosts = Array.from({ length: count }, (_, index) => `10.0.7.2${index}`).join(" ");
      let said = "";
      const { ask } = answering({ 1: hosts, ...answers });
      const text = await stackTextFrom(ask, "home", home, (line) => (said += line));
      const { config } = parse(text) as { config: Record<string, unknown> };
      const sections = Object.entries(config).map(([key, one]) => [key.slice(8), one] as const);
      return { said, text, config: parseConfig(Object.fromEntries(sections)).draft };
    };
    // What Raspberry Pi OS reports for each size.
    for (const [size, memory] of Object.entries({ "4 GB": 3790, 8: 7810 })) {
      for (const count of [1, 2, 3, 4]) {
        for (const nfs of ["none", nas]) {
          const { config = assert.fail() } = await written(count, { 6: nfs, 7: size });
          const hosts = config.hosts.map((host) => hostMemory(host, memory));
          assert.deepEqual(compareMemory(demandOf(config), hosts), { problems: [], warnings: [] });
          assert.equal(config.media.enabled, nfs === nas);
        }
      }
    }
    assert.match((await written(1, { 6: nas })).said, /^To fit 4 GB: Plex .*no Prometheus/);
    assert.match((await written(1, { 7: "2" })).text, /^ {4}monitoring: \{ enabled: false \}$/m);
    await assert.rejects(written(1, { 6: nas, 7: "2" }), /too little for Plex.*answer none/);
    await assert.rejects(written(1, { 7: "lots" }), /write a number/);
    for (const whole of [await written(1, {}), await written(4, { 6: nas })]) {
      assert.equal(whole.said, "");
      assert.doesNotMatch(whole.text, /resources|bramble:platform/);
    }
  });

  it("writes a stack that deploys to a cluster that exists", async () => {
    const config = await configOf({ 1: "none", 3: "k3d-bramble" });
    const sections = Object.entries(config).map(([key, one]) => [key.slice(8), one] as const);
    const parsed = parseConfig(Object.fromEntries(sections));
    assert.deepEqual(parsed.problems, []);
    const { source, kubeconfigPath, context } = parsed.config?.cluster ?? assert.fail();
    assert.deepEqual(
      [source, kubeconfigPath, context],
      ["existing", "~/.kube/config", "k3d-bramble"],
    );
  });

  for (const [zone, timeZone] of [
    ["Nowhere/City", "UTC"],
    ["Asia/Kolkata", "Asia/Kolkata"],
    ["Europe/Kiev", "Europe/Kyiv"],
  ] as const)
    it(`writes ${timeZone} on a machine in ${zone}`, async () => {
      const { TZ } = process.env;
      process.env.TZ = zone;
      try {
        const config = await configOf({});
        assert.deepEqual(config["bramble:cluster"], { name: "home", timeZone });
        assert.deepEqual(config["bramble:media"], { enabled: false });
      } finally {
        if (TZ === undefined) delete process.env.TZ;
        else process.env.TZ = TZ;
      }
    });

  it("refuses answers that contradict each other", async () => {
    await assert.rejects(configOf({ 3: "192.168.1.11" }), /^Error: bramble:.*192\.168\.1\.11/);
  });
});
