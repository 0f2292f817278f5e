import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { imageReference, images } from "../../../catalogue/images";
import { readKeyring } from "../../../config/stored/keyring";
import { openRecovery } from "../../../config/stored/recoveryFile";
import { down, inside, type LabHost, sshKeyPath, up } from "../../../lab/hosts";
import { registryUrl, startRegistry } from "../../../lab/images/registry";
import { configureStack, type LabStack, pulumiEnvironment } from "../../../lab/pulumi/stack";
import { labConfig, labHostSpecs } from "../../../lab/settings";
import { buildStandin } from "../../../lab/standin";
import { projectDirectory } from "../../../operations/lib/ownPackage";
import { editStackFile, inShortLines } from "../../../operations/lib/stackFile/edit";
import type { Canaries } from "../../support/canaries";
import { assertNoLeaks, type Place, searchPlaces } from "../../support/searchPlaces";
import { bramble } from "../support/bramble";
import { stackIn } from "../support/engine";
import { finish, succeeded } from "../support/finish";
import { hostsOf } from "../support/hosts";
import { inTurn } from "../support/order";
import { installSeaweed, s3Login } from "../support/seaweed";
import { lab } from "./pulumi";

const endpoint = "http://10.77.0.1:9000";
const hostOf = { production: "bramble-1", staging: "bramble-2", earlier: "bramble-3" } as const;
type Name = keyof typeof hostOf;

const notes = {
  image: imageReference(images.node),
  command: ["node", "--eval", "process.on('SIGTERM', process.exit); setInterval(() => {}, 1e6)"],
  user: 1000,
  volumes: { "/data": { size: "1Gi" } },
  secrets: { TOKEN: "notesToken" },
};

const { asRoot, tryOn } = hostsOf(lab);
const random = () => randomBytes(18).toString("hex");

/** The first line of an SSH key is the same in every key. */
const telling = (key: string) =>
  key.includes("\n") ? key.split("\n").slice(2, 5).join("\n") : key;

