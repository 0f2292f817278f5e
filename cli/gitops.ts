import { Option } from "@commander-js/extra-typings";
import { action, command, hostCommand, stackCommand, targetOf } from "./command";
import { refuseOutdatedPulumi } from "../operations/lib/pulumi/version";

const render = stackCommand(
  "render",
  "write the files that Argo CD delivers",
  "gitops render --stack production",
)
  .option("--apps", "render your own apps; the media stack is rendered too if it is already in Git")
  .option("--check", "write nothing, only list the files that differ")
  .addHelpText("after", "\nExit code: 0, or 2 when --check finds a difference.")
  .action(
    action(async ({ check = false, apps = false, ...options }) => {
      const { render: run } = await import("../operations/gitops/render.ts");
      return run({ ...(await targetOf(options)), check, apps });
    }),
  );

const handover = stackCommand(
  "handover",
  "let Argo CD deliver the media stack or your apps, or Pulumi again; nothing is restarted",
  "gitops handover --stack production",
  "gitops handover --stack production --apps",
  "gitops handover --stack production --to pulumi",
)
  .option("--apps", "your own apps, not the media stack; also resumes those that are paused")
  .addOption(
    new Option("--to <who>", "who delivers from now on")
      .choices(["argocd", "pulumi"] as const)
      .default("argocd" as const),
  )
  .action(
    action(async ({ to, apps = false, ...options }) => {
      await refuseOutdatedPulumi();
      const { handover: run } = await import("../operations/gitops/handover.ts");
      return run({ ...(await targetOf(options)), to, apps });
    }),
  );

const score = hostCommand(
  "score",
  "rate from 0 to 10 how ready the deployed stack is for GitOps",
  "gitops score --stack production",
)
  .option("-j, --json", "as JSON")
  .addHelpText("after", "\nExit code: 0 from 6 points on, 2 below.")
  .action(
    action(async ({ identity, json, ...options }) => {
      const { score: run } = await import("../operations/gitops/score.ts");
      return run({ ...(await targetOf(options)), identity, json });
    }),
  );

export const gitops = command(
  "gitops",
  "deliver your own apps and the media stack from Git with Argo CD",
  "gitops render",
)
  .addCommand(render)
  .addCommand(handover)
  .addCommand(score);
