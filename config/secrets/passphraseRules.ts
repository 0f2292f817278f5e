import { readFileSync, statSync } from "node:fs";

/** Environment variables, in the format of `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

export interface PassphraseMistake {
  readonly what: string;
  readonly fix: string;
}

/** Fix for a stack that is encrypted with an empty passphrase. */
const change = "set a new one with pulumi stack change-secrets-provider passphrase --stack <stack>";

function fileMistake(file: string): PassphraseMistake | undefined {
  const name = `PULUMI_CONFIG_PASSPHRASE_FILE ${file}`;
  try {
    if (readFileSync(file, "utf8").trim() === "") {
      return {
        what: `${name} is empty: anybody can decrypt the secrets`,
        fix: `write the passphrase into it, or ${change}`,
      };
    }
    return (statSync(file).mode & 0o077) === 0
      ? undefined
      : {
          what: `${name} can be read by others`,
          fix: 'chmod 600 "$PULUMI_CONFIG_PASSPHRASE_FILE"',
        };
  } catch {
    return { what: `${name} cannot be read`, fix: "put the file there, or name another" };
  }
}

/**
 * Checks the passphrase variables in the order in which Pulumi reads them; `undefined` if there is
 * no problem. The result never contains any part of the passphrase.
 *
 * @see https://www.pulumi.com/docs/iac/cli/environment-variables/
 */
export function givenPassphraseMistake(environment: Environment): PassphraseMistake | undefined {
  const direct = environment["PULUMI_CONFIG_PASSPHRASE"];
  if (direct === "") {
    return {
      what: "PULUMI_CONFIG_PASSPHRASE is set and empty: anybody can decrypt the secrets",
      fix: `unset it, and name the passphrase's file in PULUMI_CONFIG_PASSPHRASE_FILE, or ${change}`,
    };
  }
  const file = environment["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? "";
  return direct === undefined && file !== "" ? fileMistake(file) : undefined;
}
