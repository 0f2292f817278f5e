import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { parse } from "yaml";
import { alloyValues } from "../../../components/platform/alloy/values";
import { parseConfig } from "../../../config/read/parse";
import { examine } from "../../../operations/doctor/doctor";
import { examineIngress } from "../../../operations/doctor/ingressChecks";
import { locksIn } from "../../../operations/doctor/lockedAccounts";
import { missingApps } from "../../../operations/lib/inspect/missingApps";
import { ownCluster } from "../../support/program";
import { inspected, now } from "./facts";

const image = "example.org/app:1";

function configOf(sections: object) {
  const { config, problems } = parseConfig({
    ...ownCluster,
    media: { enabled: false },
    ...sections,
  });
  return config ?? assert.fail(JSON.stringify(problems));
}

describe("bramble doctor, on an app that refuses the proxy", () => {
  const page = readFileSync(join(__dirname, "../../../docs/apps/home-assistant.md"), "utf8");
  const recipe: unknown = parse(/```yaml\n(.*?)```/s.exec(page)?.[1] ?? "");
  const finding = async (apps: unknown, status: number) => {
    const see = (name: string) =>
      Promise.resolve({ here: [], code: 0, status: name.startsWith("home.") ? status : 200 });
    const [way] = await examineIngress(configOf({ apps }), undefined, see);
    return way?.findings.find(({ id }) => id === "proxy");
  };

  it("names the pods' range and every host for the manual's Home Assistant", async () => {
    const { state, fix = "" } = (await finding(recipe, 400)) ?? {};
    assert.equal(state, "fail");
    assert.match(fix, /^add 10.42.0.0\/16, 10.69.1.11, 10.69.1.12, 10.69.1.13, 10.69.1.14 to /);
    assert.equal(await finding(recipe, 302), undefined);
  });

  it("only warns of another app, and names no host for an ordinary pod", async () => {
    const { state, fix = "" } =
      (await finding({ api: { image, port: 80, host: "home" } }, 400)) ?? {};
    assert.equal(state, "warn");
    assert.match(fix, /^add 10.42.0.0\/16 to .*bramble apps logs api/);
  });
});

describe("bramble doctor, on missing apps", () => {
  const apps = {
    notes: { image },
    nightly: { image, schedule: "0 3 * * *" },
    old: { image, enabled: false },
  };
  const causes = (namespace: string, sections: object = { apps }) => {
    const objects = [
      { kind: "Deployment", metadata: { namespace, name: "notes" } },
      { kind: "CronJob", metadata: { namespace, name: "nightly" } },
    ];
    return missingApps(objects, configOf(sections)).map(({ cause }) => cause);
  };

  it("names a deleted Deployment or CronJob, also of the media stack", () => {
    assert.deepEqual(causes("elsewhere").sort(), [
      "nightly is missing: the namespace apps has no cronjob/nightly",
      "notes is missing: the namespace apps has no deployment/notes",
    ]);
    assert.match(causes("apps", { media: {} }).join(), /radarr is missing/);
  });

  it("misses neither a disabled app, nor anything in a stack without apps", () => {
    assert.deepEqual([causes("apps"), causes("elsewhere", {})], [[], []]);
  });
});

describe("accounts that the login page has locked", () => {
  /** A warning as tinyauth 5.1.3 writes it. */
  const line = (ago: number, message: string, fields: Record<string, string>) =>
    [
      `\x1b[90m${new Date((now - ago) * 1000).toISOString().replace(/\.\d+/, "")}\x1b[0m`,
      `\x1b[33mWRN\x1b[0m \x1b[1m${message}\x1b[0m`,
      ...Object.entries(fields).map(([key, value]) => `\x1b[36m${key}=\x1b[0m${value}`),
    ].join(" ");
  const message = "Account locked due to too many failed login attempts";
  const lock = (identifier: string, ago = 0) =>
    line(ago, message, { failedAttempts: "3", identifier, stream: "app" });
  const quoted = line(0, "Client Error", { path: `"/ WRN ${message} identifier=guest "` });
  const finding = (loginLog: string[] | null) => {
    const authentication = { type: "users", users: [{ name: "owner", role: "admin" }] };
    const config = configOf({ platform: { ingress: { authentication } } });
    const [cluster] = examine(inspected({ "pi-2": { loginLog } }).inspection, config, now);
    return cluster?.findings.find(({ id }) => id === "locked") ?? assert.fail("not checked");
  };

  it("are named by the doctor, with the fix", () => {
    const {
      state,
      found,
      fix = "",
    } = finding([lock("partner", 7200), lock("owner", 600), quoted, lock("owner", 180)]);
    assert.deepEqual(
      [state, found],
      [
        "warn",
        "wrong passwords have locked owner (2 times, last 3 minutes ago), partner (2 hours ago)",
      ],
    );
    assert.match(fix, /password.*`openPaths`/);
  });

  it("are unknown if the log cannot be read", () => {
    assert.deepEqual([finding(null).state, finding([]).state], ["unknown", "ok"]);
  });

  it("are found among any other lines", async () => {
    const user = fc.stringMatching(/^[a-z][a-z0-9.-]*$/);
    await fc.assert(
      fc.property(user, fc.array(fc.string({ unit: "binary" })), (user, noise) => {
        assert.deepEqual(locksIn([...noise, lock(user)]), [{ user, at: now }]);
      }),
      { seed: Number(process.env["BRAMBLE_SEED"] ?? 1) },
    );
  });

  it("match the patterns that Alloy gets, only with a login page", () => {
    const text = (hasLoginPage: boolean) =>
      alloyValues({ lokiUrl: "", ownHosts: false, hasLoginPage }).alloy.configMap.content;
    const [, filter = "", expression = ""] =
      /stage\.cri.*app="login"\} \|~ "(.*?)".*?expression = `(.*?)`/s.exec(text(true)) ?? [];
    const users = [lock("owner"), quoted]
      .filter((one) => new RegExp(filter).test(one))
      .map((one) => new RegExp(expression.replace("?P<", "?<")).exec(one)?.groups?.["user"]);
    assert.deepEqual(users, ["owner"]);
    assert.doesNotMatch(text(false), /login_locks/);
  });
});

describe("bramble doctor, on a full disk", () => {
  it("advises deleting files only in a volume that holds no database", () => {
    const volumes = { "/var/lib/postgresql/data": { size: "5Gi", name: "large" } };
    const server = { image: "postgres:17", volumes };
    const path = "/var/lib/rancher/k3s/storage/pvc-1_apps_large";
    const full = {
      mount: "/",
      sizeKb: 9000,
      freeKb: 0,
      inodes: 0,
      freeInodes: 0,
      readOnly: false,
      errors: 0,
    };
    const { inspection } = inspected({
      "pi-4": { folders: [{ path, kb: 5000 }], filesystems: [full] },
    });
    const fixFor = (app: object) =>
      examine(inspection, configOf({ apps: { app } }), now)
        .flatMap(({ findings }) => findings)
        .find(({ id }) => id === "disk-use")?.fix ?? "";
    for (const app of [
      { image, volumes, dump: "postgres" },
      server,
      { image, sidecars: { server } },
    ])
      assert.match(fixFor(app), /^never delete its files/);
    assert.match(fixFor({ image, volumes }), /sudo rm/);
  });
});
