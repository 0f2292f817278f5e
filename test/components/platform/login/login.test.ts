import assert from "node:assert/strict";
import { renderApp } from "../../../../components/app/renderApp";
import {
  argoCdLogin,
  clientSecretKey,
  grafanaLogin,
  loginGateUrl,
  loginService,
  type LoginSettings,
} from "../../../../components/platform/login/renderLogin";
import type { Registration } from "../../../../operations/lib/program/inProcess";
import { matchesGoldenYaml } from "../../../support/golden";
import { existingCluster, plausibleOutputs, runProgram } from "../../../support/program";

const settings: LoginSettings = {
  domain: "home.example.org",
  users: [
    { name: "owner", role: "admin" },
    { name: "helper", role: "admin" },
    { name: "guest", role: "user" },
  ],
  rotated: {},
};

describe("the login server", () => {
  it("is made of the reviewed objects, and is known to Grafana and Argo CD as reviewed", () => {
    const objects = Object.values(renderApp(loginService(settings), "of secrets")).flat();
    matchesGoldenYaml("ingress/login.yaml", {
      server: objects.filter((object) => object !== undefined),
      grafana: grafanaLogin(settings),
      argocd: argoCdLogin(settings),
    });
  });

  describe("in a stack", () => {
    let registrations: readonly Registration[];
    before(async () => {
      const authentication = { type: "users", users: settings.users };
      const platform = { ingress: { authentication } };
      const sections = { ...existingCluster, platform, media: { enabled: false } };
      ({ registrations } = await runProgram(sections, { outputs: plausibleOutputs }));
    });
    const inputsOf = (kind: string, name: string) =>
      registrations.find((one) => one.name === name && one.type.endsWith(`:${kind}`))?.inputs ??
      assert.fail(`no ${kind} ${name}`);
    const dataOf = (name: string) =>
      inputsOf("Secret", name)["stringData"] as Record<string, string>;

    it("knows the secrets that Grafana and Argo CD identify themselves with", () => {
      const { grafana, argocd, users } = dataOf("login");
      assert.ok(grafana !== undefined && argocd !== undefined && grafana !== argocd);
      assert.equal(dataOf("grafana-admin")[clientSecretKey], grafana);
      assert.equal(dataOf("argocd-secret")[clientSecretKey], argocd);
      const lines = settings.users.map(({ name }) => `${name}:hash-login-user-${name}`);
      assert.equal(users, lines.join(","));
    });

    it("is asked before every page without a login, and not before its own", () => {
      const gates = registrations.filter(({ name }) => name.endsWith("-gate"));
      assert.ok(gates.length > 0);
      for (const { inputs } of gates) {
        const { forwardAuth } = inputs["spec"] as { forwardAuth?: { address: string } };
        assert.equal(forwardAuth?.address, loginGateUrl);
      }
      const { annotations } = inputsOf("Ingress", "login")["metadata"] as {
        annotations: Record<string, string>;
      };
      assert.equal(annotations["traefik.ingress.kubernetes.io/router.middlewares"], undefined);
    });
  });
});
