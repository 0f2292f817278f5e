// The laptop's user runs this. It takes the steps of `lab up` that come before Pulumi.
import { requirements, sshCommand, up } from "../../../lab/hosts";
import { startRegistry } from "../../../lab/images/registry";
import { buildStandin } from "../../../lab/standin";
import { asRoot } from "../../../lab/sudo";
import { placeStack } from "../../../lab/userFiles";
import { runMain } from "../../../operations/lib/terminal";
import { innerLab, pi, podImages, server, type Started } from "./parts";

runMain(() =>
  asRoot(innerLab, async () => {
    const trouble = requirements();
    if (trouble !== undefined) throw new Error(trouble);
    // Side by side, two emulated hosts can take longer to boot than the lab waits.
    await up(innerLab, [server]);
    const hosts = await up(innerLab, [server, pi]);
    placeStack(innerLab);
    await startRegistry(innerLab, podImages);
    const started: Started = {
      k3s: (await buildStandin()).directory,
      logins: Object.fromEntries(
        hosts.map(({ name }) => [name, sshCommand(innerLab, name, "sudo")]),
      ),
    };
    console.log(JSON.stringify(started));
    return 0;
  }),
);
