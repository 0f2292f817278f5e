import type { Project } from "../model";
import { textOf } from "../mounts/source";
import { repositoryOf } from "../source";

/** Names that say nothing in a cluster with many apps: of the app itself, and of its helpers. */
const genericAppName = /^(app|main|server|service|web|webserver)$/;
const genericHelperName =
  /^(api|backend|broker|cache|cron|db|database|front(end)?|nginx|proxy|scheduler|worker|.*sql|mariadb|mongo(db)?|mqtt|postgres|redis|valkey)$/;

/** Names of frameworks, and of folders that say only how an app is run. */
const vague =
  /^(django|rails|php(-fpm)?|fpm|node(js)?|flask|laravel|python|ruby|java|[gu]*unicorn|uwsgi|puma|tomcat|apache|httpd|caddy|core|site|ui|www|web-?app|application|(docker|compose|deploy(ment)?|prod(uction)?|self-?host(ed|ing)?|examples?|contrib|stack|src|install|setup|standalone|default|simple|basic|full|latest|stable|alpine|debian|ubuntu|sqlite|v?\d|[-_])+)$/;

const isDistinctive = (name: string) =>
  ![genericAppName, genericHelperName, vague].some((form) => form.test(name));

/** `notes` for `acme/notes-web:1` and `notes/server:1`, if that says what it is. */
function productOf(image: string): string | undefined {
  const product = repositoryOf(image)
    .replace(/(?<!\.\w+)[-/](server|app|web|(back|front)end)$/, "")
    .replace(/.*\//, "");
  return product !== "" && isDistinctive(product) ? product : undefined;
}

/** The name of a project; where that says nothing, the name of its app's image. */
export function titleOf({ name, services }: Project): string {
  const rank = ({ name: one, values }: Project["services"][number]) =>
    Number(genericAppName.test(one) || vague.test(one)) * 2 + Number("ports" in values);
  const images = services.toSorted((a, b) => rank(b) - rank(a)).map((one) => one.values["image"]);
  return isDistinctive(name) ? name : (images.map(textOf).map(productOf).find(Boolean) ?? name);
}

/** A valid Kubernetes name, short enough to append a number. */
export function plainName(name: string): string {
  const plain = name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
  const short = (/^-?[a-z]/.test(plain) ? plain : `app-${plain}`).slice(0, 36);
  return short.replaceAll(/^-+|-+$/g, "");
}

/** `<project>-<service>`. If that is too long, the project's part is shortened. */
export function longName(name: string, project: string): string {
  const [own, prefix] = [name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-"), plainName(project)];
  if (project === "" || own === prefix) return plainName(own.slice(-36));
  const end = own.replace(new RegExp(`^-?(${prefix}-)?`), "");
  const start = `${prefix}-`.slice(0, Math.max(0, 36 - end.length)).replace(/-[^-]*$|.$/, "");
  return plainName(start === "" ? end.slice(-36) : `${start}-${end}`);
}

/** The name that a service gets if users open it and no other app has that name. */
export function appNameOf(name: string, project: string, image?: string): string {
  if (genericHelperName.test(name) || name.length > 36) return longName(name, project);
  if (genericAppName.test(name)) return plainName(project || name);
  if (image === undefined || !vague.test(name) || isGateway(name)) return plainName(name);
  return plainName(productOf(image) ?? (project !== "" && isDistinctive(project) ? project : name));
}

/** Whether a service is named as the proxy in front of its project. */
export const isGateway = (name: string): boolean =>
  /(^|[-_])(nginx|caddy|proxy|gateway)$/.test(name);

/** Takes the first of these names that is free, or else the last with a number. */
export function claim(wanted: readonly string[], taken: Set<string>): string {
  let name = wanted.find((one) => !taken.has(one));
  for (let number = 2; name === undefined || taken.has(name); number += 1) {
    name = `${wanted.at(-1) ?? ""}-${number}`;
  }
  taken.add(name);
  return name;
}
