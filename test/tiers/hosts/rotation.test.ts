import { strict as assert } from "node:assert";
import { boot, powerCut } from "../../../lab/hosts";
import { fault } from "../support/faults";
import { skipBecause } from "../support/skip";
import { inTurn } from "../support/order";
import {
  asRoot,
  blank,
  clusterNames,
  converge,
  lab,
  row,
  spare,
  testedK3s,
  tryOn,
  when,
} from "./lab";
import { readyNodes, runningSince } from "./observe";
import { changeK3s, clusterStack, clusterUp, settledNodes, whole } from "./cluster";
import { failure, passwordsOf, type ProgramResult } from "../support/run";

const stack = "rotation";

const needsRealK3s =
  "the stand-in has none of k3s's commands for it: set BRAMBLE_K3S_DIRECTORY to the air-gap directory of a real k3s";

const server = "/var/lib/rancher/k3s/server";

/** One line for each credential of k3s, by which a change of it is seen. */
async function credentials(): Promise<Record<string, string>> {
  const text = await asRoot(
    spare,
    `echo "server-token $(sha256sum </etc/rancher/k3s/server-token)"
     echo "agent-token $(sha256sum </etc/rancher/k3s/agent-token)"
     echo "certificate $(openssl x509 -noout -serial -in ${server}/tls/client-admin.crt)"
     echo "serving $(openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -serial)"
     echo "authority $(openssl x509 -noout -fingerprint -in ${server}/tls/server-ca.crt)"
     echo "secrets-key $(k3s secrets-encrypt status 2>/dev/null | awk '$1 == "*" {print $NF}')"`,
  );
  const rows = text.trim().split("\n");
  return Object.fromEntries(rows.map((line) => line.split(/ (.*)/).slice(0, 2))) as Record<
    string,
    string
  >;
}

describe("rotation of k3s's credentials", () => {
  let result: ProgramResult;

  inTurn();
  before(async function () {
    if (!(await testedK3s()).real) skipBecause(this, needsRealK3s);
    await clusterUp();
    await blank(spare);
    result = await converge({ stack, hosts: [row(spare)] });
    await asRoot(spare, "k3s kubectl create secret generic probe --from-literal=word=kept");
  });

  async function rotate(rotation: object): Promise<void> {
    result = await converge({ stack, hosts: [row(spare)], k3s: { rotation } });
  }

  const kept = () =>
    asRoot(spare, "k3s kubectl get secret probe --output 'jsonpath={.data.word}' | base64 -d");

  const cases = [
    ["tokens", { serverToken: 2, agentToken: 2 }, ["server-token", "agent-token"]],
    [
      "certificates",
      { serverToken: 2, agentToken: 2, certificates: 2 },
      ["certificate", "serving"],
    ],
    [
      "authorities",
      { serverToken: 2, agentToken: 2, certificates: 2, certificateAuthority: 2 },
      ["authority", "serving"],
    ],
    [
      "the key of Secrets",
      { serverToken: 2, agentToken: 2, certificates: 2, certificateAuthority: 2, secretsKey: 2 },
      ["secrets-key"],
    ],
  ] as const;
  for (const [what, counters, changed] of cases) {
    it(`replaces ${what} of a running cluster, once`, async () => {
      const before = await credentials();
      await rotate(counters);
      const after = await credentials();
      for (const item of changed) assert.notEqual(after[item], before[item], item);
      const others = ["server-token", "agent-token", "authority", "secrets-key"].filter(
        (item) => !(changed as readonly string[]).includes(item),
      );
      for (const item of others) assert.equal(after[item], before[item], item);
      assert.deepEqual(await readyNodes(spare), [`${spare}*`]);
      assert.equal(await kept(), "kept");

      const since = await runningSince(spare);
      await rotate(counters);
      assert.equal(await runningSince(spare), since);
    });
  }

  it("keeps the old token where only the new one opens it, and shows neither", async () => {
    const opened = await asRoot(
      spare,
      `cd /var/lib/bramble/kept/tokens
       openssl enc -d -aes-256-cbc -pbkdf2 -iter 200000 -a -in "$(ls | head -n 1)" \\
         -pass file:/etc/rancher/k3s/server-token | wc -c`,
    );
    assert.equal(opened.trim(), "49");
    const token = (await asRoot(spare, "cat /etc/rancher/k3s/server-token")).trim();
    assert.ok(!result.log.join("\n").includes(token));
    const journal = await tryOn(spare, "sudo journalctl --boot --no-pager --output cat");
    assert.ok(!journal.stdout.includes(token));
  });

  it("starts again by itself after all of it", async () => {
    await asRoot(spare, "systemctl restart k3s && systemctl restart k3s");
    assert.equal(await kept(), "kept");
  });
});

