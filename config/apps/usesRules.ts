// Warns where one app names another, but the network policies open no connection. These are only
// warnings, because earlier releases accepted such stack files.
import { secretVariables, variablesOf } from "./container";
import { impliedPorts } from "./dumps";
import {
  appPath,
  containerPath,
  containersOf,
  enabledApps,
  type OwnAppConfig,
  shareNetwork,
} from "./schema";
import { kindOfImage } from "./databaseImages";
import { problem, type Problems, valueAt } from "../problems/problems";
import { isProxy } from "./programs";
import { databaseServers, programOf } from "../../catalogue/databases";
import type { Config } from "../schema";
import { calledNames, webNamesOf } from "./webNames";
import { spelledLike } from "../problems/unknownKeys";
import { stackApps } from "./stackApps";
import { calls, mediaAppNames, mediaApps, variablesFor } from "../../catalogue/media/mediaApps";

/** Why an entry of `uses` opens no connection, with the fix; undefined if it opens one. */
function whyClosed(config: Config, caller: OwnAppConfig, used: string) {
  const apps = stackApps(config);
  const row = Object.hasOwn(apps, used) ? apps[used] : undefined;
  if (row === undefined) return undefined;
  if (!row.enabled) return `is stopped: set apps.${used}.enabled to true if it is needed`;
  if (shareNetwork(caller, row)) return undefined;
  if (row.schedule !== undefined) return "runs on a schedule, and has no port: remove this entry";
  if ([row.port ?? [], Object.keys(row.ports), impliedPorts(used, row)].flat().length === 0) {
    const kind = kindOfImage(row.image);
    const port = kind === undefined ? "<its port>" : databaseServers[kind].port;
    return `has no port, so nothing is opened: add \`ports: { main: ${port} }\` to apps.${used}, or \`port\` for HTTP`;
  }
  return row.hostNetwork && config.cluster.source === "existing" && !caller.lan
    ? "is at its host's address, which Bramble does not know on an existing cluster: set `lan: true` here"
    : undefined;
}

/** The host of a URL or of `host:port`, without the domain of the apps' Services. */
const hostIn = (text: string): string | undefined =>
  /^(?:[\w+:]+:\/\/(?:[^/]*@)?|(?=[^/]*:\d+$))([a-z][a-z0-9-]*)(?:\.(?:apps|media)(?:\.svc(?:\.cluster\.local)?)?)?(?::\d+)?(?:[/?]|$)/.exec(
    text,
  )?.[1];

const hasAlias = ({ patch }: OwnAppConfig, host: string) =>
  JSON.stringify(patch?.["hostAliases"] ?? []).includes(`"${host}"`);

/** Warns of variables that name an app which the network policies do not let this app call. */
function* variableWarnings(config: Config, name: string, row: OwnAppConfig): Problems {
  const apps = stackApps(config);
  const neighbours = Object.values(apps).filter((other) => shareNetwork(row, other));
  const isOwn = (host: string) =>
    [name, ...row.uses, ...neighbours.flatMap(({ aliases }) => aliases)].includes(host) ||
    (row.shipped !== undefined && calls(name, host)) ||
    hasAlias(row, host);
  for (const [sidecar, { environment }] of containersOf(row)) {
    for (const [variable, text] of Object.entries(variablesOf(environment))) {
      const host = hostIn(text) ?? (/HOST(NAME)?$/.test(variable) ? text : "");
      const other = Object.hasOwn(apps, host) ? apps[host] : undefined;
      if (other === undefined || neighbours.includes(other) || isOwn(host)) continue;
      if (row.hostNetwork || (row.lan && (other.hostNetwork || other.address))) continue;
      yield problem(
        `${containerPath(name, sidecar, row)}.environment.${variable}`,
        `names the app ${host}, which ${name} may not call: add ${host} to ${appPath(name, row)}.uses`,
      );
    }
  }
}

/** Warns of a `$(RADARR_API_KEY)` that Kubernetes would pass on as it stands. */
function* referenceWarnings(name: string, row: OwnAppConfig): Problems {
  for (const [sidecar, container] of containersOf(row)) {
    const own = Object.keys({ ...container.environment, ...secretVariables(container) });
    for (const [variable, text] of Object.entries(variablesOf(container.environment))) {
      const [, wanted = "", prefix = ""] = /(?<!\$)\$\((([A-Z]+)_\w+)\)/.exec(text) ?? [];
      const app = mediaAppNames.find((one) => one === prefix.toLowerCase());
      if (app === undefined || app === name || own.includes(wanted)) continue;
      const { url, plain, secrets } = variablesFor(mediaApps[app]);
      const known = [url, ...Object.keys(plain), ...secrets.map(([one]) => one)];
      if (known.includes(wanted) && row.uses.includes(app)) continue;
      const fix = known.includes(wanted)
        ? `add ${app} to ${appPath(name, row)}.uses`
        : `${app} gives ${known.join(", ")}`;
      yield problem(
        `${containerPath(name, sidecar, row)}.environment.${variable}`,
        `${name} has no variable ${wanted}: ${fix}`,
      );
    }
  }
}

