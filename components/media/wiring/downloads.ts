import { posix } from "node:path";
import { type Client, createClient, fieldsOf, listOf, Refusal, textOf } from "./http.ts";
import { isWithin, keyOf, type Session, targetOf } from "./session.ts";
import { qbittorrentUser, type WiringSpec } from "./spec.ts";
import type { DownloadFolders } from "../../../catalogue/media/links";

/** The categories that others send under. */
function categoriesOf({ links }: WiringSpec, client: string): string[] {
  const sent = links
    .filter(({ as, to }) => as === "downloadClient" && to === client)
    .map(({ category, from }) => category ?? from);
  return [...new Set(sent)];
}

function foldersOf({ downloads }: WiringSpec, client: string): DownloadFolders {
  const found = downloads.find((row) => row.client === client);
  if (found === undefined) throw new Error(`${client} has no folder for its downloads`);
  return found;
}

/** Whether a client may keep a folder that it has, even one that a person chose. */
function isInPlace({ downloadsPath, mediaPath }: WiringSpec, folder: string): boolean {
  return isWithin(downloadsPath ?? mediaPath, folder);
}

/**
 * Wires qBittorrent: it stores in the folder for downloads, and has the categories that others send
 * under. Its password is put into its settings file before it starts.
 *
 * @see https://github.com/qbittorrent/qBittorrent/wiki/WebUI-API-(qBittorrent-5.0)
 */
export async function wireQbittorrent(session: Session): Promise<void> {
  const app = "qbittorrent";
  const { url } = targetOf(session, app);
  const form = { username: qbittorrentUser, password: keyOf(session, app) };
  const answer = await createClient(url, {}).send("/api/v2/auth/login", { method: "POST", form });
  const cookie = (answer.headers.get("set-cookie") ?? "").split(";")[0] ?? "";
  if (answer.status >= 300 || answer.text.startsWith("Fails") || cookie === "") {
    const why =
      answer.status === 403
        ? "too many failed logins: it lets this address in again after a while, or when it restarts"
        : "the password in the Secret is not its own: restart it, so that it is set anew";
    throw new Refusal(`log-in: HTTP ${String(answer.status)}: ${why}`, answer.status, undefined);
  }
  await keepQbittorrentFolders(session, createClient(url, { Cookie: cookie }));
}

/** With these preferences, a torrent stays where it is when the folder for new ones changes. */
const noRelocation = { save_path_changed_tmm_enabled: false, category_changed_tmm_enabled: false };

async function keepQbittorrentFolders(session: Session, client: Client): Promise<void> {
  const app = "qbittorrent";
  const { spec } = session;
  const { complete } = foldersOf(spec, app);
  const post = (path: string, form: Readonly<Record<string, string>>) =>
    client.ask(`/api/v2/${path}`, { method: "POST", form });
  const prefer = (values: object) => post("app/setPreferences", { json: JSON.stringify(values) });
  const preferences = fieldsOf(await client.ask("/api/v2/app/preferences"));
  let base = textOf(preferences["save_path"]);
  if (isInPlace(spec, base)) {
    session.kept(app);
  } else {
    base = complete;
    await session.makeFolder(base);
    await prefer({ ...noRelocation, save_path: base, temp_path_enabled: false });
    session.changed(app, `stores new downloads in ${base}`);
  }
  const known = fieldsOf(await client.ask("/api/v2/torrents/categories"));
  for (const category of categoriesOf(spec, app)) {
    const found = posix.resolve(base, textOf(fieldsOf(known[category])["savePath"]) || category);
    const isRight = category in known && isInPlace(spec, found);
    const savePath = isRight ? found : `${complete}/${category}`;
    // The library managers report an error until the folder of their category exists.
    await session.makeFolder(savePath);
    if (isRight) {
      session.kept(app);
      continue;
    }
    if (category in known) await prefer(noRelocation);
    await post(`torrents/${category in known ? "edit" : "create"}Category`, { category, savePath });
    session.changed(app, `stores category ${category} in ${savePath}`);
  }
  // The apps add a torrent with a category and no folder. Automatic management would find the
  // folder too, but it moves a torrent's files whenever its category changes.
  if (preferences["use_category_paths_in_manual_mode"] === true) {
    session.kept(app);
  } else {
    await prefer({ use_category_paths_in_manual_mode: true });
    session.changed(app, "puts new downloads into the folder of their category");
  }
}

type SabnzbdCall = (values: Readonly<Record<string, string>>) => Promise<unknown>;

/**
 * Wires SABnzbd: it has its folders, the categories that others send under, and the current password
 * for its web page. Key, first login, host names and first folders are put into its settings file before it
 * starts. Every call is a form: in the address the key would show in logs.
 *
 * @see https://sabnzbd.org/wiki/configuration/5.0/api
 */
