import assert from "node:assert/strict";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { k3sAnswers, startServer } from "./k3s";

describe("k3s-rotate.sh with the key of Secrets", () => {
  const run = (host: Host, verb: string, seconds = 60) =>
    host.try(
      `timeout ${String(seconds)} /usr/local/lib/bramble/k3s-rotate.sh ${verb} --item secrets-key --counter 2`,
    );

  /**
   * A server whose client of `rotate-keys` fails with these words, after the server has done that.
   * /run/keys holds its stage, its key and an inactive one.
   */
  function failing(host: Host, words: string, done: string, more = ""): void {
    startServer(host);
    host.write("/run/keys", "start old\n");
    k3sAnswers(
      host,
      `"secrets-encrypt status")
         read -r stage key inactive </run/keys
         echo "Current Rotation Stage: $stage"
         [ $key = new ] && [ ! -e /run/restarted ] || echo 'All hashes match'
         echo " * AES-CBC $key"; echo "\${inactive:+   AES-CBC $inactive}"; exit ;;
       "secrets-encrypt rotate-keys")
         echo >>/run/requests; echo ${done} >/run/keys; echo '${words}' >&2; exit 1 ;;
       ${more}`,
    );
  }

  const finishes = (host: Host) => {
    host.standIn("sleep", "echo reencrypt_finished new >/run/keys");
  };

  it(
    "waits for k3s when its client gives up",
    onHost((host) => {
      failing(host, "context deadline exceeded", "reencrypt_active new");
      finishes(host);
      assert.match(succeeded(run(host, "begin")), /^\d+\n$/);
      assert.equal(host.read("/run/keys"), "reencrypt_finished new\n");
    }),
  );

  it(
    "asks for the status again when k3s is slow, and takes no silence for a disagreement",
    onHost((host) => {
      failing(host, "context deadline exceeded", "reencrypt_finished new");
      const cases = host.read("/run/k3s-cases");
      const status = (shell: string) => {
        k3sAnswers(host, `"secrets-encrypt status") ${shell} ;;& ${cases}`);
      };
      status("echo 'hash does not match between pi-1 and pi-2'; exit");
      assert.match(run(host, "begin").stderr, /the servers do not agree/);
      status("exit 1");
      assert.match(run(host, "begin").stderr, /k3s does not tell the key of Secrets/);
      const slow = `Get "https://127.0.0.1:6443/v1-k3s/encrypt/status": context deadline exceeded`;
      status(`rm /run/asked 2>/dev/null || { touch /run/asked; echo '${slow}' >&2; exit 1; }`);
      host.standIn("sleep");
      succeeded(run(host, "begin"));
      assert.equal(host.read("/run/requests"), "\n");
    }),
  );

  it(
    "encrypts the Secrets anew if k3s has restarted with both keys, and records nothing before",
    onHost((host) => {
      const more = `"secrets-encrypt reencrypt --force")
          [ -e /run/able ] || { echo '401 Unauthorized' >&2; exit 1; }
          echo reencrypt_active new old >/run/keys; exit ;;
        "kubectl patch configmap"*) cp /run/keys /run/recorded; exit ;;`;
      failing(host, "unexpected EOF", "start new old", more);
      assert.match(run(host, "begin").stderr, /old key of Secrets is still in use.*Unauthorized/);
      assert.ok(!host.exists("/run/recorded"));
      host.sh("touch /run/able");
      finishes(host);
      succeeded(run(host, "begin"));
      assert.equal(host.read("/run/recorded"), "reencrypt_finished new\n");
      assert.equal(host.read("/run/requests"), "\n");
    }),
  );

  it(
    "says that the key was not rotated only where it is the old one",
    onHost((host) => {
      failing(host, "401 Unauthorized", "start old");
      const { code, stderr } = run(host, "begin");
      assert.equal(code, 1);
      assert.match(stderr, /the key of Secrets was not rotated: 401 Unauthorized/);
    }),
  );

  it(
    "goes on after runs that were cut off while k3s encrypts and before the record, with one key",
    onHost((host) => {
      const record = '"kubectl patch configmap"*) [ -e /run/recorded ]; exit ;;';
      failing(host, "context deadline exceeded", "reencrypt_active new", record);
      assert.match(run(host, "begin", 5).stderr, /not encrypted anew .*reencrypt_active/);
      finishes(host);
      assert.equal(run(host, "begin").code, 1);
      host.sh("touch /run/recorded");
      succeeded(run(host, "begin"));
      assert.equal(host.read("/run/requests"), "\n");

      // The next rotation makes a key of its own.
      host.sh("touch /run/restarted");
      succeeded(run(host, "verify"));
      run(host, "begin");
      assert.equal(host.read("/run/requests"), "\n\n");
    }),
  );

  it(
    "warns against deleting the keys when k3s gives up, or does not start again",
    onHost((host) => {
      const advice = /keep its encryption-config\.json, and see .*#the-key-of-secrets/;
      failing(host, "secret-encrypt error ID 22605", "reencrypt_active new");
      assert.match(run(host, "begin", 5).stderr, advice);
      host.sh("rm /var/lib/bramble/rotation/errors");
      k3sAnswers(host, "secrets-encrypt* | kubectl*) exit 1 ;;");
      assert.match(run(host, "begin", 2).stderr, advice);
    }),
  );

  it(
    "does not call a rotation done while a Secret does not open",
    onHost((host) => {
      failing(host, "", "", '"kubectl get secrets"*) exit 1 ;;');
      assert.match(run(host, "verify").stderr, /not every Secret opens with the new key/);
    }),
  );
});
