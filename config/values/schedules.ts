import { Cron } from "croner";
import { z } from "zod";
import { checkedString, shown } from "./fields";
import { presentZone } from "./timeZones";

const zoneNames = Intl.supportedValuesOf("timeZone");

/**
 * The forms of a time zone's aliases, such as Asia/Kolkata. Intl cannot check them: it does not
 * list aliases, ignores case, and accepts names that the tz database lacks, such as PST.
 */
const zoneAlias = new RegExp(
  [
    "^(?!Us/|SystemV/)(US|[A-Z][a-z]+)(/(?!(Utc|Uct|Gmt))[A-Z][a-z]+([_-]?[A-Z][A-Za-z]*|_of)*)+$",
    "^(Etc/)?(UTC|UCT|GMT([+-]?\\d+)?)$|^Australia/[A-Z]{3}$|^[A-Z][a-z]{3,}$",
    "^([CEMW]ET|[EHM]ST|[A-Z]ST\\d[A-Z]DT|PRC|RO[CK]|GB(-Eire)?|NZ(-CHAT)?|W-SU)$",
  ].join("|"),
);

/** Whether this is a name of a zone, present or old. Schedules get it through `presentZone`. */
function isTimeZone(text: string): boolean {
  const listed = zoneNames.find((name) => name.toLowerCase() === text.toLowerCase());
  if (listed !== undefined) return listed === text;
  try {
    new Intl.DateTimeFormat("en", { timeZone: text });
    return zoneAlias.test(text);
  } catch {
    return false;
  }
}

/** A name of the tz database. */
export const timeZone = z
  .string()
  .superRefine((text, context) => {
    if (isTimeZone(text)) return;
    const city = (name: string) => name.split("/").at(-1)?.toLowerCase().replaceAll(" ", "_");
    const meant = [...zoneNames, ...zoneNames.map(presentZone)].find(
      (name) => city(name) === city(text),
    );
    const fix =
      meant === undefined ? " (such as Europe/Berlin or UTC)" : `: write ${presentZone(meant)}`;
    context.addIssue(`${shown(text)} is not a time zone${fix}`);
  })
  .meta({ expected: "a time zone (such as Europe/Berlin)" });

/** The time zone of this machine, or UTC if it has none that is known. */
export const ownZone = (): string =>
  presentZone(timeZone.catch("UTC").parse(Intl.DateTimeFormat().resolvedOptions().timeZone));

const descriptor =
  /^@(yearly|annually|monthly|weekly|daily|midnight|hourly|every ((\d+\.?\d*|\.\d+)([nuµm]?s|m|h))+)$/;

const cronFields = [
  "minute (0 to 59)",
  "hour (0 to 23)",
  "day of the month (1 to 31)",
  "month (1 to 12, or jan to dec)",
  "day of the week (0 to 6, or sun to sat; Sunday is 0 and comes first)",
];

/**
 * Parses the fields of a schedule as robfig/cron does, which Kubernetes and k3s use. Croner
 * differs: it accepts L, W, # and 7 for Sunday, and it refuses long steps and empty list items.
 */
function cronOf(fields: readonly string[]): Cron | undefined {
  const lists = fields.map((field) => field.split(",").filter((item) => item !== ""));
  const range = /^([*?]|(\d+|[a-z]{3})(-(\d+|[a-z]{3}))?)(\/0*[1-9]\d*)?$/i;
  const isPastSaturday = (day: string) => /^[^/]*7|^(?!(0+|sun)-).*-sun/i.test(day);
  if (!lists.flat().every((item) => range.test(item)) || lists[4]?.some(isPastSaturday)) {
    return undefined;
  }
  const pattern = lists.map((items) => items.join(",")).join(" ");
  try {
    return new Cron(pattern.replaceAll("?", "*").replaceAll(/\/\d+/g, "/1"), {
      mode: "5-part",
      sloppyRanges: true,
    });
  } catch {
    return undefined;
  }
}

const fieldsOf = (text: string) => text.trim().split(/\s+/);

function cronMistake(text: string): string | undefined {
  if (descriptor.test(text)) return undefined;
  const fields = fieldsOf(text);
  if (fields.length !== 5) return "write five fields, such as 23 * * * *";
  const wrong = fields.findIndex(
    (_field, index) => !cronOf(fields.map((field, at) => (at === index ? field : "*"))),
  );
  return wrong < 0 ? undefined : `${fields[wrong] ?? ""} is no ${cronFields[wrong] ?? ""}`;
}

