import assert from "node:assert/strict";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { labFolder } from "../../../lab/folders";
import { startService } from "../../../lab/services";
import { eventually } from "../support/eventually";
import { finish, succeeded } from "../support/finish";
import { inTurn } from "../support/order";
import { inApp } from "./support/diary";
import {
  ask,
  assertSettled,
  edit,
  kubectl,
  lab,
  pulumi,
  server,
  up,
  writeApps,
  writeSection,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";

describe("edits of a stack", () => {
  inTurn();
  before(oneServerIsUp);

  it("overwrite nothing that somebody else has made, with a preview or without", async () => {
    await kubectl("create service clusterip --namespace apps memo --tcp 99");
    const theirs = () => kubectl("get service --namespace apps memo --output yaml");
    const before = await theirs();
    writeApps({ memo: server("1") });
    const refusal = /Service apps\/memo exists, and is not of this stack/;
    await assert.rejects(pulumi(["preview"]), refusal);
    await assert.rejects(up("--skip-preview"), refusal);
    assert.equal(await theirs(), before);
    await kubectl("delete service --namespace apps memo");
    await up();
  });

  it("include those by hand, which fail a run until a refresh finds them and they are taken back", async () => {
    await kubectl("scale deployment --namespace apps memo --replicas 0");
    await assert.rejects(up(), /was scaled to 0 outside Pulumi\s+→ pulumi up --refresh/);
    await kubectl("set env deployment --namespace apps memo VERSION=by-hand");
    assert.match(await up("--refresh"), /Deployment memo updated/);
    assert.equal(await inApp("memo", "echo $VERSION"), "1");
  });

  it("need no repository of a chart that was downloaded once", async () => {
    const [repository, url] = [join(labFolder(lab), "repository"), "http://10.77.0.1:8097"];
    let mirror = "";
    writeSection("charts", (before) => {
      mirror = String(before["mirror"]);
      return { mirror: url };
    });
    cpSync(mirror, repository, { recursive: true });
    const entries = readdirSync(repository).map((file) => {
      const [, name = "", version] = /^(.+)-(v?\d.+)\.tgz$/.exec(file) ?? [];
      return [name, [{ apiVersion: "v2", name, version, urls: [file] }]] as const;
    });
    const index = { apiVersion: "v1", entries: Object.fromEntries(entries) };
    writeFileSync(join(repository, "index.yaml"), stringify(index));
    const serve = ["-m", "http.server", "--bind", "10.77.0.1", "--directory", repository, "8097"];
    await startService(lab, "repository", ["python3", ...serve]);
    await eventually(() => ask(`${url}/index.yaml`));
    await pulumi(["preview"]);
    succeeded(await finish(["pkill", "--full", `http.server .* ${repository} `]));
    assert.equal(await ask(`${url}/index.yaml`), "");

    edit({ "services.valkey.values.podAnnotations.edited": "meanwhile" });
    assert.match(await up(), /Release traefik updated/);
    assert.match(await kubectl("get deployment --namespace valkey --output yaml"), /meanwhile/);
    await assertSettled();
  });
});
