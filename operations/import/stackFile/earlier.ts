import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import type { Project, Service } from "../model";
import { textOf } from "../mounts/source";
import { appNameOf, longName, plainName } from "../translate/names";
import { askYesNo } from "../questions";
import { normalImage } from "../../../components/registry/imageName";
import { repositoryOf } from "../source";
import type { Context } from "../translate/translation";
import { dataPrograms, imagesOf } from "../../../catalogue/databases";

/** The comment by which the next import recognises an app. */
export const originOf = ({ folder, name }: Project, directory: string, service = ""): string =>
  `from ${relative(directory, folder) || "."}: ${name}/${service}`.replaceAll(/\s+/g, " ");

/** Images and folder names that are too common to identify a project. */
const commonImage = new RegExp(`${imagesOf(dataPrograms)}|memcached|busybox`);
const commonFolder = /^(docker|compose|docker-compose|deploy(ment)?|prod(uction)?|app|stack|src)$/;

/**
 * The apps that earlier imports made of a project, by service.
 *
 * @param all the projects of this import.
 */
export async function earlierApps(project: Project, all: readonly Project[], context: Context) {
  const { stack, directory, ask } = context;
  const { apps } = stack.config;
  const hasImage = (app: string, { values }: Service) =>
    new Set(
      [apps[app]?.image, values["image"]].map((one) => normalImage(repositoryOf(textOf(one)))),
    ).size === 1;
  const groups = new Map<string, Map<string, string>>();
  for (const [origin, app] of stack.origins) {
    const cut = origin.lastIndexOf("/") + 1;
    const group = groups.get(origin.slice(0, cut)) ?? new Map<string, string>();
    groups.set(origin.slice(0, cut), group.set(origin.slice(cut), app));
  }
  const found = new Map(groups.get(originOf(project, directory)));
  for (const [origin, group] of groups) {
    const [, folder = "", name = ""] = /^from (.*): (.*)\/$/.exec(origin) ?? [];
    const hasSameName = name === project.name && !commonFolder.test(name);
    const matching = project.services.filter(
      (one) =>
        !found.has(one.name) &&
        group.has(one.name) &&
        (hasSameName || hasImage(group.get(one.name) ?? "", one)),
    );
    const app = group.get(
      matching.find(({ values }) => !commonImage.test(textOf(values["image"])))?.name ?? "",
    );
    const isAlike = hasSameName || matching.length > group.size / 2;
    if (!app || !isAlike || all.some((one) => originOf(one, directory) === origin)) continue;
    const old = resolve(directory, folder);
    // Users also run the same files twice, side by side, so the default is no. With `--replace` and
    // a new project name there is no default.
    const beside = context.replace === true && name !== project.name ? undefined : false;
    const isLikely = hasSameName || old === project.folder || !existsSync(old) || beside;
    const question = `${app} was imported from ${folder}. Is this the same project, and not a second one?`;
    if (await askYesNo(ask, `${app}.same`, question, isLikely)) {
      for (const [service, one] of group) if (!found.has(service)) found.set(service, one);
    }
  }
  const isKnown = project.name !== "" && project.services.some(({ name }) => found.has(name));
  const isGone = (service: string) => !project.services.some(({ name }) => name === service);
  for (const service of project.services.filter(({ name }) => !found.has(name))) {
    const renamed = [...found].filter(
      ([old, app]) => isKnown && isGone(old) && hasImage(app, service),
    );
    // Without the import's comment, only name and image identify the app.
    const [usual, cut] = [appNameOf(service.name, project.name), `${project.name}-${service.name}`];
    // Earlier releases cut a long name at its end.
    const app = cut.length > 36 && plainName(cut) in apps ? plainName(cut) : usual;
    const isOwn = project.services.length === 1 || app === longName(app, project.name);
    if (renamed[0] && renamed.length === 1) {
      found.set(service.name, renamed[0][1]).delete(renamed[0][0]);
    } else if (
      isOwn &&
      Object.hasOwn(apps, app) &&
      hasImage(app, service) &&
      ![...stack.origins.values()].includes(app)
    ) {
      found.set(service.name, app);
    }
  }
  // Drop the services that are gone, unless the project is known: they may come from other files of
  // the same folder, imported separately.
  return new Map([...found].filter(([service]) => isKnown || !isGone(service)));
}
