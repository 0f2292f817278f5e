import { isIPv4 } from "node:net";
import type { Source } from "../source";

/** A variable, argument, health check or file of a container. */
export interface Text {
  readonly source: Source;
  readonly kind: "variable" | "argument" | "health" | "file";
  /** The name of its variable or option, or the path of its file. */
  readonly name: string;
  readonly value: string;
}

/** A word that may name a host. */
export interface Word {
  readonly word: string;
  readonly index: number;
  readonly port: number | undefined;
  /**
   * Whether the word surely names a host. If not, it may mean something else, as in `DB_ENGINE:
   * postgres`.
   */
  readonly isHost: boolean;
}

const hostName = /(?<!g)host|server|addr|endpoint|upstream|broker|ur[il]s?$|^h$/i;
const otherName = /user|login|pass|secret|name$|engine|type|driver|dialect|_(db|database)$/i;

/** The words of a text that are no scheme, login or part of a path. */
export function wordsIn({ name, value, kind }: Omit<Text, "source">): Word[] {
  const key = kind === "file" ? "" : name;
  return [...value.matchAll(/[\w.-]+/g)].flatMap(({ 0: word, index }) => {
    const before = value.slice(Math.max(0, index - 300), index);
    const after = value.slice(index + word.length, index + word.length + 300);
    if (kind === "file" && /\n[ \t]*(#|\/\/).*$/.test(index > 300 ? before : `\n${before}`))
      return [];
    const inUrl = before.endsWith("://");
    const [, socket] = before.endsWith("/dev/tcp/") ? (/^\/(\d+)/.exec(after) ?? []) : [];
    if (socket) return { word: word.toLowerCase(), index, port: Number(socket), isHost: true };
    if (after.startsWith("://") || (inUrl ? /^[^\s/,"']*@/.test(after) : before.endsWith("/"))) {
      return [];
    }
    const port = /^:(\d{1,5})(?![\w.:-])/.exec(after)?.[1];
    const isListed = /(^|,\s*)$/.test(before) && /^(,|$)/.test(after);
    const isHost =
      inUrl ||
      port !== undefined ||
      /(\/\/\S*@|\b(host(name)?|server)["']?\s*[=:]\s*["']?| -h +|\b(nc|wait-?for[\w.-]*)( +-\w+( +\d+)?)* +)$/i.test(
        before,
      ) ||
      (isListed && hostName.test(key));
    if (!isHost && otherName.test(key)) return [];
    return { word: word.toLowerCase(), index, port: port ? Number(port) : undefined, isHost };
  });
}

/** The words of a command, each with the option that it belongs to. */
export function optionsOf(words: readonly string[]) {
  return words.map((word, index) => {
    const [, start = "", own, value = word] = /^(--?([\w.-]+)=)(.*)$/s.exec(word) ?? [];
    const before = word.startsWith("-") ? undefined : /^--?([\w.-]+)$/.exec(words[index - 1] ?? "");
    return { start, name: own ?? before?.[1] ?? "", value };
  });
}

/** The variables, arguments and health check of a container. */
export function textsOf(source: Source): Text[] {
  const { environment, entrypoint, command, healthcheck } = source;
  const of = (kind: Text["kind"], pairs: readonly Pick<Text, "name" | "value">[]) =>
    pairs.map(({ name, value }) => ({ source, kind, name, value }));
  const variables = Object.entries(environment).map(([name, value]) => ({ name, value }));
  return [
    ...of("variable", variables),
    ...of("argument", optionsOf([...(entrypoint ?? []), ...(command ?? [])])),
    ...of("health", optionsOf(healthcheck?.test ?? [])),
  ];
}

/** An occurrence of a container's name in a text. */
export type Mention = Word & { readonly text: Text };

export type Mentions = (source: Source) => readonly Mention[];

/** Returns a function that lists the mentions of a container. */
export function mentionsOf(names: ReadonlyMap<Source, readonly string[]>, texts: readonly Text[]) {
  const found = new Map<string, Mention[]>([...names.values()].flat().map((name) => [name, []]));
  for (const text of texts) {
    const beside = text.source.environment[text.name.replace(/HOST(NAME)?$/, "PORT")];
    for (const word of wordsIn(text)) {
      const usual = text.value.endsWith("http://", word.index) ? 80 : undefined;
      const port = word.port ?? (Number(beside) || usual);
      found.get(word.word)?.push({ ...word, port, text });
    }
  }
  return (source: Source): Mention[] =>
    (names.get(source) ?? []).flatMap((name) => found.get(name) ?? []);
}

/** The mentions in which other containers name one of `members` as a host. */
export const callsTo = (members: readonly Source[], mentions: Mentions) =>
  members.flatMap(mentions).filter(({ isHost, text }) => isHost && !members.includes(text.source));

/** Whether a container depends on another, or names it as a host. */
export const needs = (caller: Source, called: Source, mentions: Mentions) =>
  called.name in caller.depends_on ||
  callsTo([called], mentions).some(({ text }) => text.source === caller);

/** Replaces names where they stand as a host. */
export function withHosts(text: Omit<Text, "source">, hosts: ReadonlyMap<string, string>): string {
  if (hosts.size === 0) return text.value;
  return wordsIn(text).reduceRight((value, { word, index, isHost }) => {
    const host = isHost ? hosts.get(word) : undefined;
    return host ? value.slice(0, index) + host + value.slice(index + word.length) : value;
  }, text.value);
}

export const isPrivateAddress = (address: string): boolean =>
  isIPv4(address) && /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.)/.test(address);

/** Settings that say who may call the app, or by which name. */
const aboutCallers =
  /trusted_?(prox|domains|origins)|allowed_?(hosts|origins)|^(virtual|letsencrypt)_host$/i;

/**
 * Whether a text names a machine of the home network. A range such as 10.0.0.0/8 names none.
 *
 * @param served the names of apps, which may look like those of machines.
 */
export const namesLan = (text: Text, served: readonly string[] = []): boolean =>
  !aboutCallers.test(text.name) &&
  wordsIn(text).some(
    ({ word, index, isHost }) =>
      (isPrivateAddress(word) && (isHost || text.value[index + word.length] !== "/")) ||
      (isHost && /\.(lan|local|home|home\.arpa|fritz\.box)$/.test(word) && !served.includes(word)),
  );

/** Whether one or more steps lead from one of `all` to another, or back to itself. */
export function leadsTo<T>(from: T, to: T, all: readonly T[], isStep: (a: T, b: T) => boolean) {
  const reached = new Set(all.filter((one) => one !== from && isStep(from, one)));
  for (const one of reached) for (const next of all) if (isStep(one, next)) reached.add(next);
  return reached.has(to);
}
