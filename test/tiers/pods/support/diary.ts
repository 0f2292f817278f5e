import assert from "node:assert/strict";
import { imageReference, images } from "../../../../catalogue/images";
import { eventually } from "../../support/eventually";
import { askGuestbook, asRoot, gatePassword, kubectl } from "./lab";

/** Sets up an empty volume and an empty database, as real apps do. */
const script = `
trap exit TERM
[ -n "\`ls -A /data\`" ] || cat /proc/sys/kernel/random/uuid >/data/installation
until psql -qc 'CREATE TABLE IF NOT EXISTS entries (text text)'; do sleep 1; done
node --eval 'require("net").createServer((one) => one.end()).listen(8080)' &
wait`;

export const diary = {
  image: imageReference(images.postgres),
  command: ["sh", "-c", script],
  user: 26,
  port: 8080,
  uses: ["postgres", "valkey"],
  volumes: { "/data": { size: "2Gi" } },
};

export const inApp = (app: string, text: string, namespace = "apps") =>
  kubectl(`exec --namespace ${namespace} deployment/${app} -- sh -ec '${text}'`);

export const asSuperuser = (sql: string) =>
  kubectl(`exec --namespace postgres svc/postgres-rw -- psql diary -qtAc "${sql}"`);

const valkey = 'valkey-cli --no-auth-warning -u "$VALKEY_URL"';

/** Writes a word to every kind of place that has data. */
export async function write(word: string): Promise<void> {
  await inApp("diary", `echo ${word} >>/data/entries; ${valkey} rpush entries ${word}`);
  await asSuperuser(`INSERT INTO entries VALUES ('${word}')`);
  await inApp("radarr", `echo ${word} >>/config/entries`, "media");
}

/** What the apps have. It waits only for an answer, never for the right one. */
export function read(app = "diary") {
  return eventually(async () => ({
    installation: await inApp(app, "cat /data/installation; stat -c %u:%a /data/installation"),
    volume: await inApp(app, "[ ! -e /data/entries ] || cat /data/entries"),
    database: await inApp(app, 'psql -qtAc "TABLE entries"'),
    valkey: await inApp(app, `${valkey} lrange entries 0 -1`),
    media: await inApp("radarr", "[ ! -e /config/entries ] || cat /config/entries", "media"),
  }));
}

/** The guestbook's page, through the ingress and its login. */
export async function guestbookPage(...options: string[]): Promise<string> {
  const password = await gatePassword();
  await eventually(
    () => askGuestbook(password),
    (page) => page.endsWith("200"),
  );
  return askGuestbook(password, ...options);
}

/** Node and folder of the volume of a claim. */
export async function placeOf(claim: string) {
  const fields = "{.spec.nodeAffinity..values[0]} {.spec.local.path}";
  const found = await kubectl(
    `get pv --output 'jsonpath={range .items[?(@.spec.claimRef.name=="${claim}")]}${fields}{end}'`,
  );
  const [node = "", folder = ""] = found.split(" ");
  return { node, folder };
}

/** Deletes the files of a volume, as a new disk would, and then the pods that had it. */
export async function loseVolume(claim: string, namespace: string, app: string): Promise<void> {
  const { node, folder: path } = await placeOf(claim);
  assert.ok(path.endsWith(`_${namespace}_${claim}`), path);
  // A server that ends in order would write its data anew.
  await asRoot(node, `rm -r ${path}; install -d -m 777 ${path}`);
  await kubectl(`delete pods --namespace ${namespace} --selector app.kubernetes.io/name=${app}`);
}
