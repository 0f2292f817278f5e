import { type CommandUnknownOpts, Help } from "@commander-js/extra-typings";
import { hostCommand } from "../../cli/command";
import { checks, program } from "../../cli/program";
import { table } from "./markdownTable";

const help = new Help();

/** Options that most commands have, and that the page explains once. */
const shared = hostCommand("", "").options;

/** Markdown would take `<app>` for HTML. */
const prose = (text: string) => text.replaceAll("<", "\\<");

const optionRows = (options: CommandUnknownOpts["options"]) =>
  options.map((option) => [`\`${option.flags}\``, prose(help.optionDescription(option))]);

/** The examples and notes at the end of a command's help, which commander only prints. */
function endOfHelp(command: CommandUnknownOpts): string[] {
  const before = command.configureOutput();
  let text = "";
  command.configureOutput({ writeOut: (part) => (text += part) }).outputHelp();
  command.configureOutput(before);
  const [, examples = "", notes = ""] = /\nExample:\n((?: {2}.*\n)+)([^]*)/.exec(text) ?? [];
  return [`\`\`\`sh\n${examples.replaceAll(/^ +/gm, "")}\`\`\``, prose(notes.trim())];
}

function sections(command: CommandUnknownOpts, words: readonly string[]): string[] {
  const isShared = ({ flags, description }: (typeof shared)[number]) =>
    shared.some((one) => one.flags === flags && one.description === description);
  const options = command.options.filter(({ hidden }) => !hidden);
  const rows = [
    ...command.registeredArguments.map((argument) => [
      `\`${argument.name()}\``,
      prose(help.argumentDescription(argument)),
    ]),
    ...optionRows(options.filter((option) => !isShared(option))),
  ].filter(([, meaning]) => meaning !== "");
  const also = options.filter(isShared).map(({ long = "" }) => `\`${long}\``);
  return [
    `${"#".repeat(words.length)} ${words.join(" ")}`,
    `\`${help.commandUsage(command)}\`: ${prose(command.description())}.`,
    ...(rows.length > 0 ? [table(["Argument or option", "Meaning"], rows)] : []),
    ...(also.length > 0 ? [`Takes ${also.join(", ")}.`] : []),
    ...(command.commands.length > 0 ? [] : endOfHelp(command).filter((part) => part !== "")),
    ...command.commands.flatMap((child) => sections(child, [...words, child.name()])),
  ];
}

/** Renders `docs/commands.md`. */
export function commandsPage(): string {
  const overview = program.commands.map((command) => [
    `[${command.name()}](#bramble-${command.name()})`,
    prose(command.description()),
  ]);
  const questions = Object.entries(checks).map(([words, text]) => [`\`bramble ${words}\``, text]);
  return `# Commands

Written by \`npm run docs\` from \`cli/\`; do not edit it by hand. \`--help\` prints the same for each command.

Run \`npx bramble\` in [your own folder](your-own-folder.md), or \`./bramble\` in a clone. To deploy, edit the stack file and run
\`pulumi up\`. \`pulumi preview\` shows its changes first, and \`pulumi destroy\` removes everything.

${table(["Command", "Purpose"], overview)}

Most commands take these options:

${table(["Option", "Meaning"], optionRows(shared))}

## Is all well?

${table(["Command", "Answers"], questions)}

${program.commands.flatMap((command) => sections(command, ["bramble", command.name()])).join("\n\n")}
`;
}
