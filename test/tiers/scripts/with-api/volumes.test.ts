import assert from "node:assert/strict";
import { lostDiskOptions, renewableOption } from "../../../../components/k3s/volumeOptions";
import { succeeded } from "../../support/finish";
import type { Host } from "../host";
import { k3sAnswers } from "../k3s";
import { apiFails, create, fields, onDisk, withApi } from "./api";
import { claim, node, server, volume } from "./objects";

describe("k3s-volumes.sh and kept-volumes.sh", () => {
  const run = (host: Host, verb: string) =>
    host.script("k3s-volumes.sh", [verb, "--namespace", "apps"]);
  const policies = (host: Host) =>
    fields(host, "persistentvolumes", "{.spec.persistentVolumeReclaimPolicy}").join(" ");

  it(
    "keeps the volumes of one namespace, offers them to its next claims, and discards only those",
    withApi((host) => {
      const others = [volume("b", "pi-1", "apps", "Retain"), volume("c", "pi-1", "apps-2")];
      create(host, volume("a", "pi-1"), ...others);
      succeeded(run(host, "keep"));
      assert.equal(policies(host), "Retain Retain Delete");
      host.sh("kubectl patch pv a b c --subresource status --patch 'status: { phase: Released }'");
      succeeded(run(host, "rebind"));
      assert.deepEqual(fields(host, "persistentvolumes", "{.spec.claimRef.uid}"), ["", "1", "1"]);
      succeeded(run(host, "discard"));
      assert.equal(policies(host), "Delete Retain Delete");
    }),
  );

  it(
    "offers folders to claims of any size, also those of the retaining class, which it never discards",
    withApi((host) => {
      const ofClass = (name: string, storageClassName: string, policy: string) => {
        const plain = volume(name, "pi-1", "apps", policy);
        return { ...plain, spec: { ...plain.spec, storageClassName } };
      };
      create(
        host,
        ofClass("a", "local-path", "Delete"),
        ofClass("b", "local-path-retain", "Retain"),
        ofClass("c", "longhorn", "Delete"),
      );
      succeeded(run(host, "keep"));
      host.sh("kubectl patch pv a b c --subresource status --patch 'status: { phase: Released }'");
      succeeded(run(host, "rebind"));
      assert.deepEqual(
        fields(host, "persistentvolumes", "{.spec.capacity.storage}{.spec.claimRef.uid}"),
        ["1Pi", "1Pi", "1Gi"],
      );
      succeeded(run(host, "discard"));
      assert.equal(policies(host), "Delete Retain Delete");
    }),
  );

  it(
    "fails, so that the namespace stays, when the list or one of the volumes is refused",
    withApi((host) => {
      create(host, volume("a", "pi-1"), volume("b", "pi-1"));
      for (const verb of ["get", "patch"]) {
        apiFails(host, `"kubectl ${verb} "*`, "once");
        const { code, stderr } = run(host, "keep");
        assert.equal(code, 1);
        assert.match(stderr, /unexpected exit with code 1 at .*kept-volumes.sh line/);
      }
    }),
  );
});

