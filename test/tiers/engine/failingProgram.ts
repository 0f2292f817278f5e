// A program for failures.test.ts. `CASE` says what fails, while other resources are under way.
import { setTimeout as sleep } from "node:timers/promises";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { outside, valueOf, withHook } from "../../../components/engine/outside";
import { Task } from "../../../components/engine/Task";

const run = outside();
if (run === undefined) throw new Error("this program needs Pulumi's engine");
const fault = process.env["CASE"];
const message = "the disk is full\n→ make room";
const fail = () => Promise.reject(new Error(message));
const command = (name: string, opts = {}, create: pulumi.Input<string> = "true") =>
  new local.Command(`${name}-${fault ?? ""}`, { create }, opts);

const first = command("first");
const begun = valueOf(first.id);
const after = { dependsOn: [first] };
if (fault === "hook") command("failing", withHook(after, "before", run.hook("check", fail)));
if (fault === "task") new Task("failing", { isDue: () => true, run: fail }, after);
if (fault === "command") command("failing", after, `echo '${message}' >&2; exit 1`);
if (fault === "input") command("failing", after, begun.then(fail));

// As in a real run, steps are under way, and the program still registers resources, hooks and outputs.
command("slow", after, "sleep 3");
void begun.then(async () => {
  for (let count = 0; count < 50; count++) {
    const name = `later-${fault ?? ""}-${count}`;
    new Task(name, { isDue: () => true, run: () => sleep(300) });
    await sleep(100);
  }
});
