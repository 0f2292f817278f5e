import type { CommandUnknownOpts } from "@commander-js/extra-typings";

/** Commands of Pulumi, each with the words that people try for it. */
const ofPulumi = {
  up: ["up", "deploy", "apply", "install"],
  preview: ["preview", "diff"],
  destroy: ["destroy", "down", "uninstall"],
  refresh: ["refresh"],
  cancel: ["cancel"],
  config: ["config"],
  stack: ["stack"],
};

/** Finds the subcommands with this name at any depth, and returns their full command lines. */
function commandsNamed(word: string, parent: CommandUnknownOpts, words: string): string[] {
  return parent.commands.flatMap((child) => {
    const line = `${words} ${child.name()}`;
    // Do not suggest `lab status` or `lab up` to somebody who means their own cluster.
    if (child.name() === "lab") return [];
    return child.name() === word ? [line] : commandsNamed(word, child, line);
  });
}

/** One line that names the command to run, for a word that is no command of `program` itself. */
export function hintFor(word: string, program: CommandUnknownOpts): string | undefined {
  const meant = [
    ...Object.entries(ofPulumi).flatMap(([name, words]) =>
      words.includes(word) ? `pulumi ${name}` : [],
    ),
    ...commandsNamed(word, program, program.name()),
  ];
  if (meant.length === 0) return undefined;
  return `error: unknown command '${word}': run ${meant.map((one) => `\`${one}\``).join(" or ")}`;
}
