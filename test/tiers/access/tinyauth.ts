// STAND-IN for tinyauth 5.2.0, which is in no registry. It follows `proxy_controller.go`,
// `context_middleware.go` and `access_controls_*.go` for local users and rules by name. It has no
// pages, no OIDC and no lock after wrong passwords.
import { randomUUID } from "node:crypto";
import type { IncomingMessage, OutgoingHttpHeaders, RequestListener } from "node:http";
import { json } from "node:stream/consumers";
import { compareSync } from "bcryptjs";

type Variables = Readonly<Record<string, string | undefined>>;

const understood =
  /^TINYAUTH_(APPS_[A-Z\d-]+_(CONFIG_DOMAIN|USERS_ALLOW)|AUTH_(USERS|ACLS_POLICY|SECURECOOKIE))$/;

/** As in Go's `SplitHostPort`, brackets go only with a port. Otherwise the name matches no rule. */
const plain = (host: string) =>
  host
    .toLowerCase()
    .replace(/^\[(.*)\]:[^:]*$|:[^:]*$/, "$1")
    .replace(/\.+$/, "");

function isAllowed(variables: Variables, host: string, user: string): boolean {
  const apps = Object.keys(variables).flatMap(
    (key) => /^TINYAUTH_APPS_([^_]+)/.exec(key)?.[1] ?? [],
  );
  const app =
    apps.find((one) => variables[`TINYAUTH_APPS_${one}_CONFIG_DOMAIN`] === plain(host)) ??
    apps.find((one) => host.toUpperCase().startsWith(`${one}.`));
  const allowed = app && variables[`TINYAUTH_APPS_${app}_USERS_ALLOW`];
  return allowed
    ? allowed.split(",").includes(user)
    : variables["TINYAUTH_AUTH_ACLS_POLICY"] !== "deny";
}

/** @throws Error for a variable about access that it would ignore. */
export function tinyauthStandIn(variables: Variables): RequestListener {
  for (const name of Object.keys(variables)) {
    if (/^TINYAUTH_(APPS|AUTH)_/.test(name) && !understood.test(name))
      throw new Error(`the stand-in for tinyauth does not know ${name}`);
  }
  const accounts = (variables["TINYAUTH_AUTH_USERS"] ?? "").split(",").map((one) => one.split(":"));
  // A right password is hashed only once, because bcrypt in JavaScript is slow.
  const proven = new Map<string, string>();
  const isPassword = (user = "", password = "") => {
    const hash = accounts.find(([name]) => name === user)?.[1];
    if (hash && !proven.has(user) && compareSync(password, hash)) proven.set(user, password);
    return proven.get(user) === password;
  };
  const sessions = new Map<string | undefined, string>();

  function userOf({ headers }: IncomingMessage): string | undefined {
    const session = /tinyauth-session=([^;]+)/.exec(headers.cookie ?? "")?.[1];
    const basic = /^basic (.*)/i.exec(headers.authorization ?? "")?.[1] ?? "";
    const [user, password] = Buffer.from(basic, "base64").toString().split(":");
    return sessions.get(session) ?? (isPassword(user, password) ? user : undefined);
  }

  async function answer(request: IncomingMessage): Promise<[number, OutgoingHttpHeaders?]> {
    if (request.url === "/api/user/login") {
      const { username, password } = (await json(request)) as Record<
        "username" | "password",
        string
      >;
      if (!isPassword(username, password)) return [401];
      const session = randomUUID();
      sessions.set(session, username);
      return [200, { "Set-Cookie": `tinyauth-session=${session}` }];
    }
    if (request.url !== "/api/auth/traefik") return [200];
    const { authorization = "", "x-forwarded-host": host } = request.headers;
    const user = userOf(request);
    if (user === undefined) return [401];
    if (!isAllowed(variables, String(host), user)) return [403];
    return [200, { "Remote-User": user, authorization }];
  }

  return (request, response) =>
    void answer(request).then(([status, headers]) => response.writeHead(status, headers).end());
}
