import assert from "node:assert/strict";
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { labEnvironment } from "../../../lab/command";
import { labFolder } from "../../../lab/folders";
import { inside, sshKeyPath } from "../../../lab/hosts";
import { labUp } from "../../../lab/lab";
import { runbookBlocks } from "../../support/runbooks";
import { finish, succeeded } from "../support/finish";
import { skipBecause } from "../support/skip";
import { folder, kubectl, lab, labOptions, mediaWith, pulumi, stack } from "./support/lab";
import { projectDirectory } from "../../../operations/lib/ownPackage";

describe("the runbooks", () => {
  const home = join(labFolder(lab), "home");
  let environment: NodeJS.ProcessEnv;

  before(async () => {
    // They need three servers, and one media app.
    const settings = { media: mediaWith(["radarr"]) };
    assert.equal(await labUp({ ...labOptions, settings }), 0);
    cpSync(sshKeyPath(lab), join(home, ".ssh/id_ed25519"));
    mkdirSync(join(home, ".kube"));
    const kubeconfig = await pulumi(["stack", "output", "kubeconfig", "--show-secrets"]);
    writeFileSync(join(home, ".kube/config"), kubeconfig, { mode: 0o600 });
    cpSync(join(folder(), "passphrase"), join(home, `.config/bramble/${stack}.passphrase`));
    const own = { HOME: home, KUBECONFIG: undefined, PULUMI_SKIP_CONFIRMATIONS: "true" };
    environment = {
      ...(await labEnvironment(lab)),
      ...own,
      BRAMBLE: join(projectDirectory, "bramble"),
    };
    // `plan --against HEAD` compares with a commit, and runs the Bramble of that commit.
    const commit = `ln -s "$BRAMBLE" bramble && cp "$(dirname "$BRAMBLE")/package-lock.json" . &&
      git init --quiet && git add Pulumi*.yaml index.js package*.json bramble &&
      git -c user.name=Lab -c user.email=lab@example.org commit --quiet --message Start`;
    succeeded(await finish(["env", "--chdir", folder(), "sh", "-c", commit], "", environment));
  });
  after(async () => {
    await kubectl("wait deployments --all -A --for condition=Available --timeout 300s");
  });

  // Last, because the pods of a host have to start anew.
  const evicts = ({ block }: { block: string }) => Number(block.startsWith("kubectl taint"));
  for (const { page, block, reason } of runbookBlocks().sort((a, b) => evicts(a) - evicts(b))) {
    const [first = ""] = block.split("\n");
    it(`${page}: ${first}`, async function () {
      if (reason !== undefined) skipBecause(this, reason);
      const script = block
        .replaceAll("npx bramble ", '"$BRAMBLE" ')
        .replace("drill failover", "$& --yes --watch 15")
        .replaceAll(/\bhome\b/g, stack)
        // The lab lacks the runbooks' example app.
        .replaceAll(/\bnotes\b/g, "guestbook")
        .replaceAll(/\bpi-(?=\d)/g, "bramble-");
      const shell = ["env", "--chdir", folder(), "bash", "-e", "-o", "pipefail", "-c", script];
      succeeded(await finish(inside(lab, shell), "", environment), script);
    });
  }
});
