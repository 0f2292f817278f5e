// A program for identity.test.ts: Bramble's way to an existing cluster, with a command in place of its objects.
import { local } from "@pulumi/command";
import { Keyring } from "../../../components/keyring/Keyring";
import { guardChanges } from "../../../stacks/changes";
import { cluster } from "../../../stacks/cluster";
import { loadSettings } from "../../../stacks/loadSettings";

const { config, secrets } = loadSettings();
const changes = guardChanges(config);
const keyring = new Keyring(secrets);
const target = cluster(config, secrets, keyring, undefined, changes.beforeChanges);
new local.Command(
  "app",
  { create: `echo ${process.env["VERSION"] ?? "1"} >app`, delete: "rm app" },
  { dependsOn: [target.provider] },
);
// A first run may fail before it gets this far.
if (process.env["SAVES_NO_KEYS"] === undefined) keyring.store();
changes.beforeDestroy(
  "kubeconfig" in target.kubectl ? target.kubectl.kubeconfig : undefined,
  target.uid,
);
