import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { labFolder } from "../../../../../lab/folders";
import { inside } from "../../../../../lab/hosts";
import { eventually } from "../../../support/eventually";
import { finish, succeeded } from "../../../support/finish";
import { domain, ingress, password } from "../imported";
import { lab } from "../lab";

/** Options of curl, by their long names. */
type Options = Readonly<Record<string, string>>;

/** A new visitor of an app, who comes through Traefik and keeps cookies. */
function visit(app: string) {
  const host = `${app}.${domain}`;
  const jar = join(labFolder(lab), `cookies-${randomUUID()}`);
  const curl = ["curl", "-skSL", "-m", "60", "-b", jar, "-c", jar, "--config", "-"];
  const send = async (path: string, options: Options = {}) => {
    const config = Object.entries({
      url: `https://${host}${path}`,
      resolve: `${host}:443:${ingress}`,
      "write-out": "%{http_code}",
      ...options,
    }).map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`);
    const said = succeeded(await finish(inside(lab, curl), config.join("")));
    return { status: Number(said.slice(-3)), body: said.slice(0, -3) };
  };
  const ask = async (path: string, options?: Options) => {
    const { status, body } = await send(path, options);
    assert.ok(status < 300, `${host}${path}: ${String(status)} ${body}`);
    return body;
  };
  /** Traefik takes a moment to learn of a pod. */
  const open = (path = "/") => eventually(() => ask(path), Boolean, 120);
  return { send, ask, open, jar };
}

/** What the owner does with an app. Each call logs in anew. */
interface Client {
  readonly accepts: (given: string) => Promise<boolean>;
  readonly write: (word: string) => Promise<unknown>;
  readonly read: () => Promise<string[]>;
}

const found = (text: string, pattern: RegExp) =>
  [...text.matchAll(pattern)].map(([, part = ""]) => part).sort();

async function inMiniflux(given = password) {
  const { ask, open } = visit("miniflux");
  const submit = async (from: string, to: string, fields: Options) => {
    const [csrf = ""] = found(await open(from), /name="csrf" value="(.*?)"/g);
    return ask(to, { data: new URLSearchParams({ csrf, ...fields }).toString() });
  };
  const page = await submit("/", "/login", { username: "admin", password: given });
  return { ask, submit, isIn: page.includes("/logout") };
}

const user = `admin:${password}`;

/** Its words are categories. */
export const miniflux = {
  accepts: async (given: string) => (await inMiniflux(given)).isIn,
  async write(word: string) {
    const { submit } = await inMiniflux();
    const title = `word-${word}`;
    assert.ok((await submit("/category/create", "/category/save", { title })).includes(title));
  },
  async read() {
    const { ask } = await inMiniflux();
    return [...new Set(found(await ask("/categories"), /\bword-(\w+)/g))];
  },
  addKey: () =>
    visit("miniflux").ask("/v1/api-keys", { user, json: JSON.stringify({ description: "phone" }) }),
  /** 2.3.6 drops the column with the keys, so 2.3.5 shows them only with its own data. */
  async shownKeys() {
    const { ask } = await inMiniflux();
    return found(await ask("/v1/api-keys", { user }), /"token":"(\w+)"/g);
  },
};

async function inSyncthing(given?: string) {
  const { send, ask, open, jar } = visit("syncthing");
  await open();
  if (given !== undefined) {
    const json = JSON.stringify({ username: "admin", password: given });
    await send("/rest/noauth/auth/password", { json });
    await ask("/");
  }
  const [cookie = ""] = found(readFileSync(jar, "utf8"), /(CSRF-Token-.*)/g);
  const header = `X-${cookie.replace("\t", ": ")}`;
  return {
    isIn: (await send("/rest/system/ping", { header })).status === 200,
    rest: (path: string, options?: Options) => ask(`/rest/${path}`, { header, ...options }),
    patch: (part: string, values: object) =>
      send(`/rest/config/${part}`, { header, request: "PATCH", json: JSON.stringify(values) }),
  };
}

/** Its words are shared folders. Each has a file that Syncthing writes: its ignore patterns. */
export const syncthing = {
  /** A new Syncthing has no password, and looks for others on the Internet. */
  async setUp() {
    const { patch } = await inSyncthing();
    const { status } = await patch("options", {
      globalAnnounceEnabled: false,
      localAnnounceEnabled: false,
      relaysEnabled: false,
      natEnabled: false,
      crashReportingEnabled: false,
      urAccepted: -1,
    });
    assert.equal(status, 200);
    await patch("gui", { user: "admin", password });
    // It restarts its web server for that, which may cut the answer off.
    await eventually(inSyncthing, ({ isIn }) => !isIn, 60);
  },
  accepts: async (given: string) => (await inSyncthing(given)).isIn,
  async write(word: string) {
    const { rest } = await inSyncthing(password);
    const id = `word-${word}`;
    await rest("config/folders", { json: JSON.stringify({ id, path: `/var/syncthing/${id}` }) });
    await rest(`db/ignores?folder=${id}`, { json: JSON.stringify({ ignore: [word] }) });
  },
  async read() {
    const { rest } = await inSyncthing(password);
    const words = [];
    for (const id of found(await rest("config/folders"), /"id": "(word-\w+)"/g)) {
      const { ignore } = JSON.parse(await rest(`db/ignores?folder=${id}`)) as { ignore: unknown };
      words.push(String(ignore));
    }
    return words;
  },
  /** Other devices know it by this id, which comes from its private key. */
  async identity() {
    const { rest } = await inSyncthing(password);
    const { myID } = JSON.parse(await rest("system/status")) as { myID: string };
    const { version } = JSON.parse(await rest("system/version")) as { version: string };
    return { id: myID, version };
  },
};

async function inRadicale() {
  const visitor = visit("radicale");
  await visitor.open();
  return visitor;
}

const calendar = "/admin/garden/";

/** Its words are events in a calendar. */
export const radicale = {
  setUp: async () => (await inRadicale()).ask(calendar, { user, request: "MKCALENDAR" }),
  async accepts(given: string) {
    const { send } = await inRadicale();
    return (await send("/admin/", { user: `admin:${given}`, request: "PROPFIND" })).status === 207;
  },
  async write(word: string) {
    const { ask } = await inRadicale();
    const event = `BEGIN:VEVENT\nUID:${word}\nDTSTART:20300601T090000Z\nSUMMARY:${word}\nEND:VEVENT`;
    const data = `BEGIN:VCALENDAR\nVERSION:2.0\n${event}\nEND:VCALENDAR\n`;
    await ask(`${calendar}${word}.ics`, {
      user,
      request: "PUT",
      header: "Content-Type: text/calendar",
      data,
    });
  },
  async read() {
    const { ask } = await inRadicale();
    return found(await ask(calendar, { user }), /^SUMMARY:(\w+)/gm);
  },
};

export const clients: Readonly<Record<string, Client>> = { miniflux, radicale, syncthing };
