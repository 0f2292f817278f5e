import "../../support/quiet";
import { everySequence } from "../../support/cluster/lifetimes";

describe("any sequence of moves, snapshots, restores, removals, rebuilds and lost hardware", () => {
  everySequence([1, 2, 3], 100);
});
