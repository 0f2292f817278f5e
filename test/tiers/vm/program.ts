// Bramble's program up to where k3s is installed, which takes an emulator too long.
import * as pulumi from "@pulumi/pulumi";
import { rebootIfNeeded } from "../../../components/host/Host";
import { prepareHosts } from "../../../components/k3s/prepareHosts";
import { loadSettings } from "../../../stacks/loadSettings";
import { withHostNeeds } from "../../../config/hostNeeds";

const { config, secrets } = loadSettings();
const { prepared } = prepareHosts(withHostNeeds(config), secrets, pulumi.output("vm"));
// A test first looks at the host as the preparation has left it.
for (const host of process.env["BRAMBLE_TEST_REBOOT"] === "true" ? prepared : [])
  rebootIfNeeded(host, 0, { dependsOn: [host.prepared, ...host.reachable] });
