import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { keptChart } from "../../../components/helm/keptChart";

/** STAND-IN for a repository and a registry, in a process of its own: the download blocks this one. */
const server = `
const { readFileSync, readFile } = require("node:fs");
const options = { key: readFileSync("key"), cert: readFileSync("cert") };
const server = require("node:https").createServer(options, ({ url, headers }, answer) => {
  const { pathname, searchParams } = new URL(url, "https://localhost");
  if (pathname === "/token") return answer.end(JSON.stringify({ token: searchParams.get("scope") }));
  if (url.startsWith("/v2/") && headers.authorization !== "Bearer repository:charts/hello:pull")
    return answer.writeHead(401, { "www-authenticate": 'Bearer realm="https://' + headers.host + '/token",service="x"' }).end();
  readFile("served" + pathname, (error, body) => answer.writeHead(error ? 404 : 200).end(body));
}).listen(0, "127.0.0.1", () => console.log(server.address().port));`;

const archive = gzipSync("a chart");
const digest = createHash("sha256").update(archive).digest("hex");

describe("a chart", () => {
  const { CURL_CA_BUNDLE } = process.env;
  let folder: string;
  let child: ChildProcess;
  let host: string;
  const root = () => join(folder, "kept");

  function serve(path: string, content: string | Buffer): void {
    const file = join(folder, "served", path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, content);
  }
  const list = (entry: object, more = {}) => {
    serve("index.yaml", stringify({ entries: { ...more, hello: [{ version: "9.9.9" }, entry] } }));
  };
  const keep = (repository: string, version = "1.10") =>
    readFileSync(
      join(keptChart({ chart: "hello", repository, version }, root()), `hello-${version}.tgz`),
    );

  before(async () => {
    folder = mkdtempSync(join(tmpdir(), "bramble-charts-"));
    const request = "req -x509 -newkey rsa:2048 -nodes -keyout key -out cert -subj /CN=localhost";
    execFileSync("openssl", request.split(" "), { cwd: folder, stdio: "ignore" });
    process.env["CURL_CA_BUNDLE"] = join(folder, "cert");
    const started = spawn(process.execPath, ["--eval", server], { cwd: folder });
    child = started;
    host = `localhost:${String((await once(started.stdout, "data"))[0]).trim()}`;
  });
  afterEach(() => {
    for (const name of ["served", "kept"])
      rmSync(join(folder, name), { recursive: true, force: true });
  });
  after(() => {
    child.kill();
    rmSync(folder, { recursive: true });
    if (CURL_CA_BUNDLE === undefined) delete process.env["CURL_CA_BUNDLE"];
    else process.env["CURL_CA_BUNDLE"] = CURL_CA_BUNDLE;
  });

  it("of a repository is downloaded once, and kept out of Git", () => {
    list({ version: "v1.10", urls: ["files/a.tgz"], digest });
    serve("files/a.tgz", archive);
    assert.deepEqual(keep(`https://${host}/`), archive);
    rmSync(join(folder, "served"), { recursive: true });
    assert.deepEqual(keep(`https://${host}`), archive);
    assert.equal(readFileSync(join(root(), ".gitignore"), "utf8"), "*\n");
    assert.throws(() => keep(`https://${host}/another`), /404/);
  });

  it("of a registry is downloaded once, with the token that it asks for", () => {
    const mediaType = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";
    const layers = [{ mediaType: "provenance" }, { mediaType, digest: `sha256:${digest}` }];
    serve("v2/charts/hello/manifests/1.0.0_up2", JSON.stringify({ layers }));
    serve(`v2/charts/hello/blobs/sha256:${digest}`, archive);
    assert.deepEqual(keep(`oci://${host}/charts`, "1.0.0+up2"), archive);
    rmSync(join(folder, "served"), { recursive: true });
    assert.deepEqual(keep(`oci://${host}/charts`, "1.0.0+up2"), archive);
  });

  it("is not kept if it is damaged, a web page, unlisted or a file of this machine", () => {
    serve("a.tgz", "<html>");
    for (const [entry, reason] of [
      [{ urls: ["a.tgz"], digest }, /does not match its checksum/],
      [{ urls: ["a.tgz"] }, /incorrect header check/],
      [{ urls: [] }, /does not list it/],
      [{ urls: [`file://${folder}/key`] }, /Protocol "file"/],
    ] as const) {
      list({ version: "1.10", ...entry });
      assert.throws(() => keep(`https://${host}`), reason);
    }
    assert.ok(!existsSync(root()));
  });

  it("is found whatever else the index lists", async () => {
    serve("a.tgz", archive);
    const property = fc.property(fc.dictionary(fc.string(), fc.jsonValue()), (others) => {
      rmSync(root(), { recursive: true, force: true });
      list({ version: "1.10", urls: [`https://${host}/a.tgz`] }, others);
      assert.deepEqual(keep(`https://${host}`), archive);
    });
    await fc.assert(property, { seed: 1, numRuns: 10 });
  });
});
