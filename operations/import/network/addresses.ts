import { isIPv4 } from "node:net";
import { optionsOf, type Text, textsOf } from "./mentions";
import {
  isIdentity,
  isOfOtherService,
  otherService,
  placeOf,
  settingAt,
  thirdParty,
} from "./settings";
import { wholeLists } from "../notes";
import { repositoryOf, type Source } from "../source";

/** An app that Traefik serves now, and how people reached it before. */
export interface Site {
  readonly app: string;
  readonly members: readonly Source[];
  /** Such as `notes.home.example.com`. */
  readonly name: string;
  /** The new name for each old one. */
  readonly moved: ReadonlyMap<string, string>;
  /** Its web port on the old host. */
  readonly published: readonly string[];
}

const ownAddressSuffix =
  /(root|site|external|public|app|canonical|frontend|(public|full)base)(url|uri)$|externalhost$/;
const ownAddressName =
  /^(next|nextauth|app|application|base|root|sites?|public|external|server|web|ui|webui|webapp|frontend|client|default|main|instance|http|host|domain|overwrite|cli)*(url|uri|domain|domainname|hostname|host|origin|fqdn|site)$/;
const ownDomain =
  /^(?!cookie|proxy|base|local|user|login|auth|search|session|ad_)[a-z\d]+_(domain|fqdn|server_hostname)$/i;
const allowList =
  /(allow(ed)?|trusted|cors)_?(hosts|host_?names|domains|origins?)$|^app(lication)?_hosts$/i;

/** Programs that refuse logins or write wrong links behind a proxy, unless a variable has their URL. */
const urlVariables: readonly (readonly [image: RegExp, variable: string])[] = [
  [/paperless-ngx$/, "PAPERLESS_URL"],
  [/linkding$/, "LD_CSRF_TRUSTED_ORIGINS"],
  [/(wger\/server|netbox|babybuddy)$/, "CSRF_TRUSTED_ORIGINS"],
  [/vaultwarden\/server$/, "DOMAIN"],
  [/grafana\/grafana(-\w+)?$/, "GF_SERVER_ROOT_URL"],
  [/n8n$/, "WEBHOOK_URL"],
];

const placeholder = /^(localhost|127\.0\.0\.1|0\.0\.0\.0)$/;
const sampleHost = /(^|\.)(example|(my|your)?-?domain)\.\w+$|^localhost$|^127\./;

const dottedName = /(?<![\w.-])(?:\w+:\/\/)?([\w-]+(?:\.[\w-]+)+)/g;

const address =
  /(?<![\w@.-])(?<!\/)(?:(http|ws)s?:\/\/)?([a-z\d][\w-]*(?:\.[\w-]+)*)(?::(\d+))?(?![\w@:-]|\.\w)/gi;

/**
 * Whether a setting's name says that it holds the app's own address. `MEALIE_URL` does so only in
 * Mealie.
 */
function isOwnAddress({ image, environment }: Source, name: string): boolean {
  if (/^(site|app|web)_?root$/i.test(name)) return /^https?:/.test(environment[name] ?? "");
  const programs = repositoryOf(image)
    .split("/")
    .slice(-2)
    .map((one) => one.replace(/-(server|ngx|[ce]e|app|web|(back|front)(end)?)$/, ""))
    .map((one) => one.replaceAll(/[^a-z\d]/g, ""));
  const words = name.toLowerCase().split(/[^a-z\d]+/);
  const [whole, first = ""] = [words.join(""), words[0]];
  // A prefix may abbreviate the program's name, as `KC_` does for Keycloak.
  const short = first.length <= 3 && new RegExp(`^${first.replaceAll(/\B/g, ".*")}`);
  const prefixes = [
    "",
    ...programs,
    ...(short && programs.some((one) => short.test(one)) ? [first] : []),
  ];
  const isWhole = prefixes.some(
    (one) => whole.startsWith(one) && ownAddressName.test(whole.slice(one.length)),
  );
  return (
    !otherService.test(name) &&
    !thirdParty.test(whole) &&
    (isWhole || ownDomain.test(name) || ownAddressSuffix.test(whole))
  );
}

