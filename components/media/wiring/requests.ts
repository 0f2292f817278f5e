import { type Client, createClient, fieldsOf, listOf, Refusal, textOf } from "./http.ts";
import { tokenToShare } from "./plex.ts";
import { hostOf, isTarget, keyOf, type Session, targetOf } from "./session.ts";
import type { AppTarget } from "./spec.ts";
import type { Link } from "../../../catalogue/media/links";

const app = "overseerr";
const settings = "/api/v1/settings";
const byHand = "open its page with its API key as the password, and sign in there";

type Fields = Readonly<Record<string, unknown>>;

/** Whether the app does what it is asked; false where it refuses. */
async function succeeds(asking: Promise<unknown>): Promise<boolean> {
  try {
    await asking;
    return true;
  } catch (error) {
    if (error instanceof Refusal) return false;
    throw error;
  }
}

/**
 * Signs in with the token of the Plex server's owner: what a person would do by the page's button.
 * The first user becomes the administrator, and each later sign-in replaces that user's token.
 *
 * @see https://github.com/sct/overseerr/blob/develop/server/routes/auth.ts
 */
function signIn(client: Client, authToken: string): Promise<boolean> {
  return succeeds(client.ask("/api/v1/auth/plex", { method: "POST", json: { authToken } }));
}

/**
 * Gives the app its first user. Before that its own key opens nothing.
 *
 * @returns whether its key opens its settings now.
 * @see https://github.com/sct/overseerr/blob/develop/overseerr-api.yml
 */
async function keepUser(session: Session, client: Client, initialised: boolean): Promise<boolean> {
  try {
    await client.ask("/api/v1/auth/me");
    return true;
  } catch (error) {
    if (!(error instanceof Refusal) || error.status !== 403) throw error;
    if (initialised) throw new Refusal("the key in the Secret is not its own", 403, undefined);
  }
  if (session.plexToken === undefined) {
    session.person(app, "plex" in session.spec.apps ? `claim Plex, or ${byHand}` : byHand);
    return false;
  }
  if (!(await signIn(client, session.plexToken))) {
    session.person(app, `plex.tv did not take the server's token: ${byHand}`);
    return false;
  }
  session.changed(app, "signed in as the owner of the Plex server");
  return true;
}

/** Seerr's numbers for the media servers beside Plex. */
const otherKinds: Readonly<Record<string, string>> = { 2: "Jellyfin", 3: "Emby" };

/**
 * The media server that a person has chosen in place of the stack's Plex, if any.
 *
 * @param found the app's settings for Plex.
 */
export async function otherMediaServer(client: Client, plex: AppTarget, found: Fields) {
  const { mediaServerType } = fieldsOf(await client.ask(`${settings}/public`));
  const address = textOf(found["ip"]);
  const isOther = address !== "" && !isTarget(plex, address);
  return otherKinds[textOf(mediaServerType)] ?? (isOther ? `the Plex at ${address}` : undefined);
}

/**
 * Gives the app the address of Plex. The app tests it with its administrator's token, which it never
 * shows. It has no other test that works without the Internet.
 */
export function reachesPlex(client: Client, address: Fields): Promise<boolean> {
  return succeeds(client.ask(`${settings}/plex`, { method: "POST", json: address }));
}

async function linkMediaServer(session: Session, client: Client): Promise<void> {
  const plex = targetOf(session, "plex");
  const found = fieldsOf(await client.ask(`${settings}/plex`));
  const other = await otherMediaServer(client, plex, found);
  if (other !== undefined) {
    session.note(app, `it uses ${other}, left alone`);
    return;
  }
  const token = await tokenToShare(session);
  if (token === undefined) return;
  const { host, port } = hostOf(plex);
  const isLinked = textOf(found["ip"]) !== "" && textOf(found["port"]) === String(port);
  const address = isLinked
    ? { ip: found["ip"], port, useSsl: found["useSsl"] }
    : { ip: host, port, useSsl: false };
  if (!(await reachesPlex(client, address))) {
    if (!(await signIn(client, token)) || !(await reachesPlex(client, address))) {
      session.person(app, "it does not reach Plex: sign out of its page, and sign in again");
      return;
    }
    session.changed(app, "signed in again as the owner of the Plex server");
  }
  if (isLinked) session.kept(app);
  else session.changed(app, "linked to Plex");
  // Libraries that a person chose stay as they are.
  if (listOf(found["libraries"]).some(({ enabled }) => enabled === true)) {
    session.kept(app);
    return;
  }
  const libraries = await enableLibraries(client);
  if (libraries.length === 0) {
    session.note(app, "Plex has no film or series library yet");
    return;
  }
  if (libraries.some(({ enabled }) => enabled !== true)) {
    throw new Error("it does not turn the libraries of Plex on: do that in its settings");
  }
  session.changed(app, `uses ${String(libraries.length)} libraries of Plex`);
}

/**
 * Has the app read the libraries of Plex, and turns all on. Seerr 3.5 replaced the query
 * parameters of Overseerr by two paths, and each app refuses the way of the other.
 *
 * @returns the libraries as the app then has them.
 * @see https://github.com/seerr-team/seerr/pull/3321
 */
