import assert from "node:assert/strict";
import { k3sMemory } from "../../../catalogue/k3s";
import { evictionFile } from "../../../components/k3s/renderEviction";
import { canonicalCidr } from "../../../config/values/addresses";
import { succeeded } from "../support/finish";
import { type Host, onHost } from "./host";
import { background, dataFolder, k3sAnswers, server, startServer, until, version } from "./k3s";

const restarts = (host: Host) => host.calls().filter((call) => /restart.* k3s/.test(call)).length;

describe("k3s.sh, service.sh, installed.sh, etcd.sh and touch.sh", () => {
  it(
    "starts a server once, and reaches its etcd past a proxy",
    onHost((host) => {
      const proxy = "http_proxy=http://127.0.0.1:9 https_proxy=http://127.0.0.1:9 timeout 30";
      startServer(host, proxy);
      assert.equal(restarts(host), 1);
      assert.equal(
        host.read("/etc/rancher/k3s/config.yaml.d/10-join.yaml"),
        "cluster-init: true\n",
      );
      assert.equal(succeeded(server(host, "converge", proxy)), "unchanged\n");
      assert.equal(restarts(host), 0);
      host.sh("echo debug: true >>/etc/rancher/k3s/config.yaml");
      assert.equal(server(host, "check").code, 10);
    }),
  );

  it(
    "changes no release unless the stack names one, and checks the one that runs",
    onHost((host) => {
      const newer = "v1.37.4+k3s1";
      startServer(host);
      host.sh(`cd /srv/release; sed -i 's/${version}/${newer}/' k3s k3s-arm64
        for arch in amd64 arm64; do sha256sum k3s k3s-arm64 >sha256sum-$arch.txt; done`);
      const source = ["--version", newer, "--directory", "/srv/release"];
      succeeded(host.script("k3s-install.sh", ["converge", ...source]));
      host.calls();
      const run = (verb: string, release: string, ...more: string[]) =>
        host.script(
          "k3s.sh",
          [verb, "--role", "server", "--version", release, "--peers", "", ...more],
          "cluster-1\n",
        );
      const { stderr } = run("converge", newer, "--keep-version", "yes");
      assert.match(stderr, /k3s v1\.36\.4\+k3s1 runs here, .* set k3s\.version to v1\.36\.4\+k3s1/);
      assert.equal(succeeded(run("converge", version, "--keep-version", "yes")), "unchanged\n");
      assert.equal(succeeded(run("check", "present")), "unchanged\n");
      assert.equal(restarts(host), 0);
    }),
  );

  it(
    "leaves a server whose etcd is too old for the new k3s as it is",
    onHost((host) => {
      const [old, wanted] = ["v1.33.7+k3s1", "v1.34.3+k3s1"];
      startServer(host);
      host.sh(`cd /srv/release; sed -i 's/${version}/${wanted}/' k3s k3s-arm64
        for arch in amd64 arm64; do sha256sum k3s k3s-arm64 >sha256sum-$arch.txt; done`);
      const source = ["--version", wanted, "--directory", "/srv/release"];
      succeeded(host.script("k3s-install.sh", ["converge", ...source]));
      k3sAnswers(host, `--version) echo "k3s version ${old} (0123abcd)"; exit ;;`);
      const before = host.read("/usr/local/bin/k3s");
      host.calls();
      const args = ["converge", "--role", "server", "--version", wanted, "--peers", ""];
      const { code, stderr } = host.script("k3s.sh", args, "cluster-1\n");
      assert.equal(code, 1);
      assert.match(stderr, /set k3s\.version to v1\.33\.7\+k3s3 and run pulumi up first/);
      assert.equal(restarts(host), 0);
      assert.equal(host.read("/usr/local/bin/k3s"), before);
    }),
  );

  it(
    "protects the memory of a running k3s without a restart, until k3s is removed",
    onHost((host) => {
      const files = "/etc/systemd/system/{k3s.service,system.slice}.d/bramble-memory.conf";
      startServer(host);
      host.sh(`rm ${files}`);
      host.calls();
      assert.equal(server(host, "check").code, 10);
      succeeded(server(host, "converge"));
      const calls = host.calls().join("\n");
      assert.match(calls, /daemon-reload/);
      assert.doesNotMatch(calls, /restart.* k3s/);
      const setting = `MemoryLow=${String(k3sMemory.server)}M`;
      assert.equal(host.sh(`cat ${files}`), `[Service]\n${setting}\n[Slice]\n${setting}\n`);
      succeeded(host.script("k3s-teardown.sh", ["teardown", "--another-cluster", "yes"]));
      assert.equal(host.sh("find /etc/systemd/system -name 'k3s*' -o -name system.slice.d"), "");
    }),
  );

  it(
    "restarts once for the thresholds of eviction, and drains only for other changes",
    onHost((host) => {
      startServer(host);
      k3sAnswers(
        host,
        `"kubectl drain "*) touch /run/drained; exit ;;
         "kubectl get node"*"{.metadata.name}") echo pi-1; exit ;;
         "kubectl get nodes"*unschedulable*) printf 'pi-1 True\\npi-2 True\\n'; exit ;;`,
      );
      const args = ["converge", "--role", "server", "--version", version, "--drain-timeout", "9"];
      const converge = () => {
        host.calls();
        succeeded(host.script("k3s.sh", args, "cluster-1\n"));
        return [restarts(host), host.exists("/run/drained")];
      };
      host.write(`/etc/bramble/k3s/${evictionFile}`, "{}\n");
      assert.deepEqual(converge(), [1, false]);
      assert.ok(host.exists(`/etc/rancher/k3s/${evictionFile}`));
      assert.deepEqual(converge(), [0, false]);
      host.sh("echo debug: true >>/etc/bramble/k3s/config.yaml");
      assert.deepEqual(converge(), [1, true]);
    }),
  );

  it(
    "keeps the apps' domain off the search list of pods, and follows a new router",
    onHost((host) => {
      const folder = "/etc/rancher/k3s";
      const forPods = (verb: string, text: string) => {
        host.write("/etc/resolv.conf", text);
        succeeded(host.script("k3s.sh", [verb]));
        const path = host.sh(`sed -n 's/^resolv-conf: //p' ${folder}/config.yaml.d/*`).trim();
        return path === "" ? undefined : host.read(path);
      };
      const [old, next] = ["nameserver 192.0.2.1\n", "nameserver 192.0.2.2\n"];
      host.write(`${folder}/config.yaml.d/20-registration.yaml`, "{}\n# domain: home.test\n");
      assert.equal(forPods("starting", `search lan myhome.test\n${old}`), undefined);
      assert.equal(
        forPods("starting", `search Home.test. a.home.test lan\n${old}`),
        `search lan\n${old}`,
      );
      assert.match(host.calls().join("\n"), /^systemd-run .*k3s.sh resolver$/m);
      assert.equal(forPods("resolver", `search home.test\n${next}`), next);
      assert.equal(forPods("resolver", ""), next);
      host.write("/run/systemd/resolve/resolv.conf", `search home.test\n${old}`);
      assert.equal(forPods("starting", "nameserver 127.0.0.53\n"), old);
      host.write(`${folder}/config.yaml`, "resolv-conf: /etc/mine\n");
      assert.equal(forPods("starting", `search home.test\n${old}`), undefined);
    }),
  );

  it(
    "saves a snapshot before a change, and keeps the newest four of those",
    onHost((host) => {
      startServer(host);
      const folder = `${dataFolder}/server/db/snapshots`;
      host.sh(`mkdir ${folder}; cd ${folder}; touch -d 2020-01-01 etcd-snapshot-pi-1-1
        for day in 1 2 3 4 5; do touch -d 2021-01-0$day bramble-before-change-pi-1-$day.zip; done
        echo debug: true >>/etc/bramble/k3s/config.yaml`);
      succeeded(server(host));
      assert.match(
        host.sh(`ls -t ${folder} | xargs`),
        /^bramble-before-change-pi-1-\d{19} \S+5.zip \S+4.zip \S+3.zip etcd-snapshot-pi-1-1\n$/,
      );
    }),
  );

  it(
    "waits for the node of a changed server that ends right after it has served",
    onHost((host) => {
      startServer(host);
      const unit = "/run/stand-in/units/k3s.service";
      host.write(`${unit}.restart`, "touch /run/restarted");
      k3sAnswers(
        host,
        `"kubectl get --raw /readyz") [ ! -e /run/restarted ] || echo activating >${unit}; exit ;;
         "kubectl get lease "*) echo active >${unit}; echo 9999; exit ;;`,
      );
      host.sh("echo debug: true >>/etc/bramble/k3s/config.yaml");
      succeeded(server(host));
      assert.equal(host.read(unit), "active\n");
    }),
  );

  it(
    "names a server that keeps ending right after it has served, in the next run too",
    onHost((host) => {
      startServer(host);
      const count = "/run/stand-in/units/k3s.service.NRestarts";
      host.write(count, "0\n");
      host.standIn("journalctl", "echo 'Error: failed to parse kubelet flag'");
      k3sAnswers(host, `"kubectl get lease "*) echo $(($(cat ${count}) + 1)) >${count}; exit 1 ;;`);
      host.sh("echo debug: true >>/etc/bramble/k3s/config.yaml");
      for (const run of ["first", "next"]) {
        const { code, stderr } = server(host, "converge", "timeout 40");
        assert.equal(code, 1, run);
        assert.match(stderr, /k3s.service keeps ending .*failed to parse kubelet flag/);
      }
    }),
  );

  it(
    "joins a server that pauses, rather than begin a second cluster",
    onHost((host) => {
      startServer(host);
      host.sh(`mv ${dataFolder}/server/db/etcd /var/lib/earlier; systemctl stop k3s
        rm /var/lib/bramble/k3s-applied; touch /var/lib/bramble/may-initialise
        ${background(`perl -MIO::Socket -e '$port = IO::Socket::INET->new(LocalAddr => "127.0.0.1:6443", Listen => 9); sleep'`)}
        ${until("ss -ltn | grep :6443")}`);
      host.standIn(
        "curl",
        `[[ $* == *:6443/* ]] || exec /usr/bin/curl "$@"
         echo >>/run/asked; [[ $(wc -l </run/asked) -gt 2 ]] || exit 28; echo pong`,
      );
      const args = ["converge", "--role", "server", "--version", version, "--peers", "127.0.0.1"];
      succeeded(host.script("k3s.sh", args, "cluster-1\n"));
      assert.match(host.read("/etc/rancher/k3s/config.yaml.d/10-join.yaml"), /^server: /);
    }),
  );

  it(
    "keeps a second run out while it deletes the objects of a removed manifest",
    onHost((host) => {
      startServer(host);
      host.write("/var/lib/bramble/removed-manifests/old.yaml", "kind: DaemonSet\n");
      k3sAnswers(
        host,
        `"kubectl delete --filename"*) { flock -n /run/bramble/lock echo free || echo held; } >/run/seen; exit ;;`,
      );
      succeeded(server(host));
      assert.equal(host.read("/run/seen"), "held\n");
    }),
  );

  it(
    "refuses other ranges of addresses before it changes anything, and accepts the old ones again",
    onHost((host) => {
      startServer(host);
      host.calls();
      for (const [key, refusal] of [
        ["cluster-cidr", "k3s.clusterCidr: the cluster has 10.42.0.0/16, and 10.52.0.0/16 needs"],
        ["service-cidr", "k3s.serviceCidr: the cluster has 10.43.0.0/16, and 10.52.0.0/16 needs"],
      ] as const) {
        host.write("/etc/bramble/k3s/config.yaml", `${key}: 10.52.0.0/16\n`);
        const { code, stderr } = server(host);
        assert.equal(code, 1);
        assert.ok(stderr.includes(refusal), stderr);
      }
      assert.equal(restarts(host), 0);
      assert.equal(host.read("/etc/rancher/k3s/config.yaml"), "node-name: pi-1\n");
      host.write("/etc/bramble/k3s/config.yaml", "cluster-cidr: 10.42.0.0/16\n");
      succeeded(server(host));
    }),
  );

  it(
    "goes on with a range that was installed with host bits, and refuses its neighbours",
    onHost((host) => {
      startServer(host);
      const converge = (installed: string, wanted: string) => {
        const text = (range: string) => `cluster-cidr: ${range}\nservice-cidr: ${range}\n`;
        host.write("/etc/rancher/k3s/config.yaml", text(installed));
        host.write("/etc/bramble/k3s/config.yaml", text(wanted));
        return server(host);
      };
      for (const installed of [
        "10.42.0.1/16",
        "10.43.255.255/14",
        "172.31.200.9/09",
        "10.9.8.7/24",
      ]) {
        succeeded(converge(installed, canonicalCidr(installed)), installed);
      }
      for (const wanted of ["10.42.0.0/17", "10.43.0.0/16"]) {
        assert.match(converge("10.42.0.1/16", wanted).stderr, /needs a new cluster/, wanted);
      }
    }),
  );
});

