import assert from "node:assert/strict";
import { configSchema, type HostConfig } from "../../../../config/schema";
import { shutdownOrder } from "../../../../operations/cluster/power/off";
import { pollFor } from "../../../../components/cluster/waiting";

function hostRow(name: string, role: "server" | "agent"): HostConfig {
  const { hosts } = configSchema.parse({ hosts: [{ name, role, address: "10.0.0.1" }] });
  return hosts[0] ?? assert.fail();
}

describe("operations/cluster/power/off", () => {
  it("stops agents first, then servers, the first of the list last", () => {
    const roles = ["server", "agent", "server", "server", "agent"] as const;
    const hosts = roles.map((role, index) => hostRow(`pi-${index + 1}`, role));
    assert.deepEqual(
      shutdownOrder(hosts).map(({ name }) => name),
      ["pi-5", "pi-2", "pi-4", "pi-3", "pi-1"],
    );
  });

  it("tries at least once, and until the time is over", async () => {
    let attempts = 0;
    const third = () => Promise.resolve(++attempts === 3 ? "done" : undefined);
    assert.equal(await pollFor({ seconds: 60, everySeconds: 0 }, third), "done");
    assert.equal(attempts, 3);
    const never = (): Promise<string | undefined> => Promise.resolve(undefined);
    assert.equal(await pollFor({ seconds: 0, everySeconds: 0 }, never), undefined);
  });
});
