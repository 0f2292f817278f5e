import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { mock } from "node:test";
import { k3sDefaults } from "../../catalogue/k3s";
import { downloadRelease, k3sIn } from "../../lab/k3s";
import { withFolder } from "../support/folders";

const { version } = k3sDefaults;
const arch = process.arch === "arm64" ? "arm64" : "amd64";
const images = `k3s-airgap-images-${arch}.tar.zst`;

const assets = {
  [`k3s-airgap-images-${arch}.tar`]: "images",
  [images]: "packed images",
  [arch === "arm64" ? "k3s-arm64" : "k3s"]: `#!/bin/sh\necho "k3s version ${version} (0a1b2c3d)"\n`,
};

const sums = Object.entries(assets)
  .map(([name, text]) => `${createHash("sha256").update(text).digest("hex")}  ${name}\n`)
  .join("");

/** Runs with an empty cache, and with a server in place of GitHub whose files `work` may change. */
async function withRelease(work: (files: Map<string, string>) => Promise<void>): Promise<void> {
  const files = new Map([...Object.entries(assets), [`sha256sum-${arch}.txt`, sums]]);
  const release = `/k3s-io/k3s/releases/download/${version.replace("+", "%2B")}/`;
  const server = createServer(({ url = "" }, response) => {
    const text = files.get(url.replace(release, ""));
    response.writeHead(text === undefined ? 404 : 200).end(text);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const { fetch } = globalThis;
  const redirected = mock.method(globalThis, "fetch", (url: string) =>
    fetch(`http://127.0.0.1:${port}${new URL(url).pathname}`),
  );
  const cache = process.env["XDG_CACHE_HOME"];
  try {
    await withFolder((folder) => {
      process.env["XDG_CACHE_HOME"] = folder;
      return work(files);
    });
  } finally {
    if (cache === undefined) delete process.env["XDG_CACHE_HOME"];
    else process.env["XDG_CACHE_HOME"] = cache;
    redirected.mock.restore();
    server.close().closeAllConnections();
  }
}

const download = () => downloadRelease(() => undefined);

describe("the lab's download of k3s", () => {
  it("leaves a directory that BRAMBLE_K3S_DIRECTORY accepts", () =>
    withRelease(async () => {
      const downloaded = await download();
      assert.deepEqual(k3sIn(downloaded.directory), downloaded);
    }));

  it("refuses a damaged file, and downloads it again the next time", () =>
    withRelease(async (files) => {
      files.set(images, "damaged");
      await assert.rejects(download(), /tar\.zst: the download does not match its checksum/);
      await assert.rejects(download(), /does not match its checksum/);
      files.set(images, "packed images");
      await download();
    }));
});