async function enableLibraries(client: Client) {
  const path = `${settings}/plex/library`;
  const idsIn = (answer: unknown) => listOf(answer).map(({ id }) => encodeURIComponent(textOf(id)));
  const synced = await client.ask(`${path}/sync`, { method: "POST" }).catch((error: unknown) => {
    if (error instanceof Refusal && error.status === 404) return undefined;
    throw error;
  });
  if (synced === undefined) {
    const ids = idsIn(await client.ask(`${path}?sync=true`));
    if (ids.length > 0) await client.ask(`${path}?enable=${ids.join(",")}`);
  }
  for (const id of idsIn(synced)) {
    await client.ask(`${path}/${id}`, { method: "PUT", json: { enabled: true } });
  }
  return listOf(fieldsOf(await client.ask(`${settings}/plex`))["libraries"]);
}

/** What only Radarr or only Sonarr is asked beside what both are. */
const kinds: Readonly<Record<string, Readonly<Record<string, unknown>>>> = {
  radarr: { minimumAvailability: "released" },
  sonarr: { seriesType: "standard", animeSeriesType: "standard", enableSeasonFolders: true },
};

/**
 * Where an app puts new requests, and the name of the entry that does so. The name tells which
 * folder the wiring chose, so an entry whose folder does not fit its name was changed by a person.
 *
 * @param chosen default: the first existing folder that can be written, else the stack's own.
 */
function placeOf({ spec }: Session, to: string, chosen?: string) {
  const library = spec.libraries.find(({ manager }) => manager === to);
  if (library === undefined) throw new Error(`${to} has no library to put requests in`);
  const { folder, existing = [] } = library;
  const activeDirectory = chosen ?? existing.find(({ readOnly }) => !readOnly)?.folder ?? folder;
  return { name: activeDirectory === folder ? to : `${to} (${activeDirectory})`, activeDirectory };
}

async function newServer(session: Session, client: Client, { to, profile }: Link, address: Fields) {
  const tested = fieldsOf(
    await client.ask(`${settings}/${to}/test`, { method: "POST", json: address }),
  );
  const profiles = listOf(tested["profiles"]);
  const chosen = profiles.find(({ name }) => name === profile) ?? profiles[0];
  const languages = listOf(tested["languageProfiles"]);
  if (chosen === undefined) throw new Error(`${to} has no quality profile`);
  return {
    ...placeOf(session, to),
    ...address,
    ...kinds[to],
    ...(languages[0] === undefined ? {} : { activeLanguageProfileId: languages[0]["id"] }),
    activeProfileId: chosen["id"],
    activeProfileName: chosen["name"],
    is4k: false,
    syncEnabled: true,
    preventSearch: false,
    tags: [],
  };
}

async function linkServer(session: Session, client: Client, link: Link): Promise<void> {
  const { to } = link;
  const target = targetOf(session, to);
  const { host, port } = hostOf(target);
  const address = { hostname: host, port, apiKey: keyOf(session, to), useSsl: false };
  const servers = listOf(await client.ask(`${settings}/${to}`));
  // A person may have entered the same app again, for 4K. Each entry holds a copy of the key.
  const entries = servers.filter(({ hostname }) => isTarget(target, textOf(hostname)));
  if (entries.length === 0) {
    const isDefault = !servers.some((one) => one["isDefault"] === true && one["is4k"] !== true);
    const json = { ...(await newServer(session, client, link, address)), isDefault };
    await client.ask(`${settings}/${to}`, { method: "POST", json });
    session.changed(app, `linked to ${to}`);
  }
  // Its API refuses a body that holds the id.
  for (const { id, ...entry } of entries) {
    const isAsMade = entry["name"] === placeOf(session, to, textOf(entry["activeDirectory"])).name;
    const wanted = { ...address, ...(isAsMade && placeOf(session, to)) };
    const different = Object.entries(wanted).filter(([key, value]) => entry[key] !== value);
    if (different.length === 0) {
      session.kept(app);
      continue;
    }
    const json = { ...entry, ...wanted };
    await client.ask(`${settings}/${to}/${textOf(id)}`, { method: "PUT", json });
    const what = different.map(([key]) => (key === "apiKey" ? "key" : key)).join(", ");
    session.changed(app, `updated its link to ${to} (${what})`);
  }
}

/** Wires Overseerr, or Seerr in its place: its user, Plex, Radarr and Sonarr. */
export async function wireOverseerr(session: Session): Promise<void> {
  const { url } = targetOf(session, app);
  const client = createClient(url, { "X-Api-Key": keyOf(session, app) });
  const known = fieldsOf(await client.ask(`${settings}/public`));
  const initialised = known["initialized"] === true;
  if (!(await keepUser(session, client, initialised))) return;
  const links = session.spec.links.filter(({ from }) => from === app);
  // Plex comes last, so that a Plex which is down does not keep new keys from the app.
  for (const link of links.filter(({ as }) => as === "server")) {
    await linkServer(session, client, link);
  }
  if (links.some(({ as }) => as === "mediaServer")) await linkMediaServer(session, client);
  if (initialised) return;
  await client.ask(`${settings}/initialize`, { method: "POST", json: {} });
  session.changed(app, "finished its set-up");
}
