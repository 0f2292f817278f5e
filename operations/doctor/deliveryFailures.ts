import { fail, type Finding } from "../lib/diagnosis/check";

const secret = "the secret alertReceivers";

/** Patterns in Alertmanager's errors, each with its meaning and fix. `$1` is a status code. */
const causes: readonly (readonly [RegExp, found: string, fix: string])[] = [
  [
    /(?:status code |telegram: .*\()(40[13])\b/,
    "it refuses the login (HTTP $1)",
    `check its URL and token in ${secret}`,
  ],
  [
    /(?:status code |telegram: .*\()(429|5\d\d)\b/,
    "it answers with HTTP $1",
    "look at the log or the status of that service, and try again",
  ],
  [
    /(?:status code |telegram: .*\()([34]\d\d)\b/,
    "it answers with HTTP $1",
    `check its settings, and its entry in ${secret}`,
  ],
  [
    /x509: |tls: |HTTP response to HTTPS client/,
    "its certificate is not trusted, or it does not speak TLS",
    "check the name in its address, and that its certificate is valid for that name",
  ],
  [
    /lookup \S+.*: (?:no such host|server misbehaving|.*timeout)/,
    "its name is not found in DNS",
    "check the name in its address, and that the cluster's DNS knows it",
  ],
  [
    /connection refused|no route to host|network is unreachable/,
    "the connection is refused, or finds no route",
    "check its address and port, that it runs, and that no firewall or network policy blocks it",
  ],
  [
    /timeout|timed out|deadline exceeded/,
    "it does not answer",
    "check that it runs, and that no firewall or network policy blocks it",
  ],
  [
    /(?:auth|command|delivery failure): (5\d\d|4\d\d)\b/,
    "the mail server refuses the login or the mail (SMTP $1)",
    `check its addresses and username, and its password in ${secret}`,
  ],
  [
    /unsupported protocol scheme|no such file|URL is empty|parse \\?"/,
    "its URL or token is missing or malformed",
    `check its entry in ${secret}, and run pulumi up`,
  ],
];

/**
 * Says why a notification has failed. Alertmanager's error may hold the secret URL, or an answer that
 * repeats a token, so none of its text is passed on but a status code.
 */
export function explainFailure(error: string): Finding {
  for (const [pattern, found, fix] of causes) {
    const match = pattern.exec(error);
    if (match) return fail(`not delivered: ${found.replace("$1", match[1] ?? "")}`, fix);
  }
  return fail(
    "not delivered, with an error that may hold a secret",
    "read the error in Alertmanager's log, which Grafana has in the namespace monitoring",
  );
}

/**
 * The last error of each notifier, such as `webhook[0]`, that has not delivered an alert since.
 *
 * @param mark a text that is in the labels of only that alert's group.
 */
export function failuresIn(log: string, mark: string): Map<string, string> {
  const failures = new Map<string, string>();
  for (const line of log.split("\n").filter((one) => one.includes(mark))) {
    const notifier = /integration"?[=:]"?(\w+\[\d+\])/.exec(line)?.[1];
    const error = /\berr"?[=:](.*)/.exec(line)?.[1] ?? "";
    if (notifier !== undefined && line.includes("Notify success")) failures.delete(notifier);
    else if (notifier !== undefined) failures.set(notifier, error);
    else {
      // When all notifiers have ended, one line has the errors of those that gave up.
      const [, ...parts] = error.split(/\w+\/(\w+\[\d+\]): notify retry canceled/);
      for (let at = 0; at < parts.length; at += 2)
        failures.set(parts[at] ?? "", parts[at + 1] ?? "");
    }
  }
  return failures;
}
