// A rebuild drill against the first `pulumi up`, in a lab of its own, by Pulumi's own history.
// Usage: npm run benchmark:rebuild
import { runMain } from "../../operations/lib/terminal";
import { finish, succeeded } from "../tiers/support/finish";

const lab = async (verb: string, ...words: string[]) =>
  succeeded(await finish(["./bramble", "lab", verb, "--name", "bramble-benchmark", ...words]));

runMain(async () => {
  await lab("down");
  try {
    const began = Date.now();
    await lab("up");
    console.log(`bramble lab up: ${Math.round((Date.now() - began) / 1000)} s`);
    for (const verb of ["destroy", "up"])
      await lab("run", "pulumi", verb, "--yes", "--skip-preview");
    const history = await lab("run", "pulumi", "stack", "history", "--json");
    const runs = JSON.parse(history) as { startTime: string; endTime: string }[];
    const [again = NaN, destroy = NaN, first = NaN] = runs.map(
      ({ startTime, endTime }) => (Date.parse(endTime) - Date.parse(startTime)) / 1000,
    );
    const ratio = ((destroy + again) / first).toFixed(2);
    console.log(`first up ${first} s; destroy ${destroy} s and up ${again} s: ${ratio} times`);
  } finally {
    await lab("down");
  }
});
