import { isAlias } from "../../../config/apps/schema";
import type { Config } from "../../../config/schema";
import type { Mentions } from "./mentions";
import type { Project } from "../model";
import { claim, isGateway, longName, plainName } from "../translate/names";
import { membersOf, type Pod } from "../translate/pods";
import { networksOf, type Source } from "../source";

/** The networks of an app, and its other names in them. */
export interface Membership {
  readonly networks: string[];
  readonly aliases: string[];
}

/**
 * Translates the networks of a project, and the names that its containers have in them.
 *
 * @param pods the name of each pod's app.
 * @param foreign the names in each network of the other projects. This project's names are added.
 * @returns the networks of each pod, and a replacement for each name that is not valid in DNS.
 */
export function networksFor(
  project: Project,
  pods: ReadonlyMap<Pod, string>,
  namesOf: (source: Source) => readonly string[],
  mentions: Mentions,
  foreign: Map<string, Set<string>>,
  before: Config["apps"] = {},
) {
  const memberships = new Map<Pod, Membership>();
  const hosts = new Map<string, string>();
  const groups = new Map<string, Set<Pod>>();
  const wanted = new Map<Pod, string[]>();
  for (const [pod, app] of pods) {
    const longRunning = membersOf(pod).filter((one) => !pod.tasks.includes(one));
    const names = longRunning.flatMap(namesOf).filter((name) => name !== app);
    wanted.set(pod, [...new Set(names)].filter(isAlias));
    memberships.set(pod, { networks: [], aliases: [] });
    if (pod.owner.network_mode === "host") continue;
    for (const key of membersOf(pod).flatMap(networksOf)) {
      groups.set(key, (groups.get(key) ?? new Set()).add(pod));
    }
    const isOuter = networksOf(pod.owner).some((key) => project.networks[key]?.["external"]);
    for (const source of longRunning) {
      // A `hostname` with dots is a public name.
      const invalidNames = namesOf(source).filter(
        (one) =>
          !isAlias(one) &&
          (!one.includes(".") || [source.name, source.container_name].includes(one)),
      );
      const found = mentions(source).filter(({ word }) => invalidNames.includes(word));
      for (const { word, isHost, text } of found.filter(
        (one) => one.isHost || one.text.source !== source,
      )) {
        const isNear =
          text.source !== source &&
          membersOf(pod).includes(text.source) &&
          networksOf(pod.owner).length === 0;
        if (isHost) hosts.set(word, isNear ? "localhost" : app);
        const key = text.kind === "variable" ? "environment" : "command";
        const what = `${word}${text.name && ` in ${text.name}`}`;
        if (isHost) text.source.note(key, `the host ${what} is now ${app}`, "minor");
        else text.source.note(key, `if ${what} is a host, write ${app} instead`, "stops");
      }
      const gone = invalidNames.find((one) => !found.some(({ word }) => word === one));
      if (gone === undefined || (pods.size === 1 && !isOuter)) continue;
      const isCalled = mentions(source).some(({ isHost }) => isHost);
      // If no setting names a container, the image of its proxy or caller probably has the name
      // built in.
      const isNeeded = [...pods.keys()].some(({ main }) =>
        isGateway(main.name) && source.expose.length > 0
          ? main !== source
          : gone === source.name && source.name in main.depends_on && main.image !== source.image,
      );
      const what = `the name ${gone} is gone, as DNS cannot carry it: callers need ${app}`;
      source.note("networks", what, isNeeded && !isCalled ? "stops" : "minor");
    }
  }
  const chosen = new Set<string>();
  const taken = new Set(foreign.keys());
  for (const [key, members] of groups) {
    const { name: given, external, driver } = project.networks[key] ?? {};
    const [first] = members;
    if (first === undefined) continue;
    if (driver === "macvlan" || driver === "ipvlan") {
      const fix = "list its ports in `ports` and set `address`, or set `hostNetwork`";
      for (const { owner } of members)
        owner.note("networks", `${key} gave it an address: ${fix}`, "stops");
    }
    const outer = plainName(typeof given === "string" ? given : key);
    const all = [...members].flatMap((pod) => [pods.get(pod) ?? "", ...(wanted.get(pod) ?? [])]);
    // Other projects can join a network that is external or has an explicit name.
    const isShared =
      Boolean(external) || (given !== undefined && given !== `${project.name}_${key}`);
    const clash = isShared ? all.find((name) => foreign.get(outer)?.has(name)) : undefined;
    if (clash !== undefined)
      first.owner.note("networks", `${key} is this project's own, as ${outer} has a ${clash}`);
    const callsItself = membersOf(first)
      .flatMap(mentions)
      .some(({ isHost }) => isHost);
    const isJoined = isShared && clash === undefined;
    if (members.size === 1 && !isJoined && !callsItself) continue;
    const base = project.name || (pods.get(first) ?? "");
    const own = key === "default" ? plainName(base) : longName(key, base);
    // Earlier releases cut a long name at its end.
    const usual = [own, ...(key === "default" ? [] : [plainName(`${base}-${key}`)])];
    // Keep the name from an earlier import: the user may have added other apps to that network, or
    // renamed the project.
    const earlierNames = [...members]
      .flatMap((pod) => before[pods.get(pod) ?? ""]?.networks ?? [])
      .filter((one) => !chosen.has(one));
    const earlierName =
      earlierNames.find((one) => usual.includes(one) || usual.includes(one.replace(/-\d+$/, ""))) ??
      (groups.size === 1 ? earlierNames[0] : undefined);
    const network = isJoined ? outer : (earlierName ?? claim([own], taken));
    chosen.add(network);
    const names = foreign.get(network) ?? new Set<string>();
    foreign.set(network, names);
    for (const name of all) names.add(name);
    for (const pod of members) memberships.get(pod)?.networks.push(network);
  }
  const holders = new Map<string, Membership[]>();
  for (const [pod, own] of memberships) holders.set(pods.get(pod) ?? "", [own]);
  for (const [pod, own] of memberships) {
    for (const alias of own.networks.length === 0 ? [] : (wanted.get(pod) ?? [])) {
      const others = holders.get(alias) ?? [];
      if (others.some(({ networks }) => networks.some((one) => own.networks.includes(one)))) {
        pod.main.note("networks", `the name ${alias} leads only to the first app that has it`);
      } else own.aliases.push(alias);
      holders.set(alias, [...others, own]);
    }
  }
  return { memberships, hosts };
}
