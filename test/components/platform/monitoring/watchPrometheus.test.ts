import assert from "node:assert/strict";
import { prometheusWatcher } from "../../../../components/platform/monitoring/watchPrometheus";
import { outputOf } from "../../../../components/shared/run";
import { withFiles } from "../../../support/files";

/** STAND-IN for BusyBox's wget, with its messages: each call of Prometheus takes the next line of `answers`. */
const standIns = `sleep() { :; }
timeout() { shift; "$@"; }
exec 3<answers
wget() {
  if [ "$4" = --header ]; then printf '%s\\n' "$7"; return; fi
  read -r line <&3 || { kill $$; return; }
  [ -z "$line" ] || { echo "wget: $line" >&2; return 1; }
}
`;

const [ok, silent, refused] = [
  "",
  "can't connect: No route to host",
  "can't connect: Connection refused",
];

/** What Alertmanager gets. */
function sent(...answers: [string, number][]) {
  const { command, args } = prometheusWatcher("home", "https://example.org/it's");
  const files = { answers: answers.map(([line, times]) => `${line}\n`.repeat(times)).join("") };
  return withFiles(files, async (cwd) => {
    const output = await outputOf("sh", ["-c", standIns + (command[2] ?? ""), "sh", ...args], {
      cwd,
    });
    return (output.match(/^\[.*/gm) ?? [])
      .flatMap((line) => JSON.parse(line) as object[])
      .map((alert) => ("endsAt" in alert ? "over" : "down"));
  });
}

describe("watch-prometheus.sh", () => {
  it("reports a dead host after a minute, and once that it is over", async () => {
    assert.deepEqual(await sent([ok, 1], [silent, 4], [refused, 3], [ok, 3]), ["down", "over"]);
  });

  it("does not add up short outages", async () => {
    assert.deepEqual(await sent([silent, 6], [ok, 1], [silent, 6], [ok, 1]), []);
  });

  it("gives a pod that was stopped in order four minutes, and reports it within five", async () => {
    assert.deepEqual(await sent([silent, 1], [refused, 24], [ok, 1]), []);
    assert.deepEqual(await sent([refused, 26], [ok, 1]), ["down", "over"]);
  });
});
