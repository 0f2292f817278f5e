import { pbkdf2Sync, randomBytes } from "node:crypto";
import { cpSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { serviceImages } from "../../../../lab/images/images";
import type { LabImage } from "../../../../lab/images/layers";
import { finish, succeeded } from "../../support/finish";

/** Answers with ANSWER at each of PORTS; if it has a key, at 443 over TLS. */
const answerer = `
const { existsSync, readFileSync } = require("node:fs");
const { ANSWER = "", PORTS = "8080" } = process.env;
const respond = (_, answer) => answer.end(ANSWER);
if (existsSync("/etc/tls.key")) {
  const [key, cert] = ["key", "crt"].map((name) => readFileSync("/etc/tls." + name));
  require("node:https").createServer({ key, cert }, respond).listen(443);
} else for (const port of PORTS.split(" ")) require("node:http").createServer(respond).listen(port);
process.on("SIGTERM", () => process.exit());`;

/** As the makers' image: it starts as root, and gives its data to the user that it becomes. */
const mosquitto =
  "chown -R nobody /mosquitto/data; exec mosquitto -c /mosquitto/config/mosquitto.conf";

/** The images that the projects in the folder `compose` need. */
export const composeImages: readonly LabImage[] = [
  serviceImages.mariadb,
  serviceImages.pgvector,
  {
    replaces: { repository: "docker.io/wordpress", tag: "6.1" },
    layers: ["wordpress"],
    entrypoint: ["start-wordpress"],
  },
  {
    replaces: { repository: "docker.io/eclipse-mosquitto", tag: "2.0.11" },
    layers: ["mosquitto"],
    entrypoint: ["sh", "-ec", mosquitto],
  },
  {
    replaces: { repository: "docker.io/example/tools", tag: "1" },
    layers: ["base", "node", "debian", "databases"],
    entrypoint: ["node", "--eval", answerer],
  },
];

/** A line of Mosquitto's password file. */
function brokerLogin(user: string, password: string): string {
  const salt = randomBytes(12);
  const hash = pbkdf2Sync(password, salt, 101, 64, "sha512");
  return `${user}:$7$101$${salt.toString("base64")}$${hash.toString("base64")}\n`;
}

/** Copies the projects to a folder, and adds what people keep out of Git. */
export async function writeProjects(folder: string, password: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(__dirname, "compose"), folder, { recursive: true });
  const secrets = {
    "blog/.env": `PASSWORD=${password}\n`,
    "search/.env": `PASSWORD=${password}\n`,
    "mqtt/passwords": brokerLogin("sensor", password),
    "parts/token": password,
  };
  for (const [path, text] of Object.entries(secrets)) writeFileSync(join(folder, path), text);
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];
  const files = ["-keyout", join(folder, "parts/tls.key"), "-out", join(folder, "parts/tls.crt")];
  succeeded(await finish(["openssl", "req", "-x509", "-subj", "/CN=console", ...key, ...files]));
}
