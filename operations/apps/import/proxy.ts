import type { Source } from "./source";

/** What a container asks of Traefik, Caddy or nginx-proxy. */
export interface Proxied {
  /** Its old name, such as `notes.example.com`; empty if the proxy chose it. */
  readonly domain: string;
  readonly port: number | undefined;
  readonly isHttps: boolean;
}

const labelsOf = ({ labels, deploy }: Source) => Object.entries({ ...labels, ...deploy.labels });

/** Middlewares of Traefik that keep nobody out. */
const harmless =
  /^traefik\.http\.middlewares\.([^.]+)\.(redirect\w+|headers|compress|buffering|retry|\w+prefix\w*|replacepath\w*)\b/i;

/** Labels that are read here, or that only describe. */
const known =
  /^(traefik\.(enable|docker\.network)$|traefik\.http\.routers\.[^.]+\.(rule|entrypoints|tls|service|middlewares)|traefik\.http\.services\..*\.server\.(port|scheme)$|caddy(_\d+)?(\.reverse_proxy)?$|org\.opencontainers\.|io\.containers\.autoupdate|com\.centurylinklabs\.watchtower)/i;

/** The route of a container, if a proxy served it. */
export function proxiedOf(source: Source): Proxied | undefined {
  const { VIRTUAL_HOST, VIRTUAL_PORT, VIRTUAL_PROTO } = source.environment;
  const labels = labelsOf(source);
  const lines = labels.map(([key, value]) => `${key}=${value}`).join("\n");
  const find = (pattern: RegExp) => new RegExp(pattern, "im").exec(lines)?.[1];
  const left = labels.map(([key]) => key).filter((key) => !known.test(key));
  if (left.length > 0) source.note("labels", `not carried over: ${left.join(", ")}`);
  if (find(/^traefik\.enable=(false)/) !== undefined) return undefined;
  const domain =
    find(/^traefik\..*\.rule=.*?Host(?:\([`"]|:)([\w.-]+)/) ??
    find(/^caddy(?:_\d+)?=(?:\w+:\/\/)?([\w.-]*)/) ??
    VIRTUAL_HOST?.split(",")[0] ??
    find(/^traefik\.http\.(?:routers|services)()/);
  if (domain === undefined) return undefined;
  const routes = new Set(lines.match(/Host\(.*?\)|^caddy(_\d+)?(?==)/gm));
  if (routes.size > 1)
    source.note("labels", `an app has one \`host\`: only ${domain} is carried over`);
  const port =
    find(/^traefik\.(?:http\..*\.server\.)?port=(\d+)$/) ??
    find(/^caddy.*reverse_proxy=.*upstreams(?: https?)? (\d+)/) ??
    VIRTUAL_PORT;
  const scheme = find(/(?:\.server\.scheme=|upstreams )(https)/) ?? VIRTUAL_PROTO;
  return { domain, port: Number(port) || undefined, isHttps: scheme === "https" };
}

/** What a project says of the protection of all its containers. */
export function guardsOf(sources: readonly Source[]) {
  const open = new Set(sources.flatMap(labelsOf).flatMap(([key]) => harmless.exec(key)?.[1] ?? []));
  const isGuard = (list: string) =>
    list
      .split(",")
      .some((one) => one.trim() !== "" && !open.has(one.trim().replace("@docker", "")));
  const ofAll = sources.some(({ command, service }) => {
    const atEntry = /entrypoints\.\S+\.middlewares[= ](\S+)/i.exec(command?.join(" ") ?? "")?.[1];
    return isGuard(atEntry ?? "") || JSON.stringify(service.values).includes("/etc/nginx/htpasswd");
  });
  /** What kept people out of a container. In doubt, a label did. */
  return (source: Source): string | undefined => {
    const guard = labelsOf(source).find(([key, value]) => {
      if (/\.routers\..*\.middlewares$/i.test(key)) return isGuard(value);
      // A route to some paths kept the others closed.
      if (/\.rule$/i.test(key)) return /ClientIP|Header|Path|Method|Query|!/.test(value);
      const isOfRoute = /^traefik\.http\.(routers|services)\.|^org\./.test(key);
      if (isOfRoute || harmless.test(key)) return key.endsWith(".tls.options");
      return /auth|allow|whitelist|sso|^caddy.*(_ip|import|handle|route|respond|abort)/i.test(key);
    });
    if (source.environment["NETWORK_ACCESS"] === "internal") return "NETWORK_ACCESS";
    return guard?.[0] ?? (ofAll ? "the proxy's own settings" : undefined);
  };
}
