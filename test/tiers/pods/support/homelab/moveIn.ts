import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../../../lab/folders";
import { inside } from "../../../../../lab/hosts";
import { serveRegistryAs, storeImages } from "../../../../../lab/images/registry";
import { readStackConfig } from "../../../../../operations/lib/stackFile/read";
import { eventually } from "../../../support/eventually";
import { finish, succeeded } from "../../../support/finish";
import { inTurn } from "../../../support/order";
import { assertNoClearSecret, password } from "../imported";
import { folder, lab, stack, up } from "../lab";
import { oneServerIsUp } from "../oneServer";
import { clients, miniflux, radicale, syncthing } from "./clients";
import { homelabImages } from "./images";

export const apps = Object.keys(clients);

/** Copies the projects, and adds the passwords and folders that their owner does. */
async function writeProjects(): Promise<string[]> {
  const place = (path: string) => join(labFolder(lab), "homelab", path);
  for (const app of apps) cpSync(join(__dirname, app), place(app), { recursive: true });
  writeFileSync(place("miniflux/.env"), `PASSWORD=${randomUUID()}\nADMIN_PASSWORD=${password}\n`);
  const hash = succeeded(await finish(["openssl", "passwd", "-6", "-stdin"], password));
  writeFileSync(place("radicale/config/users"), `admin:${hash}`);
  mkdirSync(place("radicale/data"));
  return apps.map((app) => place(`${app}/compose.yaml`));
}

export async function write(word: string): Promise<void> {
  for (const client of Object.values(clients)) await client.write(word);
}

const imagesInFile = () => apps.map((app) => readStackConfig(stack, folder()).apps[app]?.image);

let withRegistries: string[];
export let first: Awaited<ReturnType<typeof installation>>;

/** Runs a `bramble` command for which the lab's registry is Docker's and GitHub's. */
export const online = async (...words: string[]) =>
  succeeded(await finish([...withRegistries, "./bramble", "lab", "run", "--name", lab, ...words]));

/** What another version would not have, nor a new installation. */
const installation = async () => ({
  images: imagesInFile(),
  keys: await miniflux.shownKeys(),
  device: await syncthing.identity(),
});

export async function assertAllHave(...words: string[]): Promise<void> {
  for (const [app, { accepts, read }] of Object.entries(clients)) {
    assert.deepEqual(
      { app, owner: await accepts(password), other: await accepts("wrong"), words: await read() },
      { app, owner: true, other: false, words: words.toSorted() },
    );
  }
  assert.deepEqual(await installation(), first);
}

/** The first tests of a suite: they import the three, and give each the word `first`. */
export function moveIn(): void {
  inTurn();
  before(async () => {
    await oneServerIsUp();
    await storeImages(lab, homelabImages.first);
    withRegistries = await serveRegistryAs(lab, ["registry-1.docker.io", "ghcr.io"]);
    await eventually(
      () => finish(inside(lab, ["curl", "-skf", "https://127.0.0.1/v2/"])),
      ({ code }) => code === 0,
    );
  });

  it("runs from the makers' Compose files, without an answer or an edit", async () => {
    await online("apps", "import", ...(await writeProjects()), "--yes");
    assertNoClearSecret();
    await up();
  });

  it("lets only the owner log in through Traefik, and keeps what they write", async () => {
    await syncthing.setUp();
    await radicale.setUp();
    await write("first");
    await miniflux.addKey();
    first = await installation();
    assert.deepEqual([first.keys.length, first.device.version], [1, "v1.30.0"]);
    await assertAllHave("first");
  });
}
