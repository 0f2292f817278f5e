import { strict as assert } from "node:assert";
import { readFileSync } from "node:fs";
import { sshKeyPath } from "../../../lab/hosts";
import { leaks } from "../../support/canaries";
import { assertFindsPlants, assertNoLeaks, type Place } from "../../support/searchPlaces";
import { type BringUp, clusterUp } from "./cluster";
import { journalFields, secretFiles } from "../support/secretFiles";
import { asRoot, clusterNames, lab, tryOn } from "./lab";
import { onAll } from "./observe";
import { passwordsOf } from "../support/run";

describe("secrets of a cluster", () => {
  let first: BringUp;
  let secrets: string[];

  before(async () => {
    first = await clusterUp();
    const clientKey =
      /client-key-data: (\S+)/.exec(
        await asRoot("bramble-1", "cat /etc/rancher/k3s/k3s.yaml"),
      )?.[1] ?? "";
    const sshKey = readFileSync(sshKeyPath(lab), "utf8").split("\n")[1] ?? "";
    secrets = [...passwordsOf(first), clientKey, sshKey];
    assert.equal(secrets.length, 5);
    for (const secret of secrets) assert.ok(secret.length >= 48);
  });

  const places: Place[] = [];
  const canaries = () =>
    Object.fromEntries(secrets.map((secret, index) => [`secret ${index}`, secret] as const));

  function assertHoldsNone(name: string, text: string): void {
    places.push({ name, text, holds: /./ });
    assert.deepEqual(leaks(text, canaries()), [], name);
  }

  it("are in no argument of any process on the host while it becomes a server", () => {
    assert.match(first.processes, /^\/usr\/local\/lib\/bramble\/k3s\.sh$/m);
    assert.match(first.processes, /^\/etc\/bramble\/k3s\/server-token$/m);
    assertHoldsNone("the list of processes", first.processes);
  });

  it("are in nothing that a person sees of the run", () => {
    assert.ok(first.log.length > 50);
    assertHoldsNone("the run's output", first.log.join("\n"));
    const shown = first.registrations.map((registration) => registration.shown);
    assertHoldsNone("what is shown of the resources", JSON.stringify(shown));
  });

  it("are in no host's journal", async () => {
    for (const name of clusterNames) {
      const journal = await asRoot(name, `journalctl ${journalFields}`);
      assert.ok(journal.includes(name === "bramble-4" ? "k3s" : "bramble-1"), name);
      assertHoldsNone(`the journal of ${name}`, journal);
    }
  });

  it("are in no file of the hosts' folders for temporary files, and in no environment", async () => {
    for (const name of clusterNames) {
      // find rounds sizes up to their unit: only an empty file has less than 1M.
      const look =
        "find /tmp /var/tmp /dev/shm -type f -size -1024k -print -exec cat {} + ; echo looked";
      assertHoldsNone(`temporary files of ${name}`, await asRoot(name, look));
      const environments = "cat /proc/[0-9]*/environ 2>/dev/null | tr '\\0' '\\n'";
      assertHoldsNone(`environments of ${name}`, await asRoot(name, environments));
    }
  });

  it("would be found in each of these places", () => {
    assertNoLeaks(places, canaries());
    assertFindsPlants(places, canaries());
  });

  it("are in files of root alone, plain or in base64", async () => {
    await asRoot("bramble-1", `echo ${secrets[0] ?? ""} >/etc/planted; chmod 640 /etc/planted`);
    const found = await onAll((name) =>
      secretFiles(
        async (command, input) => (await tryOn(name, `sudo -n sh -c "${command}"`, input)).stdout,
        secrets,
      ),
    );
    await asRoot("bramble-1", "rm /etc/planted");
    const open = Object.values(found).flatMap((one) => one.open);
    assert.deepEqual(open, ["/etc/planted 640 root"]);
    const closed = Object.values(found).flatMap((one) => one.closed);
    assert.ok(closed.includes("/etc/rancher/k3s/server-token"), closed.join());
    console.log(`    ${closed.length} files of four hosts hold a secret, all of them root's alone`);
  });

  it("are in no file that another user of the host can read", async () => {
    const search = "grep -rlF --exclude-dir=proc --exclude-dir=sys -f - / 2>/dev/null";
    const control = "planted-for-this-test-and-no-secret";
    await asRoot("bramble-1", `echo ${control} >/etc/planted; chmod 644 /etc/planted`);
    for (const name of clusterNames) {
      const input = `${[...secrets, control].join("\n")}\n`;
      const { stdout } = await tryOn(name, search, input, "nosudo");
      assert.equal(stdout, name === "bramble-1" ? "/etc/planted\n" : "", name);
    }
    await asRoot("bramble-1", "rm /etc/planted");
  });
});