describe("what a power cut leaves of k3s's own files", () => {
  it(
    "is deleted before each start where it is empty, and the rest stays",
    onHost((host) => {
      startServer(host);
      host.sh(`cd ${dataFolder}; mkdir -p server/{tls/etcd,cred} agent data/{old,new}/bin
        touch server/{token,tls/etcd/peer-ca.key,cred/passwd} agent/client-kubelet.crt data/.lock
        echo whole | tee server/tls/server-ca.crt data/{old,new}/bin/k3s
        install /dev/null data/new/bin/containerd; ln -s $PWD/data/new data/current`);
      for (const unit of ["k3s", "k3s-agent"]) {
        host.sh(`$(sed -n 's/^ExecStartPre=-//p' /etc/systemd/system/${unit}.service.d/*)`);
      }
      assert.equal(
        host.sh(
          `cd ${dataFolder}; find . -name db -prune -o -type f -printf '%P\\n' | sort | xargs`,
        ),
        "agent/etc/containerd/config-v3.toml.d/10-sync-images.toml data/.lock data/old/bin/k3s server/tls/server-ca.crt\n",
      );
    }),
  );
});

describe("tokens.sh", () => {
  const passwords = `${dataFolder}/server/cred/passwd`;

  it(
    "takes the staged token, or drops the passwords, only when k3s has ended for that reason",
    onHost((host) => {
      host.write("/etc/rancher/k3s/server-token", "old-server-token");
      host.write("/etc/bramble/k3s/server-token", "new-server-token");
      host.write(passwords, "rows");
      const after = (words: string) => {
        host.standIn("journalctl", `echo 'level=fatal msg="${words}"'`);
        const ended =
          "SERVICE_RESULT=exit-code INVOCATION_ID=1 /usr/local/lib/bramble/k3s.sh ended";
        assert.doesNotMatch(host.sh(`${ended} 2>&1`), /(old|new)-server-token/);
        return [host.read("/etc/rancher/k3s/server-token"), host.exists(passwords)];
      };
      assert.deepEqual(after("no space left on device"), ["old-server-token", true]);
      assert.deepEqual(after("bootstrap data already found and encrypted with different token"), [
        "new-server-token",
        true,
      ]);
      assert.deepEqual(
        after(`${passwords} newer than datastore and could cause a cluster outage`),
        ["new-server-token", false],
      );
      assert.equal(
        host.sh(`openssl enc -d -aes-256-cbc -pbkdf2 -iter 200000 -a -pass pass:new-server-token \\
          -in /var/lib/bramble/kept/tokens/*`),
        "old-server-token\n",
      );
    }),
  );
});

