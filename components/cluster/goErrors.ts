// kubectl, Helm and the Kubernetes provider report a failed call only as text, in client-go's words.
import { isAboutKubelet, Transient } from "./patience.ts";

const noConnection =
  /connection refused|was refused|no route to host|no such host|network is unreachable|host is down|dial tcp \S+ i\/o timeout/;

const brokenConnection =
  /connection reset by peer|broken pipe|\bEOF\b|TLS handshake timeout|i\/o timeout|Client\.Timeout|context deadline exceeded|connection (?:lost|timed out|force closed)|operation timed out|GOAWAY|stream error|closed (?:idle|network) connection/;

/** A line about a call of the API. A failed probe or image pull names its cause in the same words. */
const aboutCall =
  /(?:Get|Post|Put|Patch|Delete) \\?"https?:\/\/[^"]*\/(?:apis?|version|openapi)\b|Unable to connect to the server|The connection to the server|when reading response body|^error: (?:unexpected EOF|EOF|read tcp|stream error|http2:|net\/http:|context deadline)/;

/** The API server's answers with the status 429, or with one from 500 to 504. */
const serverErrors = [
  /failed calling webhook "[^"]*"/,
  /etcdserver: (?:leader changed|no leader|request timed out|too many requests|server stopped|rpc not supported for learner)/,
  /rpc error: code = (?:Unavailable|DeadlineExceeded)/,
  /apiserver (?:not ready|is shutting down)|storage is \(re\)initializing|not yet ready to handle request/,
  /before all known HTTP paths have been installed|Too large resource version/,
  /resource quota evaluation timed out|status unknown for quota/,
  /the server (?:is currently unable to handle the request|was unable to return a response in the time allotted|has received too many requests)/,
  /request did not complete within[a-z ]*timeout|could not be completed at this time|Too many requests, please try again/,
  /an error on the server \(.*\) has prevented the request/,
  /(?<=Internal error occurred: ).{1,100}/,
  /(?<=Error from server \()(?:InternalError|ServiceUnavailable|TooManyRequests|Timeout|ServerTimeout)/,
  // This one word is k3s's whole answer until it has its routes. Helm joins errors with `&&`.
  /starting(?=$| && )(?<=(?:^|: |\* )starting)(?<!(?:probe failed|denied the request).*)/m,
];

/** The fault that an error message reports, if another try may succeed. */
export function transientIn(message: string): Transient | undefined {
  if (isAboutKubelet(message)) return undefined;
  // The webhook of an operator that was uninstalled does not come back.
  if (/failed calling webhook.*service \\?"[^"]*" not found/.test(message)) return undefined;
  const [answer] = serverErrors.flatMap((pattern) => pattern.exec(message)?.[0] ?? []);
  if (answer !== undefined) return new Transient(answer);
  const calls = message
    .split("\n")
    .filter((line) => aboutCall.test(line) && !line.includes("probe failed"))
    .join("\n");
  const off = noConnection.exec(calls)?.[0].replace("was refused", "connection refused");
  const cause = off ?? brokenConnection.exec(calls)?.[0];
  return cause === undefined ? undefined : new Transient(cause, { isOff: off !== undefined });
}
