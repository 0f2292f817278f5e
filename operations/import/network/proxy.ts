import type { Source } from "../source";

/** Requests that a proxy sent to a container. */
export interface Route {
  /** Its old name, such as `notes.example.com`; empty if the files do not say. */
  readonly domain: string;
  readonly path: string;
  readonly strips?: boolean | undefined;
  readonly port: number | undefined;
  readonly isHttps?: boolean | undefined;
  /** The setting that restricted access, such as a middleware for basic auth. */
  readonly guard?: string | undefined;
}

const labelsOf = ({ labels, deploy }: Source) => Object.entries({ ...labels, ...deploy.labels });

/** Middlewares of Traefik that do not restrict access. */
const harmless =
  /^traefik\.http\.middlewares\.([^.]+)\.(redirect\w+|headers|compress|buffering|retry|ratelimit|\w+prefix\w*|replacepath\w*)\b/i;

/** A middleware that is defined elsewhere, but whose name shows that it only redirects to HTTPS. */
const toHttps = /^(redirect[-_]?(to[-_]?)?https|https[-_]?redirect)(@|$)/i;

/** Labels that this file reads, or that have no effect. Any other label gets a note. */
const known =
  /^(traefik\.(enable|docker\.network)$|traefik\.http\.routers\.[^.]+\.(rule|entrypoints|tls|service|middlewares|priority)|traefik\.http\.services\..*\.server\.(port|scheme)$|traefik\..*\.(stripprefix|redirectscheme)\.|caddy(_\d+)?(\.reverse_proxy)?$|org\.opencontainers\.|io\.containers\.autoupdate|com\.centurylinklabs\.watchtower)/i;

/** `/api/*` and `/api/` are `/api`. */
export const prefixOf = (path: string): string => path.replace(/\/?\*?$/, "") || "/";

/** `notes.example.com` for Caddy's address `https://notes.example.com:443`. */
export const domainIn = (address: string): string => address.replaceAll(/^\w+:\/\/|:\d+$/g, "");

