import { scriptDirectory, type ScriptName, scriptNames, scriptsDigest } from "./scripts";

const plainWord = /^[A-Za-z0-9_@%+=:,./-]+$/;

export function shellQuote(word: string): string {
  return plainWord.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

export interface ScriptCall {
  readonly script: ScriptName;
  /** Arguments. Never secret, because they are visible in the host's process list. */
  readonly args: readonly string[];
  /** Timeout in seconds; the provider cannot cancel a running command. */
  readonly timeoutSeconds: number;
  /** Login user. Users other than root run the script with `sudo -n`. */
  readonly user: string;
}

function asRoot(user: string): string {
  return user === "root" ? "" : "sudo -n ";
}

/** The first line of a command whose input begins with the sudo password. */
export const readsPassword = "IFS= read -r password";

/**
 * Makes a command take the password for its `sudo -n` from the first line of standard input.
 *
 * The rest of the input bypasses sudo through a named pipe. Otherwise sudo-rs would consume it with
 * the password, and under a `NOPASSWD` rule the script would read the password.
 */
export function withSudoPassword(
  command: string,
  { name, user }: { readonly name: string; readonly user: string },
): string {
  const refused = `bramble: ${name}: sudo refuses the password of ${user}: correct the secret sudoPassword`;
  const given = `printf '%s\\n' "$password" | command sudo -k -S -p ''`;
  const piped = 'exec <"$0" && rm -r "${0%/*}" && exec "$@"';
  return [
    readsPassword,
    `${given} true 2>/dev/null || { echo ${shellQuote(refused)} >&2; exit 1; }`,
    "sudo() {",
    '  shift; pipe=$(mktemp -d)/in && mkfifo "$pipe" || return',
    '  { cat <&3 >"$pipe" & } 3<&0 >/dev/null 2>&1',
    `  ${given} sh -c '${piped}' "$pipe" "$@"`,
    "}",
    command,
  ].join("\n");
}

function commandLine({ script, args, timeoutSeconds, user }: ScriptCall): string {
  const words = [
    "timeout",
    "--kill-after=10",
    String(timeoutSeconds),
    `${scriptDirectory}/${script}`,
    ...args,
  ].map(shellQuote);
  return `${asRoot(user)}${words.join(" ")}`;
}

/**
 * Renders the command line of a script. The reasons to run it again, such as the revision of the
 * script, are appended as a comment: Pulumi runs the command again when its text changes.
 */
export function renderCall(call: ScriptCall, reasons: readonly string[]): string {
  return [commandLine(call), ...(reasons.length > 0 ? ["#", ...reasons] : [])].join(" ");
}

/**
 * Renders the command line of a script that cleans up when a host leaves the program. It does
 * nothing on a wiped host, or if the machine at this address has a new host name. Pulumi deletes
 * last, so the script would tear down the host that Pulumi has just set up there.
 */
export function renderCleanup(call: ScriptCall, host: string): string {
  const isSame = `test -x ${scriptDirectory}/${call.script} && test "$(uname -n)" = ${shellQuote(host)}`;
  return `if ${isSame}; then ${commandLine(call)}; fi`;
}

/**
 * Marker file that `sudoers.sh` creates when the login user may only run Bramble's scripts as root.
 * `bundle.sh` then receives the script bundles that are otherwise piped to a shell.
 */
const limited = `${scriptDirectory}/limited`;

/** Runs one command if sudo is limited to Bramble's scripts, and another one if not. */
function whereLimited(bundleArgs: readonly string[], unlimited: string): string {
  const words = ["sudo", "-n", `${scriptDirectory}/bundle.sh`, ...bundleArgs].map(shellQuote);
  return `if test -e ${limited}; then\n  ${words.join(" ")}\nelse\n${unlimited}\nfi`;
}

/** Splits a script bundle on standard input into files in the current directory, if it is complete. */
const splitBundle = `awk '/^#### bramble script /{file=$4; next} {print > file} END {exit file != "complete"}'`;

/** The part of a bundle that `renderTransient` passes to the script as standard input. */
export const transientInput = "input";

/**
 * Renders a command that unpacks a script bundle from standard input into a temporary in-memory
 * directory, runs one of the scripts and removes the directory. Nothing remains on the host.
 */
export function renderTransient(
  user: string,
  script: string,
  args: readonly string[],
  timeoutSeconds = 600,
): string {
  const words = ["timeout", "--kill-after=10", String(timeoutSeconds), `./${script}`, ...args];
  const run = [
    "set -eu",
    "umask 077",
    // Debian mounts /run with noexec.
    'directory=$(mktemp -d -p "${TMPDIR:-/dev/shm}")',
    `trap 'rm -rf "$directory"' EXIT`,
    'cd "$directory"',
    splitBundle,
    "chmod 700 ./*.sh",
    `if test -e ${transientInput}; then exec <${transientInput}; fi`,
    words.map(shellQuote).join(" "),
  ].join("\n");
  const shell = `${asRoot(user)}sh -c ${shellQuote(run)}`;
  return user === "root"
    ? shell
    : whereLimited(["run", String(timeoutSeconds), script, ...args], shell);
}

/**
 * Renders a command that installs the script bundle from standard input. New files are moved into
 * place, so that a power failure never leaves incomplete scripts.
 */
export function renderInstall(user: string, host: string): string {
  const install = [
    "set -eu",
    "umask 022",
    `mkdir -p ${scriptDirectory}`,
    // Waits for an installation by another operator instead of writing to the same directory.
    `exec 9<${scriptDirectory}`,
    "flock 9",
    `rm -rf ${scriptDirectory}.new`,
    `mkdir ${scriptDirectory}.new`,
    `cd ${scriptDirectory}.new`,
    splitBundle,
    "chmod 755 ./*.sh",
    // The same steps as `commit` in lib.sh, which is not installed yet.
    "sync -f .",
    `mv -f ./*.sh ${scriptDirectory}/`,
    `rmdir ${scriptDirectory}.new`,
    `sync -f ${scriptDirectory}`,
  ].join("\n");
  if (user === "root") return `sh -c ${shellQuote(install)}`;
  return whereLimited(
    ["install"],
    `${requireSudo(user, host)}\nsudo -n sh -c ${shellQuote(install)}`,
  );
}

/** Renders a command that fails unless the installed scripts are those of this version. */
export function renderInstalled(user: string, host: string): string {
  const missing = `bramble: ${host}: the scripts have not arrived: fix what the warning of ssh says, then run pulumi up again`;
  const found = `cd ${scriptDirectory} 2>/dev/null && cat ${scriptNames.join(" ")} 2>/dev/null | sha256sum`;
  return [
    ...(user === "root" ? [] : [`if ! test -e ${limited}; then`, requireSudo(user, host), "fi"]),
    `if test "$(${found})" != "${scriptsDigest()}  -"; then`,
    `  echo ${shellQuote(missing)} >&2`,
    "  exit 1",
    "fi",
  ].join("\n");
}

function requireSudo(user: string, host: string): string {
  const refused = `bramble: ${host}: user ${user} needs passwordless sudo. Run on the host: echo '${user} ALL=(ALL) NOPASSWD: ALL' | sudo tee /etc/sudoers.d/${user}; or set ssh.sudo to password`;
  return [
    "if ! sudo -n true </dev/null 2>/dev/null; then",
    `  echo ${shellQuote(refused)} >&2`,
    "  exit 1",
    "fi",
  ].join("\n");
}
