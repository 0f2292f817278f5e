import { RunError, runtime } from "@pulumi/pulumi";
import { manualPage } from "../../config/problems/manual";
import { givenMocks, replaceInMock } from "./sdk";

/** The outputs of a resource without which the program cannot go on. */
function neededOutputs({ type, name, inputs }: runtime.MockResourceArgs): string[] {
  switch (type) {
    case "random:index/randomPassword:RandomPassword":
      return ["result"];
    case "tls:index/privateKey:PrivateKey":
      return (inputs as { algorithm?: string }).algorithm === "ED25519"
        ? ["privateKeyOpenssh", "publicKeyOpenssh"]
        : [];
    case "command:remote:Command":
      return name === "kubeconfig" || name.endsWith("-facts") ? ["stdout"] : [];
    default:
      return [];
  }
}

/**
 * Throws outside the SDK, and never answers it. The SDK would repeat a rejection for each resource
 * that depends on the failed one, with a longer prefix each time.
 */
function endRun(line: string): Promise<never> {
  process.nextTick(() => {
    throw new RunError(line);
  });
  return new Promise(() => undefined);
}

/**
 * Outside a preview, the SDK reads an output that a user's mocks leave out as `undefined`, and the
 * program would crash wherever it first uses that. This ends the run with one error that names the fix.
 */
export function refuseIncompleteMocks(): void {
  const mocks = givenMocks();
  if (mocks === undefined || runtime.isDryRun()) return;
  let refusal: Promise<never> | undefined;
  const checked: runtime.Mocks = {
    call: (args) => mocks.call(args),
    newResource: async (args) => {
      const made = await mocks.newResource(args);
      const missing = neededOutputs(args).find((key) => made.state[key] === undefined);
      if (missing === undefined) return made;
      return (refusal ??= endRun(
        `the mocks give ${args.name} no output \`${missing}\`: instead of setMocks, use testStack of @bramble-k3s/bramble/testing, see ${manualPage("testing.md")}`,
      ));
    },
  };
  replaceInMock({ mocks: checked });
}
