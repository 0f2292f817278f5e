import { strict as assert } from "node:assert";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { imageReference, images } from "../../../catalogue/images";
import { chartImages } from "../../../lab/images/images";
import { stackFilePath } from "../../../operations/lib/stackFile/read";
import {
  writeApps,
  deploy,
  asRoot,
  stack,
  answer,
  ask,
  command,
  folder,
  kubectl,
} from "./support/lab";
import { oneServerIsUp } from "./support/oneServer";
import { eventually } from "../support/eventually";
import { inTurn } from "../support/order";

const address = "10.77.0.172";
const url = `http://${address}:8080`;

/** Stores the text after `/add?`, and tells all texts and the number of requests. */
const script = `
const { execFileSync } = require("node:child_process");
const fs = require("node:fs");
const run = (program, ...words) => execFileSync(program, words, { encoding: "utf8" }).trim();
const sql = (text) => run("psql", process.env.DATABASE_URL, "-qtA", "-c", text);
const count = () => run("valkey-cli", "--no-auth-warning", "-u", process.env.REDIS_URL, "incr", "requests");
const respond = ({ url }, answer) => {
  const [path, text] = url.split("?");
  try {
    if (path === "/add") sql("INSERT INTO notes VALUES ('" + text + "')");
    if (path === "/keep") fs.writeFileSync("/data/kept", text, { mode: 0o600 });
    if (path === "/kept") return answer.end(fs.readFileSync("/data/kept"));
    answer.end(sql("SELECT string_agg(DISTINCT text, ', ' ORDER BY text DESC) FROM notes") + "; request " + count());
  } catch (error) {
    answer.writeHead(500).end(error.stderr);
  }
};
const server = require("node:http").createServer(respond).listen(8080);
process.on("SIGTERM", () => server.close(() => process.exit()));
`;

const login = ["clerk", "a-long-Word-1"];

/** As people have it before they come to Bramble. The lab's image has the clients of both servers. */
const compose = `
services:
  notes:
    image: ${imageReference(images.postgres)}
    user: "1000"
    entrypoint: node /app/notes.js
    ports: ["8080:8080"]
    volumes: ["./notes.js:/app/notes.js"]
    environment:
      DATABASE_URL: postgres://${login.join(":")}@db:5432/notes
      REDIS_URL: redis://cache:6379
  db:
    image: postgres:18
    environment: { POSTGRES_USER: ${login[0]}, POSTGRES_PASSWORD: ${login[1]}, POSTGRES_DB: notes }
    volumes: ["data:/var/lib/postgresql"]
  cache:
    image: ${imageReference(chartImages.valkey)}
    command: --protected-mode no
volumes:
  data:
`;

const volumes = { "/data": { size: "1Gi" } };

const migration = ["psql", "-c", "CREATE TABLE IF NOT EXISTS notes (text text)"];

const sql = (text: string) =>
  kubectl(`exec --namespace postgres svc/postgres-rw -- psql notes -qtAc "${text}"`);

describe("an app with a database, from a Compose file", () => {
  inTurn();
  before(async () => {
    await oneServerIsUp();
  });

  it("is imported, and deployed after its migration", async () => {
    writeApps({});
    writeFileSync(join(folder(), "notes.js"), script);
    writeFileSync(join(folder(), "compose.yaml"), compose);
    await command("apps", "import", join(folder(), "compose.yaml"), "--offline", "--yes");
    const { config } = parse(readFileSync(stackFilePath(stack, folder()), "utf8")) as {
      config: { "bramble:apps": { notes: object } };
    };
    const apps = config["bramble:apps"];
    await deploy({ ...apps, notes: { ...apps.notes, address, before: migration, volumes } });
    assert.equal(await sql("SELECT count(*) FROM notes"), "0");
  });

  it("answers with what it stored", async () => {
    // The servers let the new pod in some seconds later.
    await eventually(
      () => ask(url),
      (text) => / request \d+$/.test(text),
    );
    await ask(`${url}/add?milk`);
    assert.match(await ask(`${url}/add?bread`), /^milk, bread; request \d+$/);
    await ask(`${url}/keep?diary`);
    assert.equal(await answer(`${url}/kept`), "diary");
  });

  it("has a database that compares and sorts text as people do", async () => {
    assert.equal(
      await sql("SELECT 'É' ILIKE 'é', 'apple' < 'Zebra', to_tsvector('simple', 'Élan')"),
      "t|t|'élan':1",
    );
  });

  it("has a dropped table and a lost volume back after a restore", async () => {
    await command("apps", "backup", "notes");
    const volume = "get persistentvolume --output";
    const paths = await kubectl(
      `${volume} 'jsonpath={range .items[?(@.spec.claimRef.name=="notes-data")]}{.spec.local.path}{end}'`,
    );
    assert.match(paths, /^\/\S+$/);
    // As on a host with a new disk.
    for (const host of ["bramble-1", "bramble-4"]) {
      await asRoot(host, `[ ! -d ${paths} ] || find ${paths} -mindepth 1 -delete`);
    }
    await kubectl("exec --namespace postgres svc/postgres-rw -- psql notes -c 'DROP TABLE notes'");
    assert.match(await answer(url), /relation "notes" does not exist/);
    await command("apps", "restore", "notes", "--yes");
    const notes = await eventually(
      () => ask(url),
      (text) => text.startsWith("milk"),
    );
    assert.match(notes, /^milk, bread;/);
    assert.equal(await answer(`${url}/kept`), "diary");
    await ask(`${url}/keep?more`);
    assert.equal(await answer(`${url}/kept`), "more", "it can write to its volume");
  });
});
