import assert from "node:assert/strict";
import { patient, type Send, Transient } from "../../../components/cluster/patience.ts";
import { waitUntil } from "../../../components/cluster/waiting";
import { FakeApi, type Stored } from "../../support/cluster/FakeApi";
import { steppingClock } from "../../support/clock";

const maps = "/api/v1/namespaces/apps/configmaps";
const notes = { metadata: { name: "notes", namespace: "apps" }, data: { by: "this run" } };
const other = { ...notes, data: { by: "another" } };

/** A cluster whose first write loses its answer. `meanwhile` runs before the next try. */
function losing(hasEffect: boolean, meanwhile?: (cluster: FakeApi) => void) {
  const cluster = new FakeApi();
  const api = (path: string, method: string, body?: object) =>
    Promise.resolve(cluster.answer(path, method, body as Stored));
  let writes = 0;
  const send: Send = async (path, method, body) => {
    if (method === "GET" || (writes += 1) > 1) return api(path, method, body);
    if (hasEffect) await api(path, method, body);
    meanwhile?.(cluster);
    throw new Transient("socket hang up");
  };
  return { cluster, api: patient(send, { clock: steppingClock(), tell: () => undefined }) };
}

describe("a write whose answer was lost", () => {
  it("has created its object, and takes an equal one of somebody else for a conflict", async () => {
    assert.match((await losing(true).api(maps, "POST", notes)) ?? "", /this run/);
    const { api } = losing(false, (cluster) => cluster.put("configmaps", notes));
    assert.equal(await api(maps, "POST", notes), undefined);
  });

  for (const method of ["PUT", "PATCH"]) {
    it(`has changed its object by ${method}, unless somebody else was first`, async () => {
      const answerOf = ({ cluster, api }: ReturnType<typeof losing>) => {
        const live = cluster.put<Stored>("configmaps", { ...notes, data: {} });
        return api(`${maps}/notes?fieldManager=kubectl`, method, { ...live, data: notes.data });
      };
      assert.match((await answerOf(losing(true))) ?? "", /this run/);
      assert.equal(await answerOf(losing(false, (one) => one.put("configmaps", other))), undefined);
    });
  }

  it("does not delete the next object of that name", async () => {
    const { cluster, api } = losing(true, (one) => one.put("configmaps", other));
    cluster.put("configmaps", notes);
    assert.notEqual(await api(`${maps}/notes`, "DELETE"), undefined);
    assert.deepEqual(cluster.get("configmaps", "apps", "notes")?.data, other.data);
  });
});

describe("a slow API", () => {
  it("gets longer for each try, so that an answer that always takes 45 s arrives", async () => {
    const clock = steppingClock();
    const send: Send = (_path, _method, _body, seconds) => {
      clock.second += Math.min(seconds, 45);
      return seconds < 45 ? Promise.reject(new Transient("no answer")) : Promise.resolve("here");
    };
    assert.equal(await patient(send, { clock, tell: () => undefined })(maps), "here");
  });

  it("does not use up the time of a wait, which ends all the same", async () => {
    const clock = steppingClock();
    const poll = (until: number) => () => {
      clock.second += 60;
      return Promise.resolve(clock.second < until ? [{ line: "late", patience: 45 }] : []);
    };
    assert.deepEqual(await waitUntil(poll(300), clock), []);
    assert.equal((await waitUntil(poll(Infinity), clock)).length, 1);
  });

  it("leaves hosts the time to report again before they count as down", async () => {
    const clock = steppingClock();
    const poll = () => {
      clock.second ||= 100;
      return Promise.resolve(clock.second < 120 ? [{ line: "down", patience: -1 }] : []);
    };
    assert.deepEqual(await waitUntil(poll, clock), []);
  });
});
