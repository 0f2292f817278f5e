import { imageReference, images } from "../../../catalogue/images";
import type { OwnAppConfig } from "../../../config/apps/schema";
import { callsTo, mentionsOf, textsOf } from "../network/mentions";
import { kindOf } from "../mounts/disk";
import { filledByApp } from "../mounts/folders";
import { plainName } from "./names";
import { awaitedTasks } from "./pods";
import { type Ask, askYesNo } from "../questions";
import { serverPort } from "../network/reach";
import { hostNames, isOpen, programOf, type Source, sourceOf } from "../source";

const jobName =
  /(^|[-_])((db)?init\w*|generate|setup|migrat\w+|create\w*|make|seed\w*|bootstrap|permissions?|configurator|install(er)?|provision\w*)($|[-_])/i;
const lastStep =
  /(?<![\w-])(exit 0|db:\w+|db (init|upgrade)|collectstatic|chown|chmod|mkdir|migrate|rs\.initiate|mc (mb|anonymous|policy))\b[^;&\n]*[;\s]*$/;

const ended = { condition: "service_completed_successfully" };

const restartsAlways = ({ restart = "" }: Source) => /always|unless/.test(restart);

/** A container that the import adds, in the networks of another. */
function helperOf({ service }: Source, name: string, values: object): Source {
  const { networks, network_mode } = service.values;
  return sourceOf({ ...service, name, values: { networks, network_mode, ...values } }, []);
}

/**
 * Whether a container probably ends by itself. `false`: it might; `undefined`: no sign of it, so do
 * not ask.
 */
function endsByItself(source: Source): boolean | undefined {
  const { name, restart = "", expose, entrypoint, command } = source;
  const line = [entrypoint, command].flat().join(" ");
  if (source["x-runs-once"]) return true;
  if (restartsAlways(source) || isOpen(source) || expose.length > 0) return undefined;
  if (/sleep inf|tail -f|while (true|:)/.test(line)) return undefined;
  if (jobName.test(name) || lastStep.test(line)) return true;
  return restart !== "" || /sh -\w*c |\.sh\b/.test(line) ? false : undefined;
}

/**
 * Whether a service is only a template: it has no command, and other services run its image with
 * one.
 */
function isTemplate(source: Source, all: readonly Source[]): boolean {
  const isIdle = ({ command }: Source) =>
    /^(|(\/bin\/)?true|echo .*)$/.test(command?.join(" ") ?? "");
  const derived = all.filter((one) => one.image === source.image && !isIdle(one));
  if (!isIdle(source) || isOpen(source) || all.some((one) => source.name in one.depends_on))
    return false;
  return derived.some((one) => isOpen(one) || (restartsAlways(one) && !restartsAlways(source)));
}

/**
 * Finds the containers that run once although nothing waits for their end. Kubernetes would restart
 * such an app, so it becomes an init container: before the container that depends on it, or else in
 * a pod of its own whose main container only sleeps.
 *
 * @param ranOnce what an earlier import decided.
 */
export async function withJobs(
  sources: readonly Source[],
  ask: Ask,
  ranOnce: (name: string) => boolean | undefined,
) {
  const mentions = mentionsOf(hostNames(sources), sources.flatMap(textsOf));
  const all = [...sources];
  for (const job of sources) {
    const { name } = job;
    const ends = sources.flatMap(awaitedTasks).includes(name) ? undefined : endsByItself(job);
    if (mentions(job).some(({ isHost }) => isHost)) continue;
    const fix = `if it ends at once, import with --without ${name}`;
    if (!ends && isTemplate(job, sources))
      job.note("image", `may be only a template: ${fix}`, "stops");
    const question = `Does ${name} do its work and end?`;
    if (
      ends === undefined ||
      !(await askYesNo(ask, `${name}.once`, question, ranOnce(name) ?? ends))
    )
      continue;
    const next =
      sources.find((one) => name in one.depends_on) ??
      sources.find((one) => job.network_mode === `service:${one.name}`);
    if (next !== undefined) {
      next.depends_on[name] = ended;
      continue;
    }
    const small = { image: imageReference(images.busybox), user: "65534", mem_limit: "16m" };
    const own = (called: string, values: object) => helperOf(job, called, { ...small, ...values });
    const needed = sources.flatMap((one) => {
      const named = callsTo([one], mentions).filter(({ text }) => text.source === job);
      const port =
        named.find((each) => each.port)?.port ?? serverPort(one, one.image) ?? one.ports[0]?.target;
      return port && (one.name in job.depends_on || named[0]) ? `${one.name}:${port}` : [];
    });
    const script = 'for to; do until nc -z -w 2 "${to%:*}" "${to#*:}"; do sleep 2; done; done';
    const waiter = own(`before-${name}`, { entrypoint: ["sh", "-c", script, "sh", ...needed] });
    const idle = own(name, {
      entrypoint: ["sleep", "2147483647"],
      stop_grace_period: "1s",
      depends_on: { [waiter.name]: ended, [`run-${name}`]: ended },
    });
    all.splice(
      all.indexOf(job),
      1,
      idle,
      { ...job, name: `run-${name}` },
      ...(needed[0] ? [waiter] : []),
    );
    job.note("restart", "runs once for each new `image` or pod, until it succeeds; then it idles");
  }
  return all;
}

