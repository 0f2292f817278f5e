import assert from "node:assert/strict";
import { parse } from "yaml";
import { shellQuote } from "../../../components/remote/render";
import type { Kubectl } from "../../../operations/lib/kubectl/kubectl";
import { issuePersonAccess } from "../../../operations/cluster/kubeconfig/person";
import { kubectl as atServer, tryKubectl } from "./server";
import { apply } from "./stack";

/** kubectl on the server, as the administrator. */
const admin: Kubectl = (args, input) => {
  const object = input === undefined ? undefined : (JSON.parse(input) as object);
  return Promise.resolve().then(() => atServer(args.map(shellQuote).join(" "), object));
};

const cluster = {
  name: "production",
  source: "existing",
  people: [{ role: "view" }, { role: "edit", namespaces: ["media"] }],
};

describe("a person's certificate, on a real API server", () => {
  before(() => apply({}, { "bramble:cluster": JSON.stringify(cluster) }));

  async function login(role: string, namespace?: string): Promise<(command: string) => string> {
    const request = { name: "guest", role, namespace, hours: 1 };
    const { kubeconfig, until, user } = await issuePersonAccess(admin, "production", request);
    assert.equal(user, "bramble:guest");
    assert.ok(Math.abs(until.getTime() - Date.now() - 3_600_000) < 600_000, until.toISOString());
    const file = parse(kubeconfig) as object;
    return (command) => {
      const { code, stdout, stderr } = tryKubectl(`--kubeconfig /dev/stdin ${command}`, file);
      return code === 0 ? "allowed" : `${stdout}${stderr}`;
    };
  }

  it("for view looks everywhere, and never at a Secret", async () => {
    const may = await login("view");
    assert.equal(may("get pods --namespace media"), "allowed");
    assert.equal(may("get deployments --namespace monitoring"), "allowed");
    for (const command of [
      "get secrets --namespace media",
      "get nodes",
      "delete pods --all --namespace media",
      "create token default --namespace media",
    ]) {
      assert.match(may(command), /forbidden/i, command);
    }
    assert.equal(atServer("get csr --output name"), "", "requests are not left lying about");
  });

  it("for one namespace ends at its border", async () => {
    const may = await login("edit", "media");
    assert.equal(may("get pods"), "allowed", "that namespace is the default");
    assert.equal(may("delete pods --selector app=nothing"), "allowed");
    assert.match(may("get pods --namespace monitoring"), /forbidden/i);
  });
});
