import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../../lab/folders";
import { inside } from "../../../../lab/hosts";
import { storeImages } from "../../../../lab/images/registry";
import { stackFilePath } from "../../../../operations/lib/stackFile/read";
import { eventually } from "../../support/eventually";
import { finish, succeeded } from "../../support/finish";
import { composeImages, writeProjects } from "./composeProjects";
import { command, folder, lab, stack, up, writeApps } from "./lab";

export const password: string = randomUUID();
export const domain = "local.bramble.home.arpa";
export const ingress = "10.77.0.150";

/** Imports projects of the folder `compose`, and deploys them without an edit. */
export async function importProjects(names: string[], answers: Record<string, string>) {
  const projects = join(labFolder(lab), "projects");
  await Promise.all([storeImages(lab, composeImages), writeProjects(projects, password)]);
  writeApps({});
  const files = names.map((name) => join(projects, name, "compose.yaml"));
  const given = Object.entries(answers).map(([id, text]) => `--answer=${id}=${text}`);
  await command("apps", "import", ...files, "--offline", "--yes", ...given);
  await up();
}

export function assertNoClearSecret(): void {
  const text = readFileSync(stackFilePath(stack, folder()), "utf8");
  for (const secret of [password, "sensor:$7$", "PRIVATE KEY"])
    assert.ok(!text.includes(secret), secret);
}

/** A page from Traefik. */
export async function routed(name: string, path = ""): Promise<string> {
  const curl = ["curl", "-skSf", "-m", "60", "--resolve", `${name}.${domain}:443:${ingress}`];
  return succeeded(await finish(inside(lab, [...curl, `https://${name}.${domain}/${path}`])));
}

/** Traefik takes a moment to learn of a route. */
export const firstRouted = (name: string, path = "") =>
  eventually(() => routed(name, path), Boolean, 120);