/** The hosts of all HTTPS and secure WebSocket URLs in a text that lead to Traefik's port. */
const webHostsIn = (text: string): string[] =>
  [...text.toLowerCase().matchAll(/(?:https|wss):\/\/(?:[^/\s@,?#]*@)?([\w.-]+)(:\d+)?/g)].flatMap(
    ([, host = "", port = ":443"]) => (port === ":443" ? host : []),
  );

const linkVariable =
  /^((APP|BASE|SERVER|WEB)_?)?URL$|(SITE|ROOT|PUBLIC|EXTERNAL|FRONTEND|REDIRECT|CALLBACK)_?UR[LI]$|ORIGINS?$/;

/** Warns of variables with the web name of another app, if that name may not lead to it. */
function* webNameWarnings(config: Config, name: string, row: OwnAppConfig): Problems {
  // A tunnel may use nothing, and its settings name what it publishes.
  if (row.tunnel) return;
  const rows = enabledApps(stackApps(config));
  const served = new Set([
    ...Object.keys(rows),
    ...Object.values(rows).flatMap(({ uses }) => uses),
  ]);
  // Most apps know their own URL only to write links.
  const fine = [...webNamesOf(config, name), ...calledNames(config, row)];
  // The same goes for the URL of their proxy. Using that app may keep an update from being undone.
  const isInFront = (used: string) => {
    const other = Object.hasOwn(rows, used) ? rows[used] : undefined;
    if (other === undefined) return false;
    return (
      other.uses.includes(name) || (isProxy(programOf(other.image)) && shareNetwork(other, row))
    );
  };
  for (const [sidecar, { environment }] of containersOf(row)) {
    for (const [variable, text] of Object.entries(variablesOf(environment))) {
      const hosts = [...webHostsIn(text), ...(/HOST(NAME)?$/.test(variable) ? [text] : [])];
      for (const host of new Set(hosts)) {
        if (fine.includes(host) || hasAlias(row, host)) continue;
        const owners = [...served].filter((used) => webNamesOf(config, used).includes(host));
        const isOwnUrl = linkVariable.test(variable) && owners.some(isInFront);
        if (owners.length > 0 && !isOwnUrl)
          yield problem(
            `${containerPath(name, sidecar, row)}.environment.${variable}`,
            `names ${host}: unless only browsers go there, add ${owners.join(" or ")} to ${appPath(name, row)}.uses`,
          );
      }
    }
  }
}

/** Warns of a network with only one member, if its name looks like a misspelling of another. */
function* networkWarnings(config: Config, name: string, row: OwnAppConfig): Problems {
  const others = Object.values(stackApps(config)).flatMap((other) =>
    other === row ? [] : other.networks,
  );
  for (const [index, network] of row.networks.entries()) {
    // Names such as `net1` and `net2` are alike on purpose.
    const meant =
      others.includes(network) || /\d/.test(network) ? undefined : spelledLike(network, others);
    if (meant !== undefined && !row.networks.includes(meant))
      yield problem(
        `${appPath(name, row)}.networks[${index}]`,
        `no other app is in ${network}: did you mean \`${meant}\`?`,
      );
  }
}

/** Warns of an app that calls a web name, if Bramble does not know the address for it. */
function* addressWarnings(config: Config, name: string, row: OwnAppConfig): Problems {
  if (config.network.ingressAddress !== undefined) return;
  const named = containersOf(row)
    .flatMap(([, { environment }]) => Object.values(variablesOf(environment)))
    .flatMap(webHostsIn)
    .concat(calledNames(config, { ...row, uses: [] }));
  const host = calledNames(config, row).find((one) => named.includes(one) && !hasAlias(row, one));
  if (host !== undefined)
    yield problem(
      appPath(name, row),
      `finds ${host} only if the hosts' DNS server knows that name: set network.ingressAddress to Traefik's address`,
    );
}

function* gatewayWarnings({ apps, services }: Config): Problems {
  for (const [index, rule] of services.oathkeeper.rules.entries()) {
    const host = hostIn(String(valueAt(rule, ["upstream", "url"]))) ?? "";
    if (Object.hasOwn(apps, host) && apps[host]?.uses.includes("oathkeeper") === false)
      yield problem(
        `services.oathkeeper.rules[${index}].upstream.url`,
        `${host} does not let Oathkeeper in: add oathkeeper to apps.${host}.uses`,
      );
  }
}

/** Warns of entries of `uses`, variables, networks and Oathkeeper rules that lead nowhere. */
export function* usesWarnings(config: Config): Problems {
  for (const [name, row] of Object.entries(enabledApps(stackApps(config)))) {
    for (const [index, used] of row.uses.entries()) {
      const why = whyClosed(config, row, used);
      if (why !== undefined)
        yield problem(`${appPath(name, row)}.uses[${index}]`, `${used} ${why}`);
    }
    yield* variableWarnings(config, name, row);
    yield* referenceWarnings(name, row);
    yield* webNameWarnings(config, name, row);
    yield* addressWarnings(config, name, row);
    yield* networkWarnings(config, name, row);
  }
  yield* gatewayWarnings(config);
}
