import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspectImage } from "../../../operations/import/registry";
import { normalImage } from "../../../components/registry/imageName";
import { repositoryAt } from "../../../components/registry/repository";
import { registryUrl } from "../../../components/registry/requests";

const documents = new Map<string, string>();
function stored(value: object, tag?: string): string {
  const text = JSON.stringify(value, null, 3);
  const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
  documents.set(digest, text).set(tag ?? digest, text);
  return digest;
}
function build(architecture: string, config: object | null, tag?: string, os = "linux") {
  const platform = { os, architecture };
  return { platform, digest: stored({ config: { digest: stored({ ...platform, config }) } }, tag) };
}

const single = build("amd64", null, "single");
const arm = build("arm64", {
  User: "1000",
  ExposedPorts: { "80": {}, "53/udp": {} },
  Volumes: { "/data": {} },
  Healthcheck: { Test: ["CMD", "true"] },
});
const attestation = build("unknown", {}, "attestation", "unknown");
const facts = {
  digest: stored({ manifests: [attestation, single, arm] }, "latest"),
  architectures: ["amd64", "arm64"],
  user: "1000",
  ports: ["80/tcp", "53/udp"],
  volumes: ["/data"],
  healthcheck: ["CMD", "true"],
};
const forged = `sha256:${"0".repeat(64)}`;
documents.set(forged, "{}").set("huge", " ".repeat(5 * 2 ** 20));
const login = { username: "me", password: "pass:wörd" };
const auth = Buffer.from("me:pass:wörd").toString("base64");

