import { strict as assert } from "node:assert";
import { boot, powerCut } from "../../../lab/hosts";
import { fault } from "../support/faults";
import { setUp } from "../support/order";
import type { ProgramFailure } from "../support/run";
import {
  forget,
  lab,
  asRoot,
  blank,
  clusterNames,
  converge,
  type HostRow,
  row,
  spare,
  tryOn,
} from "./lab";
import { differences, fingerprint } from "./observe";
import { failure } from "../support/run";

const stack = "first-contact";
const victim = "bramble-2";

/** The failure of the stack of four blank hosts with one mistake in the victim's row. */
function mistaken(
  mistake: Readonly<Record<string, unknown>>,
  ...more: readonly HostRow[]
): Promise<ProgramFailure> {
  forget(stack);
  const hosts = clusterNames.map((name) => row(name, name === victim ? mistake : {}));
  return failure(converge({ stack, hosts: [...hosts, ...more], dialAttempts: 2 }));
}

/** Whatever is wrong with one host, all of them stay as they were. */
async function untouched(work: () => Promise<void>): Promise<void> {
  const before = await Promise.all(clusterNames.map(fingerprint));
  await work();
  const after = await Promise.all(clusterNames.map(fingerprint));
  clusterNames.forEach((name, index) => {
    const changes = differences(before[index] ?? [], after[index] ?? []);
    assert.deepEqual(
      changes.filter((line) => !line.includes(" /usr/local")),
      [],
      name,
    );
  });
}

async function hasScripts(name: string): Promise<boolean> {
  return (await tryOn(name, "test -e /usr/local/lib/bramble")).code === 0;
}

describe("first contact with blank hosts", () => {
  setUp(() => blank(...clusterNames, spare));

  it(
    fault("another machine at the same address", "its key is refused and nothing is touched"),
    async () => {
      await untouched(async () => {
        const { message } = await mistaken({ hostKey: row(spare)["hostKey"] });
        assert.match(message, /^bramble-2-scripts: .*host key/ims);
      });
      assert.equal(await hasScripts(victim), false);
    },
  );

  it("names a host that cannot be reached", async () => {
    await untouched(async () => {
      const { message } = await mistaken({ address: "10.77.0.99" });
      assert.match(message, /^bramble-2-scripts: .*failed attempts: .*10\.77\.0\.99/m);
    });
  });

  it("names a host that accepts the connection and says nothing, and does not wait for ever", async () => {
    // The kernel still accepts connections for a process that is stopped.
    await asRoot(victim, 'kill -STOP "$(systemctl show ssh --value --property MainPID)"');
    const { message } = await mistaken({});
    assert.match(
      message,
      /^bramble-2-scripts: .*bramble-2 accepts the connection, but SSH does not answer/m,
    );
    await powerCut(lab, victim);
    await boot(lab, victim);
    assert.equal(await hasScripts(victim), false);
  });

  it("names a host that does not take the key, before its sshd shuts this machine out", async () => {
    await untouched(async () => {
      forget(stack);
      // With all of the provider's attempts. sshd counts failed logins only for a user that exists.
      const hosts = clusterNames.map((name) => row(name, name === victim ? { user: "root" } : {}));
      const { message } = await failure(converge({ stack, hosts }));
      assert.match(message, /^bramble-2-scripts: .*refuses the login .*Permission denied/m);
    });
    assert.equal(await hasScripts(victim), false);
  });
});
