// A client for the OCI distribution specification, and for the token specification of Distribution.
import { createHash } from "node:crypto";
import { z } from "zod";
import { jsonAs } from "../../config/read/parseQuietly";
import { withoutAlias } from "./imageName";
import { loginAmong, savedLogin } from "./logins";
import { type Endpoint, loginFixOf, request } from "./requests";

/** Why an image could not be looked up. */
export interface ImageProblem {
  readonly problem: string;
  /** The registry answered that it has no such image. */
  readonly isMissing: boolean;
}

/** The registry has answered that it has no such image. */
export class Missing extends Error {}

const tagList = z.object({ tags: z.array(z.string()).nullable() });
const grant = z.object({ token: z.string().optional(), access_token: z.string().optional() });
const pageSize = 1000;

export const read = <T>(form: z.ZodType<T>, bytes: Buffer) =>
  jsonAs(form, new TextDecoder().decode(bytes));

export const digestOf = (bytes: Buffer) =>
  `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

/** Parses the Bearer challenge in `WWW-Authenticate`. The header may hold other challenges too. */
function bearerChallenge(header: string): Map<string, string> | undefined {
  const words = header.matchAll(/([\w-]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]*)))?/g);
  let found: Map<string, string> | undefined;
  for (const [, name = "", quoted, value = quoted?.replaceAll(/\\(.)/g, "$1")] of words) {
    if (value !== undefined) found?.set(name.toLowerCase(), value);
    else if (found) break;
    else if (name.toLowerCase() === "bearer") found = new Map();
  }
  return found;
}

/**
 * Returns a reader of a repository's tags, manifests and blobs. It logs in when a server answers
 * 401.
 */
export function repositoryAt(endpoint: Endpoint) {
  const { url: registry, repository, logins } = endpoint;
  const host = withoutAlias(registry.host);
  const base = `${registry.origin}${registry.pathname}/${repository}`;

  /**
   * Returns the `Authorization` that answers a challenge. The login is sent only to the registry,
   * and to the token server that the registry itself names.
   */
  async function authorizationFor(header: string, from: URL): Promise<string | undefined> {
    const own = () =>
      logins ? loginAmong(logins, host, repository) : savedLogin(host, repository);
    const login = from.origin === registry.origin ? await own() : undefined;
    const basic =
      login && `Basic ${Buffer.from(`${login.username}:${login.password}`).toString("base64")}`;
    const challenge = bearerChallenge(header);
    if (challenge === undefined) return basic;
    const realm = new URL(challenge.get("realm") ?? "", from);
    const service = challenge.get("service");
    if (service) realm.searchParams.set("service", service);
    const scopes = challenge.get("scope")?.match(/\S+/g) ?? [`repository:${repository}:pull`];
    for (const scope of scopes) realm.searchParams.append("scope", scope);
    let answer = await request(endpoint, realm, new Map([[realm.origin, basic]]));
    // Try again without the login, so that an expired one does not hide a public image.
    if (basic && answer.status >= 400 && answer.status < 500)
      answer = await request(endpoint, realm, new Map());
    if (answer.status >= 500) {
      const problem = `its token server answers with HTTP status ${String(answer.status)}`;
      throw new Error(`is out of order, ${problem}: try again later`);
    }
    const { access_token, token = access_token } = read(grant, answer.body) ?? {};
    return /^[!-~]+$/.test(token ?? "") ? `Bearer ${String(token)}` : undefined;
  }

  const authorizations = new Map<string, string | undefined>();
  async function exchange(url: URL, method?: "HEAD") {
    for (const [name, value] of registry.searchParams) url.searchParams.set(name, value);
    for (const answered = new Set<string>(); ;) {
      const answer = await request(endpoint, url, authorizations, method);
      const { status, headers, from } = answer;
      if (status !== 401 || answered.has(from.origin)) return answer;
      answered.add(from.origin);
      authorizations.set(
        from.origin,
        await authorizationFor(headers.get("www-authenticate") ?? "", from),
      );
    }
  }

  async function get(url: URL) {
    const answer = await exchange(url);
    const { status, body } = answer;
    // Any web server or proxy may answer 404, so require the error code of a registry too.
    if (status === 404 && /"((MANIFEST|NAME)_UNKNOWN|NOT_FOUND)"/.test(body.toString())) {
      throw new Missing("has no such image: check its name and tag");
    }
    if (status === 401 || status === 403) {
      throw new Error(`refuses to show it: check its name, or ${loginFixOf(endpoint)}`);
    }
    if (status !== 200) throw new Error(`answers with HTTP status ${String(status)}`);
    return answer;
  }

  const loaded = new Map<string, Buffer>();
  async function load(kind: "manifests" | "blobs", reference: string): Promise<Buffer> {
    const body = loaded.get(reference) ?? (await get(new URL(`${base}/${kind}/${reference}`))).body;
    if (reference.startsWith("sha256:") && digestOf(body) !== reference) {
      throw new Error("sends content that does not match its digest");
    }
    loaded.set(reference, body);
    return body;
  }

  /** Tries HEAD first, because Docker Hub counts only the GET of a manifest as a pull. */
  async function digest(tag: string): Promise<string> {
    const { status, headers } = await exchange(new URL(`${base}/manifests/${tag}`), "HEAD");
    const announced = status === 200 ? headers.get("docker-content-digest") : null;
    // Fall back to GET: old registries send no digest, and an error in answer to HEAD has no body.
    return announced?.startsWith("sha256:") ? announced : digestOf(await load("manifests", tag));
  }

  async function tags(): Promise<string[]> {
    const [names, fetchedPages] = [new Set<string>(), new Set<string>()];
    const first = new URL(`${base}/tags/list?n=${String(pageSize)}`);
    for (let url = first; !fetchedPages.has(url.search) && fetchedPages.size < 2000;) {
      const { body, headers } = await get(url);
      fetchedPages.add(url.search);
      const list = read(tagList, body);
      if (list === undefined) throw new Error("answers with no list of tags");
      const [page, before] = [list.tags ?? [], names.size];
      for (const tag of page) names.add(tag);
      const [, link] = /<([^>]*)>[^<]*\brel="?next\b/.exec(headers.get("link") ?? "") ?? [];
      // `Link` is optional, so a full page may have a next one, unless the server ignores `last`.
      const isFull = page.length === Number(url.searchParams.get("n")) && names.size > before;
      if (link === undefined && !isFull) return [...names];
      // Behind a proxy, the link may name a server that only the proxy can reach.
      url = new URL(new URL(link ?? url, url).search, first);
      if (link === undefined) url.searchParams.set("last", page.at(-1) ?? "");
    }
    throw new Error("lists tags without end");
  }
  return { load, digest, tags };
}

export type Repository = ReturnType<typeof repositoryAt>;

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return "cannot be reached";
  if (["TimeoutError", "AbortError"].includes(error.name)) return "does not answer";
  if (!(error instanceof TypeError || "code" in error)) return error.message;
  // Show only the error code: the message of fetch may quote a signed URL.
  const code = z.object({ code: z.string() }).safeParse(error.cause ?? error).data?.code;
  return `cannot be reached${code === undefined ? "" : ` (${code})`}`;
}

/** Describes a failed request for the user. */
export const problemOf = (host: string, error: unknown): ImageProblem => ({
  problem: `${host} ${reasonOf(error)}`,
  isMissing: error instanceof Missing,
});