describe("a copy of a stack, on lab hosts", () => {
  let project: LabStack;
  let hosts: readonly LabHost[];
  let switchOff: (() => Promise<unknown>) | undefined;
  /** Every secret of production. */
  let original: Canaries;
  const passphrases = new Map<Name, string>();
  const at = (file: string) => join(project.folder, file);
  const passphraseOf = (name: Name) => ({
    PULUMI_CONFIG_PASSPHRASE_FILE: passphrases.get(name) ?? at("passphrase"),
  });

  function tryPulumi(name: Name, words: string, input = "", variables = {}) {
    const argv = ["env", "--chdir", project.folder, "pulumi", ...words.split(" ")];
    return finish(inside(lab, [...argv, "--non-interactive", "--color=never"]), input, {
      ...pulumiEnvironment({ ...project, name }),
      ...passphraseOf(name),
      ...variables,
    });
  }

  const pulumi = async (...args: Parameters<typeof tryPulumi>) =>
    succeeded(await tryPulumi(...args), args[1]);

  async function refusal(name: Name, words: string): Promise<string> {
    const { code, stdout, stderr } = await tryPulumi(name, words);
    assert.notEqual(code, 0, stdout);
    return stdout + stderr;
  }

  const command = async (name: Name, words: string) =>
    succeeded(
      await bramble(lab, name, project.folder, words.split(" "), passphraseOf(name)),
      words,
    );

  const recoveryFile = (name: Name) => asRoot(hostOf[name], "cat /etc/bramble/snapshots/recovery");

  const inNotes = (name: Name, script: string) =>
    asRoot(hostOf[name], `k3s kubectl exec --namespace apps deploy/notes -- sh -c '${script}'`);

  function rowOf(name: Name) {
    const { address, hostKey } = hosts.find((one) => one.name === hostOf[name]) ?? assert.fail();
    return { name: hostOf[name], address, role: "server", hostKey };
  }

  /** Gives a copy what the manual lists: a host, a bucket, secrets and a passphrase of its own. */
  async function separate(name: Name): Promise<void> {
    const { AWS_SECRET_ACCESS_KEY: secret } = s3Login();
    const login = ["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `admin:${secret}`];
    const create = ["curl", "-fsS", "--noproxy", "*", ...login, "-XPUT", `${endpoint}/${name}`];
    succeeded(await finish(inside(lab, create)));
    const edits = { hosts: inShortLines([rowOf(name)]), "k3s.snapshots.offHost.s3.bucket": name };
    editStackFile(name, edits, project.folder);
    succeeded(await finish(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", at(name)]));
    const publicKey = readFileSync(at(`${name}.pub`), "utf8");
    succeeded(await tryOn(hostOf[name], "cat >>.ssh/authorized_keys", publicKey));
    const own = {
      sshPrivateKey: readFileSync(at(name), "utf8"),
      snapshotS3AccessKey: s3Login("writer").AWS_ACCESS_KEY_ID,
      snapshotS3SecretKey: s3Login("writer").AWS_SECRET_ACCESS_KEY,
      notesToken: random(),
    };
    for (const [key, value] of Object.entries(own))
      await pulumi(name, `config set --secret ${key}`, value);
  }

  async function changePassphrase(name: Name): Promise<void> {
    const [file, passphrase] = [at(`${name}.passphrase`), random()];
    writeFileSync(file, passphrase, { mode: 0o600 });
    await pulumi(name, "stack change-secrets-provider passphrase", passphrase);
    passphrases.set(name, file);
  }

  /** All that somebody finds who has a stack's cluster, state and recovery key. */
  async function placesOf(name: Name): Promise<Place[]> {
    const key = await pulumi(name, "config get recoveryKey");
    const recovered = openRecovery(await recoveryFile(name), key);
    assert.equal(recovered.stackFile, readFileSync(at(`Pulumi.${name}.yaml`), "utf8"));
    const onHost = (script: string) => asRoot(hostOf[name], script);
    const texts = [
      ["Secrets", await onHost("k3s kubectl get secrets -A --output json"), "s3-secret-key"],
      ["host", await onHost("grep -rI '' /etc/bramble"), "s3-secret-key"],
      ["state", await pulumi(name, "stack export --show-secrets"), "PRIVATE KEY"],
      ["stack file", await pulumi(name, "config --show-secrets --json"), "PRIVATE KEY"],
      ["recovery file", JSON.stringify(recovered), '"passphrase":'],
    ] as const;
    return texts.map(([place, text, holds]) => ({ name: place, text, holds }));
  }

  async function assertOpensNothing(name: Name): Promise<void> {
    assertNoLeaks(await placesOf(name), original);
    const [theirs, key] = [
      await recoveryFile("production"),
      await pulumi(name, "config get recoveryKey"),
    ];
    assert.throws(() => openRecovery(theirs, key), /does not open with this recovery key/);
    await assert.rejects(
      pulumi("production", "config --show-secrets", "", passphraseOf(name)),
      /incorrect passphrase/,
    );
  }

  inTurn();
  before(async () => {
    await down(lab);
    hosts = await up(lab, labHostSpecs().slice(0, 3));
    await Promise.all([startRegistry(lab), installSeaweed()]);
    const bucket = join(__dirname, "../pods/support/bucket.ts");
    const [file = "", ...args] = inside(lab, [process.execPath, "--import", "tsx", bucket]);
    const store = spawn(file, args, { cwd: projectDirectory, stdio: ["pipe", "pipe", "inherit"] });
    const ended = once(store, "exit");
    switchOff = () => (store.stdin.end(), ended);
    await Promise.race([once(store.stdout, "data"), ended]);

    project = await stackIn(mkdtempSync(join(tmpdir(), "bramble-copy-")), "production");
    const k3s = await buildStandin();
    const overrides = { hosts, k3s, workloads: "none", registry: registryUrl } as const;
    const { config, secretKeys } = labConfig(overrides, sshKeyPath(lab));
    const secrets = {
      "bramble:snapshotS3AccessKey": s3Login().AWS_ACCESS_KEY_ID,
      "bramble:snapshotS3SecretKey": s3Login().AWS_SECRET_ACCESS_KEY,
      "bramble:notesToken": random(),
    };
    await configureStack(project, {
      config: { ...config, ...secrets },
      secretKeys: [...secretKeys, ...Object.keys(secrets)],
    });
    const edits = {
      hosts: inShortLines([rowOf("production")]),
      apps: inShortLines({ notes }),
      "k3s.snapshots.offHost": inShortLines({ s3: { endpoint, bucket: "backups" } }),
    };
    editStackFile("production", edits, project.folder);
    await pulumi("production", "up --yes");
    const kept = Object.entries(readKeyring(await pulumi("production", "config get keyring")));
    original = {
      ...Object.fromEntries(
        kept
          .filter(([name]) => !["backupName", "destination"].includes(name))
          .map(([name, { value }]) => [name, telling(value)]),
      ),
      sshPrivateKey: telling(readFileSync(sshKeyPath(lab), "utf8")),
      snapshotS3SecretKey: secrets["bramble:snapshotS3SecretKey"],
      notesToken: secrets["bramble:notesToken"],
      passphrase: readFileSync(at("passphrase"), "utf8"),
    };
  });

  after(async () => {
    await switchOff?.();
    await down(lab);
    rmSync(project.folder, { recursive: true, force: true });
  });

  it("is refused, and the command in the refusal gives it keys of its own", async () => {
    await pulumi("staging", "stack init staging --copy-config-from production");
    const said = await refusal("staging", "up --yes");
    console.log(said);
    assert.match(said, /for: notesToken, snapshotS3AccessKey, \w+, sshPrivateKey, the passphrase/);
    assert.match(await refusal("staging", "up --yes --skip-preview"), /keys of stack production/);
    assert.doesNotMatch(await pulumi("staging", "stack export"), /"custom": true/);
    await pulumi("staging", /pulumi (config rm-all .*)/.exec(said)?.[1] ?? assert.fail(said));
  });

  it("leaves the original's host alone while it still names that host and its bucket", async () => {
    const look = () =>
      asRoot(hostOf.production, "find /etc/bramble /etc/rancher -type f -exec sha256sum {} +");
    const before = await look();
    const said = await refusal("staging", "up --yes");
    console.log(said);
    assert.match(said, /Stacks staging and production share notesToken, .*the passphrase/);
    assert.match(said, /k3s of another cluster is installed here/);
    assert.equal(await look(), before);
  });

  it("is deployed with nothing that opens the original", async () => {
    await separate("staging");
    await changePassphrase("staging");
    const said = await pulumi("staging", "up --yes");
    console.log(said.slice(-2500));
    assert.doesNotMatch(said, /share|still read from/);
    await assertOpensNothing("staging");
    await pulumi("production", "preview --expect-no-changes");
  });

  it("runs on, with a warning, if it has been deployed with the original's keys", async () => {
    await pulumi("earlier", "stack init earlier --copy-config-from production");
    await separate("earlier");
    // This deploys the copy as 0.5.0 did.
    await pulumi("earlier", "up --yes", "", { BRAMBLE_KEEP_KEYS: "earlier" });
    const said = await pulumi("earlier", "preview --expect-no-changes");
    console.log(said);
    assert.match(said, /Stacks earlier and production share the keyring, the passphrase/);
    const { leaks } = searchPlaces(await placesOf("earlier"), original);
    const found = leaks.map(({ place, secret }) => `${place}: ${secret}`);
    for (const one of [
      "Secrets: appBackupPassword",
      "Secrets: snapshotS3SecretKey",
      "state: recoveryKey",
      "stack file: snapshotS3SecretKey",
      "recovery file: passphrase",
    ])
      assert.ok(found.includes(one), `${one} is not among ${found.join(", ")}`);
  });

  it("then loses them by the steps of the manual, and keeps its own backups", async () => {
    await inNotes("earlier", "echo saved >/data/entry");
    await command("earlier", "apps backup notes");
    await command("earlier", "secrets rotate recoveryKey appBackupPassword --yes");
    await command("earlier", "apps backup");
    await pulumi("earlier", "config rm keyring");
    assert.doesNotMatch(await pulumi("earlier", "up --yes"), /share the keyring|still read from/);
    await changePassphrase("earlier");
    await pulumi("earlier", "up --yes");
    await command("earlier", "cluster backup");
    await assertOpensNothing("earlier");
    await inNotes("earlier", "echo spoilt >/data/entry");
    await command("earlier", "apps restore notes --yes");
    assert.equal(await inNotes("earlier", "cat /data/entry"), "saved\n");
  });
});