describe("a rotation of the tokens", () => {
  const servers = ["bramble-1", "bramble-2", "bramble-3"];
  const rotate = (hooks = {}) => {
    changeK3s({}, { serverToken: 2, agentToken: 2 });
    return converge(clusterStack(), hooks);
  };

  /** Stops k3s.sh, once, where it has installed the new tokens and would restart k3s. */
  const holdRestart = `cat >/usr/local/sbin/systemctl <<'END'
#!/bin/bash
[[ $* == restart*k3s.service ]] || exec /usr/bin/systemctl "$@"
rm "$0"
touch /run/moment
exec sleep infinity
END
chmod 755 /usr/local/sbin/systemctl`;

  before(async () => {
    await clusterUp();
    await asRoot("bramble-1", "k3s kubectl create secret generic probe --from-literal=word=kept");
  });

  it(
    fault("power cut during a rotation", "between two servers, the next run finishes it"),
    async () => {
      const host = "bramble-2";
      const old = await asRoot(host, "cat /etc/rancher/k3s/server-token");
      const cut = async () => {
        await when(host, "test -e /run/moment");
        await Promise.all(clusterNames.map((name) => powerCut(lab, name)));
        await Promise.all(clusterNames.map((name) => boot(lab, name)));
      };
      let cutting: Promise<void> | undefined;
      const arm = async () => {
        await asRoot(host, holdRestart);
        cutting = cut();
      };
      const { message } = await failure(rotate({ [`${host}-k3s`]: arm }));
      assert.match(message, new RegExp(`${host}-k3s`));
      await cutting;

      const passwords = passwordsOf(await rotate());
      assert.deepEqual(await settledNodes(), whole);
      for (const name of servers) {
        const token = await asRoot(name, "cat /etc/rancher/k3s/server-token");
        assert.ok(token !== old && passwords.includes(token.trim()), name);
        const journal = await asRoot(name, "journalctl --boot --no-pager --output cat");
        assert.ok(![old.trim(), ...passwords].some((secret) => journal.includes(secret)), name);
      }
      const agent = await asRoot("bramble-4", "cat /etc/rancher/k3s/agent-token");
      assert.ok(passwords.includes(agent.trim()));
      const word = "k3s kubectl get secret probe --output 'jsonpath={.data.word}' | base64 -d";
      assert.equal(await asRoot("bramble-1", word), "kept");
      const cordoned = "k3s kubectl get nodes --output 'jsonpath={.items[*].spec.unschedulable}'";
      assert.equal(await asRoot("bramble-1", cordoned), "");
    },
  );
});

describe("a rotation of the certificate authorities", () => {
  before(async function () {
    if (!(await testedK3s()).real) skipBecause(this, needsRealK3s);
    await clusterUp();
  });

  it(
    fault(
      "power cut during a rotation",
      "before any server has restarted, all of them start again",
    ),
    async () => {
      const authority = (name: string) =>
        asRoot(name, "sha256sum </var/lib/rancher/k3s/agent/server-ca.crt");
      const old = await authority("bramble-4");
      let afterCut: string[] = [];
      const cut = async () => {
        await Promise.all(clusterNames.map((name) => powerCut(lab, name)));
        await Promise.all(clusterNames.map((name) => boot(lab, name)));
        afterCut = await settledNodes();
      };
      changeK3s({}, { certificateAuthority: 2 });
      await converge(clusterStack(), { "bramble-1-certificate-authority-2": cut });
      assert.deepEqual([afterCut, await settledNodes()], [whole, whole]);
      const now = new Set(await Promise.all(clusterNames.map(authority)));
      assert.ok(now.size === 1 && !now.has(old));
    },
  );
});
