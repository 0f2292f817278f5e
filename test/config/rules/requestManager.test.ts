import assert from "node:assert/strict";
import { problemLine } from "../../../config/problems/problems";
import { parseConfig } from "../../../config/read/parse";
import { ownCluster } from "../../support/program";

const problems = (overseerr: object, requestManager?: string) =>
  parseConfig({ ...ownCluster, media: { requestManager, apps: { overseerr } } })
    .problems.map(problemLine)
    .join("\n");

describe("the settings of the request manager", () => {
  it("are refused if they were written for Overseerr, and Seerr would start empty", () => {
    const volumes = { "/config/db": { size: "1Gi" } };
    const environment = { PUID: "1026", PGID: "1000" };
    assert.match(
      problems({ volumes }),
      /^bramble:.*\/config\/db: Seerr reads \/app\/config\/db.*$/,
    );
    assert.match(problems({ environment }), /^bramble:.*\.PUID: Seerr ignores it.*$/);
    assert.equal(problems({ volumes, environment }, "overseerr"), "");
  });

  it("are refused if the image is that of the other program", () => {
    const [theirs, newer] = ["lscr.io/linuxserver/overseerr:1.34.0", "ghcr.io/seerr-team/seerr:v4"];
    assert.match(problems({ image: theirs }, "seerr"), /set media\.requestManager to overseerr/);
    assert.match(problems({ image: newer }, "overseerr"), /set media\.requestManager to seerr/);
    for (const image of [theirs, newer]) assert.equal(problems({ image }), "");
  });
});
