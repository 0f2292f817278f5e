import { stringify } from "yaml";
import { imageReference, images } from "../../catalogue/images";
import { routeOf } from "../app/renderNetwork";
import type { AppSpec } from "../app/spec";
import { leastPrivilege } from "../shared/podSecurity";
import { type Check, type Endpoint, untraced } from "./endpoints";
import { opsNamespace } from "./blackbox";

const name = "status-page";
const port = 8080;

const headings: Readonly<Record<Endpoint["group"], string>> = {
  apps: "Apps",
  names: "Names",
  cluster: "Cluster",
  network: "Network",
};

/** Gatus does not start without an endpoint, so with nothing else to check it checks itself. */
const itself: Endpoint = {
  name,
  app: name,
  group: "cluster",
  check: { kind: "tcp", host: "127.0.0.1", port },
};

/** Gatus condition for the expected status codes. */
function statusCondition(codes: readonly number[]): string {
  return codes.length === 1
    ? `[STATUS] == ${String(codes[0])}`
    : `[STATUS] == any(${codes.join(", ")})`;
}

function gatusCheckOf(check: Check) {
  switch (check.kind) {
    case "http":
      return {
        url: check.url,
        ...(check.hostName === undefined ? {} : { headers: { Host: check.hostName, ...untraced } }),
        conditions: [statusCondition(check.statusCodes)],
        client: {
          timeout: "8s",
          insecure: !check.publicCertificate,
          "ignore-redirect": check.statusCodes.includes(302),
        },
      };
    case "tcp":
      return {
        url: `tcp://${check.host}:${String(check.port)}`,
        conditions: ["[CONNECTED] == true"],
      };
    case "ping":
      return { url: `icmp://${check.address}`, conditions: ["[CONNECTED] == true"] };
    case "dns":
      return {
        url: check.server,
        dns: { "query-name": check.name, "query-type": "A" },
        conditions: ["[DNS_RCODE] == NOERROR"],
      };
  }
}

/** What people see of the status page. */
export interface StatusPage {
  readonly title: string;
  /** A line above the endpoints. */
  readonly note?: string | undefined;
  /** URL of each web interface, by name: links at the top. */
  readonly links: Readonly<Record<string, string>>;
  /** LoadBalancer address. Default: reachable through the ingress only. */
  readonly address?: string | undefined;
}

/**
 * Configuration of Gatus. It keeps its history in memory only; Prometheus has the full history.
 *
 * @see https://github.com/TwiN/gatus#configuration
 */
export function statusPageConfig(
  rows: readonly Endpoint[],
  { title, note, links }: Omit<StatusPage, "address">,
) {
  return {
    web: { port },
    storage: { type: "memory" },
    ui: {
      title: `Status of ${title}`,
      header: title,
      ...(note !== undefined && { "dashboard-subheading": note }),
      buttons: Object.entries(links).map(([name, link]) => ({ name, link })),
      // Gatus puts all links in one line, which would be wider than the page.
      "custom-css": "nav { flex-wrap: wrap; justify-content: flex-end }",
    },
    endpoints: (rows.length > 0 ? rows : [itself]).map((row) => ({
      name: row.name,
      group: headings[row.group],
      interval: "1m",
      ...gatusCheckOf(row.check),
      // Do not expose internal addresses to people who only want to know whether Plex works.
      ui: { "hide-hostname": true, "hide-port": true, "hide-url": true, "hide-errors": true },
    })),
  };
}

/** The status page for users, which is their start page as well. */
export function statusPageService(rows: readonly Endpoint[], page: StatusPage): AppSpec {
  return {
    name,
    namespace: opsNamespace,
    component: "status-page",
    partOf: "ops",
    description: "What works and what does not",
    image: imageReference(images.gatus),
    environment: {
      GATUS_CONFIG_PATH: "/config/config.yaml",
      GATUS_LOG_LEVEL: "WARN",
      GOMEMLIMIT: "72MiB",
    },
    user: 65534,
    security: leastPrivilege,
    exclusive: true,
    ports: [{ name: "http", number: port }],
    health: { path: "/health" },
    // Gatus would take a single dollar sign in a URL for the start of a variable.
    files: { "/config/config.yaml": stringify(statusPageConfig(rows, page)).split("$").join("$$") },
    address: page.address,
    requests: { cpu: "5m", memory: "32Mi" },
    limits: { memory: "96Mi" },
  };
}

/** Route of the status page. It needs no login: everyone in the network may see it. */
export const statusPageRoute = routeOf(statusPageService([], { title: "", links: {} }), "status", {
  authentication: "public",
  needsNoCookies: true,
});