/**
 * A script that copies the image's folder `$1` into the volume `$0`, if that is empty. Hidden files
 * do not count and are not overwritten, because Bramble may already have written the app's `.env`.
 * The file `.filling` makes an interrupted copy start again.
 */
const fill = [
  'set -e; mark="$0/.filling"; [ -e "$mark" ] || ! ls "$0" | grep -q . || exit 0; : >"$mark"',
  'for one in "$1"/*; do [ ! -e "$one" ] || cp -af "$one" "$0"; done',
  'for one in "$1"/.[!.]*; do [ ! -e "$one" ] || [ -e "$0/${one##*/}" ] || cp -a "$one" "$0"; done',
  'sync; rm "$mark"',
].join("; ");

const isWebServer = (source: Source) => /^(nginx.*|caddy|httpd|)$/.test(programOf(source));

/** Whether a container's `files` get into its volume first, which is then no longer empty. */
const hasFilesIn = ({ volumes }: Source, folder: string) =>
  volumes
    .filter(({ type, read_only }) => type === "bind" && !read_only)
    .filter(({ target }) => target.startsWith(`${folder}/`) && !target.startsWith(`${folder}/.`))
    .some(({ source, target }) => kindOf(source, target) === "file");

/**
 * Adds fillers: containers that copy an image's files into a new volume, as Docker does by itself.
 * A filler needs a shell in the image, so it is added only where it matters: for files that a web
 * server gets from an app, for Laravel's folders, and inside a program's installation.
 *
 * @param entryOf what an earlier import made of a service. Its volumes are in use, so it gets no
 * new filler.
 */
export function withFillers(
  sources: readonly Source[],
  entryOf: (service: string) => OwnAppConfig | undefined,
): Source[] {
  const mounts = sources.flatMap((source) =>
    source.volumes
      .filter((one) => one.type === "volume" && one.source && Object.keys(one.volume).length === 0)
      .map((one) => ({ ...one, source, volume: one.source })),
  );
  const fillers = [...new Set(mounts.map(({ volume }) => volume))].flatMap((volume) => {
    const uses = mounts.filter((one) => one.volume === volume);
    const needed = uses.some((one) => one.source.image !== uses[0]?.source.image)
      ? /\/(static\w*|public|assets|html|www|dist)\/?$|^\/var\/www\//
      : /^\/var\/www\/(.*\/)?storage\/?$/;
    const isServed = uses.some((one) => isWebServer(one.source));
    const isNeeded = ({ source, target }: (typeof uses)[number]) =>
      needed.test(target) ||
      (isServed && /^\/(app|srv|code|usr\/src)(\/|$)/.test(target) && !filledByApp.test(target)) ||
      (target.startsWith(`/usr/share/${programOf(source)}/`) && !target.includes("search/"));
    const images = uses.filter((one) => !isWebServer(one.source));
    // Prefer the container that writes the volume and starts first: the others get their files from
    // it.
    const lateness = ({ source, read_only }: (typeof uses)[number]) =>
      2 * Number(read_only) + Number(uses.some((one) => one.source.name in source.depends_on));
    const [first] = images
      .filter((one) => isNeeded(one) || (images.some(isNeeded) && !filledByApp.test(one.target)))
      .filter((one) => !hasFilesIn(one.source, one.target))
      .sort((a, b) => lateness(a) - lateness(b) || Number(isNeeded(b)) - Number(isNeeded(a)));
    const { source, target } = first ?? {};
    const name = plainName(`fill-${volume}`);
    const earlierSidecars = Object.keys(entryOf(source?.name ?? "")?.sidecars ?? { [name]: true });
    if (source === undefined || !earlierSidecars.some((one) => one.endsWith(name))) return [];
    source.depends_on[name] = ended;
    source.note("volumes", `the sidecar ${name} fills ${volume}, with the image's \`sh\``);
    return helperOf(source, name, {
      "x-fills": true,
      image: source.image,
      user: source.user,
      mem_limit: "128m",
      entrypoint: ["sh", "-c", fill, "/volume", target],
      volumes: [{ type: "volume", source: volume, target: "/volume" }],
    });
  });
  return [...sources, ...fillers];
}
