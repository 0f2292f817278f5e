import { runCommand } from "./commands.ts";
import { type Client, createClient, fieldsOf, listOf, NotReady, Refusal, textOf } from "./http.ts";
import { linkPlex } from "./plexLink.ts";
import { convergeProvider } from "./provider.ts";
import { hostOf, isTarget, keyOf, type Session, targetOf, trimmed } from "./session.ts";
import { qbittorrentUser, rootFoldersOf } from "./spec.ts";
import type { Library, Link } from "../../../catalogue/media/links";

/** Prowlarr, Radarr, Sonarr and Lidarr share one code base and differ in this. */
const kinds = {
  prowlarr: { api: "/api/v1", title: "Prowlarr", category: "category" },
  radarr: { api: "/api/v3", title: "Radarr", category: "movieCategory" },
  sonarr: { api: "/api/v3", title: "Sonarr", category: "tvCategory" },
  lidarr: { api: "/api/v1", title: "Lidarr", category: "musicCategory" },
} as const;

type Servarr = keyof typeof kinds;

/** Whether an app is one of the four. */
export function isServarr(app: string): app is Servarr {
  return Object.hasOwn(kinds, app);
}

/** Where the API of one of the four begins. */
export function apiOf(app: Servarr): string {
  return kinds[app].api;
}

/** A client for one of the four. */
export function servarrClient(session: Session, app: Servarr): Client {
  return createClient(targetOf(session, app).url, { "X-Api-Key": keyOf(session, app) });
}

/** How a download client is entered: its name in the app, and what it wants to know. */
const downloadClients: Readonly<
  Record<
    string,
    {
      readonly implementation: string;
      readonly title: string;
      readonly fields: Readonly<Record<string, unknown>>;
      readonly secret: string;
    }
  >
> = {
  qbittorrent: {
    implementation: "QBittorrent",
    title: "qBittorrent",
    fields: { username: qbittorrentUser },
    secret: "password",
  },
  sabnzbd: { implementation: "Sabnzbd", title: "SABnzbd", fields: {}, secret: "apiKey" },
};

async function linkDownloadClient(
  session: Session,
  app: Servarr,
  client: Client,
  link: Link,
): Promise<void> {
  const row = downloadClients[link.to];
  if (row === undefined) throw new Error(`${link.to} is no download client`);
  const target = targetOf(session, link.to);
  await convergeProvider(session, app, client, {
    path: `${kinds[app].api}/downloadclient`,
    name: row.title,
    implementation: row.implementation,
    isSame: ({ host }) => isTarget(target, textOf(host)),
    held: {},
    initial: { enable: true },
    fields: {
      ...hostOf(target),
      useSsl: false,
      [kinds[app].category]: link.category ?? app,
      ...row.fields,
    },
    secrets: { [row.secret]: keyOf(session, link.to) },
  });
}

async function linkApplication(session: Session, client: Client, link: Link): Promise<void> {
  const { to, syncLevel = "fullSync" } = link;
  if (!isServarr(to)) throw new Error(`${to} is no application of Prowlarr's`);
  const target = targetOf(session, to);
  await convergeProvider(session, "prowlarr", client, {
    path: "/api/v1/applications",
    name: kinds[to].title,
    implementation: kinds[to].title,
    isSame: ({ baseUrl }) => isTarget(target, textOf(baseUrl)),
    held: { syncLevel },
    fields: { prowlarrUrl: targetOf(session, "prowlarr").url, baseUrl: target.url },
    secrets: { apiKey: keyOf(session, to) },
  });
}

/**
 * Has Prowlarr send its indexers, and with them its key, to its applications. They show that key as
 * stars, which Prowlarr takes for its current one, so only a forced sync replaces it. The wiring
 * cannot tell a stale key without a search that counts against the indexer's limits, so every run
 * syncs. An application neither stores nor tests an indexer that it already has in that form.
 *
 * @see https://github.com/Prowlarr/Prowlarr/blob/develop/src/NzbDrone.Core/Applications/Radarr/RadarrIndexer.cs
 */
async function syncIndexers(client: Client, note: (what: string) => void): Promise<void> {
  const { api } = kinds.prowlarr;
  if (listOf(await client.ask(`${api}/indexer`)).length === 0) return;
  await runCommand(client, api, { name: "ApplicationIndexerSync", forceSync: true }, note);
}

/** An app goes on reporting a problem for up to six hours after the wiring has solved it. */
async function refreshHealth(
  client: Client,
  api: string,
  note: (what: string) => void,
): Promise<void> {
  if (listOf(await client.ask(`${api}/health`)).length === 0) return;
  await runCommand(client, api, { name: "CheckHealth" }, note);
}

