import { isIP } from "node:net";
import { type Client, createClient, fieldsOf, listOf, NotReady, Refusal, textOf } from "./http.ts";
import { hostOf, isTarget, isWithin, type Session, targetOf, trimmed } from "./session.ts";
import type { Library } from "../../../catalogue/media/links";

/** Plex's own settings file, in its settings volume. */
export const plexPreferencesFile = "Library/Application Support/Plex Media Server/Preferences.xml";

/** The token in Plex's own settings file; undefined while the server is unclaimed. */
export function plexTokenIn(preferences: string): string | undefined {
  return /\bPlexOnlineToken="([^"]+)"/.exec(preferences)?.[1];
}

/** A client for Plex; without a token it learns only what everyone may know. */
export function plexClient(session: Session): Client {
  const { plexToken } = session;
  return createClient(
    targetOf(session, "plex").url,
    plexToken === undefined ? {} : { "X-Plex-Token": plexToken },
  );
}

/** Whether a server belongs to an account. */
export async function isClaimed(client: Client): Promise<boolean> {
  const { MediaContainer } = fieldsOf(await client.ask("/identity"));
  const { claimed, startState } = fieldsOf(MediaContainer);
  // It passes its health check then, but refuses a new library.
  if (textOf(startState).startsWith("starting")) throw new NotReady("it is still starting");
  return claimed === true || claimed === "1";
}

/**
 * Whether a claimed server has lost its account, as it does when its owner signs out all devices.
 * The client has the token from the server's settings.
 */
export async function isSignedOut(client: Client): Promise<boolean> {
  try {
    const { MediaContainer } = fieldsOf(await client.ask("/"));
    // A server that has not reached plex.tv does not know, and is not signed out for that.
    return !["ok", "unknown", ""].includes(textOf(fieldsOf(MediaContainer)["myPlexSigninState"]));
  } catch (error) {
    if (error instanceof Refusal && error.status === 401) return true;
    throw error;
  }
}

/** The server's token for other apps; undefined while the server has none that works. */
export async function tokenToShare(session: Session): Promise<string | undefined> {
  if (session.plexToken === undefined) return undefined;
  const client = plexClient(session);
  return (await isClaimed(client)) && !(await isSignedOut(client)) ? session.plexToken : undefined;
}

/**
 * Adds the address of the app's Service to those that Plex offers to TVs and phones. By itself it
 * knows only that of its pod, which they cannot reach.
 *
 * @see https://github.com/plexinc/pms-docker#parameters (`ADVERTISE_IP`)
 */
async function offerAddress(session: Session, client: Client): Promise<void> {
  const app = "plex";
  const target = targetOf(session, app);
  const address = target.aliases.find((alias) => isIP(alias) !== 0);
  if (address === undefined) return;
  const id = "customConnections";
  const { MediaContainer } = fieldsOf(await client.ask("/:/prefs"));
  const settings = listOf(fieldsOf(MediaContainer)["Setting"]);
  const offered = textOf(settings.find((one) => one["id"] === id)?.["value"])
    .split(",")
    .map((one) => one.trim())
    .filter((one) => one !== "");
  if (offered.some((one) => isTarget(target, one))) {
    session.kept(app);
    return;
  }
  const url = `http://${address}:${String(hostOf(target).port)}`;
  const query = new URLSearchParams({ [id]: [...offered, url].join(",") });
  await client.ask(`/:/prefs?${query.toString()}`, { method: "PUT" });
  session.changed(app, `offers ${url} to players`);
}

const locationsOf = (section: Readonly<Record<string, unknown>>): string[] =>
  listOf(section["Location"]).map(({ path }) => textOf(path));

/**
 * Puts the folders of a library into Plex. A folder counts that any library holds or lies around,
 * whatever its name. The others join the library of their kind, and no folder leaves it.
 *
 * @see https://plexapi.dev/api-reference/library/add-a-library-section
 * @see https://github.com/pushingkarmaorg/python-plexapi/blob/master/plexapi/library.py (`addLocations`)
 */
async function keepLibrary(session: Session, client: Client, library: Library): Promise<void> {
  const { title, folder, existing = [], section: kind } = library;
  const path = "/library/sections";
  const sections = listOf(
    fieldsOf(fieldsOf(await client.ask(path))["MediaContainer"])["Directory"],
  );
  const holding = (wanted: string) =>
    sections.filter((one) => locationsOf(one).some((held) => isWithin(trimmed(held), wanted)));
  const folders = [folder, ...existing.map((one) => one.folder)];
  const missing = folders.filter((one) => holding(one).length === 0);
  if (missing.length === 0) {
    session.kept("plex");
    return;
  }
  const named = sections.filter((one) => one["title"] === title);
  const section = [...holding(folder), ...named].find(({ type }) => type === kind.type);
  const query = new URLSearchParams(
    section === undefined
      ? { name: title, ...kind, language: "en-US" }
      : { agent: textOf(section["agent"]) },
  );
  for (const one of [...locationsOf(section ?? {}), ...missing]) query.append("location", one);
  const search = query.toString();
  if (section === undefined) {
    await client.ask(`${path}?${search}`, { method: "POST" });
    session.changed("plex", `created library ${title} on ${missing.join(", ")}`);
    return;
  }
  const own = `${path}/${textOf(section["key"])}`;
  await client.ask(`${own}?${search}`, { method: "PUT" });
  await client.ask(`${own}/refresh`);
  session.changed("plex", `added ${missing.join(", ")} to library ${textOf(section["title"])}`);
}

/** Wires Plex: its address for players, and a library for each that is declared. */
export async function wirePlex(session: Session): Promise<void> {
  const app = "plex";
  const client = plexClient(session);
  const how = "get a token from https://plex.tv/claim and set plexClaimToken within four minutes";
  if (!(await isClaimed(client))) {
    session.person(app, `claim the server: ${how}`);
    return;
  }
  if (session.plexToken === undefined) {
    session.person(
      app,
      "it is claimed, but its token could not be read: make its libraries by hand",
    );
    return;
  }
  if (await isSignedOut(client)) {
    session.person(app, `claim the server again, because it was signed out: ${how}`);
    return;
  }
  await offerAddress(session, client);
  for (const library of session.spec.libraries) await keepLibrary(session, client, library);
}
