import { isDeepStrictEqual } from "node:util";
import { mask, searchIndexer, syncApplication, testApplication, testProxy } from "./calls.ts";
import { isEnabled, issuesOf } from "./health.ts";
import {
  type AppRequest,
  type FakeApp,
  type Fields,
  load,
  type Place,
  startApp,
  type AppResponse,
  type World,
} from "./server.ts";

interface FieldRow {
  readonly name: string;
  readonly value?: unknown;
  readonly secret?: true;
}

interface Schema {
  readonly implementation: string;
  readonly configContract: string;
  readonly fields: readonly FieldRow[];
  readonly more?: Fields;
  /** The media app that it connects to, if it is one. */
  readonly target?: string;
}

const field = (name: string, value?: unknown): FieldRow => ({ name, value });
const hidden = (name: string): FieldRow => ({ name, value: "", secret: true });

/**
 * Templates with the fields that the apps' settings classes have.
 *
 * @see https://github.com/Radarr/Radarr/blob/develop/src/NzbDrone.Core/Download/Clients/QBittorrent/QBittorrentSettings.cs
 * @see https://github.com/Prowlarr/Prowlarr/blob/develop/src/NzbDrone.Core/Applications/Radarr/RadarrSettings.cs
 */
function schemas(category: string, name: string): Readonly<Record<string, readonly Schema[]>> {
  const address = [field("host", "localhost"), field("port", 8080), field("useSsl", false)];
  const clients: readonly Schema[] = [
    {
      implementation: "QBittorrent",
      configContract: "QBittorrentSettings",
      target: "qbittorrent",
      fields: [...address, field("urlBase"), field("username"), hidden("password")].concat(
        field(category, name),
        field("initialState", 0),
      ),
      more: { enable: false, protocol: "torrent", priority: 1 },
    },
    {
      implementation: "Sabnzbd",
      configContract: "SabnzbdSettings",
      target: "sabnzbd",
      fields: [...address, hidden("apiKey"), field("username"), hidden("password")].concat(
        field(category, name),
      ),
      more: { enable: false, protocol: "usenet", priority: 1 },
    },
  ];
  const indexer: readonly Schema[] = [
    {
      implementation: "Torznab",
      configContract: "TorznabSettings",
      fields: [field("baseUrl", ""), field("apiPath", "/api"), hidden("apiKey")],
    },
  ];
  if (name === "prowlarr") {
    const application = (implementation: string, syncCategories: number[]): Schema => ({
      implementation,
      configContract: `${implementation}Settings`,
      target: implementation.toLowerCase(),
      fields: [
        field("prowlarrUrl", "http://localhost:9696"),
        field("baseUrl", "http://localhost"),
        hidden("apiKey"),
        field("syncCategories", syncCategories),
      ],
      more: { syncLevel: "addOnly" },
    });
    return {
      downloadclient: clients,
      indexer,
      indexerproxy: [
        {
          implementation: "FlareSolverr",
          configContract: "FlareSolverrSettings",
          fields: [field("host", "http://localhost:8191/"), field("requestTimeout", 60)],
        },
      ],
      applications: [
        application("Radarr", [2000]),
        application("Sonarr", [5000]),
        application("Lidarr", [3000]),
      ],
    };
  }
  const plex: Schema = {
    implementation: "PlexServer",
    configContract: "PlexServerSettings",
    target: "plex",
    fields: [field("host", ""), field("port", 32400), field("useSsl", false)].concat(
      hidden("authToken"),
      field("updateLibrary", true),
    ),
    more: { onDownload: false, onUpgrade: false, onGrab: false, supportsOnDownload: true },
  };
  return { downloadclient: clients, indexer, notification: [plex] };
}

const headings: Readonly<Record<string, string>> = {
  downloadclient: "Download clients",
  applications: "Apps that get its indexers",
  notification: "Notifies",
  indexer: "Indexers",
  indexerproxy: "Indexer proxies",
};

interface Entry extends Fields {
  id: number;
  implementation: string;
  fields: { name: string; value: unknown }[];
}

