import assert from "node:assert/strict";
import { readSettled } from "../../../components/updates/deployed";
import { lastBackup } from "../../../components/updates/lastBackup";
import { Stops } from "../../../components/updates/Stops";
import { clientsOf } from "../../../components/backup/dataServers";
import { clusterOf } from "../../../operations/apps/whileStopped";
import { type FakeStack, from, shop } from "../../support/cluster/FakeStack";
import { client, store } from "../../support/cluster/groups";
import { appOf, type Pod } from "../../support/cluster/pods";

const blog = { image: "acme/blog:1", port: 80 };

const apps = {
  // Only its `dump` says that this image is a server.
  store: { ...store("8"), image: "acme/store:1" },
  shop: shop("1", client),
  web: { image: "acme/web:1", port: 80, ...client },
  blog,
};

/** Collects the apps that have had a pod after the database server was told to end. */
function outlasting({ cluster }: FakeStack): Set<string> {
  const found = new Set<string>();
  cluster.loops.unshift(() => {
    if (
      JSON.stringify(cluster.get("deployments", "apps", "store") ?? {}).includes(
        '"spec":{"replicas":0',
      )
    )
      for (const app of cluster.all<Pod>("pods").map(appOf))
        if (app in apps && app !== "store") found.add(app);
  });
  return found;
}

describe("the last backup", () => {
  it(
    "before a destroy stops all clients before their server, without the stack file",
    from({ apps }, async (stack) => {
      const found = outlasting(stack);
      const { error } = await stack.command("shop", async (app) => {
        const cluster = clusterOf(app);
        const { apps: all, data } = await readSettled(cluster, { namespaces: ["apps"] });
        const clients = all.filter(({ name }) => clientsOf(app.config.apps).includes(name));
        await lastBackup(cluster, new Stops(cluster), all, data, clients);
      });
      assert.deepEqual([error, ...found], ["", "blog"]);
    }),
  );

  it(
    "before the removal of a project stops all clients before their server",
    from({ apps }, async (stack) => {
      const found = outlasting(stack);
      const { error } = await stack.up({ apps: { blog } });
      assert.deepEqual([error, ...found], ["", "blog"]);
    }),
  );
});
