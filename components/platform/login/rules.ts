import type { Config } from "../../../config/schema";
import { hostName, type Route } from "../../ingress/route";
import { checksum } from "../../shared/checksum";

export type LoginUsers = Config["platform"]["ingress"]["authentication"]["users"];

/** What the login page needs to know of a route behind the gate. */
export type GatedRoute = Pick<Route, "host" | "name" | "users">;

/** The names of the users whom the login page lets into a route. */
export function allowedUsers({ users: named }: Pick<Route, "users">, users: LoginUsers): string[] {
  return users
    .filter(({ name, role }) => role === "admin" || (named?.includes(name) ?? role === "user"))
    .map(({ name }) => name);
}

/**
 * The name of a rule or a client in the server's variables, which must be one word. The server also
 * applies a rule to any host that begins with that word, which the checksum prevents.
 */
export const wordFor = (name: string): string =>
  `${name.replaceAll(/-|\..*/g, "")}${checksum({ name })}`.toUpperCase();

/**
 * The login server's rules, as its variables. It refuses a host that has no rule, because Traefik
 * accepts spellings of a name that the login server does not recognize, such as `[name]`.
 */
export function ruleVariables(routes: readonly GatedRoute[], users: LoginUsers, domain: string) {
  const byName = new Map(routes.map((route) => [hostName(route, { domain }), route]));
  // The rules are sorted, because the server restarts when the order of its variables changes.
  const rules = [...byName]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([name, route]) => {
      const word = wordFor(name);
      return [
        [`TINYAUTH_APPS_${word}_CONFIG_DOMAIN`, name],
        [`TINYAUTH_APPS_${word}_USERS_ALLOW`, allowedUsers(route, users).join(",")],
      ] as const;
    });
  return { TINYAUTH_AUTH_ACLS_POLICY: "deny", ...Object.fromEntries(rules) };
}
