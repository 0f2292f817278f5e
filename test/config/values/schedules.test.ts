import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { z } from "zod";
import {
  calendar,
  cron,
  neverRuns,
  snapshotCron,
  timeZone,
} from "../../../config/values/schedules";

const mistake = (schema: z.ZodType, text: string) =>
  schema.safeParse(text).error?.issues[0]?.message;

function sorts(schema: z.ZodType, taken: readonly string[], refused: readonly string[]): void {
  const found = [...taken, ...refused].filter((text) => mistake(schema, text) === undefined);
  assert.deepEqual(found, taken);
}

describe("config/values/schedules", () => {
  it("takes what robfig/cron takes, and no extension of another cron", () => {
    sorts(
      cron,
      [
        ...["5/10 * * * *", "*/90 * * * *", "0 0 ? * ?", "00 03 1,,15, JAN-mar sun-Sat"],
        ...["0 0 * * */7", "0 0 * * sun-sun", "@daily", "@every 1h30m"],
      ],
      [
        ...["60 * * * *", "0 24 * * *", "0 0 0 * *", "0 0 * 13 *", "0 0 * * 7", "0 0 * * 5-7"],
        ...["0 0 * * sat-sun", "0 22-2 * * *", "*/0 * * * *", "0 0 L * *", "0 0 * * 1#2"],
        ...["0 0 * * monday", "0 0 0 * * *", "", "@reboot", "@every 1d", "TZ=UTC 0 0 * * *"],
      ],
    );
  });

  it("names the field that is out of range", async () => {
    const limits = [59, 23, 31, 12, 6];
    const names = ["minute", "hour", "day of the month", "month", "day of the week"];
    await fc.assert(
      fc.property(fc.nat(4), fc.integer({ min: 1, max: 70 }), (at, number) => {
        const text = limits.map((_limit, index) => (index === at ? number : "*")).join(" ");
        const named = /: \d+ is no (.*) \(/.exec(mistake(cron, text) ?? "")?.[1];
        assert.equal(named, number > (limits[at] ?? 0) ? names[at] : undefined);
      }),
      { seed: 1 },
    );
  });

  it("finds days that never come, and refuses them for snapshots", () => {
    const all = ["0 0 30 2 *", "0 0 31 4,6 *", "0 0 29 2 *", "0 0 30 2 1", "@daily"];
    assert.deepEqual(all.filter(neverRuns), all.slice(0, 2));
    sorts(
      snapshotCron,
      ["@every 6h", "CRON_TZ=Europe/Berlin 0 3 * * *"],
      ["0 0 30 2 *", "CRON_TZ=Berlin 0 3 * * *", "0 25 * * 7"],
    );
  });

  it("takes calendar events of systemd", () => {
    sorts(
      calendar,
      ["daily", "*-*-* 00/6:30:00", "Mon..Fri 03:00", "*:0/15", "*-02~03", "3:00 Europe/Berlin"],
      ["0 3 * * *", "*-*-* 25:00:00", "03:60", "*-13-01", "*/6:00", "nightly", "3:00 Berlin", ""],
    );
  });

  it("takes time zones only as the tz database spells them", () => {
    sorts(
      timeZone,
      ["UTC", "Etc/UTC", "Etc/GMT+1", "Asia/Kolkata", "Europe/Kyiv", "US/Pacific", "CET"],
      ["utc", "europe/berlin", "Asia/kolkata", "ASIA/KOLKATA", "PST", "+01:00", "UTC+1", "Local"],
    );
    assert.equal(mistake(timeZone, "Berlin"), "Berlin is not a time zone: write Europe/Berlin");
    for (const city of ["Kiev", "Kyiv"])
      assert.equal(mistake(timeZone, city), `${city} is not a time zone: write Europe/Kyiv`);
  });
});
