import { getStack, log, RunError, runtime } from "@pulumi/pulumi";
import { loadSettings } from "./stacks/loadSettings";
import { recordChange } from "./config/stored/records";
import { outside } from "./components/engine/outside";
import { endInlineRunOnError, refuseSecondRun } from "./components/engine/inline";
import { refuseIncompleteMocks } from "./components/engine/mocks";
import { projectRoot } from "./components/engine/project";
import { agentProblem } from "./components/shared/sshAgent";
import { deploy, type EnvironmentOutputs, type Handles } from "./stacks/environment";

refuseSecondRun(module);
endInlineRunOnError();
refuseIncompleteMocks();

// Pulumi keeps when, what and how it ended, but not who.
if (outside()?.isPreview === false) recordChange(getStack(), projectRoot());

const settings = loadSettings(projectRoot());
const { cluster, ssh } = settings.config;
const noLogin = cluster.source === "k3s" ? agentProblem(ssh.auth, process.env) : undefined;
if (noLogin !== undefined) {
  // A preview connects to no host. Without an agent, an update of apps alone still works.
  if (runtime.isDryRun() || !process.env["SSH_AUTH_SOCK"]) void log.warn(noLogin);
  else throw new RunError(noLogin);
}

const { outputs, handles } = deploy(settings);
// Pulumi would warn of each output that is undefined, in every preview.
const program = Object.fromEntries(Object.entries(outputs).filter(([, one]) => one !== undefined));
// Not enumerable, so that they do not become stack outputs.
for (const [name, value] of Object.entries<unknown>({ ...handles })) {
  Object.defineProperty(program, name, { value });
}
export = program as object as EnvironmentOutputs & Handles;