describe("moves.sh", () => {
  const [from, to] = [onDisk("pi-2", "notes"), onDisk("pi-1", "notes")];
  const remove = (host: Host) => host.script("k3s-node.sh", ["remove", "--node", "pi-2"]);
  const plant = (host: Host) => {
    create(host, server("pi-1"), node("pi-2"), volume("notes", "pi-2"));
    host.write(`${from}/data`, "precious", "640");
    host.sh(`chown 1000:1001 ${from}/data`);
  };
  const volumes = (host: Host) =>
    fields(
      host,
      "persistentvolumes",
      "{.spec.claimRef.name} {..matchExpressions[0].values[0]} {.spec.persistentVolumeReclaimPolicy}",
    );

  it(
    "moves a volume off a node that is removed, also when a run ends while the cluster lacks it",
    withApi((host) => {
      plant(host);
      apiFails(host, '"kubectl create --filename /"*', "once");
      assert.equal(remove(host).code, 1);
      assert.deepEqual(volumes(host), []);
      succeeded(remove(host));
      assert.deepEqual(volumes(host), ["notes pi-1 Delete"]);
      assert.equal(
        host.sh(`stat -c '%u:%g %a' ${to}/data; cat ${to}/data`),
        "1000:1001 640\nprecious",
      );
      assert.deepEqual(fields(host, "nodes,pods --all-namespaces"), ["pi-1"]);
    }),
  );

  it(
    "moves all of a volume, although kubectl exec drops what is on its way when a command ends",
    withApi((host) => {
      plant(host);
      const lossy = 'exec > >(sleep 2; exec cat); IS_LATE=1 "$0" "$@"; kill $!; exit 0';
      k3sAnswers(host, `*" bash pack "*) [ -n "$IS_LATE" ] || { ${lossy}; } ;;`);
      succeeded(remove(host));
      assert.equal(host.read(`${to}/data`), "precious");
    }),
  );

  it(
    "leaves the volume and its app where they are when the copy differs",
    withApi((host) => {
      plant(host);
      k3sAnswers(host, '*" bash unpack "*) exec < <(stdbuf -o0 tr o x) ;;');
      const { code, stderr } = remove(host);
      assert.equal(code, 1);
      assert.match(stderr, /apps\/notes differs on pi-1 from what pi-2 has/);
      assert.deepEqual(volumes(host), ["notes pi-2 Delete"]);
      assert.equal(host.read(`${from}/data`), "precious");
      assert.deepEqual(fields(host, "nodes", "{.spec.unschedulable}"), ["", ""]);
    }),
  );
});

describe("moves.sh and the claims of a node", () => {
  const run = (host: Host, verb: string, ...args: string[]) =>
    host.script("k3s-node.sh", [verb, "--node", "pi-2", ...args]);
  const claims = (host: Host) =>
    fields(
      host,
      "persistentvolumeclaims --all-namespaces",
      "{.metadata.name} {.metadata.deletionTimestamp}",
    )
      .filter((line) => line.endsWith(" "))
      .map((line) => line.trim());
  const nodesOfVolumes = (host: Host) =>
    fields(host, "persistentvolumes", "{.metadata.name} {..matchExpressions[0].values[0]}");

  /** Loki's volume, and one of a user beside it. */
  function plant(host: Host, ready: string): void {
    host.sh("kubectl create namespace loki --dry-run=client --output json | kubectl apply -f -");
    create(host, server("pi-1"), node("pi-2", ready));
    for (const name of ["mine", "storage-loki-0"]) {
      create(host, volume(name, "pi-2", "loki"), claim(name, "loki"));
      host.write(`${onDisk("pi-2", name)}/data`, name);
    }
  }

  it(
    "gives up the logs of a node that is removed, and moves a user's volume beside them",
    withApi((host) => {
      plant(host, "True");
      succeeded(run(host, "remove", ...renewableOption));
      assert.deepEqual(nodesOfVolumes(host), ["mine pi-1", "storage-loki-0 pi-2"]);
      assert.deepEqual(claims(host), ["mine"]);
      assert.equal(host.read(`${onDisk("pi-1", "mine")}/data`), "mine");
    }),
  );

  it(
    "moves all volumes for the command that an older release has recorded",
    withApi((host) => {
      plant(host, "True");
      succeeded(run(host, "remove"));
      assert.deepEqual(nodesOfVolumes(host), ["mine pi-1", "storage-loki-0 pi-1"]);
      assert.deepEqual(claims(host), ["mine", "storage-loki-0"]);
    }),
  );

  it(
    "keeps the replacement of a lost PostgreSQL instance when the answer to the deletion is lost",
    withApi((host) => {
      host.write("/run/seen", "postgres-1 kept\npostgres-2 lost\n");
      k3sAnswers(
        host,
        `"kubectl get persistentvolumes "*) echo pi-2 postgres/postgres-2 /folder lost; exit ;;
         "kubectl get persistentvolumeclaims "*) cat /run/seen; exit ;;
         "kubectl delete persistentvolumeclaims,pods postgres-2 "*)
           grep -q lost /run/seen || exec sed -i /new/d /run/seen
           sed -i s/lost/new/ /run/seen; echo "read: connection reset by peer" >&2; exit 1 ;;`,
      );
      succeeded(host.script("k3s-node.sh", ["lost"], "/folder\n"));
      assert.equal(host.read("/run/seen"), "postgres-1 kept\npostgres-2 new\n");
    }),
  );

  it(
    "asks for a backup of the user's volume alone when the node is dead",
    withApi((host) => {
      plant(host, "Unknown");
      const { stderr } = run(host, "forget", ...lostDiskOptions([]));
      assert.deepEqual(stderr.match(/(?<=: volume )\S+/g), ["loki/mine"]);
      succeeded(run(host, "forget", ...lostDiskOptions(["loki/mine"])));
      succeeded(run(host, "reassign", ...renewableOption));
      assert.deepEqual(nodesOfVolumes(host), ["mine pi-1", "storage-loki-0 pi-2"]);
      assert.deepEqual(claims(host), ["mine"]);
    }),
  );

  it(
    "chooses one node for each group of claims, and one for all that name none",
    withApi((host) => {
      create(host, server("pi-1"));
      const groups = { a: "shop", b: "notes", c: "shop", d: undefined, e: undefined };
      for (const [name, group] of Object.entries(groups)) {
        create(host, volume(name, "pi-2"), claim(name, "apps", group));
      }
      k3sAnswers(host, '*" bash kilobytes_free "*) echo chosen >&2 ;;');
      const output = host.sh("/usr/local/lib/bramble/k3s-node.sh reassign --node pi-2 2>&1");
      const moved = output
        .split("chosen\n")
        .slice(1)
        .map((text) => text.match(/(?<=^moving apps\/)\w/gm)?.join(""));
      assert.deepEqual(moved.sort(), ["ac", "b", "de"]);
    }),
  );
});

