import { stripVTControlCharacters } from "node:util";
import { manualPage } from "../../config/problems/manual";
import { type ClusterCheck, listed, ok, span, unknown, warn } from "../lib/diagnosis/check";

/** It matches from the start, because other lines quote what a visitor has sent. */
const lockLine = /^(\S+) WRN Account locked due to .* identifier=(\S+)/;

/** The locks in lines of tinyauth's log, with their times in epoch seconds. */
export function locksIn(lines: readonly string[]): { user: string; at: number }[] {
  return lines.flatMap((line) => {
    const [, time = "", user] = lockLine.exec(stripVTControlCharacters(line)) ?? [];
    const at = Date.parse(time) / 1000;
    return user === undefined || Number.isNaN(at) ? [] : { user, at };
  });
}

/** A client that repeats a wrong password keeps its owner from signing in anywhere. */
export const lockedAccounts: ClusterCheck = {
  id: "locked",
  title: "locked accounts",
  fix: `correct the password in that person's sync client; if it sends an app's own password, add its paths to that app's \`openPaths\`; see ${manualPage("runbooks/alerts.md#brambleloginlocked")}`,
  run: ({ loginLog }, { config, now }) => {
    if (config.platform.ingress.authentication.type !== "users") return undefined;
    if (loginLog === undefined) return unknown("the log of the login page could not be read");
    const locks = locksIn(loginLog).sort((a, b) => b.at - a.at);
    const found = [...new Set(locks.map(({ user }) => user))].map((user) => {
      const own = locks.filter((one) => one.user === user);
      const ago = span(Math.max(0, now - (own[0]?.at ?? now)));
      return `${user} (${own.length > 1 ? `${own.length} times, last ` : ""}${ago} ago)`;
    });
    return found.length === 0
      ? ok("none in the login page's log of the last day")
      : warn(`wrong passwords have locked ${listed(found)}`);
  },
};
