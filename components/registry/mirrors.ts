import type { Registries } from "../k3s/registries";
import { withoutAlias } from "./imageName";
import type { Logins } from "./logins";
import { NoImage } from "./manifests";
import { Missing, problemOf, type Repository, repositoryAt } from "./repository";
import { registryUrl } from "./requests";

/** Asks a repository's servers in turn, until one answers. The error names the problem of each. */
export type AskRepository = <T>(question: (repository: Repository) => Promise<T>) => Promise<T>;

function rewritten(repository: string, rules: Readonly<Record<string, string>>): string {
  const names = Object.entries(rules).map(([pattern, name]) =>
    // Go also writes a group as `${1}`.
    repository.replace(new RegExp(pattern), name.replaceAll(/\$\{(\d)\}/g, "$$0$1")),
  );
  return names.find((name) => name !== repository) ?? repository;
}

/**
 * Reaches repositories as the hosts do: their mirrors in order, then the registry itself.
 *
 * @param stackLogins called only for a server with `auth: true`, because it needs the passphrase.
 */
export function repositoriesOf(
  { mirrors, configs }: Registries,
  stackLogins: () => Promise<Logins>,
  signal?: AbortSignal,
) {
  let decrypted: Promise<Logins> | undefined;
  /**
   * Servers that timed out, with the message. They are skipped, so that later requests do not wait
   * too.
   */
  const timedOut = new Map<string, string>();
  const answered = new Set<string>();

  async function open(url: URL, repository: string): Promise<Repository> {
    const host = withoutAlias(url.host);
    const key = [host, url.host].find((name) => Object.hasOwn(configs, name)) ?? "*";
    const login = configs[key]?.auth ? (await (decrypted ??= stackLogins()))[key] : undefined;
    const logins = login && { [host]: login };
    const loginFix = login && "check the secret registryCredentials";
    return repositoryAt({ url, repository, logins, loginFix, tls: configs[key], signal });
  }

  return (host: string, repository: string): AskRepository => {
    const { endpoints = [], rewrite = {} } = mirrors[host] ?? mirrors["*"] ?? {};
    const servers = endpoints.map((endpoint): [URL, string] => {
      const url = new URL(endpoint);
      url.pathname = url.pathname.replace(/\/$/, "") || "/v2";
      // `ns` tells a mirror of several registries which one is meant.
      if (url.host !== host) url.searchParams.set("ns", host);
      return [url, rewritten(repository, rewrite)];
    });
    if (!servers.some(([url]) => url.host === host)) servers.push([registryUrl(host), repository]);
    const opened: Repository[] = [];
    return async (question) => {
      const problems: string[] = [];
      let isGone = false;
      for (const [at, [url, name]] of servers.entries()) {
        let problem = timedOut.get(url.host);
        try {
          if (problem === undefined) {
            const answer = await question((opened[at] ??= await open(url, name)));
            answered.add(url.host);
            return answer;
          }
        } catch (error) {
          ({ problem } = problemOf(withoutAlias(url.host), error));
          isGone ||= error instanceof Missing || error instanceof NoImage;
          // After a timeout, keep trying only the last server, and only if it has answered before.
          const maySkip = at < servers.length - 1 || !answered.has(url.host);
          if (error instanceof Error && error.name === "TimeoutError" && maySkip)
            timedOut.set(url.host, problem);
        }
        problems.push(problem);
      }
      throw new (isGone ? Missing : Error)(problems.join("; "));
    };
  };
}
