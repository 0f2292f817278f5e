// What `apps update` knows about upgrading particular programs, from their upgrade guides.
import { kindOfImage } from "../../../config/apps/databaseImages";

/** How a program must be upgraded, where that differs from "one major version at a time". */
export interface Program {
  /** The first two numbers are its major version. */
  readonly hasLongMajor?: boolean;
  /** Its versions are dates, and a new major version began with this one. */
  readonly majorSince?: string;
  /** Versions that must have run before any later one. `each`: each pair of first two numbers. */
  readonly stops?: readonly string[] | "each";
  /** A major version cannot open the files of another. */
  readonly needsDump?: boolean;
  /** What the user must do before a major version. */
  readonly beforeMajor?: string;
  /** Later versions need instructions that the CPU of a Raspberry Pi 4 lacks. */
  readonly lastOnPi4?: string;
}

const gitlabStops = "15.0 15.4 15.11 16.3 16.7 16.11 17.3 17.5 17.8 17.11".split(" ");
for (let major = 18; major < 30; major++)
  gitlabStops.push(...[2, 5, 8, 11].map((minor) => `${major}.${minor}`));

/** By the kind of database server, or by the end of the repository's name. */
const programs: readonly (readonly [RegExp, Program])[] = [
  [
    /^mariadb$/,
    {
      hasLongMajor: true,
      stops: ["10.4", "10.5", "10.6", "10.11", "11.4", "11.8", "12.3"],
      beforeMajor: "set MARIADB_AUTO_UPGRADE",
    },
  ],
  [/^mysql$/, { hasLongMajor: true, stops: ["5.6", "5.7", "8.0", "8.4", "9.7"] }],
  [
    /(^|-)mongodb$/,
    {
      hasLongMajor: true,
      beforeMajor: "raise featureCompatibilityVersion to the version that runs",
      lastOnPi4: "4.4.18",
    },
  ],
  [/\brabbitmq$/, { hasLongMajor: true, beforeMajor: "enable all feature flags" }],
  [/\bmeilisearch$/, { hasLongMajor: true, needsDump: true }],
  [/\binfluxdb$/, { needsDump: true }],
  [/\bpihole$/, { majorSince: "2025.02", beforeMajor: "give its variables their new names" }],
  [/\bghost$/, { stops: ["3.42", "4.48", "5.130"] }],
  [/authentik(\/\w+)?$|\bheadscale$/, { stops: "each" }],
  [/\bimmich(-server|-machine-learning)?$/, { stops: ["1.132"] }],
  [/\bjellyfin$/, { stops: ["10.10.7"] }],
  [/\bpaperless-ngx$/, { stops: ["2.20.15"] }],
  [/\b(elasticsearch|kibana)$/, { stops: ["6.8", "7.17", "8.19"] }],
  [/\bgitlab-[ce]e$/, { stops: gitlabStops }],
  // The general rule is enough for its version tags, but its `latest` must not be followed blindly.
  [/\bnextcloud$/, {}],
];

export function programOf(repository: string): Program | undefined {
  const name = kindOfImage(repository) ?? repository;
  return programs.find(([pattern]) => pattern.test(name))?.[1];
}
