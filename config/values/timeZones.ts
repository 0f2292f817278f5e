/**
 * Debian 13 has only the present names of time zones, and Go and systemd look for a file of exactly
 * the name that they are given. Intl resolves every alias, but to the first name that a zone had.
 * These are the zones that have been renamed since, and the aliases that a newer Node leaves alone.
 */
const renamed = new Map(
  Object.entries({
    "Africa/Asmera": "Africa/Asmara",
    "America/Buenos_Aires": "America/Argentina/Buenos_Aires",
    "America/Catamarca": "America/Argentina/Catamarca",
    "America/Coral_Harbour": "America/Atikokan",
    "America/Cordoba": "America/Argentina/Cordoba",
    "America/Godthab": "America/Nuuk",
    "America/Indianapolis": "America/Indiana/Indianapolis",
    "America/Jujuy": "America/Argentina/Jujuy",
    "America/Louisville": "America/Kentucky/Louisville",
    "America/Mendoza": "America/Argentina/Mendoza",
    "Asia/Calcutta": "Asia/Kolkata",
    "Asia/Katmandu": "Asia/Kathmandu",
    "Asia/Rangoon": "Asia/Yangon",
    "Asia/Saigon": "Asia/Ho_Chi_Minh",
    "Atlantic/Faeroe": "Atlantic/Faroe",
    "Europe/Kiev": "Europe/Kyiv",
    "Pacific/Enderbury": "Pacific/Kanton",
    "Pacific/Ponape": "Pacific/Pohnpei",
    "Pacific/Truk": "Pacific/Chuuk",
    CST6CDT: "America/Chicago",
    EST5EDT: "America/New_York",
    MST7MDT: "America/Denver",
    PST8PDT: "America/Los_Angeles",
  }),
);

/** Intl calls all of these UTC. Every system has them, and another spelling would restart k3s. */
const universal = /^(GMT|Etc\/(UTC|UCT|GMT([+-]?0)?|Greenwich|Universal|Zulu))$/;

/** The present name of a time zone, such as Asia/Kolkata for Asia/Calcutta. Other text stays as it is. */
export function presentZone(name: string): string {
  if (universal.test(name)) return name;
  try {
    const { timeZone } = new Intl.DateTimeFormat("en", { timeZone: name }).resolvedOptions();
    return renamed.get(timeZone) ?? timeZone;
  } catch {
    return name;
  }
}

/** Names of 2021 and 2022, which Debian 11 and Ubuntu 22.04 know only after an update. */
const recent = ["Europe/Kyiv", "Pacific/Kanton"];

/** As {@link presentZone}, for hosts whose zones Bramble cannot update: what works there must go on working. */
export function establishedZone(name: string): string {
  const present = presentZone(name);
  return recent.includes(present) ? name : present;
}

/** The time zone of a stack that names none. */
export const defaultTimeZone = "UTC";
