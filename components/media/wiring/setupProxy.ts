import { createHash, timingSafeEqual } from "node:crypto";
import { createServer, type IncomingMessage, request, type Server } from "node:http";
import { pipeline } from "node:stream";
import { createClient } from "./http.ts";

/** Tells only what the login page shows, and serves as the health check. */
const publicPath = "/api/v1/settings/public";

const notice = `This app has no administrator yet, and whoever signs in first becomes one.
It opens when Plex is claimed. To sign in now, give the app's API key as the password.
`;

const digest = (text: string): Buffer => createHash("sha256").update(text).digest();

/** Whether a request has the key: in the app's own header, or as the password of any user. */
function hasKey({ headers }: IncomingMessage, key: string): boolean {
  const basic = Buffer.from(headers.authorization?.slice("Basic ".length) ?? "", "base64");
  const given = [String(headers["x-api-key"] ?? ""), basic.toString().replace(/^[^:]*:/, "")];
  return given.some((one) => timingSafeEqual(digest(one), digest(key)));
}

/**
 * Stands before Overseerr or Seerr, which make their first visitor the administrator and have no
 * setting against that. Until there is one, it passes on only requests with the app's API key.
 *
 * @param appPort where the app listens, on `localhost` alone.
 */
export function createSetupProxy(appPort: number, key: string): Server {
  if (key === "") throw new Error("the API key is empty: the Secret lacks it");
  const app = createClient(`http://localhost:${String(appPort)}`, { "X-Api-Key": key });
  let hasAdministrator = false;
  const admits = async (asked: IncomingMessage): Promise<boolean> => {
    // The key acts as the first user, so it opens nothing before there is one.
    if (!hasAdministrator && (await app.send("/api/v1/auth/me")).status === 200) {
      hasAdministrator = true;
    }
    return hasAdministrator || asked.url === publicPath || hasKey(asked, key);
  };
  return createServer((asked, answer) => {
    const fail = (): void => {
      if (answer.headersSent) answer.destroy();
      else answer.writeHead(502).end("The app does not answer.\n");
    };
    const pass = (isAdmitted: boolean): void => {
      if (!isAdmitted) {
        answer.writeHead(401, { "WWW-Authenticate": 'Basic realm="API key"' }).end(notice);
        return;
      }
      const { method, url: path, headers } = asked;
      // Without an agent: the app may close a kept connection just as it is used again.
      const call = request({
        host: "localhost",
        port: appPort,
        method,
        path,
        headers,
        agent: false,
      });
      call.on("error", fail).on("response", (found) => {
        answer.writeHead(found.statusCode ?? 502, found.rawHeaders);
        pipeline(found, answer, () => undefined);
      });
      answer.on("close", () => call.destroy());
      asked.pipe(call);
    };
    admits(asked).then(pass).catch(fail);
  });
}

/** `setupProxy.ts <port> <port of the app>`, beside the app in its pod. */
if (process.argv[1]?.endsWith("setupProxy.ts") === true) {
  const [, , port, appPort] = process.argv;
  // The first process of a container ignores signals that it has no handler for.
  process.on("SIGTERM", () => process.exit(0));
  createSetupProxy(Number(appPort), process.env["API_KEY"] ?? "").listen(Number(port));
}