export async function wireSabnzbd(session: Session): Promise<void> {
  const app = "sabnzbd";
  const client = createClient(targetOf(session, app).url, {});
  const apikey = keyOf(session, app);
  const call: SabnzbdCall = async (values) => {
    const form = { ...values, apikey, output: "json" };
    const answer = fieldsOf(await client.ask("/api", { method: "POST", form }));
    const error = textOf(answer["error"]);
    if (error === "") return answer["config"] ?? answer["queue"];
    throw new Refusal(`mode ${values["mode"] ?? ""}: ${error}`, 200, undefined);
  };
  await keepSabnzbdLogin(session, call);
  const base = await keepSabnzbdFolders(session, call);
  const categories = fieldsOf(await call({ mode: "get_config", section: "categories" }));
  let known = listOf(categories["categories"]);
  if (!known.some(({ name }) => name === "*")) {
    // It makes its default categories when it first needs one, and resets `movies` and `tv` then.
    await call({ mode: "get_cats" });
    known = [];
  }
  for (const category of categoriesOf(session.spec, app)) {
    const row = known.find(({ name }) => name === category);
    // A star at the end is no part of the folder's name: it turns off the folders for single jobs.
    const found = posix.resolve(base, textOf(row?.["dir"]).replace(/\*$/, ""));
    const isRight = row !== undefined && isInPlace(session.spec, found);
    const folder = isRight ? found : posix.resolve(base, category);
    // SABnzbd would make the folder only for the first download, and the apps miss it until then.
    await session.makeFolder(folder);
    if (isRight) {
      session.kept(app);
      continue;
    }
    const values = { section: "categories", keyword: category, name: category, dir: category };
    await call({ mode: "set_config", ...values });
    session.changed(app, `stores category ${category} in ${folder}`);
  }
}

/** Brings SABnzbd's two folders into the folder for downloads, and returns that of finished jobs. */
async function keepSabnzbdFolders(session: Session, call: SabnzbdCall): Promise<string> {
  const app = "sabnzbd";
  const { complete, incomplete } = foldersOf(session.spec, app);
  const misc = fieldsOf(fieldsOf(await call({ mode: "get_config", section: "misc" }))["misc"]);
  const [finished, unfinished] = [textOf(misc["complete_dir"]), textOf(misc["download_dir"])];
  // SABnzbd refuses a folder by answering with the old one.
  const takes = async (keyword: string, value: string): Promise<boolean> => {
    await session.makeFolder(value);
    const answer = await call({ mode: "set_config", section: "misc", keyword, value });
    return fieldsOf(fieldsOf(answer)["misc"])[keyword] === value;
  };
  // After a restart it finds a queued job, even a paused one, only in its current folder.
  const isIdle = async () => fieldsOf(await call({ mode: "queue", limit: "1" }))["noofslots"] === 0;
  if (incomplete === undefined || isInPlace(session.spec, unfinished)) {
    session.kept(app);
  } else if ((await isIdle()) && (await takes("download_dir", incomplete))) {
    session.changed(app, `keeps unfinished downloads in ${incomplete}`);
  } else {
    session.note(app, `unfinished downloads stay in ${unfinished} until its queue is empty`);
  }
  if (isInPlace(session.spec, finished)) {
    session.kept(app);
    return finished;
  }
  if (!(await takes("complete_dir", complete))) {
    throw new Error(`it refuses the folder ${complete}: let the user of media.puid write there`);
  }
  session.changed(app, `stores new downloads in ${complete}`);
  return complete;
}

async function keepSabnzbdLogin(session: Session, call: SabnzbdCall): Promise<void> {
  const app = "sabnzbd";
  const { webUser } = session.spec;
  if (webUser === undefined) return;
  const password = keyOf(session, "web");
  const misc = fieldsOf(fieldsOf(await call({ mode: "get_config", section: "misc" }))["misc"]);
  // Without either of the two, the page is open, and takes any name and password.
  const username = textOf(misc["password"]) === "" ? "" : textOf(misc["username"]);
  if (username !== "" && username !== webUser) {
    session.note(app, "its web page has a user of its own, left alone");
    return;
  }
  if (username === webUser && (await opens(session, webUser, password))) {
    session.kept(app);
    return;
  }
  for (const [keyword, value] of [
    ["password", password],
    ["username", webUser],
  ] as const) {
    await call({ mode: "set_config", section: "misc", keyword, value });
  }
  if (!(await opens(session, webUser, password))) {
    throw new Error("it cannot store mediaLoginPassword: choose one of ASCII characters");
  }
  session.changed(app, `set the password of ${webUser}`);
}

/** Whether a name and a password open SABnzbd's page: it then leads on, and else asks again. */
async function opens(session: Session, username: string, password: string): Promise<boolean> {
  // With `html_login = 0` it asks by the header instead of the form.
  const Authorization = `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
  const client = createClient(targetOf(session, "sabnzbd").url, { Authorization });
  const signIn = async (path: string) =>
    (await client.send(path, { method: "POST", form: { username, password } })).status;
  const status = await signIn("/login/");
  // From 5.2 on, the page's name has no slash, and the old name redirects whatever the password is.
  return [302, 303].includes(status === 307 ? await signIn("/login") : status);
}
