import assert from "node:assert/strict";
import { transformSync } from "esbuild";
import { restorerSpec } from "../../../components/backup/Restorer";
import { template } from "../../../components/app/renderPod";
import { withDefaults } from "../../../components/app/spec";
import { sizeLimitContainer } from "../../../components/platform/loki/sizeLimit";
import { accountSpec, serverSpec } from "../../../components/platform/mariadb/renderMariadb";
import { codeChecksum, withoutComments } from "../../../components/shared/programText";
import { configSchema } from "../../../config/schema";

const restorer = restorerSpec({ namespace: "restorer", served: [] });
const { mariadb } = configSchema.parse({}).services;
const pods = [
  restorer,
  withDefaults("mariadb", serverSpec(mariadb)),
  withDefaults("mariadb-shop", accountSpec(mariadb, "shop", true)),
];
const programs = pods
  .flatMap(({ files = {} }) => Object.entries(files))
  .filter(([path]) => !path.endsWith(".json"));

const annotationOf = (app: typeof restorer) =>
  template(app, undefined, { containers: [] }).metadata.annotations["checksum/config"];

describe("a program that goes to a pod as text", () => {
  it("keeps its checksum with other comments, and gets another with other code", () => {
    for (const [path, text] of programs) {
      const comment = path.endsWith(".ts")
        ? "  // Why.\n\n/**\n * And how.\n */\n"
        : "  # Why.\n\n";
      const [before, commented, changed] = ["", comment, "more\n"].map((more) =>
        codeChecksum({ [path]: text + more }),
      );
      assert.equal(commented, before, path);
      assert.notEqual(changed, before, path);
    }
  });

  it("restarts the restorer by that checksum", () => {
    assert.equal(annotationOf(restorer), codeChecksum(restorer.files ?? {}));
  });

  it("leaves MariaDB the checksums with which it runs", () => {
    assert.deepEqual(pods.slice(1).map(annotationOf), ["e72d417d2389eac7", "1a635dc8529e7701"]);
  });

  it("has only comments that the checksum ignores, and no code that it ignores", () => {
    const compiled = (text: string) =>
      transformSync(text, { loader: "ts", minifyWhitespace: true }).code;
    for (const [path, text] of programs) {
      const code = withoutComments(path, text);
      if (path.endsWith(".ts")) assert.equal(compiled(code), compiled(text), path);
      assert.doesNotMatch(code, path.endsWith(".ts") ? /(^|\s)\/[/*]/ : /\s# /, path);
    }
  });

  it("has no comments if it is part of a pod's command", () => {
    assert.doesNotMatch(sizeLimitContainer("1Gi").command.join("\n"), /^\s*# /m);
  });

  it("finds all modules of the restorer in its pod", () => {
    const { files = {} } = restorer;
    const imports = Object.values(files).flatMap((text) => [
      ...text.matchAll(/^import (?!type )[^;]* from "(\.[^"]*)"/gm),
    ]);
    const missing = imports
      .map(([, path = ""]) => path)
      .filter((path) => !(`/restorer${path.slice(1)}` in files));
    assert.ok(imports.length > 0);
    assert.deepEqual(missing, []);
  });
});
