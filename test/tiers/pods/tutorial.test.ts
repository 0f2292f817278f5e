import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { keptChoices } from "../../../lab/choices";
import { readSections, tutorialPage } from "../../support/tutorial";
import { inTurn } from "../support/order";
import { skipBecause } from "../support/skip";
import { lab } from "./support/lab";
import { assertAsShown, runStep } from "./support/tutorial";

// The page starts the lab itself. Set nothing up here, because a reader would not have it.
describe("the tutorial", () => {
  inTurn();
  let scratch: string;
  before(() => {
    scratch = mkdtempSync(join(tmpdir(), "bramble-tutorial-"));
  });
  after(() => {
    rmSync(scratch, { recursive: true });
  });

  for (const { title, needs, steps } of readSections(tutorialPage())) {
    it(title, async function () {
      if (needs !== undefined && keptChoices(lab).ownImages)
        skipBecause(this, `${needs} is in no package registry, and this lab cannot pull its image`);
      for (const step of steps) assertAsShown(step, await runStep(step, scratch));
    });
  }
});
