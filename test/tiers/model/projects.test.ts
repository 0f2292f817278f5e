import { projectNames } from "../../support/cluster/importProject";
import { type Case, testUpdates } from "../../support/cluster/projectUpdates";
import { roles } from "../../support/cluster/roles";

describe("every update of an imported project", () => {
  testUpdates(
    projectNames.flatMap((name) =>
      [...Object.keys(roles[name]), "release", "all"].flatMap((target): Case[] => [
        { name, target, version: "good" },
        { name, target, version: "crashing" },
        { name, target, version: "hanging" },
        { name, target, version: "good", hasOldRows: true },
      ]),
    ),
  );
});
