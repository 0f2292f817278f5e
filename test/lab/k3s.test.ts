import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { k3sDefaults } from "../../catalogue/k3s";
import { accessOf, choose, keepChoices } from "../../lab/choices";
import { whyUnreachable } from "../../lab/download";
import { labFolder } from "../../lab/folders";
import { downloadRelease, k3sIn } from "../../lab/k3s";
import { brokenOff, type Mirror, withMirror } from "../support/mirror";
import { withVariables } from "../support/variables";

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

const release = `github.com/k3s-io/k3s/releases/download/${version.replace("+", "%2B")}/`;
const sumsUrl = `${release}sha256sum-${arch}.txt`;

/** Runs with an empty cache and the release on a mirror. PATH has neither Go nor micromamba. */
const withRelease = (work: (mirror: Mirror) => Promise<void>) =>
  withMirror((mirror) => {
    for (const [name, text] of Object.entries(assets)) mirror.files.set(release + name, text);
    mirror.files.set(sumsUrl, sums);
    writeFileSync(join(mirror.folder, "slirp4netns"), "");
    return withVariables({ PATH: mirror.folder }, () => work(mirror));
  });

const quiet = () => undefined;
const download = () => downloadRelease(quiet);

describe("the lab's download of k3s", () => {
  it("leaves a directory that BRAMBLE_K3S_DIRECTORY accepts, and downloads once", () =>
    withRelease(async ({ files }) => {
      const downloaded = await download();
      assert.deepEqual(k3sIn(downloaded.directory), downloaded);
      files.clear();
      assert.deepEqual(await download(), downloaded);
    }));

  it("refuses a damaged file, and downloads it again the next time", () =>
    withRelease(async ({ files }) => {
      files.set(release + images, "damaged");
      await assert.rejects(download(), /tar\.zst: the download does not match its checksum/);
      await assert.rejects(download(), /does not match its checksum/);
      files.set(release + images, "packed images");
      await download();
    }));

  it("does not keep a damaged list of checksums", () =>
    withRelease(async ({ files }) => {
      files.set(sumsUrl, "<html>Sign in to this network</html>");
      await assert.rejects(download(), /does not match its checksum/);
      files.set(sumsUrl, sums);
      assert.equal(k3sIn((await download()).directory).version, version);
    }));

  it("names a download that breaks off, and then fetches only what is missing", () =>
    withRelease(async ({ files, folder }) => {
      files.set(release + images, brokenOff);
      await assert.rejects(download(), /tar\.zst: the download has failed \(.+\): run this again$/);
      assert.equal(readdirSync(join(folder, "bramble", `k3s-${version}`)).length, 2);
      files.clear();
      files.set(release + images, "packed images");
      await download();
    }));
});

describe("the choice between downloads and stand-ins", () => {
  const auto = { engine: "auto", k3s: "auto" } as const;

  it("waits for a slow answer, says so, and then needs nothing built", () =>
    withRelease(async ({ files }) => {
      files.set(sumsUrl, (response) => void setTimeout(() => response.end(sums), 4500));
      const lines: string[] = [];
      const access = await accessOf(auto, (line) => lines.push(line));
      const { k3s, engine, ownImages } = await choose(auto, access);
      assert.deepEqual([k3s, engine, ownImages], ["release", "official", false]);
      assert.match(lines.join("\n"), /^waiting up to 60 s for github\.com/);
    }));

  it("asks again after an error of the server", () =>
    withRelease(async ({ files }) => {
      files.set(sumsUrl, (response) => {
        files.set(sumsUrl, sums);
        response.writeHead(503).end();
      });
      assert.equal((await choose(auto)).k3s, "release");
    }));

  it("says why it takes the stand-in", () =>
    withRelease(async ({ files }) => {
      files.set(sumsUrl, (response) => void response.writeHead(403).end());
      const { parts } = await choose(auto);
      assert.match(new Map(parts).get("k3s") ?? "", /^STAND-IN.*github\.com: HTTP 403/);
      await assert.rejects(choose({ ...auto, k3s: "release" }), /github\.com: HTTP 403$/);
    }));

  it("ends the wait for a server that never answers", () =>
    withRelease(async ({ files }) => {
      files.set(sumsUrl, quiet);
      const reason = await whyUnreachable(`https://${sumsUrl}`, quiet, 1);
      assert.equal(reason, "github.com has not answered in 1 s");
    }));

  it("keeps the choice of a lab that exists, whatever the network does", () =>
    withRelease(async ({ files }) => {
      const up = async (lab: string) => {
        const choices = await choose(auto, await accessOf(auto, quiet, lab));
        mkdirSync(labFolder(lab), { recursive: true });
        keepChoices(lab, choices);
        return choices.k3s;
      };
      assert.equal(await up("home"), "release");
      files.delete(sumsUrl);
      assert.deepEqual([await up("home"), await up("train")], ["release", "stand-in"]);
      files.set(sumsUrl, sums);
      assert.deepEqual([await up("home"), await up("train")], ["release", "stand-in"]);
    }));
});
