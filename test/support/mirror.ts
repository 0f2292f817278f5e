import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { mock } from "node:test";
import { outputOf } from "../../components/shared/run";
import { withFolder } from "./folders";
import { withVariables } from "./variables";

/** The content of a file, or a function that answers in its place. */
export type Answer = string | Buffer | ((response: ServerResponse) => void);

/** STAND-IN for the sites that Bramble downloads from. It passes no request on. */
export interface Mirror {
  /** By URL without `https://`. */
  readonly files: Map<string, Answer>;
  /** An empty folder, which is also the cache. */
  readonly folder: string;
}

const storage = "release-assets.githubusercontent.com";
const hosts = ["github.com", "api.github.com", storage, "get.pulumi.com"];

/** Ends the connection in the middle of a file. */
export const brokenOff: Answer = (response) => {
  response.writeHead(200, { "content-length": 1000 }).write("half", () => response.destroy());
};

async function certificateIn(folder: string) {
  const [key, cert] = [join(folder, "key.pem"), join(folder, "cert.pem")];
  const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mirror";
  const names = `subjectAltName=${hosts.map((host) => `DNS:${host}`).join(",")}`;
  await outputOf("openssl", [
    ...request.split(" "),
    "-addext",
    names,
    "-keyout",
    key,
    "-out",
    cert,
  ]);
  return { file: cert, key: readFileSync(key), cert: readFileSync(cert) };
}

/**
 * Runs with a mirror on loopback. Programs reach it by the real URLs, with TLS, as their proxy. `fetch`
 * knows no proxy, so its URLs are rewritten.
 */
export function withMirror(work: (mirror: Mirror) => Promise<void>): Promise<void> {
  return withFolder(async (folder) => {
    const mirror: Mirror = { files: new Map(), folder };
    const serve = (address: string, origin: string, response: ServerResponse) => {
      const answer = mirror.files.get(address.replace(`${storage}/`, ""));
      if (answer === undefined) response.writeHead(404).end("Not Found");
      // GitHub keeps the files of a release on another host.
      else if (address.startsWith("github.com/"))
        response.writeHead(302, { location: `${origin}${storage}/${address}` }).end();
      else if (typeof answer === "function") answer(response);
      else response.end(answer);
    };
    const { file, key, cert } = await certificateIn(folder);
    const secure = createTlsServer({ key, cert }, ({ headers, url = "" }, response) => {
      serve(`${headers.host ?? ""}${url}`, "https://", response);
    });
    const server = createServer(({ url = "" }, response) => {
      serve(url.slice(1), "/", response);
    }).on("connect", (_request, socket) => {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      secure.emit("connection", socket);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const proxy = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { fetch } = globalThis;
    const rewritten = mock.method(globalThis, "fetch", (url: string, options?: RequestInit) =>
      fetch(url.replace("https:/", proxy), options),
    );
    const variables = {
      XDG_CACHE_HOME: folder,
      BRAMBLE_LAB_HOME: join(folder, "labs"),
      HTTPS_PROXY: proxy,
      https_proxy: proxy,
      NO_PROXY: "127.0.0.1",
      no_proxy: "127.0.0.1",
      SSL_CERT_FILE: file,
      CURL_CA_BUNDLE: file,
      GITHUB_TOKEN: "",
    };
    try {
      await withVariables(variables, () => work(mirror));
    } finally {
      rewritten.mock.restore();
      server.close().closeAllConnections();
    }
  });
}
