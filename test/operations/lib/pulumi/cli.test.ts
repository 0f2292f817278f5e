import assert from "node:assert/strict";
import { withFix } from "../../../../operations/lib/pulumi/cli";

describe("an error of the CLI", () => {
  it("says where a passphrase came from that opens nothing", () => {
    const of = (environment: Record<string, string>) =>
      withFix("incorrect passphrase", environment);
    assert.match(
      of({ PULUMI_CONFIG_PASSPHRASE: "c4n4ry", PULUMI_CONFIG_PASSPHRASE_FILE: "/keys/home" }),
      /^incorrect passphrase in PULUMI_CONFIG_PASSPHRASE: unset it, and set \w+_FILE /,
    );
    assert.match(
      of({ PULUMI_CONFIG_PASSPHRASE: "" }),
      /PULUMI_CONFIG_PASSPHRASE, which is set but empty: /,
    );
    assert.match(
      of({ PULUMI_CONFIG_PASSPHRASE_FILE: "/keys/home" }),
      /_FILE \(\/keys\/home\): set /,
    );
    assert.doesNotMatch(of({ PULUMI_CONFIG_PASSPHRASE: "c4n4ry" }), /c4n4ry/);
  });

  // These errors are worded as in Pulumi 3.248. The slot `scripts` tests the others with the real
  // CLI.
  it("says what to do about a passphrase file that is gone, and about no login", () => {
    const gone = "unable to read PULUMI_CONFIG_PASSPHRASE_FILE: open /keys/home: no such file";
    assert.match(
      withFix(gone, { PULUMI_CONFIG_PASSPHRASE_FILE: "/keys/home" }),
      /^the passphrase cannot be read from \w+ \(\/keys\/home\): set /,
    );
    const login = "PULUMI_ACCESS_TOKEN must be set for login during non-interactive CLI sessions";
    assert.match(withFix(login, {}), /^Pulumi is not logged in: run pulumi login /);
  });

  it("says how a stack comes to be", () => {
    assert.match(
      withFix("no stack named 'home.v1-a' found", {}),
      /run pulumi login .*, or pulumi stack init home\.v1-a for a new one$/,
    );
  });

  it("is otherwise as it was", () => {
    assert.equal(withFix("something else", {}), "something else");
  });
});
