import {
  type AppRequest,
  type Fields,
  load,
  type Place,
  startApp,
  type AppResponse,
  type World,
} from "./server.ts";

/** For the lab's pods alone. The tier `media` compares it with the real program. */
export async function startQbittorrent(world: World, place: Place = {}) {
  const name = "qbittorrent";
  const state = load<{ preferences: Fields; categories: Record<string, Fields> }>(
    { preferences: { save_path: "/downloads/", temp_path_enabled: true }, categories: {} },
    place,
  );
  const { preferences, categories } = state;
  const page = () => ({
    "Stores downloads in": [String(preferences["save_path"])],
    Categories: Object.keys(categories),
  });
  const answer = async (asked: AppRequest, write: () => void): Promise<AppResponse> => {
    const { method, path, form, headers } = asked;
    if (path === "/") return { body: "<html>" };
    if (path === "/api/v2/auth/login") {
      const isRight = await world.accepts(name, form.get("password"), "");
      return form.get("username") === "admin" && isRight
        ? { status: 204, headers: { "Set-Cookie": "QBT_SID_8080=abc; HttpOnly; path=/" } }
        : { status: 401, body: "Unauthorized" };
    }
    if (headers["cookie"] !== "QBT_SID_8080=abc") return { status: 403, body: "Forbidden" };
    if (method === "POST") write();
    switch (path) {
      case "/api/v2/app/preferences":
        return { body: preferences };
      case "/api/v2/app/setPreferences":
        Object.assign(preferences, JSON.parse(form.get("json") ?? "{}") as Fields);
        return { body: "" };
      case "/api/v2/torrents/categories":
        return { body: categories };
      case "/api/v2/torrents/createCategory":
      case "/api/v2/torrents/editCategory":
        categories[form.get("category") ?? ""] = { savePath: form.get("savePath") };
        return { body: "" };
      default:
        return { status: 404, body: "Not Found" };
    }
  };
  return startApp({ name, place, state, page, answer });
}

/** For the lab's pods alone. The tier `media` compares it with the real program. */
export async function startSabnzbd(world: World, place: Place = {}) {
  const name = "sabnzbd";
  const folders = { complete_dir: "Downloads/complete", download_dir: "Downloads/incomplete" };
  const state = load<{ misc: Record<string, string>; categories: Fields[] }>(
    { misc: { username: "", password: "", ...folders }, categories: [{ name: "*", dir: "" }] },
    place,
  );
  const { misc, categories } = state;
  const page = () => ({ Categories: categories.map((row) => String(row["name"])) });
  const answer = async (asked: AppRequest, write: () => void): Promise<AppResponse> => {
    const { path, form, query } = asked;
    if (path === "/login/") return { status: 307, headers: { Location: "/login" } };
    if (path === "/login") {
      const same = ["username", "password"].every((key) => form.get(key) === misc[key]);
      return same ? { status: 303, headers: { Location: "/sabnzbd/" } } : { body: "<html>" };
    }
    const value = (key: string): string => form.get(key) ?? query.get(key) ?? "";
    if (value("mode") === "version") return { body: { version: "5.2.1" } };
    if (!(await world.accepts(name, value("apikey"), ""))) {
      return { status: 403, body: "API Key Incorrect" };
    }
    if (value("mode") === "queue") return { body: { queue: { noofslots: 0, slots: [] } } };
    if (value("mode") === "set_config") {
      write();
      const keyword = value("keyword");
      const known = categories.find((row) => row["name"] === keyword);
      if (value("section") !== "categories") misc[keyword] = value("value");
      else if (known === undefined) categories.push({ name: keyword, dir: value("dir") });
      else known["dir"] = value("dir");
    }
    const shown = { ...misc, password: misc["password"] === "" ? "" : "**********" };
    return { body: { config: { categories, misc: shown } } };
  };
  return startApp({ name, place, state, page, answer });
}