describe("k3s-rotate.sh and authority.sh", () => {
  const begin = (host: Host, item: string) =>
    host.script("k3s-rotate.sh", ["begin", "--item", item, "--counter", "2"]);

  it(
    "makes authorities that the old ones vouch for, and leaves no key of them behind",
    onHost((host) => {
      startServer(host);
      host.sh(`mkdir -p ${dataFolder}/server/tls/etcd; cd ${dataFolder}/server/tls; touch service.key
        for kind in client server request-header etcd/peer etcd/server; do
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=old \\
            -keyout $kind-ca.key -out $kind-ca.crt
        done`);
      k3sAnswers(host, '"certificate rotate-ca"*) cp "$4/tls/server-ca.crt" /run/new; exit ;;');
      const mark = succeeded(begin(host, "certificate-authority"));
      assert.ok(host.sh("openssl x509 -noout -fingerprint -sha256 -in /run/new").endsWith(mark));
      host.sh(`openssl storeutl -certs /run/new | awk '/BEGIN/ {n++} n == 3' >/run/crossed
        openssl verify -CAfile ${dataFolder}/server/tls/server-ca.crt -untrusted /run/crossed /run/new`);
      assert.ok(!host.exists(`${dataFolder}/server/bramble-rotate-ca`));
    }),
  );

  it(
    "has k3s renew the certificate of port 6443 when it was asked to, or when an earlier authority has signed it",
    onHost((host) => {
      const tls = `${dataFolder}/server/tls`;
      const request = `${tls}/dynamic-cert-regenerate`;
      startServer(host);
      host.sh(`mkdir -p ${tls}; cd ${tls}
        for name in old new; do
          openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=$name \\
            -keyout $name.key -out $name.crt
        done`);
      const isRenewed = (signer: string, bundle: string, before = "true") => {
        host.sh(`cd ${tls}; rm -f ${request}; cat ${bundle} >server-ca.crt
          echo '{"data":{"tls.crt":"'$(base64 -w0 ${signer})'","tls.key":"a2V5"},"type":"kubernetes.io/tls"}' >dynamic-cert.json
          ${before}`);
        succeeded(host.script("k3s.sh", ["starting"]));
        return host.exists(request);
      };
      assert.equal(isRenewed("old.crt", "old.crt"), false);
      assert.equal(isRenewed("new.crt", "new.crt old.crt"), false);
      assert.equal(isRenewed("old.crt", "new.crt old.crt"), true);
      assert.equal(isRenewed("old.key", "new.crt old.crt"), true);
      // k3s's own request is an empty file.
      assert.equal(isRenewed("old.crt", "old.crt", `touch ${request}`), true);
      const prepare = "/usr/local/lib/bramble/k3s-rotate.sh prepare --item certificate-authority";
      assert.equal(isRenewed("old.crt", "old.crt", prepare), true);
      // Each start uses the request up, and k3s takes the new authority only after this script.
      assert.equal(isRenewed("old.crt", "old.crt"), true);
      assert.equal(isRenewed("new.crt", "new.crt old.crt"), false);
      // A new cluster and a new server are prepared too, and have nothing to follow.
      const follow = ["follow", "--item", "certificate-authority", "--role", "server"];
      succeeded(host.script("k3s-rotate.sh", follow, "none\n"));
      assert.equal(isRenewed("old.crt", "old.crt"), false);
      assert.ok(host.exists(`${tls}/dynamic-cert.json`));
      // k3s reads its cache before it renews, and does not start if that is no JSON.
      for (const damage of ["truncate --size -3", "truncate --size 99", "shred --zero -n 0"]) {
        isRenewed("old.crt", "old.crt", `${damage} dynamic-cert.json`);
        assert.ok(!host.exists(`${tls}/dynamic-cert.json`), damage);
      }
    }),
  );

  it(
    "rotates the key of Secrets although an earlier run could not note the old one",
    onHost((host) => {
      startServer(host);
      host.write("/var/lib/bramble/rotation/secrets-key", "");
      k3sAnswers(
        host,
        `"secrets-encrypt status")
           printf 'Current Rotation Stage: start\\nAll hashes match\\n * AES-CBC aescbckey\\n'; exit ;;
         "secrets-encrypt rotate-keys") touch /run/rotated; exit ;;`,
      );
      succeeded(begin(host, "secrets-key"));
      assert.ok(host.exists("/run/rotated"));
    }),
  );
});

describe("k3s-kubeconfig.sh", () => {
  it(
    "prints the admin's kubeconfig, and fails before k3s has written it",
    onHost((host) => {
      assert.match(host.script("k3s-kubeconfig.sh").stderr, /k3s has not started here yet/);
      host.write("/etc/rancher/k3s/k3s.yaml", "kind: Config\n");
      assert.equal(succeeded(host.script("k3s-kubeconfig.sh")), "kind: Config\n");
    }),
  );
});
