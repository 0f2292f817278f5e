import assert from "node:assert/strict";
import { withJob } from "../../../components/cluster/jobs";
import { realClock } from "../../../components/cluster/waiting";

const job = { metadata: { name: "list", namespace: "apps" }, spec: {} };

function watchWith(deletion: () => Promise<string>) {
  const [methods, told] = [new Array<string>(), new Array<string>()];
  const api = (_path: string, method = "GET") => {
    methods.push(method);
    return method === "DELETE" ? deletion() : Promise.resolve("{}");
  };
  return { api, clock: realClock, tell: (line: string) => void told.push(line), methods, told };
}

describe("a Job that is run for some work", () => {
  it("is deleted even if the work fails", async () => {
    const watch = watchWith(() => Promise.resolve("{}"));
    const work = () => Promise.reject(new Error("no room"));
    await assert.rejects(withJob(watch, job, work), /no room/);
    assert.deepEqual([watch.methods, watch.told], [["POST", "DELETE"], []]);
  });

  it("keeps its result if it cannot be deleted, and says that it stays", async () => {
    const watch = watchWith(() => Promise.reject(new Error("403 forbidden\n→ ask")));
    assert.equal(await withJob(watch, job, () => Promise.resolve("listed")), "listed");
    assert.deepEqual(watch.told, [
      "job list in apps stays until its TTL ends, because 403 forbidden",
    ]);
  });
});
