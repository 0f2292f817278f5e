import assert from "node:assert/strict";
import { rightsStack } from "../../../../support/pods";
import { runProgram } from "../../../../support/program";

describe("the namespace of the user's apps", () => {
  const image = "example.org/app:1";

  async function planned(apps: object) {
    const { registrations } = await runProgram({ ...rightsStack, apps });
    const of = (kind: string, name: string) =>
      registrations.find((one) => one.type.endsWith(`:${kind}`) && one.name === name);
    const { labels } = of("Namespace", "apps")?.inputs["metadata"] as {
      labels: Record<string, string>;
    };
    const levels = ["enforce", "audit", "warn"].map(
      (mode) => labels[`pod-security.kubernetes.io/${mode}`],
    );
    return { of, levels: levels.join(" ") };
  }

  for (const [level, row] of [
    ["restricted", { user: 1000, before: ["migrate"] }],
    ["baseline", { user: "root" }],
    ["baseline", { volumes: { "/data": { size: "1Gi" } } }],
  ] as const) {
    it(`is ${level}, without a policy, for ${JSON.stringify(row)}`, async () => {
      const { of, levels } = await planned({ notes: { image, ...row } });
      assert.equal(levels, `${level} ${level} ${level}`);
      assert.equal(of("ValidatingAdmissionPolicy", "apps-rights"), undefined);
    });
  }

  it("is loosened after the policy is there, and apps change after both", async () => {
    const { of, levels } = await planned({ meter: { image, patch: { hostPID: true } } });
    const needs = (kind: string, name: string, ...other: [string, string]) =>
      of(kind, name)?.dependsOn.includes(of(...other)?.urn ?? "");
    assert.equal(levels, "privileged baseline baseline");
    assert.ok(needs("Namespace", "apps", "ValidatingAdmissionPolicy", "apps-rights"));
    assert.ok(needs("Namespace", "apps", "ValidatingAdmissionPolicyBinding", "apps-rights"));
    assert.ok(needs("Deployment", "meter", "Namespace", "apps"));
  });

  for (const [given, account] of [
    [null, "default"],
    ["notes", "notes"],
  ]) {
    it(`refuses rights for the ServiceAccount ${String(account)}`, async () => {
      const meter = { image, patch: { hostPID: true, serviceAccountName: given } };
      await assert.rejects(planned({ meter, notes: { image } }), {
        message: `bramble:apps.meter.patch.serviceAccountName: ${String(account)} would give this app's rights to other pods: remove it`,
      });
    });
  }
});
