import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { shipped } from "../../../lab/shipped";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { on } from "./bench";

const versionCommands = {
  restic: "restic version",
  jq: "jq --version",
  ssh: "ssh -V 2>&1",
  python: "python3 -V",
  sqlite: "python3 -c 'import sqlite3; print(sqlite3.sqlite_version)'",
  busybox: "busybox",
  mariadb: "mariadbd --no-defaults --version | sed 's/.* Ver //'",
  postgres: "postgres -V",
};

describe("the programs of these tests", () => {
  it(
    "are of the releases that the pinned images have",
    on(async (bench) => {
      const wanted = Object.values(shipped).flatMap(({ programs }) => Object.entries(programs));
      for (const [name, release] of wanted) {
        if (name === "mariadb" || name === "postgres") await bench.useServer(name);
        const said = bench.sh(versionCommands[name as keyof typeof versionCommands]);
        const [version = ""] = /\d+\.\d+[.\w]*/.exec(said) ?? [];
        console.log(`      ${name} ${version}`);
        assert.match(version, new RegExp(`^${release}\\D`), name);
      }
    }),
  );
});

describe("the backup of a cluster's objects", () => {
  const answers: Record<string, object> = {
    "/apis": { groups: [] },
    "/api/v1": {
      resources: [{ name: "configmaps", kind: "ConfigMap", verbs: ["list", "create"] }],
    },
    "/api/v1/configmaps": { items: [{ metadata: { name: "settings", namespace: "apps" } }] },
  };

  it(
    "trusts an authority without the key usage extension, as MicroK8s has, and no other",
    on(async (bench) => {
      const key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -config /dev/null";
      bench.sh(`for name in ca other; do openssl req -x509 ${key} -subj /CN=$name -addext basicConstraints=CA:true -keyout $name.key -out $name.crt; done
        openssl req -x509 ${key} -subj /CN=api -addext subjectAltName=IP:127.0.0.1 -CA ca.crt -CAkey ca.key -keyout api.key -out api.crt`);
      const [own, cert] = ["key", "crt"].map((name) => readFileSync(bench.path(`api.${name}`)));
      const api = createServer({ key: own, cert }, ({ url = "" }, answer) => {
        answer.end(JSON.stringify(answers[url]));
      }).listen(0, "127.0.0.1");
      await once(api, "listening");
      const env = {
        ...bench.environment,
        KUBERNETES_SERVICE_HOST: "127.0.0.1",
        KUBERNETES_SERVICE_PORT: String((api.address() as AddressInfo).port),
      };
      const step = (authority: string) => {
        const script = `mount -t tmpfs tmpfs /run; account=/var/run/secrets/kubernetes.io/serviceaccount; mkdir -p $account
          printf token >$account/token; cp ${authority}.crt $account/ca.crt
          sed -i 's/^PATIENCE_SECONDS = .*/PATIENCE_SECONDS = 0/' container/objects.py; python3 container/objects.py ${authority}`;
        return promisify(execFile)("unshare", ["--mount", "sh", "-ec", script], {
          cwd: bench.root,
          env,
        });
      };
      try {
        assert.match((await step("ca")).stdout, /found 1 object/);
        await assert.rejects(step("other"), /CERTIFICATE_VERIFY_FAILED/);
      } finally {
        api.close();
      }
    }),
  );
});

/** Runs the script with a fake clock, and with an API of which one path fails for some seconds. */
const harness = `
import http.client, io, json, os, sys, urllib.error
from unittest.mock import mock_open, patch
script, broken, fault, seconds = sys.argv[1:]
source, now = open(script).read(), [0]
kinds = {"resources": [{"name": "things", "kind": "Thing", "verbs": ["list", "create"]}]}
answers = {"/apis": {"groups": [{"preferredVersion": {"groupVersion": "other/v1"}}]}, "/api/v1": kinds, "/apis/other/v1": kinds}
faults = {"time-out": TimeoutError(), "reset": ConnectionResetError(), "cut": http.client.IncompleteRead(b"")}
def urlopen(request, **_):
    if request.selector == broken and sum(now) < int(seconds):
        raise faults.get(fault) or urllib.error.HTTPError("", int(fault), "", {}, None)
    return io.StringIO(json.dumps(answers.get(request.selector, {"items": [{"metadata": {"name": "a"}}]})))
os.environ.update(KUBERNETES_SERVICE_HOST="api.invalid", KUBERNETES_SERVICE_PORT="443")
sys.argv = [script, "folder"]
with patch("urllib.request.urlopen", urlopen), patch("ssl.create_default_context"), patch("os.makedirs"):
    with patch("time.sleep", now.append), patch("time.monotonic", lambda: sum(now)):
        exec(source, {"open": mock_open()})
`;

function run(path: string, fault: string, seconds: number): string {
  const script = join(projectDirectory, "components/backup/container/objects.py");
  const args = ["-c", harness, script, path, fault, String(seconds)];
  const { status, stdout, stderr, error } = spawnSync("python3", args, { encoding: "utf8" });
  assert.ifError(error);
  return status === 0 ? stdout : `failed: ${stderr}`;
}

describe("objects.py on a slow cluster", () => {
  for (const fault of ["time-out", "reset", "cut", "429", "500", "503"]) {
    it(`saves everything after two minutes of ${fault}, and says that it waits`, () => {
      assert.match(run("/api/v1/things", fault, 119), /^waiting for .*\nfound 2 object/);
    });
  }

  it("does not ask again after a 403, and in the end leaves out only what another server serves", () => {
    assert.match(run("/apis", "403", 1), /^failed: [^]*Error 403/);
    assert.match(run("/apis/other/v1", "503", 999), /left out.*\nfound 1 object/);
    assert.match(run("/apis/other/v1", "429", 999), /^failed: [^]*Error 429/);
    assert.match(run("/api/v1/things", "500", 999), /^failed: [^]*Error 500/);
  });
});
