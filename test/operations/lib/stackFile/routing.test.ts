import assert from "node:assert/strict";
import { parseDocument } from "yaml";
import {
  editStackFile,
  inShortLines,
  placeFor,
  type StackEdits,
} from "../../../../operations/lib/stackFile/edit";
import { readStackValues } from "../../../../operations/lib/stackFile/read";
import { renameKeys } from "../../../../operations/migrate/renameKeys";
import { withFiles } from "../../../support/files";
import { stackWith, textsIn } from "../../../support/includes";

const wiki = `\ufeff# The wiki.\r
apps:\r
    wiki:\r
        image: a.io/wiki:1 # pinned\r
        before: [migrate]\r
        environment: { A: a, b.c: d }\r
        canary: { image: a.io/wiki:2, percent: 10 }\r
hosts:\r
    - { name: a, address: 10.0.0.1 } # first\r
`;

const own = stackWith("bramble:include: [apps]");
const alone = { "Pulumi.home.yaml": own, "apps/wiki.yaml": wiki };
const shared = { ...alone, "Pulumi.other.yaml": stackWith("bramble:include: [apps/wiki.yaml]") };

const after = (files: Record<string, string>, edits: StackEdits) =>
  withFiles(files, (folder) => {
    editStackFile("home", edits, folder);
    return textsIn(folder);
  });

describe("an edit of a stack with included files", () => {
  it("goes to the file that has the value or its app, and keeps all else of that file", async () => {
    const edits = {
      "apps.wiki.image": "a.io/wiki:2",
      "apps.wiki.before": undefined,
      "apps.wiki.replicas": 2,
    };
    const changed = wiki
      .replace("wiki:1", "wiki:2")
      .replace(/ +before.*\r\n/, "")
      .replace("hosts:", "        replicas: 2\r\nhosts:");
    assert.deepEqual(await after(alone, edits), { ...alone, "apps/wiki.yaml": changed });
    assert.deepEqual(await after(alone, { "apps.blog.image": "a" }), {
      ...alone,
      "Pulumi.home.yaml": `${own}  bramble:apps:\n    blog:\n      image: a\n`,
    });
    await withFiles(alone, (folder) => {
      assert.equal(placeFor("home", "apps.wiki.image", folder), "apps/wiki.yaml:4");
    });
  });

  const cases: StackEdits[] = [
    { "apps.wiki.image": "a.io/wiki:2" },
    { "apps.wiki.before": undefined, "apps.wiki.environment.A": undefined },
    { "apps.wiki.environment.b\\.c": "e" },
    { "apps.wiki.environment": inShortLines({ A: "a", B: "b" }) },
    { "hosts.0.hostKey": "key", "hosts.0.generation": 2 },
  ];
  for (const edits of cases) {
    it(`of ${Object.keys(edits).join(" and ")} changes no other stack, and can be undone`, async () => {
      const wanted = await withFiles(alone, (folder) => {
        editStackFile("home", edits, folder);
        return readStackValues("home", folder);
      });
      await withFiles(shared, (folder) => {
        const first = readStackValues("home", folder);
        const before = editStackFile("home", edits, folder);
        assert.notDeepEqual(wanted, first);
        assert.deepEqual(readStackValues("home", folder), wanted);
        assert.deepEqual({ ...textsIn(folder), "Pulumi.home.yaml": own }, shared);
        editStackFile("home", before, folder);
        assert.deepEqual(readStackValues("home", folder), first);
      });
    });
  }

  it("hides no shared value for the sake of a comment", async () => {
    const environment = parseDocument("A: a # noted\nb.c: d\n").contents ?? undefined;
    assert.deepEqual(await after(shared, { "apps.wiki.environment": environment }), shared);
  });

  it("leaves a file alone that an unreadable stack may include", async () => {
    const files = { ...alone, "Pulumi.other.yaml": "config: [" };
    assert.equal((await after(files, { "apps.wiki.image": "b" }))["apps/wiki.yaml"], wiki);
  });

  it("refuses to remove a map from a shared file, and writes nothing", () =>
    withFiles(shared, (folder) => {
      const edits = { "apps.wiki.image": "b", "apps.wiki.canary": undefined };
      assert.throws(
        () => editStackFile("home", edits, folder),
        /^Error: apps\/wiki\.yaml:7: bramble:apps\.wiki\.canary: .* other includes this file too/,
      );
      assert.deepEqual(textsIn(folder), shared);
    }));

  it("by migrate renames a key in the file that has it, and names that file", () =>
    withFiles(shared, (directory) => {
      let printed = "";
      const table = [{ from: "apps.wiki.before", to: "apps.wiki.args", since: "9.0.0" }];
      renameKeys({ stack: "home", directory, print: (text) => (printed += text) }, table);
      assert.match(printed, /^apps\/wiki\.yaml: bramble:apps\.wiki\.before is called/);
      assert.match(textsIn(directory)["apps/wiki.yaml"] ?? "", /args: \[ ?migrate ?\]/);
    }));
});
