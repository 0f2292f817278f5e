import { isIP } from "node:net";
import { type Client, createClient, fieldsOf, listOf, NotReady, textOf } from "./http.ts";
import { hostOf, isTarget, isWithin, type Session, targetOf, trimmed } from "./session.ts";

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

/**
 * Wires Plex: its address for players, and a library for each that is declared. One that holds the
 * same folder, or lies around it, counts, whatever its name.
 *
 * @see https://plexapi.dev/api-reference/library/add-a-library-section
 */
export async function wirePlex(session: Session): Promise<void> {
  const app = "plex";
  const client = plexClient(session);
  if (!(await isClaimed(client))) {
    const how = "get a token from https://plex.tv/claim and set plexClaimToken within four minutes";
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
  await offerAddress(session, client);
  const { MediaContainer } = fieldsOf(await client.ask("/library/sections"));
  const sections = listOf(fieldsOf(MediaContainer)["Directory"]);
  const held = sections.flatMap((one) => listOf(one["Location"]).map(({ path }) => textOf(path)));
  for (const { title, folder, section } of session.spec.libraries) {
    if (held.some((path) => isWithin(trimmed(path), folder))) {
      session.kept(app);
      continue;
    }
    const query = new URLSearchParams({
      name: title,
      ...section,
      language: "en-US",
      location: folder,
    });
    await client.ask(`/library/sections?${query.toString()}`, { method: "POST" });
    session.changed(app, `created library ${title} on ${folder}`);
  }
}