/** A bare `url` or `base_url` in a file usually names another service. */
const ownKey = /^(public|external|root|site|app)/i;

/** Whether a program gives the URL at an index to browsers, and does not call it. */
function isForLinks(text: Text, index: number): boolean {
  const { name, path } = settingAt(text, index);
  if (/redirect|callback|origins?$|cors|(media|assets?|static)_?url$/i.test(name)) return true;
  // NextAuth.js and Nextcloud's push server call their own app by its public name.
  if (thirdParty.test(path) || /api|^next(auth|cloud)_url$/i.test(path)) return false;
  return isOwnAddress(text.source, name) && (text.kind !== "file" || ownKey.test(name));
}

/** The settings in a file, each as line, key and value. */
const pairs = ({ value }: Text) => [
  ...value.matchAll(/^[ \t"'$]*([\w.-]+)["']? *(?:=>?|:) *(\S.*)/gm),
];

/** The DNS names that a container's settings give as its own, each with its port if it has one. */
export const ownNames = (source: Source, files: readonly Text[] = []): string[] =>
  [
    ...Object.entries(source.environment),
    ...files
      .filter((one) => one.source === source)
      .flatMap(pairs)
      .flatMap(([, key = "", value = ""]) =>
        ownKey.test(key) ? [[key, value.replaceAll(/["',;]/g, "")] as const] : [],
      ),
  ].flatMap(([name, value]) => {
    const found = /^(?:https?:\/\/)?([\w.-]+\.[a-z]+(?::\d+)?)(\/|$)/i.exec(value)?.[1];
    return found !== undefined && isOwnAddress(source, name) && !found.includes(".internal")
      ? found
      : [];
  });

function withEntry(list: string, entry: string): string {
  if (list.includes(entry) || /^$|^\W*\*\W*$|\^|^(true|false)$/i.test(list)) return list;
  if (list.endsWith('"]')) return `${list.slice(0, -1)},"${entry}"]`;
  return `${list}${/^[^,]* [^,]*$/.test(list) ? " " : ","}${entry}`;
}

/** What the addresses in a container's settings depend on. */
export interface AddressContext {
  readonly sites: readonly Site[];
  /** The site at which users open this container, or the app that it works for. */
  readonly front: Site | undefined;
  /** The names of the project's containers. */
  readonly inner: ReadonlySet<string>;
  /** The addresses of the cluster's pods, if they are known. */
  readonly podRange?: string | undefined;
}

/** An address that the import has replaced. */
interface Replaced {
  /** Where it stands in the text as it was. */
  readonly index: number;
  /** The site whose URL the text has now. Unset for a bare name, and in a list of allowed names. */
  readonly site: Site | undefined;
  /** False if the app has kept its name. */
  readonly isNew: boolean;
}

/** Replaces the old addresses in a text, except identities and those of other services. */
function withAddresses(text: Text, { sites, front, inner }: AddressContext) {
  const { source, name, kind } = text;
  const replaced: Replaced[] = [];
  const isSetting = kind !== "file";
  if (isSetting && otherService.test(name)) return { value: text.value, replaced };
  const [own, isList] = [
    isSetting && isOwnAddress(source, name),
    isSetting && allowList.test(name),
  ];
  const moved = (
    all: string,
    scheme: string | undefined,
    host: string,
    port: string | undefined,
    index: number,
  ) => {
    if (inner.has(host) && !host.includes(".")) return all;
    const key = (/^(80|443|)$/.test(port ?? "") ? host : `${host}:${port ?? ""}`).toLowerCase();
    const near = [front ?? [], sites].flat();
    const atPort = near.find(({ published }) => published.includes(port ?? ""));
    const isLocal = placeholder.test(host);
    // Leave `localhost` at one of the pod's own ports, unless the setting is meant for browsers or
    // other callers.
    const isOuter =
      /public|redirect|callback|origin|webhook|browser|(^|_)ping/i.test(name) ||
      !(near.find((one) => one.members.includes(source))?.members ?? [source]).some(({ ports }) =>
        ports.some(({ target }) => String(target) === port),
      );
    // Without a scheme, `HOST=localhost` says where to listen.
    const isName =
      scheme !== undefined ||
      (isLocal || isIPv4(host) ? /domain|ur[il]|fqdn|_host_*name$/i.test(name) : false);
    const site =
      near.find((one) => one.moved.has(key)) ??
      (isSetting && isLocal && isOuter && !isList ? atPort : undefined) ??
      (own && index === 0 && isName && (isLocal || isIPv4(host) || !host.includes("."))
        ? (atPort ?? front)
        : undefined);
    // A bare `example.org` may also be a mail domain or a cookie domain.
    const isVague = !scheme && !isLocal && !/\..*\./.test(host) && !own && !isList;
    if (site === undefined || (isVague && !site.members.includes(source))) return all;
    const now = `${scheme ? `${scheme}s://` : ""}${site.moved.get(key) ?? site.name}`;
    // A name that stays may still get HTTPS.
    const isSame = (site.moved.get(key) ?? site.name) === key;
    if (isOfOtherService(text, index) || (!isSame && isIdentity(text, index))) return all;
    replaced.push({
      index,
      site: scheme !== undefined && !isList ? site : undefined,
      isNew: now !== all,
    });
    return now;
  };
  const value = text.value.replaceAll(address, moved);
  if (front === undefined) return { value, replaced };
  const url = `https://${front.name}`;
  const isUnset =
    value === ""
      ? /csrf.*origins$/i.test(name) || (own && /(app|site|root|external)_?url$/i.test(name))
      : own && /url$/i.test(name) && /^(replace|change).?me$/i.test(value);
  if (isUnset) return { value: url, replaced };
  const entry = /origin/i.test(name) ? url : front.name;
  // Nextcloud separates its names by spaces.
  if (name === "NEXTCLOUD_TRUSTED_DOMAINS" && !value.includes(entry))
    return { value: `${value} ${entry}`.trim(), replaced };
  return { value: isList ? withEntry(value, entry) : value, replaced };
}

const dockerRange = /(?<![\d.])172\.(1[6-9]|2\d|3[01])\.\d+\.0\/(1\d|2[0-4])\b/;

/**
 * Whether a variable trusts proxies in Docker's network, and can safely trust the cluster's pods
 * instead. It cannot if the app takes the logged-in user from a proxy's header.
 */
function trustsDocker(name: string, { environment }: Source, front: Site | undefined): boolean {
  // With an `address`, outside clients also appear to come from the pod range, and would be
  // trusted.
  const isOnlyRouted = front?.members.every(({ ports }) =>
    ports.every(({ published }) => front.published.includes(published)),
  );
  if (isOnlyRouted !== true) return false;
  const value = environment[name] ?? "";
  const takesLogins = /remote_?user|(proxy|header)_*auth|auth\w*(proxy|header)/i;
  return value === ""
    ? name === "TRUSTED_PROXIES"
    : /trust\w*prox|prox\w*trust|load_?balancer_ips/i.test(name) &&
        dockerRange.test(value) &&
        !takesLogins.test(JSON.stringify(environment));
}

/**
 * Notes where an old name of an app stays: as an identity, or for another reason. It shows no value,
 * which may be a secret.
 */
function noteOldNames(source: Source, texts: readonly Text[], context: AddressContext): void {
  const olds = context.sites.flatMap(({ moved }) =>
    [...moved].flatMap(([old, now]) => (old === now ? [] : old.replace(/:\d+$/, ""))),
  );
  const served = context.sites.flatMap(({ name, moved }) => [name, ...moved.values()]);
  const [identities, others] = [new Set<string>(), new Set<string>()];
  for (const text of texts) {
    for (const { 1: name = "", index } of text.value.matchAll(dottedName)) {
      const host = name.toLowerCase();
      // The domain of a Matrix server or of passkeys is often above the name of the app.
      if (served.includes(host) || !olds.some((old) => `.${old}`.endsWith(`.${host}`))) continue;
      if (isIdentity(text, index)) identities.add(placeOf(text, index));
      else if (olds.includes(host)) others.add(placeOf(text, index));
    }
  }
  const fix =
    "accounts, passkeys or other servers are tied to it. To serve the app at its old name, write that in full as `host`, and import again with --replace";
  for (const list of wholeLists(identities))
    source.note("environment", `the old name stays in ${list}: ${fix}`, "stops");
  for (const list of wholeLists(others))
    source.note("environment", `the old name is still in ${list}: change it if it means the app`);
}

/**
 * Notes the settings that may still hold an old address. It shows no value, which may be a secret.
 */
function noteLeftovers(source: Source, files: readonly Text[], context: AddressContext): void {
  const { sites, front, inner } = context;
  const parents = sites.flatMap(({ moved }) =>
    [...moved.keys()].map((one) => one.replace(/^[^.]*(?=\..*\.)/, "")),
  );
  const isOld = (name: string, value: string, text: Text, start = 0) =>
    !otherService.test(name) &&
    !sites.some((site) => value.includes(site.name)) &&
    [...value.matchAll(address)].some(({ 1: scheme, 2: host = "", 3: port = "", index }) => {
      const isAddress = scheme ?? /ur[il]$|domain$|hostname$|hosts$|server_name$/i.test(name);
      const wasHere =
        parents.some((one) => `.${host}`.endsWith(one)) ||
        sites.some(({ published }) => published.includes(port));
      const isItself =
        name.length > 4 && isOwnAddress(source, name) && !/^(true|false)$/i.test(host);
      const seemsOld = sampleHost.test(host) || wasHere || isItself;
      // Nobody must be told to change an identity, unless it is a placeholder.
      const mustStay = () => !placeholder.test(host) && isIdentity(text, start + index);
      return isAddress && !inner.has(host) && seemsOld && !mustStay();
    });
  const left = [
    ...Object.entries(source.environment).flatMap(([name, value]) =>
      // Only a browser on the old host could have used a name below localhost.
      isOld(name, value, { source, kind: "variable", name, value }) ||
      /^(\w+:\/\/)?[\w.-]+\.localhost(:\d+)?\/?$/.test(value)
        ? name
        : [],
    ),
    ...files
      .filter((one) =>
        pairs(one).some(({ 0: line, 1: key = "", 2: value = "", index }) =>
          isOld(key, value, one, index + line.length - value.length),
        ),
      )
      .map(({ name }) => name),
  ];
  const fix = front ? `the app is now at https://${front.name}` : "apps have new addresses";
  for (const list of sites.length > 0 ? wholeLists(left) : [])
    source.note("environment", `check ${list} for an old address: ${fix}`, "stops");
}

/** Notes what the new name and Traefik may break, where no variable can fix it. */
function noteNewAddress(source: Source, front: Site, former: string | undefined): void {
  const { environment, image, ports, note } = source;
  const settings = Object.entries(environment)
    .filter(([, value]) => value !== "")
    .join();
  const knowsHttps =
    /https|use_?ssl,true/i.test(settings) || ports.some((one) => one.target === 443);
  if (/nextcloud|wordpress|home-?assistant/.test(image) && front.members[0] === source) {
    const what = "if its data has its old URL, or lists the proxies that it trusts, change those";
    note("ports", what, image.includes("assistant") ? "stops" : "check");
  }
  if (/\b(DB_CONNECTION|APP_KEY)\b/.test(settings) && !/TRUSTED_PROX|_HTTPS/.test(settings)) {
    note("environment", "Laravel writes http:// links: set TRUSTED_PROXIES or the like", "stops");
  } else if (front.members[0] === source && ownNames(source).includes(front.name) && !knowsHttps) {
    note("environment", "no setting tells it of HTTPS: if logins fail, set one", "stops");
  }
  if (former !== undefined && !ownNames(source).includes(former)) {
    const fix = "to keep it, write it as `host`, and import again with --replace";
    note("environment", `passkeys, OAuth clients and federation are tied to ${former}: ${fix}`);
  }
}

/** A URL of an app in the settings of a container. */
export interface AppUrl {
  readonly app: string;
  readonly isForLinks: boolean;
}

/**
 * Gives the variables, arguments and files of a container the new addresses.
 *
 * @param binaries its files that are not in UTF-8. They stay as they are.
 * @returns the new texts of its files, and the URLs of apps that it has.
 */
export function followAddresses(
  source: Source,
  files: readonly Text[],
  binaries: readonly Text[],
  context: AddressContext,
) {
  const { environment, command, note } = source;
  const { front, podRange } = context;
  const [former] = ownNames(source);
  const changed = new Set<string>();
  const urls: AppUrl[] = [];
  const follow = (text: Text): string => {
    const { value, replaced } = withAddresses(text, context);
    if (value !== text.value && text.kind !== "file") changed.add(placeOf(text, 0));
    for (const { index, site, isNew } of replaced) {
      if (isNew) changed.add(placeOf(text, index));
      if (site) urls.push({ app: site.app, isForLinks: isForLinks(text, index) });
    }
    return value;
  };
  for (const [name, value] of Object.entries(environment)) {
    environment[name] = follow({ source, kind: "variable", name, value });
  }
  source.command &&= optionsOf(command ?? []).map(
    ({ start, ...option }) => start + follow({ source, kind: "argument", ...option }),
  );
  const texts = files.map((file) => ({ ...file, value: follow(file) }));
  for (const [name, value] of Object.entries(front ? environment : {})) {
    // Some apps have the host in one variable and the scheme in another.
    const [, start] = /^(.*)(SCHEME|SERVER_PROTO|HTTP_TYPE)$/.exec(name) ?? [];
    const isBeside = (one: string) =>
      /(DOMAIN|HOST|FQDN)$/.test(one) && one.startsWith(start ?? "=");
    if (value === "http" && [...changed].some(isBeside)) {
      environment[name] = "https";
      changed.add(name);
    } else if (podRange && trustsDocker(name, source, front)) {
      environment[name] = value.replace(dockerRange, podRange) || podRange;
      note("environment", `${name} has the cluster's pods now, where Traefik runs`);
    } else if (
      /prox(y|ies)|real_?ip|load_?balancer_ips/i.test(name) &&
      /(?<![\w./])(172|192|10)\.\d+\./.test(value) &&
      !value.includes("10.0.0.0/8")
    ) {
      note("environment", `${name} has to admit the cluster's pods, where Traefik runs`, "stops");
    } else if (
      !otherService.test(name) &&
      /(protocol|scheme)=http$|(https(_urls)?|usessl)=(false|0)$/i.test(`${name}=${value}`)
    ) {
      note("environment", `check ${name}: browsers now come by HTTPS at port 443, through Traefik`);
    }
  }
  const check = source.healthcheck?.test.join() ?? "";
  if ([...(front?.moved.keys() ?? [])].some((old) => check.includes(old))) {
    source.healthcheck = undefined;
    note("healthcheck", "is left out, as it asks for the old name");
  }
  const [, needed] = urlVariables.find(([image]) => image.test(repositoryOf(source.image))) ?? [];
  if (front && needed && !environment[needed]) {
    environment[needed] = `https://${front.name}`;
    changed.add(needed);
  }
  if (front) noteNewAddress(source, front, former);
  const now = front ? `; the app is at https://${front.name}` : "";
  for (const list of wholeLists(changed))
    note("environment", `the new address is in ${list}${now}`);
  noteOldNames(source, [...textsOf(source), ...texts, ...binaries], context);
  noteLeftovers(source, texts, context);
  return { texts, urls };
}
