import assert from "node:assert/strict";
import { draftOf } from "../../../components/backup/restorer/ledger.ts";
import { recordBackups } from "../../../components/backup/restorer/newest.ts";
import type { Ledger } from "../../../components/backup/restorer/objects.ts";
import type { Pod } from "../../../components/cluster/kinds.ts";
import { judge, type Listing } from "../../../components/backup/restorer/reconcile.ts";

const time = "2026-01-31T10:00:00Z";

function recorded(pods: readonly Pod[], listing: Listing): Ledger {
  const ledger = draftOf({});
  recordBackups({
    api: () => assert.fail(),
    memory: { inquiry: { destination: "", listing }, pauses: new Map(), deletedJobs: new Set() },
    ledger,
    pods,
    jobs: [],
    cronJobs: [],
    databases: [],
    roles: [],
    runningJobs: 0,
    now: 0,
  });
  return ledger.data;
}

const listingOf = (tags: readonly string[]): Listing => ({
  newest: Object.fromEntries(tags.map((tag) => [tag, time])),
  states: ["open"],
  problem: "",
});

describe("the backup of an empty volume", () => {
  it("is recorded once its job has succeeded, and lets the app start empty", () => {
    const after = (status: Pod["status"]) => {
      const metadata = { name: "backup", namespace: "apps", creationTimestamp: time };
      const spec = { containers: [{ name: "restic", env: [{ name: "TAG", value: "t" }] }] };
      return recorded([{ metadata, spec, status }], listingOf([]));
    };
    assert.equal(after({ phase: "Pending" })["saved.t-empty"], undefined);
    const terminated = { exitCode: 0, message: '{"result":"empty","time":"","notes":[]}' };
    const ledger = after({ phase: "Succeeded", containerStatuses: [{ state: { terminated } }] });
    assert.equal(ledger["saved.t-empty"], time);
    assert.equal(judge("t", ledger, listingOf(["t-empty"]), true), "new");
  });
});