/** The apps that share the code base of Radarr. */
export type ServarrName = "prowlarr" | "radarr" | "sonarr" | "lidarr";

interface ServarrOptions {
  readonly name: ServarrName;
  readonly world: World;
  readonly place?: Place;
  /** User of the web page. Default: none yet. */
  readonly user?: string;
}

/** A running stand-in of Prowlarr, Radarr, Sonarr or Lidarr. */
export interface FakeServarr extends FakeApp {
  /** Its connections by kind, with secrets in plain text. */
  readonly entries: Record<string, Entry[]>;
  readonly host: Fields;
  readonly management: Fields;
  readonly rootFolders: Fields[];
  /** What its health checks said when they last ran, by the list that they look at. */
  readonly health: Record<string, Fields[]>;
}

const categories = {
  prowlarr: "category",
  radarr: "movieCategory",
  sonarr: "tvCategory",
  lidarr: "musicCategory",
} as const;

/** An error in the format of the apps' validators. */
const refuse = (propertyName: string, errorMessage: string, isWarning = false): AppResponse => ({
  status: 400,
  body: [{ propertyName, errorMessage, isWarning, severity: isWarning ? "warning" : "error" }],
});

const isError = (wrong: AppResponse | undefined): boolean =>
  (wrong?.body as { isWarning: boolean }[] | undefined)?.[0]?.isWarning === false;

/**
 * A server that speaks the part of the API that the wiring uses: it hides secrets, tests an entry
 * before it stores it, and does not look at one that is put back unchanged. It leaves out an entry
 * whose call has failed until a test of it passes, where the real apps also try again after a pause.
 * Its health checks run only at its start, when their list changes, and on command.
 */
