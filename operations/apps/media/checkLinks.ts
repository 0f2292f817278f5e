import {
  type Client,
  createClient,
  fieldsOf,
  listOf,
  textOf,
  withoutKeys,
} from "../../../components/media/wiring/http.ts";
import { apiOf, isServarr } from "../../../components/media/wiring/servarr.ts";
import { isTarget, trimmed } from "../../../components/media/wiring/session.ts";
import {
  type Keys,
  rootFoldersOf,
  type WiringSpec,
} from "../../../components/media/wiring/spec.ts";
import type { Link } from "../../../catalogue/media/links";
import { noIndexerChecks } from "../../../components/media/alerts";
import { mediaAppNames } from "../../../catalogue/media/mediaApps";
import { wiringName } from "../../../components/media/mediaSettings";
import type { Diagnosis } from "../../lib/diagnosis/report";
import { messageOf } from "../../lib/messageOf";
import { fail, type Finding, ok, warn } from "../../lib/diagnosis/check";
import type { Fields } from "../../lib/program/values";
import { checkMediaServer } from "./checkPlex";
import { checkIndexers, indexersOf } from "./checkIndexers";

export interface Chain {
  readonly spec: WiringSpec;
  readonly namespace: string;
  readonly keys: Keys;
  /** URLs reachable from this machine, by app. */
  readonly urls: ReadonlyMap<string, string>;
}

/** Runs one check; `fail` with the app's error message if it throws. */
async function step(
  id: string,
  title: string,
  fix: string,
  work: () => Promise<Finding>,
): Promise<Diagnosis> {
  try {
    const { state, found, fix: own = fix } = await work();
    return { id, title, ...(state !== "ok" && { fix: own }), state, found };
  } catch (error) {
    return { id, title, ...fail(messageOf(error), fix) };
  }
}

/**
 * Returns a client for an app; undefined if the app is unreachable from here or its API key is
 * unknown.
 */
function clientOf({ keys, urls }: Chain, app: string): Client | undefined {
  const [url, key] = [urls.get(app), keys[app]];
  return url === undefined || key === undefined
    ? undefined
    : createClient(url, { "X-Api-Key": key });
}

const lists: Partial<Record<Link["as"], string>> = {
  application: "applications",
  downloadClient: "downloadclient",
  notification: "notification",
};

function addressIn(entry: Fields): string {
  const values = listOf(entry["fields"]).filter(
    ({ name }) => name === "host" || name === "baseUrl",
  );
  return textOf(values[0]?.["value"]);
}

/**
 * Whether an app is connected to the next one. The app's own connection test verifies address and
 * API key.
 */
async function checkLink({ spec }: Chain, client: Client, { from, to, as }: Link) {
  const target = spec.apps[to];
  const list = lists[as];
  if (target === undefined || list === undefined || !isServarr(from)) return fail("no such link");
  const path = `${apiOf(from)}/${list}`;
  const entries = listOf(await client.ask(path));
  const entry = entries.find((one) => isTarget(target, addressIn(one)));
  if (entry === undefined && as === "notification") {
    return warn(`${to} is not told of new files: its token is missing`);
  }
  if (entry === undefined) return fail(`it does not know ${to}`);
  await client.ask(`${path}/test`, { method: "POST", json: entry });
  return ok(`${addressIn(entry)} answers, and takes the key`);
}

/** Whether Overseerr is connected to the next app. Its settings contain the API keys it uses. */
async function checkOverseerrLink({ spec }: Chain, client: Client, { to, as }: Link) {
  const target = spec.apps[to];
  if (target === undefined) return fail("no such link");
  if (as === "mediaServer") return checkMediaServer(client, target);
  const servers = listOf(await client.ask(`/api/v1/settings/${to}`));
  const server = servers.find(({ hostname }) => isTarget(target, textOf(hostname)));
  if (server === undefined) return fail(`it does not know ${to}`);
  const { hostname, port, apiKey, useSsl } = server;
  const json = { hostname, port, apiKey, useSsl };
  await client.ask(`/api/v1/settings/${to}/test`, { method: "POST", json });
  return ok(`${textOf(hostname)} answers, and takes the key`);
}