/** The arguments of a matcher in a rule of Traefik. */
const matched = (rule: string, matcher: string): string[] =>
  [...rule.matchAll(new RegExp(String.raw`(?<!!)\b${matcher}(?:\((.*?)\)|:([^;]*))`, "g"))].flatMap(
    ([, list, old]) => (list ?? old)?.match(/[^\s,`"']+/g) ?? [],
  );

const or = <T>(list: readonly T[], fallback: T) => (list.length > 0 ? list : [fallback]);

function traefikRoutes(source: Source, all: readonly Source[]): Route[] {
  const own = labelsOf(source).map(([key, value]) => [key.toLowerCase(), value] as const);
  const get = (end: string) => own.find(([key]) => key.endsWith(end.toLowerCase()))?.[1];
  const rules = own.filter(([key]) => /^traefik\.(?!tcp|udp).*\.rule$/.test(key));
  const isServed = own.some(([key]) => /^traefik\.http\.(routers|services)/.test(key));
  return (isServed ? or(rules, ["", ""]) : rules).flatMap(([key, rule]) => {
    const router = (name: string) => get(key.replace(/rule$|^$/, name)) ?? "";
    const server = (name: string) =>
      get(`.${router("service").replace(/@.*/, "")}.loadbalancer.server.${name}`) ??
      own.find(([one]) => one.startsWith("traefik.http.") && one.endsWith(`.server.${name}`))?.[1];
    const used = router("middlewares").split(/[\s,@]+/);
    const strips = all
      .flatMap(labelsOf)
      .some(([one]) => used.includes(/\.([^.]+)\.stripprefix\./i.exec(one)?.[1] ?? "."));
    const port = Number(server("port") ?? get("traefik.port")) || undefined;
    // `Host(a) || Host(b) && Path(c)` has two parts, `(Host(a) || Host(b)) && Path(c)` one.
    const parts = /\(\s*Host\([^)]*\)\s*\|\|/.test(rule)
      ? [rule]
      : rule.split(/\|\|[\s(]*(?=Host)/);
    return parts.flatMap((part) =>
      or(matched(part, "Host"), "").flatMap((domain) =>
        or(matched(part, "Path(?:Prefix)?"), "/").map((path) => ({
          domain,
          path: prefixOf(path.replace(/\{.*/, "")),
          strips,
          port,
          isHttps: server("scheme") === "https",
        })),
      ),
    );
  });
}

/** The routes that a container's labels or variables request from Traefik, Caddy or nginx-proxy. */
export function labelledRoutes(source: Source, all: readonly Source[]): Route[] {
  const { VIRTUAL_HOST, VIRTUAL_PORT, VIRTUAL_PROTO, VIRTUAL_PATH, VIRTUAL_DEST } =
    source.environment;
  const labels = new Map(labelsOf(source));
  for (const key of [...labels.keys()].filter((one) => !known.test(one))) {
    if (/^traefik\.(tcp|udp)/.test(key)) {
      source.note("labels", "routes for TCP and UDP are gone: set `ports` and `address`", "stops");
    } else if (/^(traefik|caddy|ofelia)/.test(key)) {
      const kind = key.split(".", key.startsWith("traefik.") ? 5 : 1).join(".");
      source.note("labels", `not carried over: ${kind}`);
    } else source.note("labels", "those for other tools are not carried over", "minor");
  }
  if (labels.get("traefik.enable") === "false") return [];
  const ofCaddy = [...labels].flatMap(([key, sites]) => {
    const [, to = ""] =
      [...labels].find(([one]) => one.startsWith(`${key}.`) && one.endsWith("reverse_proxy")) ?? [];
    return (/^caddy(_\d+)?$/.test(key) ? sites.split(/[\s,]+/) : []).map((site) => ({
      domain: domainIn(site),
      path: prefixOf(/^\/\S*/.exec(to)?.[0] ?? "/"),
      port: Number(/upstreams(?: https?)? (\d+)/.exec(to)?.[1]) || undefined,
      isHttps: to.includes("upstreams https"),
    }));
  });
  const ofNginx = (VIRTUAL_HOST?.split(/\s*,\s*/) ?? []).map((domain) => ({
    domain,
    path: prefixOf(VIRTUAL_PATH ?? "/"),
    strips: VIRTUAL_DEST === "/",
    port: Number(VIRTUAL_PORT) || undefined,
    isHttps: VIRTUAL_PROTO === "https",
  }));
  return [traefikRoutes(source, all), ofCaddy, ofNginx].find((one) => one.length > 0) ?? [];
}

/** Reduces routes to what one app can have: one port, and the same paths at each name. */
export function servedOf(routes: readonly Route[], { note }: Source) {
  const first = routes.find(({ path }) => path === "/") ?? routes[0];
  if (first === undefined) return undefined;
  const strips = (one: Route) => one.strips === true && one.path !== "/";
  const alike = routes.filter((one) => one.port === first.port && strips(one) === strips(first));
  const pathsAt = (domain: string) => {
    const paths = alike.flatMap((one) => (one.domain === domain ? one.path : []));
    return paths.includes("/") ? ["/"] : [...new Set(paths)].sort();
  };
  const paths = pathsAt(first.domain);
  const served = alike.filter(({ domain }) => pathsAt(domain).join() === paths.join());
  for (const { domain, path, port = "?" } of routes.filter((one) => !served.includes(one))) {
    const fix = "list it in `ports`, and set `address`";
    note("labels", `${domain}${path} no longer leads to port ${port}: ${fix}`, "stops");
  }
  const domains = [...new Set(served.map(({ domain }) => domain.toLowerCase()))];
  return { ...first, strips: strips(first), domains, paths };
}

/** How a proxy served a pod. */
export type Proxied = NonNullable<ReturnType<typeof servedOf>>;

/** Returns a function that finds what restricted access to a container of the project. */
export function guardsOf(sources: readonly Source[]) {
  const open = new Set(sources.flatMap(labelsOf).flatMap(([key]) => harmless.exec(key)?.[1] ?? []));
  const paths = new Set(sources.flatMap(labelsOf).flatMap(([, one]) => matched(one, "Path\\w*")));
  const isGuard = (list: string) =>
    list
      .split(",")
      .map((one) => one.trim())
      .some((one) => one !== "" && !open.has(one.replace("@docker", "")) && !toHttps.test(one));
  const ofAll = sources.some(({ command, service }) => {
    const atEntry = /entrypoints\.\S+\.middlewares[= ](\S+)/i.exec(command?.join(" ") ?? "")?.[1];
    return isGuard(atEntry ?? "") || JSON.stringify(service.values).includes("/etc/nginx/htpasswd");
  });
  /** The label or setting that restricted access. A label that might have done so counts. */
  return (source: Source): string | undefined => {
    const guard = labelsOf(source).find(([key, value]) => {
      if (/\.routers\..*\.middlewares$/i.test(key)) return isGuard(value);
      if (/\.rule$/i.test(key)) {
        // Excluding a path restricts nothing if another container serves that path.
        const rule = value.replaceAll(/!(Path\w*\(.*?\))/g, (all, path: string) =>
          paths.has(matched(path, "Path\\w*")[0] ?? "") ? "" : all,
        );
        return /ClientIP|Header|PathRegexp|Path\w*\([^)]*\{|Method|Query|!/.test(rule);
      }
      const isOfRoute = /^traefik\.http\.(routers|services)\.|^org\./.test(key);
      if (isOfRoute || harmless.test(key)) return key.endsWith(".tls.options");
      return /auth|allow|whitelist|sso|^caddy.*(_ip|import|handle|route|respond|abort)/i.test(key);
    });
    if (source.environment["NETWORK_ACCESS"] === "internal") return "NETWORK_ACCESS";
    return guard?.[0] ?? (ofAll ? "the proxy's own settings" : undefined);
  };
}
