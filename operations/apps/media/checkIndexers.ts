import { type Client, listOf, Refusal, textOf } from "../../../components/media/wiring/http.ts";
import { valuesOf } from "../../../components/media/wiring/provider.ts";
import { isTarget } from "../../../components/media/wiring/session.ts";
import type { AppTarget } from "../../../components/media/wiring/spec.ts";
import { fail, type Finding, ok, warn } from "../../lib/diagnosis/check";
import type { Fields } from "../../lib/program/values";

/** Prowlarr has the first switch, and the apps that it serves have the other three. */
const switches = ["enable", "enableRss", "enableAutomaticSearch", "enableInteractiveSearch"];

/** Reads the indexers that are switched on in an app. `api` is where its API begins. */
export async function indexersOf(client: Client, api: string): Promise<Fields[]> {
  const all = listOf(await client.ask(`${api}/indexer`));
  return all.filter((indexer) => switches.some((name) => indexer[name] === true));
}

/** Has an app test an indexer. The apps tell a refused key from other failures only in words. */
async function outcomeOf(client: Client, api: string, json: Fields) {
  try {
    await client.ask(`${api}/indexer/test`, { method: "POST", json });
    return "works";
  } catch (error) {
    const isStale = error instanceof Refusal && /\[401:|Invalid API Key/.test(error.message);
    return isStale ? "stale" : "fails";
  }
}

/**
 * Whether an app can search. It hides its copies of Prowlarr's key, so it has to try each of them,
 * which costs one search at each indexer.
 */
export async function checkIndexers(
  client: Client,
  api: string,
  prowlarr: AppTarget | undefined,
): Promise<Finding> {
  const indexers = await indexersOf(client, api);
  if (indexers.length === 0) {
    return warn(
      "it has no indexer",
      prowlarr === undefined
        ? "open its page, and add one under Indexers"
        : "add one in Prowlarr that has this app's categories, or turn this app off",
    );
  }
  const copies = indexers.filter(
    (indexer) => prowlarr !== undefined && isTarget(prowlarr, textOf(valuesOf(indexer)["baseUrl"])),
  );
  const outcomes = await Promise.all(copies.map((indexer) => outcomeOf(client, api, indexer)));
  const named = (outcome: string): string =>
    copies.flatMap(({ name }, at) => (outcomes[at] === outcome ? textOf(name) : [])).join(", ");
  if (outcomes.includes("stale")) return fail(`Prowlarr refuses its key for ${named("stale")}`);
  return outcomes.includes("fails")
    ? warn(`a search fails with ${named("fails")}`, "open Prowlarr, and test the indexer there")
    : ok(`${String(indexers.length)} switched on`);
}
