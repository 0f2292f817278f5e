import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parse } from "yaml";
import { backupWarning } from "../../../config/derived";
import { parseGoYaml } from "../../../config/read/goYaml";
import { parseConfig } from "../../../config/read/parse";
import { askForBackups, backupEdits, backupPlace } from "../../../operations/init/backups";
import { type Ask, stackTextFrom } from "../../../operations/init/stackText";
import { editStackText } from "../../../operations/lib/stackFile/edit";

const key = `ssh-ed25519 ${"A".repeat(68)}`;

function answering(...answers: string[]): Ask {
  return (_, fallback, form) => {
    const answer = answers.shift() ?? "";
    return form.parseAsync(answer === "" ? fallback : answer);
  };
}

function configOf(text: string) {
  const { config } = parse(text) as { config: Record<string, unknown> };
  const sections = Object.entries(config).map(([name, one]) => [name.slice(8), one] as const);
  return parseConfig(Object.fromEntries(sections)).draft ?? assert.fail(text);
}

/** The stack after the questions about the cluster, and the one about backups. */
async function stackAfter(cluster: string[], backups = "") {
  const text = await stackTextFrom(answering(...cluster), "home", undefined);
  const place = await askForBackups(answering(backups), configOf(text));
  return configOf(place ? editStackText(text, backupEdits(configOf(text), place)) : text);
}

const withNas = (nas: string) => ["10.0.7.21", "", "", "", "", nas];

describe("where init sends the backups", () => {
  it("is the NAS by default, and nothing warns then", async () => {
    const config = await stackAfter(withNas("nas.lan:/export/media"));
    assert.deepEqual(config.k3s.snapshots.offHost?.nfs, {
      server: "nas.lan",
      path: "/export/media",
    });
    assert.equal(backupWarning(config), undefined);
  });

  it("is left for later without a NAS, with one that is a host, or on request", async () => {
    for (const [nas, answer] of [["none"], ["10.0.7.21:/srv"], ["nas.lan:/export", "later"]]) {
      const config = await stackAfter(withNas(nas ?? ""), answer);
      assert.equal(config.k3s.snapshots.offHost, undefined);
    }
  });

  it("is ops.appBackups on a cluster that exists", async () => {
    const config = await stackAfter(["none"], "nas.lan:/backups");
    assert.deepEqual(config.ops.appBackups.nfs, { server: "nas.lan", path: "/backups" });
    assert.equal(backupWarning(config), undefined);
  });

  it("may be a bucket, or a machine with SSH", async () => {
    const placeOf = async (answer: string) =>
      (await stackAfter(withNas("none"), answer)).k3s.snapshots.offHost;
    assert.deepEqual((await placeOf("https://s3.eu-central-1.amazonaws.com/2024/a/b/"))?.s3, {
      endpoint: "https://s3.eu-central-1.amazonaws.com",
      bucket: "2024",
      prefix: "a/b",
      region: "eu-central-1",
      pathStyle: true,
    });
    assert.equal((await placeOf("http://nas.lan:3900/b garage"))?.s3?.region, "garage");
    assert.deepEqual((await placeOf(`sftp://007@nas.lan:2222/backups ${key} root@nas`))?.ssh, {
      host: "nas.lan",
      port: 2222,
      user: "007",
      path: "/backups",
      hostKey: key,
    });
  });

  it("refuses other forms in one line, without repeating a password", () => {
    const wrong = ["nas.lan", "nas.lan:export", "nas.lan:/a b", "me@nas.lan:/a", "smb://nas/a", ""];
    const partial = ["https://s3.example.org", "sftp://me@nas.lan/a", `sftp://nas.lan/a ${key}`];
    // secretlint-disable-next-line -- the password is made up.
    const secret = ["https://me:hidden@s3.example.org/b", `sftp://me:hidden@nas.lan/a ${key}`];
    for (const answer of [...wrong, ...partial, ...secret]) {
      const message = backupPlace.safeParse(answer).error?.issues[0]?.message;
      assert.match(message ?? "", /^(?!.*hidden).+$/, answer);
    }
  });

  it("takes or refuses any text, and never fails", async () => {
    const parts = ["https:", "sftp:", "/", "//", "@", ":", " ", "nas", "%", "[", "99999", key];
    const answers = fc.array(fc.constantFrom(...parts)).map((all) => all.join(""));
    const decides = fc.property(answers, (answer) => {
      const { data, error } = backupPlace.safeParse(answer);
      assert.equal(error ? 1 : Object.keys(data ?? {}).length, 1);
    });
    await fc.assert(decides, { seed: 1, numRuns: 500 });
  });

  it("keeps answers that look like numbers or booleans as text", async () => {
    for (const word of ["007", "true", "null", "1e3", "2026-01-31"]) {
      const ask = answering("10.0.7.21", word);
      const first = await stackTextFrom(ask, word, undefined);
      const place = backupPlace.parse(`${word}:/a`) ?? assert.fail();
      const text = editStackText(first, backupEdits(configOf(first), place));
      const read = JSON.stringify(parseGoYaml(Buffer.from(text), "the file"));
      assert.equal(read.split(`:"${word}"`).length - 1, 3, text);
    }
  });
});
