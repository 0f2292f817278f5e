import assert from "node:assert/strict";
import { hasAppBackups } from "../../../config/derived";
import { problemLine } from "../../../config/problems/problems";
import { checkRules } from "../../../config/rules/all";
import { configSchema } from "../../../config/schema";
import { ownCluster } from "../../support/program";

function ignoring(...ignoredPlaces: string[]) {
  const config = configSchema.parse({ ...ownCluster, ops: { appBackups: { ignoredPlaces } } });
  const { problems, warnings } = checkRules(config);
  const [refused, warned] = [problems, warnings].map((all) =>
    all.map(problemLine).filter((line) => line.includes("ignoredPlaces")),
  );
  return { refused, warned, isOn: hasAppBackups(config) };
}

describe("ops.appBackups.ignoredPlaces", () => {
  it("takes hosts and destinations", () => {
    const all = ignoring("pi-3", "nas.lan:/export", "https://s3.lan/bucket");
    assert.deepEqual(all, { refused: [], warned: [], isOn: true });
  });

  it("refuses another spelling of a host, which would stay in use", () => {
    for (const place of [
      "pi3",
      "PI-3",
      "pi_3",
      "pi-3.lan",
      configSchema.parse(ownCluster).hosts[2]?.address ?? "",
    ])
      assert.deepEqual(ignoring(place).refused, [
        `bramble:ops.appBackups.ignoredPlaces[0]: ${place} is no name of a host: did you mean \`pi-3\`?`,
      ]);
  });

  it("only warns of a name that may be that of a removed host", () => {
    const { refused, warned } = ignoring("pi-9");
    assert.deepEqual(refused, []);
    assert.match(warned?.join() ?? "", /\[0\]: pi-9 has no effect/);
  });

  it("leaves backups on while one host is left, and names itself as the reason", () => {
    const [one, none] = [
      ignoring("pi-2", "pi-3", "pi-4"),
      ignoring("pi-1", "pi-2", "pi-3", "pi-4"),
    ];
    assert.deepEqual([one.isOn, none.isOn], [true, false]);
    assert.match(one.warned?.join() ?? "", /on pi-1 alone, because .* leaves out pi-2, pi-3, pi-4/);
    assert.match(none.warned?.join() ?? "", /on their server alone, because .* leaves out pi-1, /);
  });
});
