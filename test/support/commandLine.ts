import type { CommandUnknownOpts } from "@commander-js/extra-typings";
import type { CommanderError } from "commander";
import { program } from "../../cli/program";

/** Lets commands check their words and do nothing. */
function withoutWork(command: CommandUnknownOpts): CommandUnknownOpts {
  const silent = () => undefined;
  command.exitOverride().configureOutput({ writeOut: silent, writeErr: silent });
  if (command.commands.length === 0) command.action(silent);
  command.commands.forEach(withoutWork);
  return command;
}

const cli = withoutWork(program);

/** Why `bramble` refuses these words. */
export function refused(words: readonly string[], allowed: readonly string[] = []): string[] {
  try {
    cli.parse(words, { from: "user" });
  } catch (error) {
    const { code, message } = error as CommanderError;
    const accepted = ["helpDisplayed", ...allowed].map((name) => `commander.${name}`);
    if (!accepted.includes(code)) return [`bramble ${words.join(" ")}: ${message}`];
  }
  return [];
}
