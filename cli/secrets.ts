import { action, command, stackCommand, targetOf } from "./command";
import { refuseOutdatedPulumi } from "../operations/lib/pulumi/version";

const list = stackCommand(
  "list",
  "list the secrets: whether each is set, how old it is, and whether it is due for rotation",
  "secrets list --stack production",
)
  .addHelpText("after", "\nExit code: 0, or 2 when a secret is missing, in clear text or due.")
  .action(
    action(async (options) => {
      const { listSecrets } = await import("../operations/secrets/list.ts");
      return listSecrets(await targetOf(options));
    }),
  );

const show = stackCommand(
  "show",
  "print one secret, and record who read it and why",
  "secrets show grafanaPassword",
)
  .argument("<name>", "as `secrets list` names it")
  .option("--reason <text>", "why, for the record", "shown to a person")
  .action(
    action(async (name, { reason, ...options }) => {
      const { showSecret } = await import("../operations/secrets/show.ts");
      return showSecret({ ...(await targetOf(options)), name, reason });
    }),
  );

const importing = stackCommand(
  "import",
  "take secrets from a decrypted file or from running media apps into the encrypted config",
  "secrets import decrypted.yaml --dry-run",
  "secrets import --from-cluster",
)
  .argument("[file]", "YAML, JSON, dotenv or Kubernetes Secrets; -: standard input")
  .option("--from-cluster", "take the API keys of running media apps")
  .option("--map <file>", "YAML file with the names of other keys: `their.path: radarrApiKey`")
  .option("--replace", "replace values that are already set", false)
  .option("--dry-run", "show what would be set", false)
  .addHelpText("after", "  sops -d secrets.yaml | bramble secrets import -")
  .action(
    action(async (file, { fromCluster = false, ...options }) => {
      if (fromCluster === (file !== undefined)) {
        throw new Error("name a file, or - for standard input, or --from-cluster");
      }
      const { importSecrets } = await import("../operations/secrets/import.ts");
      return importSecrets({ ...options, ...(await targetOf(options)), file });
    }),
  );

const rotate = stackCommand(
  "rotate",
  "replace secrets that Bramble or k3s generates, and restart only what uses them",
  "secrets rotate grafanaPassword serverToken",
  "secrets rotate --due",
)
  .argument("[names...]", "as `secrets list` names them")
  .option("--due", "all that are due for rotation", false)
  .option("--except <names...>", "with --due: not these")
  .option("--reason <text>", "why, for the record", "a planned rotation")
  .option("-y, --yes", "do not ask", false)
  .action(
    action(async (names, { yes, ...options }) => {
      await refuseOutdatedPulumi();
      const { rotateSecrets } = await import("../operations/secrets/rotate.ts");
      return rotateSecrets({ ...options, ...(await targetOf(options)), names, yes });
    }),
  );

export const secrets = command("secrets", "list, show, import and rotate secrets", "secrets list")
  .addCommand(list)
  .addCommand(show)
  .addCommand(importing)
  .addCommand(rotate);