/** Lidarr wants to know more of a root folder than the others: how new artists are treated. */
async function rootFolder(app: Servarr, client: Client, library: Library, path: string) {
  if (app !== "lidarr") return { path };
  const { api } = kinds[app];
  const first = async (list: string): Promise<unknown> =>
    listOf(await client.ask(`${api}/${list}`))[0]?.["id"];
  const isDefault = path === library.folder;
  // Lidarr at once adds every artist that it finds in the folder. Of a monitored artist it would
  // download all missing albums, and could replace the owner's files with better ones.
  const monitor = isDefault ? "all" : "none";
  return {
    name: isDefault ? library.title : `${library.title} (${path})`,
    path,
    defaultQualityProfileId: await first("qualityprofile"),
    defaultMetadataProfileId: await first("metadataprofile"),
    defaultMonitorOption: monitor,
    defaultNewItemMonitorOption: monitor,
    defaultTags: [],
  };
}

async function keepRootFolder(
  session: Session,
  app: Servarr,
  client: Client,
  library: Library,
  folder: string,
): Promise<void> {
  const list = `${kinds[app].api}/rootfolder`;
  if (listOf(await client.ask(list)).some(({ path }) => trimmed(textOf(path)) === folder)) {
    session.kept(app);
    return;
  }
  const json = await rootFolder(app, client, library, folder);
  try {
    await client.ask(list, { method: "POST", json });
  } catch (error) {
    if (!(error instanceof Refusal) || folder === library.folder) throw error;
    const why = error.message.includes("not writable")
      ? "cannot be written: let the user of media.puid write there, or make its volume readOnly"
      : error.message.includes("does not exist")
        ? "is not there, or the user of media.puid may not see it: correct it in media.folders"
        : `is refused: ${error.message}`;
    throw new Error(`${folder} ${why}`, { cause: error });
  }
  session.changed(app, `created root folder ${folder}`);
}

async function keepHardLinks(session: Session, app: Servarr, client: Client): Promise<void> {
  const { api } = kinds[app];
  const management = fieldsOf(await client.ask(`${api}/config/mediamanagement`));
  if (management["copyUsingHardlinks"] === true) {
    session.kept(app);
  } else {
    await client.ask(`${api}/config/mediamanagement/${textOf(management["id"])}`, {
      method: "PUT",
      json: { ...management, copyUsingHardlinks: true },
    });
    session.changed(app, "turned hard links on");
  }
}

/** Whether a name and a password open the web page. */
async function opens(client: Client, username: string, password: string): Promise<boolean> {
  const { status, headers } = await client.send("/login", {
    method: "POST",
    form: { username, password },
  });
  const location = headers.get("location") ?? "";
  return status >= 300 && status < 400 && !location.includes("loginFailed");
}

/**
 * Gives the web page its user. Until there is one nobody can log in, and nobody can make himself the
 * first user: `<NAME>__AUTH__METHOD` is set from the first start. Another user's name was chosen by
 * a person and stays.
 */
async function keepLogin(session: Session, app: Servarr, client: Client): Promise<void> {
  const { webUser } = session.spec;
  if (webUser === undefined) return;
  const password = keyOf(session, "web");
  const path = `${kinds[app].api}/config/host`;
  const host = fieldsOf(await client.ask(path));
  const username = textOf(host["username"]);
  if (username !== "" && username !== webUser) {
    session.note(app, "its web page has a user of its own, left alone");
    return;
  }
  if (username === webUser && (await opens(client, username, password))) {
    session.kept(app);
    return;
  }
  const json = { ...host, username: webUser, password, passwordConfirmation: password };
  await client.ask(`${path}/${textOf(host["id"])}`, { method: "PUT", json });
  session.changed(app, `set the password of ${webUser}`);
}

/**
 * Wires one of the four: its login, its libraries, and its connections to others. A folder or a
 * connection that fails does not keep the other connections from getting their keys.
 */
export async function wireServarr(session: Session, app: Servarr): Promise<void> {
  const client = servarrClient(session, app);
  const { api } = kinds[app];
  const errors: Error[] = [];
  const failed = (error: unknown) => errors.push(error as Error);
  await keepLogin(session, app, client);
  for (const library of session.spec.libraries.filter(({ manager }) => manager === app)) {
    for (const folder of rootFoldersOf(library)) {
      await keepRootFolder(session, app, client, library, folder).catch(failed);
    }
    await keepHardLinks(session, app, client).catch(failed);
  }
  for (const link of session.spec.links.filter(({ from }) => from === app)) {
    const { as } = link;
    if (as === "downloadClient") await linkDownloadClient(session, app, client, link).catch(failed);
    if (as === "application") await linkApplication(session, client, link).catch(failed);
    if (as === "notification") await linkPlex(session, app, client, api).catch(failed);
  }
  // The tests of the links come first: Prowlarr skips an application whose last call failed.
  const note = (what: string) => {
    session.note(app, what);
  };
  if (app === "prowlarr") await syncIndexers(client, note).catch(failed);
  await refreshHealth(client, api, note).catch(failed);
  if (errors.length === 0) return;
  const message = [...new Set(errors.map((error) => error.message))].join("; ");
  throw errors.some((error) => error instanceof NotReady)
    ? new NotReady(message)
    : new Error(message);
}
