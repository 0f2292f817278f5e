import assert from "node:assert/strict";
import { once } from "node:events";
import type { Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createSetupProxy } from "../../../../components/media/wiring/setupProxy.ts";
import { appPod, appSettings, mediaConfig } from "../../../support/media";
import { startStack } from "../../../support/wiring/stack";

describe("the proxy before the request app", () => {
  let stack: Awaited<ReturnType<typeof startStack>>;
  let proxy: Server;
  let url = "";
  beforeEach(async () => {
    stack = await startStack({ claimed: false });
    const { port } = new URL(stack.apps.overseerr.url);
    proxy = createSetupProxy(Number(port), stack.secrets["overseerr"] ?? "");
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    url = `http://127.0.0.1:${String((proxy.address() as AddressInfo).port)}`;
  });
  afterEach(async () => {
    proxy.close().closeAllConnections();
    await stack.stop();
  });
  const statusOf = async (path: string) => (await fetch(`${url}${path}`)).status;
  /** A visitor whose Plex account is good. */
  const signIn = async (headers: Readonly<Record<string, string>> = {}) => {
    const body = JSON.stringify({ authToken: stack.secrets["plex"] });
    return (await fetch(`${url}/api/v1/auth/plex`, { method: "POST", headers, body })).status;
  };
  const basic = (password = "") => ({ Authorization: `Basic ${btoa(`anyone:${password}`)}` });
  const wire = () => {
    const apps = { ...stack.spec.apps, overseerr: { url, aliases: [] } };
    return stack.run({ spec: { ...stack.spec, apps } });
  };

  it("keeps visitors out until Plex is claimed and its owner is the administrator", async () => {
    await wire();
    for (const headers of [undefined, basic(), basic("a guess"), { "X-Api-Key": "" }]) {
      assert.equal(await signIn(headers), 401);
    }
    assert.equal(await statusOf("/"), 401);
    assert.equal(await statusOf(appSettings("overseerr").row.health.path), 200);
    assert.equal(stack.apps.overseerr.settings.user, false);

    stack.apps.plex.state.claimed = true;
    assert.ok((await wire()).every(({ failure }) => failure === undefined));
    assert.deepEqual(stack.apps.overseerr.settings, { initialized: true, user: true });
    assert.deepEqual([await statusOf("/"), await signIn()], [200, 200]);
  });

  it("lets a person who has the key sign in first", async () => {
    assert.equal(await signIn(basic(stack.secrets["overseerr"])), 200);
    assert.equal(await statusOf("/"), 200);
  });

  it("fails the health check while the app does not answer", async () => {
    assert.equal(await signIn(basic(stack.secrets["overseerr"])), 200);
    await statusOf("/");
    await stack.apps.overseerr.close();
    assert.equal(await statusOf("/api/v1/settings/public"), 502);
  });
});

describe("pods of apps that would start open", () => {
  for (const requestManager of ["overseerr", "seerr"]) {
    it(`leave no way to ${requestManager} but the proxy, also without wiring`, () => {
      const media = mediaConfig({ requestManager, wiring: { enabled: false } });
      const { containers, initContainers } = appPod(appSettings("overseerr", media));
      const variables = new Map(containers[0]?.env.map(({ name, value }) => [name, value]));
      assert.deepEqual([variables.get("HOST"), variables.get("PORT")], ["localhost", "5056"]);
      const { command, restartPolicy } = initContainers?.at(-1) ?? assert.fail("no proxy");
      assert.deepEqual(command, ["node", "/wiring/setupProxy.ts", "5055", "5056"]);
      assert.equal(restartPolicy, "Always");
    });
  }

  it("give SABnzbd the web password before its start, where there is one", () => {
    const secretsOf = (changes: Record<string, unknown>) =>
      appPod(appSettings("sabnzbd", mediaConfig(changes))).initContainers?.[0]?.env.map(
        ({ name, valueFrom }) => `${name} ${valueFrom.secretKeyRef.name}`,
      );
    const key = "SABNZBD_API_KEY media-stack-secrets";
    assert.deepEqual(secretsOf({}), [key, "WEB_KEY media-web-login"]);
    assert.deepEqual(secretsOf({ login: { method: "external" } }), [key]);
    assert.deepEqual(secretsOf({ wiring: { enabled: false } }), [key]);
  });
});
