import { strict as assert } from "node:assert";
import { boot, powerCut } from "../../../lab/hosts";
import { labIsUp, answer, ask, callWhile, deploy, kubectl, lab, server } from "./support/lab";
import { eventually } from "../support/eventually";

const address = "10.77.0.170";
const url = `http://${address}:8080/`;
const apps = {
  web: server("one", { replicas: 2, address, uses: ["backend"] }),
  backend: server("backend"),
  other: server("other"),
  fragile: server("fragile", { address: "10.77.0.171" }),
};

const podsOf = async (app: string): Promise<string[]> =>
  (
    await kubectl(
      `get pods --namespace apps --selector app.kubernetes.io/name=${app} --field-selector status.phase=Running --output 'jsonpath={range .items[*]}{.metadata.name} {.spec.nodeName} {.status.containerStatuses[0].restartCount}{"\\n"}{end}'`,
    )
  )
    .split("\n")
    .filter((line) => line !== "");

describe("a lab with pods that run", () => {
  before(async () => {
    await labIsUp();
  });

  describe("and the user's own apps", () => {
    before(async () => {
      await deploy(apps);
    });

    it("lets an app reach what it uses, and nothing else in the cluster", async () => {
      const call = (app: string) => answer(`${url}call?http://${app}:8080/`);
      const called = await eventually(
        () => call("backend"),
        (text) => text !== "no answer",
      );
      assert.match(called, /^backend backend-/);
      // A new pod is open until its node has read the policies.
      for (const name of ["other", "radarr.media"]) {
        const refused = await eventually(
          () => call(name),
          (text) => text === "no answer",
        );
        assert.equal(refused, "no answer", name);
      }
    });

    it("loses no request while a new version is rolled out", async () => {
      const web = { ...apps.web, environment: { VERSION: "two" } };
      const calls = await callWhile(url, async () => {
        await deploy({ ...apps, web });
        const pods =
          "get pods --namespace apps --selector app.kubernetes.io/name=web --output name";
        await eventually(
          () => kubectl(pods),
          (names) => names.split("\n").length === 2,
        );
      });
      assert.match(await answer(url), /^two web-/);
      assert.equal(calls.failed, 0, JSON.stringify(calls));
      assert.ok(calls.answered > 50, JSON.stringify(calls));
    });

    it("loses no request while one of its nodes is drained", async () => {
      const [, node = ""] = (await podsOf("web"))[0]?.split(" ") ?? [];
      const options = "--ignore-daemonsets --delete-emptydir-data --timeout 120s";
      const calls = await callWhile(url, async () => {
        await kubectl(`drain ${node} --pod-selector app.kubernetes.io/name=web ${options}`);
      });
      await kubectl(`uncordon ${node}`);
      assert.equal(calls.failed, 0, JSON.stringify(calls));
      assert.ok((await podsOf("web")).every((pod) => !pod.includes(` ${node} `)));
    });

    it("restarts an app whose health check fails", async () => {
      const soon = { livenessProbe: { periodSeconds: 1, failureThreshold: 1 } };
      const spec = { containers: [{ name: "fragile", ...soon }] };
      const patch = JSON.stringify({ spec: { template: { spec } } });
      await kubectl(`patch deployment fragile --namespace apps --patch '${patch}'`);
      await kubectl("rollout status deployment fragile --namespace apps --timeout 300s");
      await eventually(
        () => podsOf("fragile"),
        (pods) => pods.length === 1,
      );
      await kubectl(
        "exec --namespace apps deployment/fragile -- wget -qO- http://127.0.0.1:8080/break",
      );
      const restarted = await eventually(
        () => podsOf("fragile"),
        (pods) => pods.some((pod) => !pod.endsWith(" 0")),
      );
      assert.match(restarted.join(), / [1-9]\d*\b/);
    });

    it("brings apps back on other nodes when a node dies", async () => {
      const [, node = ""] = (await podsOf("backend"))[0]?.split(" ") ?? [];
      let called = "";
      const calls = await callWhile(
        url,
        async () => {
          await powerCut(lab, node);
          called = await eventually(
            () => ask(`${url}call?http://backend:8080/`),
            (text) => text.startsWith("backend "),
          );
        },
        2000,
      ).finally(() => boot(lab, node));
      // The tests after this one need all hosts.
      await eventually(() => kubectl("wait nodes --all --for condition=Ready"));
      await kubectl("wait deployments --all -A --for condition=Available --timeout 300s");
      // Not by one more request: for two minutes Linux sends those that reuse a port to the dead pod.
      assert.match(called, /^backend /);
      process.stdout.write(`      node ${node} lost: ${JSON.stringify(calls)}\n`);
    });
  });
});
