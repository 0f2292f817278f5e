// Who can reach what. The rows come from the same routes as Traefik's objects and the login's rules.
import { charts } from "../../catalogue/charts";
import { directTunnels } from "../../config/apps/tunnels";
import { enabledApps } from "../../config/apps/schema";
import type { Config } from "../../config/schema";
import { openPorts } from "../app/renderNetwork";
import type { AppPort } from "../../catalogue/network";
import { pathsIn } from "../ingress/openPaths";
import { hostName, type Route } from "../ingress/route";
import { mediaAppSettings } from "../media/mediaSettings";
import { ownAppSpec } from "../ownApps/spec";
import { allowedUsers } from "../platform/login/rules";
import { withoutGatedAddresses } from "../../config/rules/gate";
import { servedRoutes } from "./routes";
import { statusPageRoute } from "../ops/statusPage";
import { doorsOf, hasDoor } from "../../config/rules/doors";
import { appsUsing } from "../../config/derived";
import { stackApps } from "../../config/apps/stackApps";

/** One way to an app. */
export interface AccessRow {
  readonly app: string;
  /** A DNS name with its path, or an address with its ports. */
  readonly place: string;
  /** What is reached from the Internet is reached from home too. */
  readonly from: "home" | "Internet";
  /** The type of the gate. `own`: the app has a login. `none`: Bramble knows of none. */
  readonly login: "none" | "own" | Config["platform"]["ingress"]["authentication"]["type"];
  /** The users of Bramble's logins who get in. Unset: Bramble does not decide that. */
  readonly users?: readonly string[] | undefined;
  /** The gate guards all paths but these. */
  readonly openPaths?: readonly string[];
  /** The gate guards only these paths. */
  readonly gatedPaths?: readonly string[];
}

function usersOf({ platform }: Config, route: Route): string[] | undefined {
  const { type, user, users } = platform.ingress.authentication;
  if (route.authentication === "gate")
    return { basic: [user], users: allowedUsers(route, users), forward: undefined }[type];
  if (type !== "users") return undefined;
  if (route.hasOidc) return users.map(({ name }) => name);
  // Grafana and Argo CD accept the login page besides their own login.
  if (route.namespace === charts.kubePrometheusStack.namespace) return allowedUsers({}, users);
  return route.namespace === charts.argoCd.namespace ? allowedUsers(route, users) : undefined;
}

/** Whether visitors can arrive at all. A stopped tunnel brings none. */
const isOpen = ({ network, apps }: Config): boolean =>
  hasDoor(doorsOf({ network, apps: enabledApps(apps) }));

function routeRow(config: Config, route: Route): AccessRow {
  const { authentication, keyedPaths = [], openPaths, gatedPaths } = route;
  const gate = config.platform.ingress.authentication.type;
  const keyed = keyedPaths.map(({ path, type }) => (type === "Exact" ? `exactly ${path}` : path));
  return {
    app: route.pods.labels["app.kubernetes.io/name"] ?? route.host,
    place: hostName(route, config.network) + (route.path ?? ""),
    from: route.isPublic && isOpen(config) ? "Internet" : "home",
    login: ({ gate, own: "own", public: route.hasOidc ? "own" : "none" } as const)[authentication],
    users: usersOf(config, route),
    ...(authentication === "gate" &&
      (gatedPaths
        ? { gatedPaths: pathsIn(route, gatedPaths) }
        : { openPaths: [...new Set([...keyed, ...pathsIn(route, openPaths)])] })),
  };
}

/** The ports that are open at an address, which Traefik and its gate do not see. */
function addressRows(config: Config): AccessRow[] {
  const { apps, media, hosts, network, ops } = withoutGatedAddresses(config);
  const rows = (
    app: string,
    address: string | undefined,
    ports: readonly Omit<AppPort, "name">[],
    login: AccessRow["login"] = "none",
  ): AccessRow[] =>
    (address === undefined ? [] : ports).map(({ number, protocol }) => {
      const place = `${address ?? ""}:${number}${protocol === "UDP" ? "/udp" : ""}`;
      return { app, place, from: "home", login };
    });
  return [
    ...(media.enabled ? mediaAppSettings(media) : []).flatMap(({ spec, route }) => {
      const [web, others] = [openPorts(spec).slice(0, 1), openPorts(spec).slice(1)];
      return [
        ...rows(spec.name, spec.address, web, route.authentication === "own" ? "own" : "none"),
        ...rows(spec.name, spec.address, others),
      ];
    }),
    ...Object.entries(enabledApps(apps)).flatMap(([app, row]): AccessRow[] => {
      const host = hosts.find(({ name }) => name === row.node)?.address ?? row.node ?? "";
      const onHost = { app, place: `${host}:*`, from: "home", login: "none" } as const;
      return [
        ...rows(app, row.address, openPorts(ownAppSpec(apps, app, row))),
        ...(row.hostNetwork ? [onHost] : []),
      ];
    }),
    ...rows("status-page", ops.statusPage.enabled ? ops.statusPage.address : undefined, [
      { number: statusPageRoute.pods.port },
    ]),
    ...rows("name-server", network.dnsAddress, [{ number: 53 }, { number: 53, protocol: "UDP" }]),
  ];
}

/** Every name and address of a stack file, first those on the Internet. */
export function accessTable(config: Config): AccessRow[] {
  const { users, otherHosts = [] } = config.platform.ingress.authentication;
  const routed = servedRoutes(config).map((route) => routeRow(config, route));
  const others = otherHosts
    .filter((name) => routed.every(({ place }) => place !== name))
    .map((place): AccessRow => ({
      app: "-",
      place,
      from: "home",
      login: "users",
      users: allowedUsers({}, users),
    }));
  const tunnelled = directTunnels(stackApps(config)).flatMap(({ name, apps, reachesHome }) =>
    [...apps, ...(reachesHome ? ["any"] : [])].map((app): AccessRow => ({
      app,
      place: `the tunnel in ${name}`,
      from: "Internet",
      login: "none",
    })),
  );
  // Oathkeeper calls the apps that use it directly, so its rules apply there and not their gate.
  const proxied = routed
    .filter(({ app }) => app === "oathkeeper")
    .flatMap((gateway) => appsUsing(config, "oathkeeper").map((app) => ({ ...gateway, app })));
  const all = [...routed, ...proxied, ...others, ...tunnelled, ...addressRows(config)];
  return ["Internet", "home"].flatMap((from) => all.filter((row) => row.from === from));
}