export async function startServarr(options: ServarrOptions): Promise<FakeServarr> {
  const { name, world, place = {}, user = "" } = options;
  const api = name === "prowlarr" || name === "lidarr" ? "/api/v1" : "/api/v3";
  const templates = schemas(categories[name], name);
  const initial: {
    entries: Record<string, Entry[]>;
    host: Fields;
    management: Fields;
    rootFolders: Fields[];
    password: string;
  } = {
    entries: {},
    host: { id: 1, authenticationMethod: "forms", username: user, password: "" },
    management: { id: 1, copyUsingHardlinks: false, importExtraFiles: true },
    rootFolders: [],
    password: user === "" ? "" : "chosen-by-hand",
  };
  const state = load(initial, place);
  const { entries, host, management, rootFolders } = state;
  for (const list of Object.keys(templates)) entries[list] ??= [];
  const isProwlarr = name === "prowlarr";
  const blocked = new Set<Fields>();
  const health: Record<string, Fields[]> = {};
  const checked = { world, isProwlarr, category: categories[name], entries, rootFolders, blocked };
  let checking = Promise.resolve();
  // One run follows the other, so that a slow run cannot overwrite the result of a later one.
  const checkHealth = (some = Object.keys(templates)) =>
    (checking = checking.then(async () => {
      for (const list of some) health[list] = await issuesOf(checked, list);
    }));
  const record = async (list: string, entry: Fields, hasFailed: boolean) => {
    if (blocked.has(entry) === hasFailed) return;
    if (hasFailed) blocked.add(entry);
    else blocked.delete(entry);
    await checkHealth([list]);
  };
  /** The app's own key, as the last request that was let in has shown it. */
  let key = "";
  const sync = async (force: boolean, applications = entries["applications"] ?? []) => {
    const indexers = entries["indexer"] ?? [];
    for (const application of applications.filter((one) => !blocked.has(one))) {
      await syncApplication(world, application, { indexers, key, force }).catch(() =>
        record("applications", application, true),
      );
    }
  };

  const schemaOf = (list: string, { implementation }: Entry): Schema | undefined =>
    templates[list]?.find((one) => one.implementation === implementation);
  const isSecret = (schema: Schema | undefined, fieldName: string): boolean =>
    schema?.fields.some((row) => row.name === fieldName && row.secret === true) ?? false;
  const shown = (list: string, entry: Entry): Entry => ({
    ...entry,
    fields: entry.fields.map(({ name: fieldName, value }) => ({
      name: fieldName,
      value: isSecret(schemaOf(list, entry), fieldName) && value !== "" ? mask : value,
    })),
  });
  const opened = (list: string, sent: Entry): Entry => {
    const before = entries[list]?.find(({ id }) => id === sent.id);
    return {
      ...sent,
      fields: sent.fields.map((one) =>
        one.value === mask && before !== undefined
          ? (before.fields.find((row) => row.name === one.name) ?? one)
          : one,
      ),
    };
  };
  const failure = async (list: string, entry: Entry): Promise<AppResponse | undefined> => {
    const schema = schemaOf(list, entry);
    const tried = (call: Promise<void>, what: string) =>
      call.then(
        () => undefined,
        (error: unknown) => refuse("", `Unable to connect to ${what}. ${(error as Error).message}`),
      );
    if (list === "indexer") return tried(searchIndexer(world, entry), "indexer");
    if (list === "indexerproxy") return tried(testProxy(world, entry), "proxy");
    const secret = schema?.fields.find((row) => row.secret === true)?.name ?? "";
    const value = (fieldName: string): unknown =>
      entry.fields.find((row) => row.name === fieldName)?.value;
    if (value("host") === "localhost") return refuse("Host", "Unable to connect");
    const base = value("baseUrl");
    const address = `http://${String(value("host"))}:${String(value("port"))}`;
    const url = typeof base === "string" ? base : address;
    if (!(await world.accepts(schema?.target ?? "", value(secret), url))) {
      return schema?.target === "qbittorrent"
        ? refuse("Username", "Authentication Failure")
        : refuse("ApiKey", "API Key is invalid");
    }
    if (list === "applications") return tried(testApplication(world, entry, key), "application");
    const warned = value(categories[name]) === "warned";
    return warned ? refuse("Category", "A category is recommended", true) : undefined;
  };

  const lists = async (
    list: string,
    rest: string[],
    asked: AppRequest,
    write: () => void,
  ): Promise<AppResponse> => {
    const kept = entries[list] ?? [];
    const [id] = rest;
    if (asked.method === "GET" && id === "schema") {
      return {
        body: templates[list]?.map(({ fields, more, implementation, configContract }) => ({
          ...more,
          id: 0,
          name: "",
          implementation,
          configContract,
          fields: fields.map(({ name: fieldName, value }) => ({ name: fieldName, value })),
        })),
      };
    }
    if (asked.method === "GET") return { body: kept.map((entry) => shown(list, entry)) };
    const entry = opened(list, asked.json as Entry);
    const before = kept.find((one) => one.id === (id === "test" ? entry.id : Number(id)));
    const test = async () => {
      const wrong = await failure(list, entry);
      if (before !== undefined) await record(list, before, isError(wrong));
      return wrong;
    };
    if (id === "test")
      return (await test()) ?? (name === "radarr" ? { status: 204 } : { body: {} });
    if (isDeepStrictEqual(before, entry)) return { status: 202, body: {} };
    const forced = asked.query.get("forceSave") === "true";
    // Force skips the test of a changed entry. Of a new entry's test it skips only the warnings.
    const wrong = isEnabled(entry) && !(forced && before) ? await test() : undefined;
    if (wrong !== undefined && (!forced || isError(wrong))) return wrong;
    write();
    const stored = before ? Object.assign(before, entry) : { ...entry, id: kept.length + 1 };
    if (before === undefined) kept.push(stored);
    await checkHealth([list]);
    if (list === "applications") await sync(false, [stored]);
    if (list === "indexer") await sync(false);
    return { status: before ? 202 : 201, body: shown(list, stored) };
  };

  /** Prowlarr's Torznab API. Indexer 0 is built in, for the test of an application. */
  const search = async (id: number, { query }: AppRequest): Promise<AppResponse> => {
    if (query.get("t") === "caps") return { body: "<caps/>" };
    const indexer = entries["indexer"]?.find((one) => one.id === id);
    if (id !== 0 && indexer === undefined) return { status: 404, body: { message: "NotFound" } };
    const wrong = indexer && (await failure("indexer", indexer));
    return wrong ? { status: 429 } : { body: "<rss><channel><item/></channel></rss>" };
  };

  /** The status of each command. As in the real apps, the answer does not wait for the work. */
  const commands: string[] = [];
  const command = ({ method, json }: AppRequest, id: number): AppResponse => {
    if (method === "GET") return { body: { id, status: commands[id - 1] } };
    const { name: task, forceSync } = json as Fields;
    const isSync = isProwlarr && task === "ApplicationIndexerSync";
    if (!isSync && task !== "CheckHealth") return { status: 500, body: { message: "No match" } };
    const next = commands.push("started");
    const work = isSync ? sync(forceSync === true) : checkHealth();
    void work.then(() => (commands[next - 1] = "completed"));
    return { status: 201, body: { id: next, status: "queued" } };
  };

  const page = () => ({
    ...Object.fromEntries(
      Object.entries(entries).map(([list, kept]) => [
        headings[list] ?? list,
        kept.map((entry) => String(entry["name"])),
      ]),
    ),
    ...(name !== "prowlarr" && { Libraries: rootFolders.map(({ path }) => String(path)) }),
  });
  const answer = async (asked: AppRequest, write: () => void): Promise<AppResponse> => {
    if (asked.path === "/ping") return { body: { status: "OK" } };
    if (asked.path === "/login") {
      const ok =
        asked.form.get("password") === state.password &&
        asked.form.get("username") === host["username"];
      return {
        status: 302,
        headers: { Location: ok ? "/" : "/login?returnUrl=&loginFailed=true" },
      };
    }
    const given = asked.headers["x-api-key"] ?? asked.query.get("apikey");
    if (!(await world.accepts(name, given, ""))) {
      return { status: 401, body: { error: "Unauthorized" } };
    }
    key = String(given);
    const searched = /^\/(\d+)\/api$/.exec(asked.path)?.[1];
    if (isProwlarr && searched !== undefined) return search(Number(searched), asked);
    const [list = "", ...rest] = asked.path.slice(api.length + 1).split("/");
    if (!asked.path.startsWith(`${api}/`)) return { status: 404, body: { message: "NotFound" } };
    if (list in entries) return lists(list, rest, asked, write);
    if (list === "health") return checking.then(() => ({ body: Object.values(health).flat() }));
    if (list === "command") return command(asked, Number(rest[0]));
    if (list === "system") return { body: { version: "9.9" } };
    if (list.endsWith("profile")) return { body: [{ id: 7, name: "Any" }] };
    if (list === "rootfolder") {
      const isThere = ({ path }: Fields) => world.hasFolder(String(path));
      if (asked.method === "GET") {
        return { body: rootFolders.map((one) => ({ ...one, accessible: isThere(one) })) };
      }
      const folder = asked.json as Fields;
      const path = String(folder["path"]);
      if (!isThere(folder)) return refuse("Path", `Path '${path}' does not exist`);
      if (world.isReadOnly?.(path) === true) {
        return refuse("Path", `Folder '${path}' is not writable by user 'abc'`);
      }
      write();
      rootFolders.push(folder);
      await checkHealth(["downloadclient"]);
      return { status: 201, body: folder };
    }
    const section = rest[0] === "host" ? host : management;
    if (asked.method === "GET") return { body: section };
    write();
    const sent = asked.json as Fields;
    if (section === host) {
      if (sent["password"] !== sent["passwordConfirmation"])
        return refuse("Password", "Must match");
      state.password = String(sent["password"]);
      Object.assign(host, { username: sent["username"], password: "a-hash" });
    } else Object.assign(section, sent);
    return { status: 202, body: section };
  };
  const app = await startApp({ name, place, state, page, answer });
  void checkHealth();
  return { ...app, entries, host, management, rootFolders, health };
}
