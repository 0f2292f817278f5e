import { Command } from "@commander-js/extra-typings";
import { ownPackage } from "../operations/lib/ownPackage";
import { apps } from "./apps";
import { benchmark } from "./benchmark";
import { cluster } from "./cluster";
import { completion } from "./completion";
import { doctor } from "./doctor";
import { gitops } from "./gitops";
import { hosts } from "./hosts";
import { init } from "./init";
import { hasLab, lab } from "./lab";
import { log } from "./log";
import { migrate } from "./migrate";
import { plan } from "./plan";
import { secrets } from "./secrets";

/** The whole command line. */
export const program = new Command("bramble")
  .description("From bare Raspberry Pi and edge hosts to a running platform.")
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
