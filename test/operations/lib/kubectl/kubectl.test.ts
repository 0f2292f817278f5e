import assert from "node:assert/strict";
import { type Kubectl, wholeOutput } from "../../../../operations/lib/kubectl/kubectl";
import { outputOf } from "../../../../components/shared/run";

/** STAND-IN for `kubectl exec`: a shell script that gets the pod's command as its arguments. */
const execThrough =
  (script: string): Kubectl =>
  (args, _input, streams) =>
    outputOf("bash", ["-c", script, "exec", ...args.slice(args.indexOf("--") + 1)], streams);

describe("the whole output of a command in a pod", () => {
  const pod = ["--namespace", "apps", "notes"];

  it("arrives over a connection that drops what is on its way when the command ends", async () => {
    const lossy = execThrough('exec > >(sleep 0.2; exec cat); "$@"; kill $!; exit 0');
    const text = await wholeOutput(lossy, pod, ["printf", "%s\\0", "a b", "$HOME"]);
    assert.equal(text, "a b\0$HOME\0");
  });

  it("is never a part of it, also with exit code 0", async () => {
    await assert.rejects(wholeOutput(execThrough("echo part"), pod, ["seq", "9"]), {
      message: "kubectl exec --namespace apps notes: the connection broke off: run again",
    });
  });

  it("fails with the error of the command", async () => {
    const reading = wholeOutput(execThrough('exec "$@"'), pod, ["cat", "/nowhere"]);
    await assert.rejects(reading, /cat: \/nowhere: /);
  });
});
