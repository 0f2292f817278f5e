import assert from "node:assert/strict";
import type { Backup } from "../../../operations/apps/backups";
import { type Choice, chooseById, chooseByTime } from "../../../operations/apps/moments";

const reasons: Record<string, Backup["reason"]> = {
  u: "before update",
  e: "empty",
  s: "before restore",
};

/** Backups in their order, each as `<tag><day>T<time>`, with a letter for its reason, or `f` if foreign. */
const backupsOf = (text: string): Backup[] =>
  text
    .split(" ")
    .map((id, sequence) => {
      const [, tag = "", time = "", kind = ""] = /^(\w)(\dT[\d:]+)(\w?)$/.exec(id) ?? [];
      const known = { version: "", bytes: 0, isWhole: true, places: [], isOwn: kind !== "f" };
      const reason = reasons[kind] ?? "regular";
      return { ...known, tag, ids: [id], sequence, time: `2026-01-0${time}:00Z`, reason };
    })
    .reverse();

const shown = ({ backups, isOneMoment }: Choice) =>
  [...backups.flatMap(({ ids }) => ids).sort(), ...(isOneMoment ? [] : ["mixed"])].join(" ");

const tagsIn = (text: string) => [...new Set(backupsOf(text).map(({ tag }) => tag))];

describe("the moment that a restore chooses", () => {
  const nights = "a1T03:00 b1T04:05 a2T03:00 b2T04:05";
  for (const [what, backups, wanted, copy = "latest"] of [
    ["the last night, whose jobs are an hour apart", nights, "a2T03:00 b2T04:05"],
    ["the night before one that has only begun", `${nights} a3T03:00`, "a2T03:00 b2T04:05"],
    ["the night before a time between its jobs", nights, "a1T03:00 b1T04:05", "2026-01-02T03:30"],
    ["the night of a day", nights, "a1T03:00 b1T04:05", "2026-01-01"],
    [
      "the last update that has backed up all, although the next was minutes later",
      "a1T14:20u b1T14:20u c1T14:21u a1T14:28u b1T14:28u",
      "a1T14:20u b1T14:20u c1T14:21u",
    ],
    [
      "the second of two updates with a slow dump",
      "a1T10:00u b1T10:10u a1T10:12u b1T10:22u",
      "a1T10:12u b1T10:22u",
    ],
    [
      "an update between the jobs of a night",
      "a1T03:00 b1T03:30u a1T03:31u b1T04:05",
      "a1T03:31u b1T03:30u",
    ],
    [
      "the last hour of hourly backups",
      "a1T10:00 b1T10:20 c1T10:40 a1T11:00 b1T11:20 c1T11:40",
      "a1T11:00 b1T11:20 c1T11:40",
    ],
    [
      "the night, if only some data is backed up hourly",
      "a1T03:00 a1T04:00 b1T04:05 a1T05:00 a1T06:00",
      "a1T04:00 b1T04:05",
    ],
    ["no emptied volume over a good one", `${nights} a2T10:00e b2T10:00u`, "a2T03:00 b2T04:05"],
    ["a volume that was always empty", "a1T03:00e b1T04:05", "a1T03:00e b1T04:05"],
    ["no safety copy", `${nights} a2T10:00s b2T10:00s`, "a2T03:00 b2T04:05"],
    ["not another stack's backups", `${nights} a3T03:00f b3T04:05f`, "a2T03:00 b2T04:05"],
    ["none that is days older than a backup", `${nights} b5T04:05`, "a2T03:00 b5T04:05 mixed"],
    ["none of two nights", "a1T03:00 b2T04:05", "a1T03:00 b2T04:05 mixed"],
    ["none before a volume was added", "a1T03:00 b2T03:05", "a1T03:00 mixed", "2026-01-01"],
  ] as const)
    it(`is ${what}`, () => {
      assert.equal(shown(chooseByTime(backupsOf(backups), copy, tagsIn(backups))), wanted);
    });

  it("is that of an ID, or else a mixture of the nearest backups", () => {
    const backups = backupsOf(`${nights} a3T03:00 b3T09:00s`);
    const byId = (id: string) => shown(chooseById(backups, id, ["a", "b"]));
    assert.equal(byId("a1T"), "a1T03:00 b1T04:05");
    assert.equal(byId("a3T"), "a3T03:00 b2T04:05 mixed");
    assert.equal(byId("b3T"), "b3T09:00s mixed");
  });
});
