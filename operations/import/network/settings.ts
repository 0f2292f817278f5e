// What a setting's name says about the address in it. The same rules hold for a variable, an
// option and a key in a file.
import type { Text } from "./mentions";
import { repositoryOf } from "../source";

/** The setting in which an address stands. */
export interface Setting {
  /** The name of its variable or option, or its key in a file. */
  readonly name: string;
  /** In a file, the names of its sections and parents come first, as in `ldap_bind_host`. */
  readonly path: string;
}

/** A key of YAML, JSON, TOML, INI, PHP or XML. The colon of a URL or of a port follows no key. */
const key = /(?<![\w.-])([\w.-]+)(?:["'\]]+ *:| *:(?=[\s"'[{]|$)|["'\]]* *=)|<([\w.-]+)>/g;

const lastKeyIn = (line: string): string | undefined =>
  [...line.matchAll(key)].map(([, plain, tag]) => plain ?? tag).at(-1);

const linesUpTo = (text: string, index: number) => text.slice(0, index).split(/\r\n?|\n/);

/** An item of a YAML list may be as far left as its key. */
const depthOf = (line: string): number => /^\s*(- )?/.exec(line)?.[0].length ?? 0;

/** The keys that enclose the last of these lines, the outermost first. */
function keysAround(lines: readonly string[]): string[] {
  const [own = "", ...above] = lines.toReversed();
  const keys = [lastKeyIn(own.slice(-300)) ?? []];
  let depth = depthOf(own);
  for (const line of above) {
    const section = /^\[+([\w.-]+)\]+\s*$/.exec(line)?.[1];
    if (section !== undefined) return [section, ...keys.flat()];
    if (depthOf(line) >= depth || /^\s*(#|\/\/|;|$)/.test(line)) continue;
    depth = depthOf(line);
    keys.unshift(lastKeyIn(line.slice(-300)) ?? []);
  }
  return keys.flat();
}

export function settingAt({ kind, name, value }: Text, index: number): Setting {
  const keys = kind === "file" ? keysAround(linesUpTo(value, index)) : [name];
  const words = keys.map((one) => one.replaceAll(/[.-]/g, "_"));
  return { name: words.at(-1) ?? "", path: words.join("_") };
}

/** Settings for other services than the app's web pages. */
export const otherService =
  /mail|smtp|imap|ldap|ssh|ftp|(?<!re)turn_|stun|dns|redis|database|(^|_)(db|wg)_|listen|bind|internal|health/i;

export const thirdParty = /s3|aws|bucket|storage|cdn|oidc|oauth|openid|saml|sso|issuer/i;

/** Settings of any program from which the IDs of accounts, or passkeys, are made. */
const identityName =
  /(synapse|matrix|con\w+uit\w*|tuwunel|dendrite|homeserver)_(server_?name|domain)$|(^|_)((local|account|federation|xmpp\w*)_?domain|gts_host|pds_hostname|rp_?id|relying_?party(_?id)?|(webauthn|passkeys?)_(id|domain)|(kerberos|krb5?|default)_realm)$/i;

/** Their URL may change, but the bare name is part of the ID of each user and room. */
const chatServer =
  /\b(synapse|dendrite|conduw?it|continuwuity|tuwunel|matrix\w*|mautrix|element-web|prosody|ejabberd|snikket)\b/;

/** Other servers know their accounts and posts by URL. */
const federatedServer =
  /\b(mastodon|gotosocial|lemmy|piefed|[mk]bin|pleroma|akkoma|misskey|sharkey|firefish|iceshrimp|peertube|pixelfed|funkwhale|bookwyrm|friendica|mobilizon|writefreely|pds)\b/;

/**
 * Whether the address at an index must never change, because stored accounts, passkeys or other
 * servers are tied to it.
 */
export function isIdentity(text: Text, index: number): boolean {
  const { path } = settingAt(text, index);
  const program = repositoryOf(text.source.image);
  const isUrl = /^\w+:\/\//.test(text.value.slice(index, index + 10));
  const isInMatrixId = /[@#!][^\s:/]*:$/.test(text.value.slice(Math.max(0, index - 300), index));
  if (identityName.test(path) || (isInMatrixId && !isUrl)) return true;
  if (thirdParty.test(path) || otherService.test(path)) return false;
  const isChat = chatServer.test(program) || /\/homeserver\.ya?ml$/.test(text.name);
  return federatedServer.test(program) || (isChat && !isUrl);
}

/**
 * Whether the address at an index belongs to another service. A file's section such as `email` may
 * also have links to the app, so only a URL's own key counts.
 */
export function isOfOtherService(text: Text, index: number): boolean {
  const { name, path } = settingAt(text, index);
  return otherService.test(text.value.startsWith("http", index) ? name : path);
}

/** Names a variable, or the line of a file. It shows nothing of a file, which may be a secret. */
export const placeOf = ({ kind, name, value }: Text, index: number): string =>
  kind === "file" ? `${name}:${linesUpTo(value, index).length}` : name || "its command";
