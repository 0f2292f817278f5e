import { plex } from "../../../catalogue/media/apps/plex";
import { isAdopted } from "../../../config/apps/stackApps";
import {
  type Client,
  createClient,
  fieldsOf,
  listOf,
  textOf,
} from "../../../components/media/wiring/http.ts";
import {
  isClaimed,
  isSignedOut,
  plexPreferencesFile,
  plexTokenIn,
} from "../../../components/media/wiring/plex.ts";
import { otherMediaServer, reachesPlex } from "../../../components/media/wiring/requests.ts";
import type { AppTarget } from "../../../components/media/wiring/spec.ts";
import type { MediaConfig } from "../../../config/schema";
import { fail, type Finding, ok, warn } from "../../lib/diagnosis/check";
import type { Diagnosis } from "../../lib/diagnosis/report";
import { type Kubectl, wholeOutput } from "../../lib/kubectl/kubectl";
import { messageOf } from "../../lib/messageOf";

/** Whether Overseerr reaches Plex. Its test of the connection stores the address that it has. */
export async function checkMediaServer(client: Client, target: AppTarget): Promise<Finding> {
  const found = fieldsOf(await client.ask("/api/v1/settings/plex"));
  const other = await otherMediaServer(client, target, found);
  if (other !== undefined) return ok(`it uses ${other} instead`);
  const { ip, port, useSsl, libraries } = found;
  if (textOf(ip) === "") return fail("it does not know plex");
  if (!(await reachesPlex(client, { ip, port, useSsl }))) {
    return fail("it does not reach Plex with its token");
  }
  const on = listOf(libraries).filter(({ enabled }) => enabled === true).length;
  return on > 0 ? ok(`${String(on)} libraries`) : fail("it looks at none of its libraries");
}

const claim = "get a token from https://plex.tv/claim, set plexClaimToken, and run pulumi up";

async function accountOf(media: MediaConfig, url: string, kubectl: Kubectl): Promise<Finding> {
  if (!(await isClaimed(createClient(url, {})))) return warn("it belongs to nobody yet", claim);
  // An adopted Plex may keep its settings elsewhere.
  if (isAdopted(media, plex.name)) return ok("it belongs to an account");
  // Plex tells only the holder of its token whether it is signed in. The token stays in memory.
  const pod = [`deployment/${plex.name}`, "--namespace", media.namespace, "--container", plex.name];
  const file = `${plex.configPath}/${plexPreferencesFile}`;
  const token = plexTokenIn(await wholeOutput(kubectl, pod, ["cat", file]));
  return token === undefined || (await isSignedOut(createClient(url, { "X-Plex-Token": token })))
    ? fail("it was signed out of its account", claim)
    : ok("it belongs to an account");
}

/** Whether Plex is claimed and still signed in. Without a URL, there is nothing to ask. */
export async function checkPlexAccount(
  media: MediaConfig,
  url: string | undefined,
  kubectl: Kubectl,
): Promise<Diagnosis[]> {
  if (url === undefined) return [];
  const finding = await accountOf(media, url, kubectl).catch((error: unknown) =>
    fail(`cannot tell whether it is signed in: ${messageOf(error)}`, "fix that, and check again"),
  );
  return [{ id: "plex-claim", title: "plex", ...finding }];
}