describe("volume-archive.sh", () => {
  const folder = onDisk("pi-2", "notes");
  const unpack = (host: Host, name: string, key = "recovery") =>
    host.script(
      "volume-archive.sh",
      ["--name", name, "--claim", "apps/notes"],
      host.read(`/srv/${key}`),
    );
  const files = (host: Host) => host.sh(`cd ${folder}; grep -r --include data . | sort`);

  /** A volume, and archives of it from two days on an NFS server, which a folder stands in for. */
  function plant(host: Host): void {
    create(host, volume("notes", "pi-2"));
    host.write(`${folder}/data`, "today");
    host.write("/etc/bramble/snapshots/destination", "kind=nfs\nserver=nas\npath=/copies\n");
    host.standIn("mount", 'exec /usr/bin/mount --bind /srv/copies "${@: -1}"');
    host.sh(`cd /srv; mkdir copies then
      for key in recovery other; do ssh-keygen -qt ed25519 -N '' -f $key; done
      for day in monday tuesday; do
        echo $day >then/data; head -c 200000 /dev/zero >then/empty
        tar -C then -cf - ./data ./empty | age -R recovery.pub -o copies/$day
      done
      head -c -1000 copies/monday >copies/cut`);
  }

  it(
    "offers the files of an archive beside those of the volume, and never over an earlier offer",
    withApi((host) => {
      plant(host);
      succeeded(unpack(host, "monday"));
      const offered = ".restoring/ready/data:monday\ndata:today\n";
      assert.equal(files(host), offered);
      const { code, stderr } = unpack(host, "tuesday");
      assert.deepEqual([code, files(host)], [1, offered]);
      assert.match(stderr, /an earlier restore of apps\/notes was interrupted/);
    }),
  );

  it(
    "leaves the volume as it is with another key, and with an archive that is cut off",
    withApi((host) => {
      plant(host);
      for (const { code, stderr } of [unpack(host, "monday", "other"), unpack(host, "cut")]) {
        assert.equal(code, 1);
        assert.match(stderr, /does not open with this recovery key, or is damaged/);
      }
      assert.equal(host.sh(`ls -A ${folder}; cat ${folder}/data`), "data\ntoday");
    }),
  );
});