/** Whether a valid schedule names only days that do not exist, such as 30 February. */
export function neverRuns(schedule: string): boolean {
  const fields = fieldsOf(schedule).slice(-5);
  return fields.length === 5 && cronOf(fields)?.nextRun() === null;
}

function schedule(mistakeOf: (text: string) => string | undefined) {
  return z
    .string()
    .superRefine((text, context) => {
      const mistake = mistakeOf(text);
      if (mistake !== undefined) context.addIssue(`${shown(text)} is no schedule: ${mistake}`);
    })
    .meta({ expected: "a cron schedule (such as 23 * * * *)" });
}

export const cron = schedule(cronMistake);

const cronZone = /^(?:CRON_)?TZ=(\S+) +(.*)$/;

/** The schedule of etcd snapshots. Unlike a CronJob, it may begin with its time zone. */
export const snapshotCron = schedule((text) => {
  const [, zone, rest = text] = cronZone.exec(text) ?? [];
  if (zone !== undefined && !isTimeZone(zone)) return `${zone} is not a time zone`;
  return cronMistake(rest) ?? (neverRuns(rest) ? "there is no such day" : undefined);
});

/** The time zone that a valid schedule of snapshots names. */
export const zoneOfCron = (text: string): string | undefined => cronZone.exec(text)?.[1];

/** A valid schedule of snapshots with the present name of its own time zone, or else of `zone`. */
export function cronIn(text: string, zone: string): string {
  const own = zoneOfCron(text);
  if (own !== undefined) return text.replace(`=${own}`, `=${presentZone(own)}`);
  return `CRON_TZ=${presentZone(zone)} ${text}`;
}

const weekdays = String.raw`(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*(?:,|\.\.|-)?)+`;
const part = String.raw`(?:\*|\d[\d,./]*)`;
const calendarForm = new RegExp(
  `^(?:(?:minutely|hourly|daily|weekly|monthly|quarterly|yearly|(?:semi-?|bi-?)?ann?ually) |` +
    `(?:${weekdays} )?(?:(?:${part}-)?(${part})[-~](${part}) )?(?:(${part}):(${part})(?::(${part}))? )?)` +
    String.raw`(?<=\S )(?:([a-z]\S*) )?$`,
  "i",
);

/**
 * A calendar event of systemd. This catches the usual mistakes, such as cron's form or hour 25. The
 * full check is systemd's own, on the host.
 */
export const calendar = checkedString((text) => {
  const match = calendarForm.exec(`${fieldsOf(text).join(" ")} `);
  if (match === null || !/^[A-Za-z0-9*,./:~_+ -]+$/.test(text)) return false;
  const isWithin = (index: number, least: number, most: number) =>
    (match[index]?.match(/(?<![\d/]|\d\.)\d+/g) ?? []).every((n) => +n >= least && +n <= most);
  const zone = match[6];
  return (
    isWithin(1, 1, 12) &&
    isWithin(2, 1, 31) &&
    isWithin(3, 0, 23) &&
    isWithin(4, 0, 59) &&
    isWithin(5, 0, 59) &&
    (zone === undefined || /^(utc|[a-z]{1,3}t)$/i.test(zone) || isTimeZone(zone))
  );
}, "a calendar expression (such as *-*-* 00/6:30:00)");

const lastWordOf = (text: string) => calendarForm.exec(`${fieldsOf(text).join(" ")} `)?.[6];

/** The time zone that a valid calendar event names. An abbreviation of the host's own, such as CEST, is none. */
export function zoneOfCalendar(text: string): string | undefined {
  const word = lastWordOf(text);
  return word !== undefined && isTimeZone(word) ? word : undefined;
}

/** A valid calendar event with the present name of its own time zone, or else of `zone`. */
export function calendarIn(text: string, zone: string): string {
  const own = zoneOfCalendar(text);
  if (own !== undefined) return text.replace(/\S+(?= *$)/, presentZone(own));
  if (lastWordOf(text) !== undefined) return text;
  return `${fieldsOf(text).join(" ")} ${presentZone(zone)}`;
}
