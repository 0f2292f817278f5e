import { readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { run } from "../shared/run";
import { jsonAs } from "../../config/read/parseQuietly";
import { withoutAlias } from "./imageName";

export type Login = Readonly<Record<"username" | "password", string>>;

/** Logins by registry, such as `ghcr.io`, or by a path in it, such as `ghcr.io/me`. */
export type Logins = Readonly<Record<string, Login>>;

const authFile = z.object({
  auths: z.record(z.string(), z.object({ auth: z.string().optional() })).default({}),
  credHelpers: z.record(z.string(), z.string()).default({}),
  credsStore: z.string().optional(),
});
const helperAnswer = z.object({ Username: z.string().min(1), Secret: z.string() });

/** The files of `podman login` and `docker login`. A later one overrides an earlier one. */
function authFiles() {
  const { env } = process;
  return [
    join(env["XDG_CONFIG_HOME"] ?? join(homedir(), ".config"), "containers", "auth.json"),
    env["XDG_RUNTIME_DIR"] && join(env["XDG_RUNTIME_DIR"], "containers", "auth.json"),
    join(env["DOCKER_CONFIG"] ?? join(homedir(), ".docker"), "config.json"),
    env["REGISTRY_AUTH_FILE"],
  ].flatMap((file) => {
    try {
      return jsonAs(authFile, new TextDecoder().decode(readFileSync(file ?? ""))) ?? [];
    } catch {
      // Skip a missing file: public images need no login, and the error for a private one says to
      // log in.
      return [];
    }
  });
}

const registryPathOf = (key: string) => withoutAlias(key.replace(/^https?:\/\/([^/]*).*/, "$1"));

/** What `docker login` and `podman login` have saved in files. */
export function savedLogins(): Logins {
  const entries = authFiles().flatMap(({ auths }) => Object.entries(auths));
  return Object.fromEntries(
    entries.flatMap(([key, { auth = "" }]) => {
      const [username = "", ...rest] = Buffer.from(auth, "base64").toString().split(":");
      return username === "" ? [] : [[registryPathOf(key), { username, password: rest.join(":") }]];
    }),
  );
}

/** Returns the login for a repository. If several paths match, the longest one wins. */
export const loginAmong = (logins: Logins, host: string, repository: string): Login | undefined =>
  Object.entries(logins)
    .filter(([path]) => `${host}/${repository}/`.startsWith(`${path}/`))
    .sort(([a], [b]) => b.length - a.length)[0]?.[1];

/**
 * The answers of credential helpers are cached, because a keychain may ask for its password each
 * time.
 */
const helperAnswers = new Map<string, Promise<Login | undefined>>();

async function askHelper(helper: string, host: string): Promise<Login | undefined> {
  const input = host === "docker.io" ? "https://index.docker.io/v1/" : host;
  const answer = await run(`docker-credential-${helper}`, ["get"], { input, timeoutSeconds: 30 })
    // A config file that was copied from another computer may name a helper that is not installed
    // here.
    .catch(() => undefined);
  const found = answer?.code === 0 ? jsonAs(helperAnswer, answer.stdout) : undefined;
  return found && { username: found.Username, password: found.Secret };
}

/** The user's own login for a repository: from a credential helper, or else from a file. */
export async function savedLogin(host: string, repository: string): Promise<Login | undefined> {
  const helper = authFiles()
    .map(({ credHelpers, credsStore }) => {
      const [, own] =
        Object.entries(credHelpers).find(([key]) => registryPathOf(key) === host) ?? [];
      return own ?? credsStore;
    })
    .findLast(Boolean);
  const cacheKey = `${String(helper)} ${host}`;
  if (helper && !helperAnswers.has(cacheKey)) helperAnswers.set(cacheKey, askHelper(helper, host));
  return (await helperAnswers.get(cacheKey)) ?? loginAmong(savedLogins(), host, repository);
}
