import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { imageReference, images } from "../../../../catalogue/images";
import { secretsOfApps } from "../../../../config/read/parse";
import { stackFolder } from "../../../../lab/folders";
import { labEnvironment } from "../../../../lab/command";
import { inside, running } from "../../../../lab/hosts";
import { readLabStack, labStack } from "../../../../lab/settings";
import { bramble } from "../../support/bramble";
import { succeeded, finish } from "../../support/finish";
import { guestbook } from "../../../../lab/guestbook/app";
import { eventually } from "../../support/eventually";
import { hostsOf } from "../../support/hosts";
import { mediaAppNames } from "../../../../catalogue/media/mediaApps";
import { editStackFile, type StackEdits } from "../../../../operations/lib/stackFile/edit";
import { writeValues } from "../../../../lab/pulumi/stack";
import type { Fields } from "../../../../operations/lib/program/values";

/** The lab of this tier, brought up as users do. */
export const lab = "bramble-pods";

const k3sDirectory = process.env["BRAMBLE_K3S_DIRECTORY"];

/** The tests' apps need the lab's own images, also where there is internet. */
export const labOptions = {
  name: lab,
  engine: "auto",
  k3s: k3sDirectory ? "auto" : "stand-in",
  k3sDirectory,
  plugins: process.env["BRAMBLE_LAB_PLUGINS"],
  ownImages: true,
} as const;

/** Changes keys of the stack file, as a person does. */
export const edit = (edits: StackEdits) => editStackFile(stack, edits, folder());

/** Turns on these media apps and no others. Each one makes every run of Pulumi longer. */
export const onlyMedia = (...names: readonly string[]): StackEdits => ({
  "media.enabled": true,
  ...Object.fromEntries(
    mediaAppNames.map((name) => [`media.apps.${name}.enabled`, names.includes(name)]),
  ),
});

/** The same as a section of the stack file, for a lab's first run. */
export const mediaWith = (names: readonly string[]) => ({
  apps: Object.fromEntries(mediaAppNames.map((name) => [name, { enabled: names.includes(name) }])),
});

/** Whether an earlier test of this slot has left a cluster. */
export const hasCluster = (): boolean => running(lab).length > 0;

export const { asRoot } = hostsOf(lab);

/** Runs kubectl on the first server. */
export async function kubectl(command: string): Promise<string> {
  return (await asRoot("bramble-1", `k3s kubectl ${command}`)).trim();
}

/** Tells its version and its pod; `/break` makes it unhealthy, `/call?<url>` calls another app. */
const script = `
let healthy = true;
const respond = async (request, answer) => {
  const [path, url] = request.url.split("?");
  if (path === "/break") healthy = false;
  if (path === "/healthz") answer.statusCode = healthy ? 200 : 500;
  if (path !== "/call") return answer.end(process.env.VERSION + " " + process.env.HOSTNAME);
  const called = fetch(url, { signal: AbortSignal.timeout(3000) });
  answer.end(await called.then((one) => one.text(), () => "no answer"));
};
const server = require("node:http").createServer(respond).listen(8080);
process.on("SIGTERM", () => server.close(() => process.exit()));`;

/** A row of `bramble:apps` with a small server. */
export function server(version: string, more: Readonly<Record<string, unknown>> = {}) {
  return {
    image: imageReference(images.node),
    command: ["node", "--eval", script],
    port: 8080,
    health: "/healthz",
    environment: { VERSION: version },
    user: 1000,
    resources: { cpu: "10m", memory: "64Mi" },
    ...more,
  };
}

/** The lab's stack, which tests change as users do. */
export const stack = labStack;

/** Folder of that stack's file. */
export const folder = (): string => stackFolder(lab);

/** Changes a section of the stack file. The secrets of apps go with them. */
export function writeSection(name: string, change: (before: Fields) => object): void {
  const { config, secretKeys } = readLabStack(lab);
  const key = `bramble:${name}`;
  const named = () => secretsOfApps(config["bramble:apps"]).map((one) => `bramble:${one}`);
  const before = named();
  config[key] = JSON.stringify(change(JSON.parse(config[key] ?? "{}") as Fields));
  const stays = (one: string) => !before.includes(one) || named().includes(one);
  const kept = Object.fromEntries(Object.entries(config).filter(([one]) => stays(one)));
  writeValues(
    { folder: folder(), name: stack },
    { config: kept, secretKeys: secretKeys.filter(stays) },
  );
}