describe("the facts of an image", () => {
  const servers: Server[] = [];
  const storageSaw = new Set<string | undefined>();
  let host = "";
  async function serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener).listen(0, "127.0.0.1");
    servers.push(server);
    await once(server, "listening");
    return `127.0.0.1:${String((server.address() as AddressInfo).port)}`;
  }

  before(async () => {
    const storage = await serve(({ url = "", headers }, response) => {
      storageSaw.add(headers.authorization);
      response.end(documents.get(url.slice(1)));
    });
    host = await serve(({ url = "", headers: { authorization } }, response) => {
      const { pathname, searchParams } = new URL(url, `http://${host}`);
      const [, , repository = "", kind, name = ""] = pathname.split("/");
      const send = (status: number, body = "", headers = {}) =>
        void response.writeHead(status, headers).end(body);
      if (pathname === "/token") {
        const scope = searchParams.get("scope") ?? "";
        const isPublic = authorization === undefined && !scope.includes("private");
        if (isPublic || authorization === `Basic ${auth}`) send(200, `{"token":"${scope}"}`);
        else send(401);
      } else if (repository === "proxy") send(404, "Not Found");
      else if (repository === "loop") send(307, "", { location: url });
      else if (repository === "plain") send(307, "", { location: `ftp://${storage}/` });
      else if (repository === "basic" && authorization !== `Basic ${auth}`) {
        send(401, "", { "www-authenticate": 'Basic realm="home"' });
      } else if (
        repository !== "basic" &&
        authorization !== `Bearer repository:${repository}:pull`
      ) {
        send(401, "", { "www-authenticate": `Bearer realm="http://${host}/token",service="s"` });
      } else if (kind === "blobs") send(307, "", { location: `http://${storage}/${name}` });
      else if (documents.has(name)) send(200, documents.get(name));
      else send(404, '{"errors":[{"code":"MANIFEST_UNKNOWN"}]}');
    });
  });
  after(() => {
    for (const server of servers) server.close().closeAllConnections();
  });

  it("names images as containerd does", () => {
    for (const [given, expected = given] of [
      ["redis:7.2", "docker.io/library/redis:7.2"],
      ["me/app", "docker.io/me/app"],
      ["docker.io/redis", "docker.io/library/redis"],
      ["index.docker.io/me/app:1", "docker.io/me/app:1"],
      [`redis@${forged}`, `docker.io/library/redis@${forged}`],
      ["localhost/app"],
      ["nas:5000/app:1"],
      ["ghcr.io/app"],
    ]) {
      assert.equal(normalImage(given ?? ""), expected);
    }
  });

  it("reads arm64 of an index, and keeps its token from the storage of blobs", async () => {
    assert.deepEqual(await inspectImage(`${host}/app`, {}), facts);
    assert.deepEqual(await inspectImage(`${host}/app:single@${facts.digest}`, {}), facts);
    assert.deepEqual([...storageSaw], [undefined]);
  });

  it("reads an image of one architecture", async () => {
    assert.deepEqual(await inspectImage(`${host}/app:single`, {}), {
      digest: single.digest,
      architectures: ["amd64"],
      user: "",
      ports: [],
      volumes: [],
      healthcheck: undefined,
    });
  });

  it("logs in, with the login of the longest path; a public image needs none", async () => {
    const expired = { ...login, password: "old" };
    const logins = { [host]: expired, [`${host}/private`]: login, [`${host}/basic`]: login };
    for (const name of ["private", "basic", "app"]) {
      assert.deepEqual(await inspectImage(`${host}/${name}`, logins), facts);
    }
  });

  it("takes the logins that Docker saved", async () => {
    const [folder, before] = [mkdtempSync(join(tmpdir(), "bramble-")), process.env];
    const auths = { [`https://${host}/v1/`]: { auth }, other: {} };
    writeFileSync(join(folder, "config.json"), `\ufeff${JSON.stringify({ auths })}`);
    process.env = { DOCKER_CONFIG: folder, XDG_CONFIG_HOME: folder };
    try {
      assert.deepEqual(await inspectImage(`${host}/private`), facts);
    } finally {
      process.env = before;
      rmSync(folder, { recursive: true });
    }
  });

  it("takes no broken or limited list of tags for a whole one", async () => {
    const tomorrow = new Date(Date.now() + 86_400_000).toUTCString();
    for (const [status, headers, body, problem] of [
      [200, { link: '<?last=1>; rel="next"' }, '{"tags":["1"]}', /without end/],
      [200, {}, "<html>", /no list of tags/],
      [429, { "retry-after": "0" }, "", /limits requests: wait, or/],
      [429, { "retry-after": tomorrow }, "", /limits requests: wait 14\d\d minutes/],
    ] as const) {
      const url = registryUrl(
        await serve((_, answer) => answer.writeHead(status, headers).end(body)),
      );
      await assert.rejects(repositoryAt({ url, repository: "app", logins: {} }).tags(), problem);
    }
  });

  const tagsAt = (server: string, logins = {}) =>
    repositoryAt({ url: registryUrl(server), repository: "app", logins }).tags();

  it("goes on after a full page without Link, unless the server ignores `last`", async () => {
    for (const [count, knowsLast] of [
      [2500, true],
      [2000, true],
      [1000, false],
    ] as const) {
      const all = Array.from({ length: count }, (_, at) => `1.${at}`).sort();
      const server = await serve(({ url = "" }, answer) => {
        const asked = new URL(url, "http://registry").searchParams;
        const rest = all.filter((tag) => !knowsLast || tag > (asked.get("last") ?? ""));
        answer.end(JSON.stringify({ tags: rest.slice(0, Number(asked.get("n"))) }));
      });
      assert.deepEqual(await tagsAt(server), all);
    }
  });

  /** A registry with the token server of the specification, which notes what it is asked. */
  async function guarded(challenge: (realm: string) => string, tokenStatus = 200) {
    const asked: { query: string[]; authorization: string | undefined }[] = [];
    const server = await serve(({ url = "", headers: { authorization } }, answer) => {
      const { pathname, searchParams } = new URL(url, "http://registry");
      if (pathname === "/token") {
        asked.push({ query: [...searchParams].map((pair) => pair.join("=")), authorization });
        answer.writeHead(tokenStatus).end(tokenStatus === 200 ? '{"access_token":"t"}' : "");
      } else if (authorization === "Bearer t") answer.end('{"tags":["1"]}');
      else answer.writeHead(401, { "www-authenticate": challenge(`http://${server}/token`) }).end();
    });
    return { server, asked };
  }

  it("asks for the challenge's service and scopes, however it is written", async () => {
    for (const [challenge, query] of [
      [
        'Bearer realm="@",service="s",scope="a:b:pull,push c:d:*"',
        "service=s|scope=a:b:pull,push|scope=c:d:*",
      ],
      ['Basic realm="a, Bearer b", bearer Scope = "x\\"y", realm="@"', 'scope=x"y'],
      [
        'Bearer service=s, realm="@?a=b", Basic realm="other"',
        "a=b|service=s|scope=repository:app:pull",
      ],
    ] as const) {
      const { server, asked } = await guarded((realm) => challenge.replace("@", realm));
      assert.deepEqual(await tagsAt(server), ["1"]);
      assert.deepEqual(asked[0]?.query, query.split("|"));
    }
  });

  it("answers the challenge of another host without the login, and keeps each token to its host", async () => {
    const { server: other, asked } = await guarded((realm) => `Bearer realm="${realm}"`);
    const saw: (string | undefined)[] = [];
    const server = await serve(({ url, headers: { authorization } }, answer) => {
      saw.push(authorization);
      if (authorization) answer.writeHead(307, { location: `http://${other}${url}` }).end();
      else answer.writeHead(401, { "www-authenticate": 'Basic realm="home"' }).end();
    });
    assert.deepEqual(await tagsAt(server, { [server]: login }), ["1"]);
    assert.deepEqual(
      asked.map((one) => one.authorization),
      [undefined],
    );
    assert.deepEqual(saw, [undefined, `Basic ${auth}`, `Basic ${auth}`]);
  });

  it("does not take a token server's failure for a wrong login", async () => {
    const { server } = await guarded((realm) => `Bearer realm="${realm}"`, 503);
    await assert.rejects(
      tagsAt(server, { [server]: login }),
      /token server .* 503: try again later$/,
    );
  });

  it("asks Docker's credential helper for the registry's own login", async () => {
    const [folder, before] = [mkdtempSync(join(tmpdir(), "bramble-")), process.env];
    // STAND-IN for a helper, with the protocol of docker-credential-helpers.
    const helper = `#!/bin/sh
      [ "$1 $(cat)" = "get ${host}" ] || { echo credentials not found in native keychain; exit 1; }
      echo '${JSON.stringify({ ServerURL: host, Username: "me", Secret: login.password })}'`;
    writeFileSync(join(folder, "docker-credential-keys"), helper, { mode: 0o755 });
    const PATH = `${folder}:${String(before["PATH"])}`;
    process.env = { DOCKER_CONFIG: folder, XDG_CONFIG_HOME: folder, PATH };
    const isShownWith = async (config: object) => {
      writeFileSync(join(folder, "config.json"), JSON.stringify(config));
      return "digest" in (await inspectImage(`${host}/private`));
    };
    try {
      assert.ok(await isShownWith({ auths: { [host]: {} }, credsStore: "keys" }));
      assert.ok(await isShownWith({ credsStore: "absent", credHelpers: { [host]: "keys" } }));
      assert.ok(await isShownWith({ credsStore: "absent", auths: { [host]: { auth } } }));
      assert.ok(!(await isShownWith({ credHelpers: { "ghcr.io": "keys" } })));
    } finally {
      process.env = before;
      rmSync(folder, { recursive: true });
    }
  });

  it("calls an image missing only if the registry says so", async () => {
    for (const [name, problem] of Object.entries({
      "app:gone": /has no such image/,
      private: /refuses .* docker login/,
      basic: /refuses .* docker login/,
      proxy: /HTTP status 404/,
      loop: /redirects without end/,
      plain: /without HTTPS/,
      "app:huge": /more than 4 MiB/,
      "app:attestation": /no container image/,
      [`app@${forged}`]: /does not match its digest/,
      "app/../x": /is not the name of an image/,
    })) {
      const found = await inspectImage(`${host}/${name}`, {});
      assert.ok("problem" in found, name);
      assert.match(found.problem, problem);
      assert.equal(found.isMissing, name === "app:gone");
    }
    const broken = await serve(({ socket }) => socket.destroy());
    assert.deepEqual(await inspectImage(`${broken}/app`, {}), {
      problem: `${broken} cannot be reached (UND_ERR_SOCKET)`,
      isMissing: false,
    });
  });
});
