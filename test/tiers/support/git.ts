import { outputOf } from "../../../components/shared/run";
import { startService } from "../../../lab/services";

/** Serves the repository in a folder by Git's own HTTP backend. */
const gitServer = `
require("node:http").createServer((request, answer) => {
  const [PATH_INFO, QUERY_STRING = ""] = request.url.replace("/home.git", "/.git").split("?");
  const { method: REQUEST_METHOD, headers } = request;
  const env = { ...process.env, PATH_INFO, QUERY_STRING, REQUEST_METHOD, GIT_HTTP_EXPORT_ALL: "1", GIT_PROJECT_ROOT: process.argv[1],
    CONTENT_TYPE: headers["content-type"] ?? "", HTTP_CONTENT_ENCODING: headers["content-encoding"] ?? "" };
  const git = require("node:child_process").execFile("git", ["http-backend"], { env, encoding: "buffer", maxBuffer: 1e8 }, (_, said) => {
    const end = said.indexOf("\\r\\n\\r\\n");
    answer.writeHead(200, said.subarray(0, end).toString().split("\\r\\n").flatMap((line) => line.split(": ")));
    answer.end(said.subarray(end + 4));
  });
  request.pipe(git.stdin.on("error", () => undefined));
}).listen(8098, "10.77.0.1");`;

export const repository = "http://10.77.0.1:8098/home.git";

export const gitIn = (cwd: string, ...args: string[]) =>
  outputOf("git", ["-c", "user.name=test", "-c", "user.email=test@example.org", ...args], { cwd });

/** Makes a folder a repository that the lab's network can read. A commit there is a push. */
export async function serveRepository(lab: string, folder: string): Promise<void> {
  await gitIn(folder, "init", "--quiet", "--initial-branch", "main");
  await startService(lab, "git", [process.execPath, "--eval", gitServer, folder]);
}
