import { Command } from "@commander-js/extra-typings";
import { ownPackage } from "../operations/lib/ownPackage";
import { apps } from "./apps";
import { benchmark } from "./benchmark";
import { cluster } from "./cluster";
import { completion } from "./completion";
import { doctor } from "./doctor";
import { gitops } from "./gitops";
import { hintFor } from "./hints";
import { hosts } from "./hosts";
import { init } from "./init";
import { hasLab, lab } from "./lab";
import { log } from "./log";
import { migrate } from "./migrate";
import { plan } from "./plan";
import { secrets } from "./secrets";

/** The commands that tell whether all is well, and the question that each one answers. */
export const checks = {
  doctor: "start here: what is wrong, and how do I fix it?",
  "cluster status": "are nodes and apps ready, and backups fresh?",
  "apps debug <app>": "why does this app not run?",
  "apps check": "are the media apps connected to each other?",
  "hosts check": "what would `pulumi up` change on the hosts?",
  "cluster drift": "was anything changed by hand?",
};

const checkLines = Object.entries(checks).map(
  ([words, question]) => `  ${words.padEnd(25)}${question}`,
);

export const program: Command = new Command("bramble")
  .description(
    `From bare Raspberry Pi and edge hosts to a running platform.

To deploy, edit the stack file and run \`pulumi up\`. \`pulumi preview\` shows its changes first, and \`pulumi destroy\` removes everything. The commands below do the rest.`,
  )
  .addHelpText("after", ["\nIs all well?", ...checkLines].join("\n"))
  .configureOutput({
    outputError: (text, write) => {
      const hint = text.includes("unknown command") && hintFor(program.args[0] ?? "", program);
      write(hint ? `${hint}\n` : text);
    },
  })
  .enablePositionalOptions()
  .version(ownPackage.version)
  .addCommand(lab, { hidden: !hasLab })
  .addCommand(init)
  .addCommand(plan)
  .addCommand(hosts)
  .addCommand(cluster)
  .addCommand(apps)
  .addCommand(secrets)
  .addCommand(gitops)
  .addCommand(doctor)
  .addCommand(benchmark)
  .addCommand(log)
  .addCommand(migrate)
  .addCommand(completion);
