import { mentionsOf, textsOf } from "./network/mentions";
import type { Project } from "./model";
import type { Note } from "./notes";
import { guardsOf, labelledRoutes, type Route } from "./network/proxy";
import { certificatesOf, forwardsOf } from "./network/proxyFiles";
import { type Ask, askYesNo } from "./questions";
import { hostNames, linkExtraHosts, programOf, type Source, sourceOf } from "./source";

/** Programs that manage Docker itself, and what replaces each of them in Bramble. */
const helpers: readonly (readonly [program: RegExp, instead: string])[] = [
  [/^(watchtower|diun|wud|whats-up-docker|ouroboros)$/, "`bramble apps update` finds new versions"],
  [/^((docker-)?autoheal|deunhealth|docker-gc.*)$/, "the cluster looks after containers"],
  [/^(portainer(-[ce]e)?|dockge|dozzle|yacht|cadvisor)$/, "see `bramble apps list` and `logs`"],
  [/socket-proxy$/, "there is no socket to pass on"],
  [/^docker-volume-backup$/, "Bramble backs up volumes"],
  [/^(ofelia|chadburn)$/, "write each of its jobs as an app with `schedule`"],
  [
    /^(nginx-proxy|docker-gen|caddy-docker-proxy|traefik-certs-dumper|(acme|.*proxy)-companion)$/,
    "Bramble's Traefik has the routes and certificates",
  ],
];

function helperOf(source: Source, hasRoutes: boolean): string | undefined {
  const callsDocker = /(docker|podman)\.sock|providers.docker/i.test(
    JSON.stringify(source.service),
  );
  const isProxy =
    programOf(source) === "traefik"
      ? callsDocker || hasRoutes
      : callsDocker && hasRoutes && /proxy|nginx|caddy|traefik/.test(source.name);
  const found = helpers.find(([program]) => program.test(programOf(source)));
  return (found ?? (isProxy ? helpers.at(-1) : undefined))?.[1];
}

/** Whether a proxy needs a certificate for its own name, which it cannot get behind Traefik. */
function needsCertificate(proxy: Source, renewers: readonly Source[]): boolean {
  const paths = certificatesOf(proxy);
  const names = Object.values(proxy.environment).filter((one) => /^\w[\w-]*\.\w/.test(one));
  const isProxy = paths.length > 0 || /nginx|httpd|proxy|gate/.test(proxy.name + proxy.image);
  return (
    isProxy &&
    !renewers.includes(proxy) &&
    proxy.ports.some(({ target, published }) => target === 443 || published === "443") &&
    (renewers.length > 0 ||
      JSON.stringify([paths, proxy.volumes]).includes("letsencrypt") ||
      names.some((name) => paths.join().includes(name)))
  );
}

/** The targets in a proxy's configuration, each with its container if that is in the project. */
function targetsOf(proxy: Source, all: readonly Source[]) {
  const names = hostNames(all);
  return forwardsOf(proxy).map(({ to, ...route }) => {
    const [, scheme, host = "", port = scheme === "https" ? "443" : "80"] =
      /^(?:(\w+):\/\/)?([\w.-]*)(?::(\d+))?$/.exec(to ?? "") ?? [];
    const isHost =
      /^host\.\w+\.internal$/.test(host) ||
      (proxy.network_mode === "host" && /^(|localhost|127\.0\.0\.1)$/.test(host));
    const inner = (one: Source) =>
      isHost ? one.ports.find(({ published }) => published === port)?.target : undefined;
    const target = all.find((one) => inner(one) ?? names.get(one)?.includes(host));
    const onward = { port: (target && inner(target)) ?? Number(port), isHttps: scheme === "https" };
    return { to, target, route, onward };
  });
}

/**
 * Chooses the containers that move, and finds the routes to them.
 *
 * @param without the services that the user leaves out.
 */
export async function selectionOf(project: Project, without: readonly string[], ask: Ask) {
  const notes = new Map(
    project.services.map((service) => {
      const own: Note[] = [];
      return [sourceOf(service, own), own] as const;
    }),
  );
  const all = [...notes.keys()];
  linkExtraHosts(all);
  const routes = new Map(all.map((one) => [one, labelledRoutes(one, all)]));
  const hasLabels = [...routes.values()].flat().length > 0;
  const renewers = all.filter((one) => /certbot|^(acme\.sh|lego|dehydrated)$/.test(programOf(one)));
  const leftOut = new Set<Source>();
  const leaveOut = (source: Source, why: string) => {
    leftOut.add(source);
    notes.get(source)?.splice(0);
    source.note("image", `is left out, ${why}`);
  };
  const askToKeep = ({ name }: Source) =>
    askYesNo(ask, `${name}.keep`, `The cluster does the work of ${name}. Import it anyway?`, false);
  for (const source of all) {
    const instead = helperOf(source, hasLabels);
    const targets = targetsOf(source, all);
    const own = routes.get(source) ?? [];
    // A proxy that only forwards is replaced by Traefik: its certificates are for the old names,
    // and behind Traefik it cannot get new ones.
    const isEdge =
      own.length === 0 &&
      targets.some(({ route }) => route.isHttps ?? route.domain !== "") &&
      targets.some(({ target }) => target) &&
      targets.every(({ to, target, route }) => to && (target ?? route.path !== "/"));
    if (without.includes(source.name)) leaveOut(source, "as --without says");
    else if ((source.deploy.replicas ?? source.scale) === "0")
      leaveOut(source, "as it has no replicas");
    else if ((instead ?? isEdge) && !(await askToKeep(source))) {
      const routed = "as Bramble's Traefik has its routes now, without its headers and redirects";
      leaveOut(source, instead === undefined ? routed : `as it is a helper of Docker: ${instead}`);
      for (const one of isEdge ? renewers : []) leaveOut(one, "as Bramble gets the certificates");
    }
    if (leftOut.has(source)) {
      for (const { target, route, onward } of targets) {
        if (target) routes.get(target)?.push({ ...route, ...onward });
        else
          source.note("volumes", `${route.domain}${route.path} led to no container, and is gone`);
      }
    } else if (own.length === 0 && source.ports.length > 0) {
      const isHttps = targets.some(({ route }) => route.isHttps);
      const port = isHttps ? 443 : programOf(source) === "caddy" ? 80 : undefined;
      const sites = targets.filter(({ route }) => route.domain !== "" || isHttps);
      own.push(
        ...sites.map(({ route: { domain } }): Route => ({ domain, path: "/", port, isHttps })),
      );
      if (needsCertificate(source, renewers)) {
        const options = [source, ...renewers].map(({ name }) => `--without ${name}`).join(" ");
        source.note("image", `nobody makes its certificate here: import with ${options}`, "stops");
      } else if (
        targets.length === 0 &&
        /caddy|traefik|swag|proxy-manager|haproxy|cloudflared/.test(source.image)
      ) {
        const fix = `add --without ${source.name}, and give the apps a \`host\``;
        source.note("image", `this proxy may answer only to its old names: ${fix}`, "stops");
      }
    }
  }
  const sources = all.filter((one) => !leftOut.has(one));
  const mentions = mentionsOf(hostNames(all), sources.flatMap(textsOf));
  for (const { text, word, isHost } of [...leftOut].flatMap(mentions)) {
    const what = `${text.name || "its command"} names ${word}, which is left out: change that`;
    if (isHost) text.source.note("environment", what, "stops");
  }
  return { sources, routes, guardOf: guardsOf(all), notes: [...notes.values()] };
}
