// Finds the port at which a container is certain to listen. A probe at a wrong port keeps an app
// from starting, and `expose` cuts off every port that it lacks, so any doubt means no port.
import { leadsTo, type Mention, type Mentions, needs, type Text } from "./mentions";
import { serverPort } from "./reach";
import type { Image } from "../images";
import type { Source } from "../source";
import { membersOf, type Pod } from "../translate/pods";
import { dataPrograms, processesOf } from "../../../catalogue/databases";

interface Context {
  readonly images: ReadonlyMap<Source, Image>;
  readonly mentions: Mentions;
  readonly files: readonly Text[];
}

const lineOf = ({ entrypoint, command }: Source) =>
  [entrypoint ?? [], command ?? []].flat().join(" ");

const startsServer = new RegExp(
  String.raw`^(-|$)|(^|-c |exec |[;&\n]\s*|entrypoint\.sh )(\S*/)?(${processesOf(dataPrograms)}|memcached|mosquitto)(\s|$)`,
);

/** Whether a container of a server's image runs that server, and not a client such as `pg_dump`. */
export const runsServer = (source: Source): boolean => startsServer.test(lineOf(source));

/** Whether anything is mounted where a program may find settings that move its port. */
const mountsAt = (source: Source, place: RegExp, { files }: Context) =>
  source.volumes.some(({ target }) => place.test(target)) ||
  files.some((one) => one.source === source && place.test(one.name));

/** The port of a database or cache. Mosquitto and the members of a cluster have further ones. */
function portOfServer(source: Source, image: string, context: Context) {
  const settings = [image, lineOf(source), ...Object.keys(source.environment)].join(" ");
  const mayHaveMore =
    /mosquitto|cluster|sentinel|repl|wsrep|galera|_TLS|EXTRA_FLAGS/i.test(settings) ||
    mountsAt(source, /\.co?nf$|\/(etc\/(mysql|my\.cnf)|conf\.d)|etc\/?$/, context);
  return runsServer(source) && !mayHaveMore ? serverPort(source, image) : undefined;
}

/** Other images with `fpm` in their names often have a web server, and FPM at a socket. */
const plainFpm =
  /^(docker\.io\/)?(((library\/)?[\w-]+|roundcube\/roundcubemail|kimai\/kimai2):([\w.-]*-)?fpm\b|bitnami\w*\/php-fpm[:@])/;

function portOfFpm(source: Source, image: string, context: Context) {
  const isAsBuilt =
    /^(php-fpm( -[FOR])*)?$/.test(lineOf(source)) &&
    !("build" in source.service.values) &&
    !mountsAt(source, /php-fpm|etc\/?$|sock|^(\/var)?\/run(\/php|\/?$)|entrypoint\.sh$/, context);
  return plainFpm.test(image) && isAsBuilt ? 9000 : undefined;
}

/** Zammad has one image for all its services, with their ports in its entrypoint. */
function portOfZammad(source: Source, image: string) {
  const role = /^zammad-(railsserver|websocket)$/.exec(lineOf(source))?.[1];
  if (role === undefined || !/(^|\/)zammad\/zammad/.test(image)) return undefined;
  const given = Number(source.environment[`ZAMMAD_${role.toUpperCase()}_PORT`]);
  return given || (role === "websocket" ? 6042 : 3000);
}

const lineBefore = ({ text, index }: Mention) =>
  text.value.slice(text.value.lastIndexOf("\n", index) + 1, index);

/** Whether a word is the name of an `upstream` block of nginx, which may be that of its server. */
const namesBlock = ({ text, word, index }: Mention) =>
  text.value[index + word.length] !== ":" &&
  [...text.value.matchAll(/\bupstream\s+([\w.-]+)/g)].some(([, name]) => name === word);

/** Whether a proxy forwards its requests there. nginx's `stream` may forward UDP. */
function isUpstream(mention: Mention): boolean {
  const { kind, name, value } = mention.text;
  if (/\budp\b/.test(value)) return false;
  if (kind !== "file") return /upstream|fastcgi|fpm|proxy_pass|^backend$/i.test(name);
  return (
    /^([^#]*[{;])?\s*((proxy|fastcgi|uwsgi|grpc)_pass|server|php_fastcgi|reverse_proxy( \S+)?)\s+(\w+:\/\/)?$/.test(
      lineBefore(mention),
    ) && !/^\S+[^;\n]*\s(down|backup)\b/.test(value.slice(mention.index))
  );
}

/** The port at which a proxy calls a container. Of several, one may be for a feature that is off. */
function portOfUpstream(source: Source, calls: readonly Mention[], { images, mentions }: Context) {
  // An option such as gunicorn's `--workers` says nothing of the role.
  const role = `${source.name} ${lineOf(source).replaceAll(/ --\S+/g, "")}`;
  if (/cron|worker\b|sidekiq|celery|queue|schedul|\b(sleep|tail)\b/.test(role)) return undefined;
  if (leadsTo(source, source, [...images.keys()], (a, b) => a !== b && needs(a, b, mentions)))
    return undefined;
  const port = calls.find(isUpstream)?.port;
  const declared = [...source.expose, ...(images.get(source)?.facts?.ports ?? [])];
  const isDeclared = declared.length === 0 || declared.some((one) => parseInt(one) === port);
  return isDeclared && calls.every((one) => one.port === port) ? port : undefined;
}

/** The only port at which others call a pod, if its main container is certain to listen there. */
export function certainPort(pod: Pod, context: Context): number | undefined {
  const { main, sidecars, tasks } = pod;
  // The members of a pod share their names, so a call may be for any of them.
  if (sidecars.length > tasks.length || main.expose.some((one) => one.includes("-")))
    return undefined;
  const image = context.images.get(main)?.name ?? main.image;
  const calls = context
    .mentions(main)
    .filter((one) => !membersOf(pod).includes(one.text.source) && !namesBlock(one))
    .filter((one) => one.isHost || one.text.kind !== "file" || isUpstream(one));
  const known =
    portOfServer(main, image, context) ??
    portOfFpm(main, image, context) ??
    portOfZammad(main, image);
  if (known === undefined) return portOfUpstream(main, calls, context);
  return calls.every(({ port = known }) => port === known) ? known : undefined;
}