/** Puts these apps into the stack file, beside the guestbook and in place of all others. */
export function writeApps(apps: Readonly<Record<string, unknown>>): void {
  writeSection("apps", () => ({ guestbook, ...apps }));
}

/** Runs the Pulumi CLI for the lab's stack. See {@link finish} for `onOutput`. */
export async function pulumi(
  words: readonly string[],
  input = "",
  onOutput?: (text: string) => void,
): Promise<string> {
  const argv = inside(lab, ["env", "--chdir", folder(), "pulumi", ...words]);
  return succeeded(await finish(argv, input, await labEnvironment(lab), onOutput));
}

/** As people run it: with its preview, whose dry runs the API server checks. */
export const up = (...options: string[]) => pulumi(["up", "--yes", ...options]);

export const destroy = () => pulumi(["destroy", "--yes"]);

/** Fails unless Pulumi has nothing to do. */
export const assertSettled = () => pulumi(["preview", "--expect-no-changes"]);

/** Deploys these apps in place of those of other tests. */
export async function deploy(apps: Readonly<Record<string, unknown>>): Promise<void> {
  writeApps(apps);
  await up();
}

/** Runs a `bramble` command for that stack, as users do. */
export async function command(...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await bramble(lab, stack, folder(), words);
  assert.equal(code, 0, `bramble ${words.join(" ")}: ${stdout}${stderr}`);
  return stdout;
}

/** Text of an answer from inside the lab's network. */
export async function ask(url: string): Promise<string> {
  const patience = ["--connect-timeout", "5", "--max-time", "30"];
  const { stdout } = await finish(inside(lab, ["curl", "--silent", ...patience, url]));
  return stdout;
}

/** The first answer to a request that changes nothing: a new address takes a moment to be announced. */
export function answer(url: string): Promise<string> {
  return eventually(
    () => ask(url),
    (text) => text !== "",
  );
}

const caller = `
const [url, patience] = process.argv.slice(1);
const found = { answered: 0, failed: 0, longest: 0 };
const texts = new Set();
let ended = false, last = Date.now();
process.stdin.on("end", () => (ended = true)).resume();
(async () => {
  while (!ended) {
    const options = { signal: AbortSignal.timeout(Number(patience)), headers: { connection: "close" } };
    const works = await fetch(url, options)
      .then(async (one) => one.ok && Boolean(texts.add(await one.text())))
      .catch(() => false);
    if (works) found.longest = Math.max(found.longest, Date.now() - last);
    if (works) last = Date.now();
    found[works ? "answered" : "failed"]++;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  console.log(JSON.stringify({ ...found, texts: [...texts] }));
})();`;

/** What callers of an app saw. */
export interface Calls {
  readonly answered: number;
  readonly failed: number;
  /** Longest time between two answers, in milliseconds. */
  readonly longest: number;
  /** The different answers. */
  readonly texts: readonly string[];
}

/**
 * Calls an app over and over, each time anew, while something happens.
 *
 * @param patience milliseconds after which a request counts as failed.
 */
export async function callWhile(
  url: string,
  work: () => Promise<unknown>,
  patience = 30_000,
): Promise<Calls> {
  const command = [process.execPath, "--eval", caller, url, String(patience)];
  const [file = "", ...args] = inside(lab, command);
  const child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
  let text = "";
  child.stdout.setEncoding("utf8").on("data", (part: string) => (text += part));
  const ended = new Promise((resolve) => child.once("close", resolve));
  try {
    await work();
  } finally {
    child.stdin.end();
    await ended;
  }
  return JSON.parse(text) as Calls;
}

/** Asks Traefik for the guestbook, with more options of curl; the status follows the page. */
export async function askGuestbook(
  password: string | undefined,
  ...options: string[]
): Promise<string> {
  const name = "guestbook.local.bramble.home.arpa";
  const curl = [
    "curl",
    "-skS",
    "--max-time",
    "30",
    "--config",
    "-",
    "--write-out",
    "%{http_code}",
    "--resolve",
    `${name}:443:10.77.0.150`,
  ];
  const login = password === undefined ? "" : `user = "admin:${password}"`;
  return succeeded(await finish(inside(lab, [...curl, ...options, `https://${name}/`]), login));
}

export const gatePassword = async () =>
  (await command("secrets", "show", "ingressPassword")).trim();
