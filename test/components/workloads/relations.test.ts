import assert from "node:assert/strict";
import * as fc from "fast-check";
import { relationsOf } from "../../../components/workloads/relations";
import { apps as schema } from "../../../config/apps/schema";

const member = { image: "acme/app:1", networks: ["home"] };

function relationsOfWeb(web: object) {
  const api = { ...member, aliases: ["backend"] };
  return relationsOf(schema.parse({ web: { ...member, ...web }, api })).get("web");
}

describe("the apps that an app calls", () => {
  it("are the hosts in its variables, arguments and files, whatever surrounds them", async () => {
    const spelling = fc.constantFrom(
      "http://%",
      "https://%/v1",
      "%:80",
      "db://a:b@%:5/c",
      "//%.apps",
    );
    const edge = fc.constantFrom("", " ", '"', ";\r\n", ",", "\t");
    const name = fc.constantFrom("api", "backend", "api2", "my-api", "api.example.org");
    await fc.assert(
      fc.property(spelling, edge, name, fc.nat(2), (form, around, host, place) => {
        const text = around + form.replace("%", host) + around;
        const web = [{ environment: { A: text } }, { args: [text] }, { files: { "/a": text } }];
        const wanted = ["api", "backend"].includes(host) ? ["api"] : [];
        assert.deepEqual(relationsOfWeb(web[place] ?? {})?.calls, wanted);
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  it("include a bare name only in a variable for a host", () => {
    assert.deepEqual(relationsOfWeb({ environment: { API_HOST: "api" } })?.calls, ["api"]);
    assert.deepEqual(relationsOfWeb({ environment: { DB_USER: "api" }, args: ["api"] })?.calls, []);
  });

  it("are none for a cache that gets the variables of its whole project", () => {
    const cache = { image: "redis:8", environment: { API_HOST: "api" } };
    assert.deepEqual(relationsOfWeb(cache)?.reaches, []);
  });
});

describe("the role of an app", () => {
  for (const [role, row] of [
    ["passive", { image: "registry.example.org:5000/apache/tika:3" }],
    ["passive", { command: ["/usr/bin/valkey-server"] }],
    ["proxy", { image: "nginx:1.28", port: 80 }],
    ["worker", { command: ["bundle", "exec", "sidekiq"], port: 9394 }],
    ["worker", { command: ["/cron.sh"] }],
    [undefined, { command: ["gunicorn", "--workers", "4", "--worker-class", "gevent"] }],
    [undefined, { image: "rediscommander/redis-commander:1" }],
  ] as const)
    it(`is ${role ?? "ordinary"} with ${JSON.stringify(row)}`, () => {
      assert.equal(relationsOfWeb(row)?.role, role);
    });
});

describe("a sidecar", () => {
  const activeOf = (image: string, more = {}) =>
    relationsOfWeb({ sidecars: { side: { image } }, ...more })?.activeSidecar;

  it("works before its pod is ready if it is a tunnel, or runs the app's own image", () => {
    assert.equal(activeOf("tailscale/tailscale:1"), "side");
    assert.equal(activeOf("acme/app:1"), "side");
  });

  it("does not if it is a VPN, or ends before the app starts", () => {
    const patch = { initContainers: [{ name: "side", restartPolicy: null }] };
    assert.equal(activeOf("qmcgaw/gluetun:3"), undefined);
    assert.equal(activeOf("acme/app:1", { patch }), undefined);
  });
});
