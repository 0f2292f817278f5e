// A program for waits.test.ts. Each wait ends only when a step of another resource has ended, and
// that step begins only during the wait.
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { RandomPassword } from "@pulumi/random";
import { Readiness } from "../../../components/cluster/rollout/Readiness";
import { outside, valueOf, withHook } from "../../../components/engine/outside";

const run = outside();
if (run === undefined) throw new Error("this program needs Pulumi's engine");
const readiness = new Readiness(
  run,
  Promise.resolve(() => Promise.resolve(undefined)),
  false,
);
pulumi.runtime.registerStackTransformation(readiness.transformation);

const password = (name: string, opts = {}, length: pulumi.Input<number> = 8) =>
  new RandomPassword(name, { length }, opts);

/** Options with a hook that says when the step begins. */
const telling = (name: string) =>
  withHook(
    {},
    "before",
    run.hook(name, () => run.announce(`${name} begins`)),
  );

const followed = (name: string, work: () => Promise<void>) =>
  password(name, {
    transformations: [
      (args: pulumi.ResourceTransformationArgs) => ({
        props: args.props,
        opts: readiness.follow(args, name, work),
      }),
    ],
  });

async function needAnotherStep(name: string): Promise<void> {
  const late = sleep(60_000, undefined, { ref: false }).then(() => {
    throw new Error(`the wait for ${name} blocks the engine`);
  });
  await Promise.race([valueOf(password(`needed-by-${name}`).id), late]);
  await run?.announce(`${name} is ready`);
}

if (process.env["FAILS"] === undefined) {
  const release = readiness.track("release", {}, (opts) => password("release", opts), {
    isStrict: true,
    ready: () => needAnotherStep("release"),
  });
  password("user-of-release", telling("user-of-release"), release.length);
  const app = followed("app", () => needAnotherStep("app"));
  password("user-of-app", { ...telling("user-of-app"), dependsOn: [app] });
} else {
  followed("app", async () => {
    await new Promise<void>((resolve) => {
      const refusal = run.hook("refusal", () => {
        resolve();
        throw new Error("another app is refused");
      });
      password("refused", withHook({}, "before", refusal));
    });
    // Far longer than the engine takes to end a run that has failed.
    await sleep(5000);
    await run.announce("app is undone");
  });
}