async function checkLibrary(client: Client, app: string, folder: string) {
  if (!isServarr(app)) return fail("no library manager");
  const known = listOf(await client.ask(`${apiOf(app)}/rootfolder`));
  const found = known.find(({ path }) => trimmed(textOf(path)) === folder);
  if (found === undefined) return fail("it is no root folder");
  if (found["accessible"] === false) {
    return fail(
      "it cannot be read or written",
      "make sure that it exists, and that the user of media.puid may write there",
    );
  }
  const management = fieldsOf(await client.ask(`${apiOf(app)}/config/mediamanagement`));
  return management["copyUsingHardlinks"] === true
    ? ok("a root folder; hard links are turned on")
    : warn("files are copied, which takes their space twice");
}

/**
 * Reads the health issues that an app reports about itself. Missing indexers have a check of their
 * own, and a newer release is no problem: images are pinned.
 */
async function checkHealth(client: Client, api: string) {
  const issues = listOf(await client.ask(`${api}/health`))
    .filter(({ source }) => !noIndexerChecks.includes(textOf(source)))
    .filter(({ source, type }) => source !== "UpdateCheck" || type === "error");
  const messages = issues.map(({ message }) => withoutKeys(textOf(message))).join("; ");
  if (issues.length === 0) return ok("it has nothing to say against itself");
  return issues.some(({ type }) => type === "error") ? fail(messages) : warn(messages);
}

/** Whether Prowlarr is known to have no indexer. Its warning then stands for all the apps. */
async function awaitsIndexers(chain: Chain): Promise<boolean> {
  const client = "prowlarr" in chain.spec.apps ? clientOf(chain, "prowlarr") : undefined;
  const indexers = client && (await indexersOf(client, apiOf("prowlarr")).catch(() => undefined));
  return indexers?.length === 0;
}

/** The order in which a request for a film passes through the apps, up to the library. */
const order = ["overseerr", ...mediaAppNames.filter(isServarr)];

/**
 * Checks the connection of each app to the next one through the app's own API. Read-only: the
 * connection test only sends a request to the next app.
 */
export async function checkLinks(chain: Chain): Promise<Diagnosis[]> {
  const { spec, urls, namespace } = chain;
  const rewire = `see what the wiring says: kubectl logs --namespace ${namespace} job/${wiringName}`;
  const isNew = await awaitsIndexers(chain);
  const steps = order
    .filter((app) => app in spec.apps || urls.has(app))
    .map(async (app): Promise<Diagnosis[]> => {
      if (!(app in spec.apps)) {
        const found = "it is adopted, so its connections are not checked";
        const fix = "remove its line from media.adopted";
        return [{ id: `${app}-chain`, title: app, state: "warn", found, fix }];
      }
      const client = clientOf(chain, app);
      if (client === undefined) {
        const [found, fix] = urls.has(app)
          ? ["its key is not in the Secret", "run pulumi up"]
          : ["its connections are not checked", "make it answer first"];
        return [{ id: `${app}-chain`, title: app, state: "fail", found, fix }];
      }
      if (app === "overseerr") {
        const fix =
          "plex" in spec.apps
            ? "claim Plex: set plexClaimToken, and run pulumi up"
            : "open its page with overseerrApiKey as the password, and sign in there";
        const admin = await step(`${app}-admin`, app, fix, async () =>
          (await client.send("/api/v1/auth/me")).status === 200
            ? ok("it has an administrator")
            : fail("it has no administrator yet, or another key"),
        );
        if (admin.state !== "ok") return [admin];
      }
      const findings: Diagnosis[] = [];
      if (isServarr(app)) {
        const fix = `open its page, System, Status`;
        findings.push(await step(`${app}-health`, app, fix, () => checkHealth(client, apiOf(app))));
        const prowlarr = app === "prowlarr" ? undefined : spec.apps["prowlarr"];
        if (prowlarr === undefined || !isNew) {
          const check = () => checkIndexers(client, apiOf(app), prowlarr);
          findings.push(await step(`${app}-indexers`, `${app} → indexers`, rewire, check));
        }
      }
      for (const link of spec.links.filter(({ from }) => from === app)) {
        const title = `${app} → ${link.to}`;
        const check = app === "overseerr" ? checkOverseerrLink : checkLink;
        findings.push(
          await step(`${app}-${link.to}`, title, rewire, () => check(chain, client, link)),
        );
      }
      const libraries = spec.libraries.filter(({ manager }) => manager === app);
      for (const [at, folder] of libraries.flatMap(rootFoldersOf).entries()) {
        const [id, title] = [`${app}-library${at === 0 ? "" : folder}`, `${app} → ${folder}`];
        findings.push(await step(id, title, rewire, () => checkLibrary(client, app, folder)));
      }
      return findings;
    });
  return (await Promise.all(steps)).flat();
}
