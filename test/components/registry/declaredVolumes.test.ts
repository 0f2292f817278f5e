import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { declaredVolumes } from "../../../components/registry/declaredVolumes";
import { digestOf } from "../../../components/registry/repository";

describe("the volumes that an image declares", () => {
  const documents = new Map<string, string>();
  function stored(value: object, tag?: string): string {
    const text = JSON.stringify(value);
    const digest = digestOf(Buffer.from(text));
    documents.set(digest, text).set(tag ?? digest, text);
    return digest;
  }
  const push = (tag: string, Volumes: object) =>
    stored(
      { config: { digest: stored({ os: "linux", architecture: "arm64", config: { Volumes } }) } },
      tag,
    );

  const requests: string[] = [];
  const server = createServer(({ method, url = "", headers }, response) => {
    const [, , repository, , name = ""] = url.split("/");
    const text = documents.get(name);
    requests.push(String(method));
    if (repository === "silent") return;
    if (repository === "limited") response.writeHead(429, { "retry-after": "59" }).end();
    else if (repository === "private" && headers.authorization !== `Basic ${btoa("me:word")}`)
      response.writeHead(401, { "www-authenticate": "Basic" }).end();
    else if (text === undefined) response.writeHead(404).end('{"code":"MANIFEST_UNKNOWN"}');
    else
      response.writeHead(200, { "docker-content-digest": digestOf(Buffer.from(text)) }).end(text);
  });
  let [host, root] = ["", ""];

  before(async () => {
    await once(server.listen(0, "127.0.0.1"), "listening");
    host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    root = mkdtempSync(join(tmpdir(), "bramble-images-"));
  });
  after(() => {
    server.close().closeAllConnections();
    rmSync(root, { recursive: true });
  });

  function newRun(seconds = 60) {
    requests.length = 0;
    const configs = { [host]: { auth: true, insecureSkipVerify: false } };
    const logins = { [host]: { username: "me", password: "word" } };
    const options = { root, seconds };
    return declaredVolumes({ mirrors: {}, configs }, () => Promise.resolve(logins), options);
  }

  it("cost a pull only once, until the tag names another image", async () => {
    push("1", { "/data": {} });
    assert.deepEqual(await newRun()(`${host}/app:1`), ["/data"]);
    assert.deepEqual(await newRun()(`${host}/app:1`), ["/data"]);
    assert.deepEqual(requests, ["HEAD"]);
    push("1", { "/other": {} });
    assert.deepEqual(await newRun()(`${host}/app:1`), ["/other"]);
  });

  it("are read with the stack's login", async () => {
    push("2", { "/secret": {} });
    assert.deepEqual(await newRun()(`${host}/private:2`), ["/secret"]);
  });

  it("are none for an image that does not exist", async () => {
    assert.deepEqual(await newRun()(`${host}/app:typo`), []);
  });

  for (const repository of ["silent", "limited"])
    it(`are unknown soon if the registry is ${repository}, and a run waits only once`, async () => {
      const [volumesOf, start] = [newRun(1), Date.now()];
      await assert.rejects(volumesOf(`${host}/${repository}:1`), /does not answer/);
      await assert.rejects(volumesOf(`${host}/app:1`), /does not answer/);
      assert.ok(Date.now() - start < 9000);
      assert.ok(requests.length <= 1);
    });
});
