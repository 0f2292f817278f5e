import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { inside } from "../../../../../lab/hosts";
import { ingress } from "../imported";
import { lab } from "../lab";

/** Calls each URL four times a second, and prints each answer. HTTPS goes to Traefik. */
const script = `
process.stdin.on("end", () => process.exit()).resume();
for (const [app, text] of Object.entries(JSON.parse(process.argv[1]))) {
  const url = new URL(text), isRouted = url.protocol === "https:";
  const route = isRouted && { hostname: "${ingress}", headers: { host: url.host }, rejectUnauthorized: false };
  const print = (answer) => answer.on("data", (entry) => {
    if (answer.statusCode === 200) console.log(JSON.stringify({ app, entry: String(entry), time: Date.now() }));
  });
  const call = () => require(isRouted ? "node:https" : "node:http")
    .get(url, { ...route, signal: AbortSignal.timeout(5000) }, print)
    .on("error", () => {})
    .on("close", () => setTimeout(call, 250));
  call();
}`;

export interface Answer {
  readonly app: string;
  /** It begins with the version that has answered. */
  readonly entry: string;
  readonly time: number;
}

/** Calls apps from the lab's network, and adds their answers to a list. Returns what ends that. */
export function startClients(urls: Readonly<Record<string, string>>, answers: Answer[]) {
  const command = [process.execPath, "--eval", script, JSON.stringify(urls)];
  const [file = "", ...args] = inside(lab, command);
  const child = spawn(file, args, { stdio: ["pipe", "pipe", "inherit"] });
  const ended = once(child, "close");
  createInterface(child.stdout).on("line", (line) => answers.push(JSON.parse(line) as Answer));
  return async (): Promise<void> => {
    child.stdin.end();
    await ended;
  };
}
